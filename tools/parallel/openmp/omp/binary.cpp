#include "tools/parallel/openmp/omp/binary.hpp"

#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>

namespace sim::programs::openmp {

namespace {

constexpr unsigned kLibraryShift = 48;

std::uint64_t library_of(std::uint64_t address) { return address >> kLibraryShift; }
std::uint64_t offset_of(std::uint64_t address) { return address - (library_of(address) << kLibraryShift); }

bool in_name(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || c == '_' || byte >= 0x80U;  // a name may have letters of UTF-8
}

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

/// The linker lists each file, followed by its local names. Instrumentation gives a file a constructor of priority 99.
std::vector<std::string> uninstrumented_files(const cli::Symbols& symbols) {
  std::set<std::string> files;
  for (const cli::Symbol& it : symbols.linked) {
    if (!it.source.empty() && !it.source.ends_with(".o")) files.insert(it.source);
  }
  for (const cli::Symbol& it : symbols.linked) {
    if (it.name.find("sub_I_00099_") != std::string::npos) files.erase(it.source);
  }
  for (const char* of_compiler : {"crtstuff.c", "abi-note.c", "crtfastmath.c"}) files.erase(of_compiler);
  return {files.begin(), files.end()};
}

}  // namespace

Result<Binary> Binary::open(const std::string& name) {
  Binary out;
  std::error_code error;
  out.path_ = std::filesystem::absolute(name, error).string();
  if (!std::filesystem::is_regular_file(out.path_, error)) return Error{name, "there is no such file"};
  const std::string how = "Build it with `simulate cc -fopenmp` or `simulate c++ -fopenmp`";
  if (access(out.path_.c_str(), X_OK) != 0) return Error{name, "it is not a program. " + how};
  const Result<cli::Symbols> symbols = cli::read_symbols(out.path_);
  if (!symbols || !symbols->needs("libfaultline-omp.so")) {
    const std::string why = symbols ? "" : " (" + symbols.error().what + ")";
    return Error{name, "it is not linked with Faultline's OpenMP runtime" + why + ". " + how};
  }
  out.add_names(symbols->linked, 0);
  out.uninstrumented_ = uninstrumented_files(*symbols);
  out.reads_input_ = symbols->reads_input();
  out.opens_files_ = symbols->opens_files();
  return out;
}

void Binary::add_names(const std::vector<cli::Symbol>& symbols, std::uint64_t base) {
  for (const cli::Symbol& it : symbols) {
    if (it.per_thread || it.size == 0 || (!it.variable && base == 0)) continue;
    const std::string whole = it.name.substr(0, it.name.find('.', 1));  // "count.0" is in a function
    (it.variable ? symbols_ : functions_)[base + it.value] = {it.size, cli::demangled(whole)};
  }
}

void Binary::set_library(std::uint64_t number, const std::string& path) {
  if (number == 0 || std::exchange(libraries_[number], path) == path) return;
  // With dlopen, another seed may have given the number to another library.
  const auto in_it = [&](const auto& entry) { return library_of(entry.first) == number; };
  std::erase_if(symbols_, in_it);
  std::erase_if(functions_, in_it);
  std::erase_if(places_, in_it);
  locals_.clear();
  if (const Result<cli::Symbols> symbols = cli::read_symbols(path))
    add_names(symbols->linked.empty() ? symbols->dynamic : symbols->linked, number << kLibraryShift);
}

const std::string& Binary::file_with(std::uint64_t address) {
  return library_of(address) == 0 ? path_ : libraries_[library_of(address)];
}

std::string Binary::symbol(std::uint64_t address) const { return name_at(symbols_, address); }

std::string Binary::name_at(const std::map<std::uint64_t, Symbol>& names, std::uint64_t address) {
  auto found = names.upper_bound(address);
  if (address == 0 || found == names.begin()) return {};
  --found;
  return address - found->first < found->second.size ? found->second.name : std::string();
}

std::string Binary::local(const cli::FrameByte& byte) {
  const auto [it, fresh] = locals_.try_emplace({byte.call, byte.below_top});
  cli::FrameByte in_file = byte;
  in_file.call = offset_of(byte.call);
  if (fresh) it->second = cli::variable_in_frame(file_with(byte.call), in_file);
  return it->second;
}

std::string Binary::shared(std::uint64_t body, std::uint64_t offset) {
  const auto [it, fresh] = locals_.try_emplace({body, offset});
  if (fresh) it->second = cli::member_of_parameter(file_with(body), offset_of(body), offset);
  return it->second;
}

void Binary::look_up(const Stack& addresses) {
  std::map<std::uint64_t, Stack> calls_by_library;
  for (const std::uint64_t address : addresses) {
    if (address != 0 && places_.try_emplace(address).second)
      calls_by_library[library_of(address)].push_back(offset_of(address) - 1);
  }
  for (const auto& [number, calls] : calls_by_library) {
    const std::uint64_t base = number << kLibraryShift;
    std::vector<cli::SourcePlace> found = cli::source_places(file_with(base), calls);
    for (std::size_t i = 0; i < calls.size(); ++i) {
      const std::string function = name_at(functions_, base + calls[i]);
      if (found[i].line == 0 && !function.empty()) found[i].file += " in " + function;
      places_[base + calls[i] + 1] = std::move(found[i]);
    }
  }
}

cli::SourcePlace Binary::place(const Stack& stack) {
  look_up(stack);
  cli::SourcePlace innermost;
  for (const std::uint64_t address : stack) {
    if (address == 0) continue;
    const cli::SourcePlace& it = places_[address];
    // For a library without lines, the line of its caller would mislead.
    if (it.is_users() || (it.line == 0 && library_of(address) != 0)) return it;
    if (innermost.file.empty()) innermost = it;
  }
  return innermost;
}

std::string Binary::assigned(const Stack& stack) {
  look_up(stack);
  const auto own = std::find_if(stack.begin(), stack.end(), [&](std::uint64_t it) { return it != 0 && places_[it].is_users(); });
  if (own == stack.end()) return {};
  const cli::SourcePlace& place = places_[*own];
  if (place.column == 0) return {};
  return std::string(operand_at(source_line(place), place.column - 1, own != stack.begin()));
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
