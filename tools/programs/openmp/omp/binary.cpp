#include "tools/programs/openmp/omp/binary.hpp"

#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "tools/host/os/child.hpp"

namespace sim::programs::openmp {

namespace {

std::string output_of(const std::vector<std::string>& command) {
  std::vector<std::string> in_english{"env", "LC_ALL=C"};
  in_english.insert(in_english.end(), command.begin(), command.end());
  return cli::lab::run_child(in_english, ".", "", {.file_size = 1'000'000'000}).out;
}

bool is_users(const cli::SourcePlace& it) {
  return it.line != 0 && !it.path.starts_with("/usr/include/") && !it.path.starts_with("/usr/lib/");
}

bool in_name(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }

/// The expression at the end of `text`, such as `*p` or `a[i].b->c`.
std::string_view last_expression(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(" \t") + 1);
  std::size_t begin = text.size();
  for (int depth = 0; begin > 0; --begin) {
    const char c = text[begin - 1];
    const bool after_condition = c == ')' && begin < text.size() && (in_name(text[begin]) || text[begin] == '*');
    if (depth == 0 && (after_condition || c == '(' || c == '[')) break;
    depth += c == ']' || c == ')' ? 1 : c == '[' || c == '(' ? -1 : 0;
    if (depth == 0 && text.substr(0, begin).ends_with("->")) {
      --begin;
    } else if (depth == 0 && !in_name(c) && std::string_view(".*[(").find(c) == std::string_view::npos) {
      break;
    }
  }
  return text.substr(begin);
}

/// The same at its beginning.
std::string_view first_expression(std::string_view text) {
  std::size_t end = 0;
  for (int depth = 0; end < text.size(); ++end) {
    const char c = text[end];
    if (depth == 0 && text.substr(end).starts_with("->")) {
      ++end;
    } else if (depth == 0 && !in_name(c) && c != '.' && c != '[' && c != '(' && (c != '*' || end > 0)) {
      break;
    }
    depth += c == '[' || c == '(' ? 1 : c == ']' || c == ')' ? -1 : 0;
  }
  return text.substr(0, end);
}

/// gcc gives a write the column of its operator, and a call that of its parenthesis.
std::string_view operand_at(std::string_view line, std::size_t column, bool is_call) {
  const std::string_view rest = line.substr(std::min(column, line.size()));
  const std::string_view left = last_expression(line.substr(0, column));
  if (rest.starts_with("++") || rest.starts_with("--")) {
    const std::string_view right = first_expression(rest.substr(2));
    return right.empty() ? left : right;
  }
  if (is_call) {  // of a member function, which is taken to change its object
    const std::size_t member = left.find_last_of(".>");
    return !rest.starts_with('(') || member == std::string_view::npos ? "" : left.substr(0, member - (left[member] == '>' ? 1 : 0));
  }
  // If the right side is a call, the column is that of the call.
  std::size_t sign = column + std::min(rest.find_first_not_of("+-*/%&|^<>"), rest.size());
  if (sign >= line.size() || line[sign] != '=') sign = line.substr(0, column).find_last_of("=;{}");
  if (sign == std::string_view::npos || sign == 0 || line[sign] != '=' || line[sign - 1] == '=' || line[sign - 1] == '!') return {};
  return last_expression(line.substr(0, line.find_last_not_of("+-*/%&|^<>", sign - 1) + 1));
}

}  // namespace

Result<Binary> Binary::open(const std::string& name) {
  Binary out;
  std::error_code error;
  out.path_ = std::filesystem::absolute(name, error).string();
  if (!std::filesystem::is_regular_file(out.path_, error)) return Error{name, "there is no such file"};
  const std::string how = "Build it with `simulate cc -fopenmp` or `simulate c++ -fopenmp`";
  if (access(out.path_.c_str(), X_OK) != 0) return Error{name, "it is not a program. " + how};
  if (output_of({"readelf", "--dynamic", out.path_}).find("libfaultline-omp") == std::string::npos) {
    if (output_of({"readelf", "--version"}).empty()) return Error{name, "reading it needs readelf, of the package binutils"};
    return Error{name, "it is not linked with Faultline's OpenMP runtime. " + how};
  }
  out.read_symbols(output_of({"nm", "--print-size", "--demangle", "--defined-only", out.path_}));
  std::istringstream imports(output_of({"nm", "--dynamic", out.path_}));
  for (std::string word; imports >> word;) {
    word = word.substr(0, word.find('@'));
    out.reads_input_ = out.reads_input_ || word == "scanf" || word.ends_with("_scanf") || word == "getchar" || word == "stdin" ||
                       word == "_ZSt3cin";
  }
  return out;
}

void Binary::read_symbols(const std::string& listing) {
  std::istringstream lines(listing);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::uint64_t address = 0;
    std::string size;
    char type = 0;
    std::string name;
    if (!(words >> std::hex >> address >> size >> type >> std::ws) || size.size() == 1 || !std::getline(words, name)) continue;
    if (std::string_view("bBdDCVu").find(type) == std::string_view::npos) continue;
    symbols_[address] = {std::strtoull(size.c_str(), nullptr, 16),
                         name.substr(0, name.find('.', 1))};  // "count.0" is in a function
  }
}

std::string Binary::symbol(std::uint64_t address) const {
  auto found = symbols_.upper_bound(address);
  if (address == 0 || found == symbols_.begin()) return {};
  --found;
  return address - found->first < found->second.size ? found->second.name : std::string();
}

void Binary::look_up(const Stack& addresses) {
  Stack calls;
  for (const std::uint64_t address : addresses) {
    if (address != 0 && places_.try_emplace(address).second) calls.push_back(address - 1);
  }
  std::vector<cli::SourcePlace> found = cli::source_places(path_, calls);
  for (std::size_t i = 0; i < calls.size(); ++i) places_[calls[i] + 1] = std::move(found[i]);
}

cli::SourcePlace Binary::place(const Stack& stack) {
  look_up(stack);
  cli::SourcePlace innermost;
  for (const std::uint64_t address : stack) {
    if (address == 0) continue;
    const cli::SourcePlace& it = places_[address];
    if (is_users(it)) return it;
    if (innermost.file.empty()) innermost = it;
  }
  return innermost;
}

// addr2line knows no columns. readelf prints the steps of the line table, and a row after each "Special opcode" and "Copy".
void Binary::read_positions() {
  std::istringstream steps(output_of({"readelf", "--debug-dump=rawline", path_}));
  std::uint64_t address = 0;
  Position now{.line = 1};
  for (std::string step; std::getline(steps, step);) {
    const auto has = [&](const char* words) { return step.find(words) != std::string::npos; };
    const auto number = [&](std::size_t to) {
      return to == std::string::npos ? 0 : std::strtoull(step.c_str() + to + 4, nullptr, 0);
    };
    if (has("Address") || has("Advance PC")) address = number(step.find(" to "));
    if (has("Line by")) now.line = static_cast<unsigned>(number(step.rfind(" to ")));
    if (has("Set column")) now.column = static_cast<unsigned>(number(step.rfind(" to ")));
    if (has("Special opcode") || has("Copy")) positions_[address] = now;
    if (has("End of Sequence")) now = {.line = 1};
  }
}

std::string Binary::assigned(const Stack& stack) {
  look_up(stack);
  const auto own = std::find_if(stack.begin(), stack.end(), [&](std::uint64_t it) { return it != 0 && is_users(places_[it]); });
  if (own == stack.end()) return {};
  if (positions_.empty()) read_positions();
  const auto after = positions_.lower_bound(*own);
  if (after == positions_.begin()) return {};
  const Position position = std::prev(after)->second;
  if (position.line != places_[*own].line || position.column == 0) return {};
  return std::string(operand_at(source_line(places_[*own]), position.column - 1, own != stack.begin()));
}

std::string source_line(const cli::SourcePlace& place) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(place.path, error)) return {};
  std::ifstream file(place.path);
  std::string line;
  for (unsigned n = 0; n < place.line; ++n) {
    if (!std::getline(file, line)) return {};
  }
  return line;
}

}  // namespace sim::programs::openmp
