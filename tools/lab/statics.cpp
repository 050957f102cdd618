#include "tools/lab/statics.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>

#include "tools/host/os/files.hpp"
#include "tools/host/symbols/symbols.hpp"
#include "tools/lab/program.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

/// The writable data of a binary. Returns nothing if it has no table of symbols.
std::optional<std::vector<Symbol>> writable_symbols(const fs::path& path) {
  Result<Symbols> symbols = read_symbols(path.string());
  if (!symbols || symbols->linked.empty()) return std::nullopt;
  std::erase_if(symbols->linked, [](const Symbol& it) { return !it.variable; });
  return std::move(symbols->linked);
}

/// clang++ splits a variable into parts, and calls them NAME.0 and so on.
std::string whole_of(const std::string& symbol) { return symbol.substr(0, symbol.find('.')); }

std::string readable_name(const std::string& symbol) {
  std::string out = demangled(whole_of(symbol));
  for (const std::string_view noise : {"[abi:cxx11]", "(anonymous namespace)::"}) {
    for (std::size_t at = 0; (at = out.find(noise)) != std::string::npos;) out.erase(at, noise.size());
  }
  const std::size_t open = out.find('(');
  const std::size_t member = out.rfind("::");
  const bool local = open < member && member != std::string::npos;  // a function's parameters can fill lines
  return local ? out.substr(0, open) + "()" + out.substr(member) : out;
}

// In the Itanium C++ ABI, the variable _ZNAME has the guard _ZGVNAME. A temporary that it keeps alive is _ZGRNAME_.
constexpr std::string_view kGuard = "_ZGV";

bool guards(const Symbol& guard, const Symbol& variable) {
  if (!guard.name.starts_with(kGuard)) return false;
  const std::string name = whole_of(guard.name).substr(kGuard.size());
  return whole_of(variable.name) == "_Z" + name || variable.name.starts_with("_ZGR" + name);
}

bool is_letter(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }

bool has_word(const std::string& text, const std::string& word) {
  for (std::size_t at = text.find(word); !word.empty() && at != std::string::npos; at = text.find(word, at + 1)) {
    if ((at == 0 || !is_letter(text[at - 1])) && !is_letter(text[at + word.size()])) return true;
  }
  return false;
}

/// Symbols do not tell their header. So a variable is the teacher's if only the teacher's files can spell its name.
void drop_those_of_the_lab(std::vector<Static>& statics, const Lab& lab, const fs::path& folder) {
  std::string teacher;
  std::string student;
  for (const std::string& file : lab.files()) {
    if (file.ends_with(".md") || file.ends_with(".json") || file.ends_with(".txt")) continue;
    const auto text = read_file((folder / file).string());
    if (text) (lab.edits(file) ? student : teacher).append(*text).append("\n");
  }
  for (const std::string_view joins_words : {"##", "%:%:", "\\\n", "\\\r"}) {
    if (student.find(joins_words) != std::string::npos) return;
  }
  std::erase_if(statics, [&](const Static& it) {
    const std::string word(std::find_if_not(it.name.rbegin(), it.name.rend(), is_letter).base(), it.name.end());
    return has_word(teacher, word) && !has_word(student, word);
  });
}

/// The places of symbols in the linked program, by name and source.
using Places = std::multimap<std::string, Symbol>;

/// 0: the linker has left it out. The linker may make a global symbol local, but never the other way round.
std::uint64_t place_of(const Symbol& symbol, const Places& places) {
  const auto [first, last] = places.equal_range(symbol.name);
  const auto found = std::find_if(first, last, [&](const auto& it) { return it.second.source == symbol.source; });
  if (found != last) return found->second.value;
  return symbol.source.empty() && first != last ? first->second.value : 0;
}

void add_statics(const std::vector<Symbol>& symbols, const Places& places, std::vector<Static>& out) {
  for (const Symbol& it : symbols) {
    if (it.name.starts_with(kGuard) || it.name.starts_with("__tls_guard")) continue;
    const auto guard = std::find_if(symbols.begin(), symbols.end(), [&](const Symbol& other) { return guards(other, it); });
    const Static found{.name = readable_name(it.name),
                       .place = it.per_thread ? 0 : place_of(it, places),
                       .size = it.size,
                       .guard = it.per_thread || guard == symbols.end() ? 0 : place_of(*guard, places),
                       .per_thread = it.per_thread};
    if (found.per_thread || found.place != 0) out.push_back(found);
  }
}

}  // namespace

Result<std::vector<Static>> statics_of(const Lab& lab, const fs::path& folder) {
  const auto linked = writable_symbols(program_in(folder));
  if (!linked) return Error{"build/lab", "it has no symbols: do not strip it"};
  Places places;
  for (const Symbol& it : *linked) places.emplace(it.name, it);
  std::vector<fs::path> objects;
  std::error_code error;
  for (fs::recursive_directory_iterator at(folder / "build/CMakeFiles/lab.dir", error), end; !error && at != end;
       at.increment(error)) {
    if (at->path().extension() == ".o") objects.push_back(at->path());
  }
  if (objects.empty()) return Error{"build/lab", "its object files are missing"};
  std::sort(objects.begin(), objects.end());
  std::vector<Static> out;
  for (const fs::path& object : objects) {
    const auto symbols = writable_symbols(object);
    if (!symbols) return Error{object.filename().string(), "it has no symbols: do not build it with -flto"};
    add_statics(*symbols, places, out);
  }
  drop_those_of_the_lab(out, lab, folder);
  return out;
}

}  // namespace sim::cli::lab
