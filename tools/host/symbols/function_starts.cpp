// A stripped program in C, C++ or Rust keeps the frames of its functions in .eh_frame. One in Go keeps its pclntab.
#include "tools/host/symbols/function_starts.hpp"

#include <gelf.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <string_view>

namespace sim::cli {

namespace {

using EndsByStart = std::map<std::uint64_t, std::uint64_t>;

/// 0 beyond the end.
std::uint64_t number_at(std::string_view bytes, std::uint64_t offset, std::size_t size) {
  std::uint64_t number = 0;
  if (offset <= bytes.size() && size <= bytes.size() - offset) std::memcpy(&number, bytes.data() + offset, size);
  return number;
}

/// As runtime.pcHeader of each version has it.
struct GoTable {
  std::uint32_t magic = 0;
  std::size_t pcln_offset_at = 0;  // 0: the functions follow their count
  std::size_t field_bytes = 0;     // 4: an entry counts from the beginning of Go's code
};
constexpr std::array<GoTable, 4> kGoTables{{{0xfffffff1, 64, 4}, {0xfffffff0, 64, 4}, {0xfffffffa, 56, 8}, {0xfffffffb, 0, 8}}};

/// `table` begins with a header of that form. `text` is the address of .text, and `entry` that of the program.
void add_go_functions(std::string_view table, const GoTable& form, std::uint64_t text, std::uint64_t entry,
                      EndsByStart& functions) {
  constexpr std::size_t kCountAt = 8;
  constexpr std::size_t kTextStartAt = 24;
  const std::uint64_t count = number_at(table, kCountAt, 8);
  const std::uint64_t first = form.pcln_offset_at == 0 ? kCountAt + 8 : number_at(table, form.pcln_offset_at, 8);
  const std::size_t row_bytes = 2 * form.field_bytes;
  if (first > table.size() || count >= (table.size() - first) / row_bytes) return;
  const bool is_relative = form.field_bytes == 4;
  const std::uint64_t stated = is_relative ? number_at(table, kTextStartAt, 8) : 0;
  const bool is_guessed = is_relative && stated == 0;  // since Go 1.26. It is right if no code of C comes first
  const auto start_of = [&](std::uint64_t row) {
    return (is_guessed ? text : stated) + number_at(table, first + row * row_bytes, form.field_bytes);
  };
  EndsByStart found;
  for (std::uint64_t row = 0; row < count; ++row) found.emplace_hint(found.end(), start_of(row), start_of(row + 1));
  if (!is_guessed || (found.contains(entry) && entry != text)) functions.merge(found);
}

void add_symbols(Elf_Scn* section, EndsByStart& functions) {
  Elf_Data* const data = elf_getdata(section, nullptr);
  GElf_Sym symbol{};
  for (int i = 1; data != nullptr && gelf_getsym(data, i, &symbol) != nullptr; ++i) {
    if (GELF_ST_TYPE(symbol.st_info) == STT_FUNC && symbol.st_shndx != SHN_UNDEF && symbol.st_size > 0)
      functions.emplace(symbol.st_value, symbol.st_value + symbol.st_size);
  }
}

EndsByStart functions_of(Elf* elf) {
  EndsByStart functions;
  std::map<std::string_view, Elf_Scn*> sections;
  std::size_t names = 0;
  GElf_Ehdr header{};
  GElf_Shdr facts{};
  if (elf_getshdrstrndx(elf, &names) != 0 || gelf_getehdr(elf, &header) == nullptr) return functions;
  for (Elf_Scn* section = elf_nextscn(elf, nullptr); section != nullptr; section = elf_nextscn(elf, section)) {
    if (gelf_getshdr(section, &facts) == nullptr) continue;
    if (const char* name = elf_strptr(elf, names, facts.sh_name)) sections.emplace(name, section);
  }
  for (const char* name : {".symtab", ".dynsym"}) {
    if (sections.contains(name)) add_symbols(sections[name], functions);
  }
  if (!sections.contains(".go.buildinfo") && !sections.contains(".gopclntab")) return functions;
  if (gelf_getshdr(sections[".text"], &facts) == nullptr) return functions;
  // The system's linker puts the table of a position-independent program among other data.
  for (const char* name : {".gopclntab", ".data.rel.ro.gopclntab", ".data.rel.ro"}) {
    const Elf_Data* const data = elf_rawdata(sections[name], nullptr);
    if (data == nullptr || data->d_buf == nullptr) continue;
    const std::string_view bytes(static_cast<const char*>(data->d_buf), data->d_size);
    for (std::size_t offset = 0; offset < bytes.size(); offset += 8) {
      const auto form = std::ranges::find(kGoTables, number_at(bytes, offset, 6), &GoTable::magic);
      if (form == kGoTables.end() || number_at(bytes, offset + 7, 1) != sizeof(std::uint64_t)) continue;
      add_go_functions(bytes.substr(offset), *form, facts.sh_addr, header.e_entry, functions);
      return functions;
    }
  }
  return functions;
}

}  // namespace

std::optional<std::uint64_t> FunctionStarts::distance_to(std::uint64_t address) {
  std::optional<std::uint64_t> start = start_by_frames(address);
  if (!start) start = start_by_tables(address);
  if (!start || *start > address) return std::nullopt;
  return address - *start;
}

// A row of a frame begins at an instruction.
std::optional<std::uint64_t> FunctionStarts::start_by_frames(std::uint64_t address) {
  if (!frames_) frames_.emplace(dwarf_getcfi_elf(elf_.get()));
  Dwarf_Frame* frame = nullptr;
  if (*frames_ == nullptr || dwarf_cfi_addrframe(frames_->get(), address, &frame) != 0) return std::nullopt;
  Dwarf_Addr start = 0;
  dwarf_frame_info(frame, &start, nullptr, nullptr);
  std::free(frame);
  return start;
}

std::optional<std::uint64_t> FunctionStarts::start_by_tables(std::uint64_t address) {
  if (!ends_by_start_) ends_by_start_ = functions_of(elf_.get());
  const auto next = ends_by_start_->upper_bound(address);
  if (next == ends_by_start_->begin() || address >= std::prev(next)->second) return std::nullopt;
  return std::prev(next)->first;
}

}  // namespace sim::cli
