#include "tools/host/symbols/source_lines.hpp"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <fmt/format.h>

#include <filesystem>
#include <optional>

#include "tools/host/symbols/debug_info.hpp"
#include "tools/host/symbols/functions.hpp"
#include "tools/host/symbols/symbols.hpp"

namespace sim::cli {

namespace {

namespace fs = std::filesystem;

constexpr int kDeepestScope = 256;

/// A compilation unit.
struct Unit {
  Dwarf_Die lines{};   // it has the line table
  Dwarf_Die scopes{};  // the same, or with -gsplit-dwarf its other half
};

std::optional<Unit> unit_of(Dwarf* dwarf, Dwarf_Addr address) {
  // dwarf_addrdie needs the section .debug_aranges, which clang does not write.
  Unit unit;
  std::uint8_t type = 0;
  for (Dwarf_CU* at = nullptr; dwarf_get_units(dwarf, at, &at, nullptr, &type, &unit.lines, &unit.scopes) == 0;) {
    if (dwarf_haspc(&unit.lines, address) != 1) continue;
    const bool split = type == DW_UT_skeleton && unit.scopes.addr != nullptr;
    // libdw has opened the other half by itself, from a .dwo file.
    if (!split || !strings_are_terminated(dwarf_cu_getdwarf(unit.scopes.cu))) unit.scopes = unit.lines;
    return unit;
  }
  return std::nullopt;
}

/// Adds the functions around an address, the innermost first. It looks into every scope, which dwarf_getscopes does not: gcc
/// describes a parallel region inside its function, but puts the code outside of it.
bool add_functions(Dwarf_Die* scope, Dwarf_Addr address, int depth, std::vector<Dwarf_Die>& out) {
  Dwarf_Die child;
  if (depth > kDeepestScope || dwarf_child(scope, &child) != 0) return false;
  do {
    const int tag = dwarf_tag(&child);
    const bool function = tag == DW_TAG_subprogram || tag == DW_TAG_inlined_subroutine;
    const bool around = function && dwarf_haspc(&child, address) == 1;
    const bool found_inside = add_functions(&child, address, depth + 1, out);
    if (around) out.push_back(child);
    if (around || found_inside) return true;
  } while (dwarf_siblingof(&child, &child) == 0);
  return false;
}

const char* text_attribute(Dwarf_Die* entry, unsigned name) {
  Dwarf_Attribute attribute;
  return dwarf_formstring(dwarf_attr_integrate(entry, name, &attribute));
}

std::optional<Dwarf_Word> number_attribute(Dwarf_Die* entry, unsigned name) {
  Dwarf_Attribute attribute;
  Dwarf_Word number = 0;
  if (dwarf_formudata(dwarf_attr(entry, name, &attribute), &number) != 0) return std::nullopt;
  return number;
}

std::string function_name(Dwarf_Die* function) {
  if (const char* mangled = text_attribute(function, DW_AT_linkage_name)) return demangled(mangled);
  const char* const name = text_attribute(function, DW_AT_name);
  return name == nullptr ? "" : name;
}

void set_line(SourcePlace& place, Unit& unit, const char* file, Dwarf_Word line) {
  const char* const folder = text_attribute(&unit.lines, DW_AT_comp_dir);
  const fs::path path = fs::path(folder == nullptr ? "" : folder) / file;  // an absolute file replaces the folder
  place.path = path.string();
  place.file = path.filename().string();
  place.line = static_cast<unsigned>(line);
  place.column = 0;
}

/// Moves a place to the call that a function was inlined at. False: that is not known.
bool move_to_call(SourcePlace& place, Unit& unit, Dwarf_Die* inlined) {
  const std::optional<Dwarf_Word> file_number = number_attribute(inlined, DW_AT_call_file);
  const std::optional<Dwarf_Word> line = number_attribute(inlined, DW_AT_call_line);
  Dwarf_Files* files = nullptr;
  if (!file_number || line.value_or(0) == 0 || dwarf_getsrcfiles(&unit.lines, &files, nullptr) != 0) return false;
  const char* const file = dwarf_filesrc(files, *file_number, nullptr, nullptr);
  if (file == nullptr) return false;
  set_line(place, unit, file, *line);
  return true;
}

void find_place(Dwarf* dwarf, Dwarf_Addr address, SourcePlace& place) {
  std::optional<Unit> unit = unit_of(dwarf, address);
  if (!unit) return;
  Dwarf_Line* const row = dwarf_getsrc_die(&unit->lines, address);
  const char* const file = dwarf_linesrc(row, nullptr, nullptr);
  int line = 0;
  int column = 0;
  if (file != nullptr && dwarf_lineno(row, &line) == 0 && line > 0) {
    set_line(place, *unit, file, static_cast<Dwarf_Word>(line));
    if (dwarf_linecol(row, &column) == 0) place.column = static_cast<unsigned>(column);
  }
  std::vector<Dwarf_Die> functions;
  add_functions(&unit->scopes, address, 0, functions);
  for (Dwarf_Die& function : functions) {
    place.function = function_name(&function);
    if (place.is_users() || !move_to_call(place, *unit, &function)) return;
  }
}

/// Adds the calls at which the functions around an address were inlined.
void add_inlined_callers(Dwarf* dwarf, Dwarf_Addr address, const SourcePlace& innermost, std::vector<SourcePlace>& out) {
  std::optional<Unit> unit = unit_of(dwarf, address);
  if (!unit) return;
  std::vector<Dwarf_Die> functions;
  add_functions(&unit->scopes, address, 0, functions);
  bool reached = innermost.column != 0;  // otherwise find_place() has already moved out of some
  SourcePlace place;
  for (Dwarf_Die& function : functions) {
    if (!move_to_call(place, *unit, &function)) return;
    const bool repeats = !reached && place.path == innermost.path && place.line == innermost.line;
    if (place.is_users() && !repeats) out.push_back(place);
    reached = reached || place.is_users();
  }
}

}  // namespace

std::string SourcePlace::text() const { return line == 0 ? file : fmt::format("{}:{}", file, line); }

bool SourcePlace::is_users() const {
  if (line == 0) return false;
  const std::string plain = fs::path(path).lexically_normal().string();  // clang names "/usr/bin/../lib/gcc/..."
  // A compiler outside of /usr, as in conda, has its own copies of the system's headers.
  const auto lies_in = [&](std::string_view folder) { return plain.find(folder) != std::string::npos; };
  const bool is_of_compiler =
      lies_in("/include/c++/") || lies_in("/lib/gcc/") || lies_in("/lib/clang/") || lies_in("/sysroot/usr/");
  return !is_of_compiler && !plain.starts_with("/usr/include/") && !plain.starts_with("/usr/lib/");
}

void with_function_at(const std::string& binary, std::uint64_t address, const std::function<void(Dwarf_Die&)>& use) {
  const std::optional<DebugInfo> dwarf = DebugInfo::open(binary);
  if (!dwarf) return;
  std::optional<Unit> unit = unit_of(dwarf->get(), address);
  if (!unit) return;
  std::vector<Dwarf_Die> functions;
  add_functions(&unit->scopes, address, 0, functions);
  for (Dwarf_Die& function : functions) {
    if (dwarf_tag(&function) == DW_TAG_subprogram) return use(function);
  }
}

std::vector<SourcePlace> source_places(const std::string& binary, const std::vector<std::uint64_t>& addresses) {
  std::vector<SourcePlace> out;
  out.reserve(addresses.size());
  for (const std::uint64_t address : addresses)
    out.push_back({.function = {}, .file = fmt::format("{}+{:#x}", fs::path(binary).filename().string(), address)});
  if (out.empty()) return out;
  const std::optional<DebugInfo> dwarf = DebugInfo::open(binary);
  if (!dwarf) return out;
  for (std::size_t i = 0; i < out.size(); ++i) find_place(dwarf->get(), addresses[i], out[i]);
  return out;
}

std::vector<SourcePlace> source_stack(const std::string& binary, const std::vector<std::uint64_t>& addresses) {
  const std::vector<SourcePlace> places = source_places(binary, addresses);
  const std::optional<DebugInfo> dwarf = DebugInfo::open(binary);
  std::vector<SourcePlace> out;
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (i > 0 && !places[i].is_users()) continue;
    out.push_back(places[i]);
    if (dwarf) add_inlined_callers(dwarf->get(), addresses[i], places[i], out);
  }
  return out;
}

}  // namespace sim::cli
