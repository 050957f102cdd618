#include "tools/host/symbols/symbols.hpp"

#include <cxxabi.h>
#include <gelf.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "tools/host/symbols/elf_file.hpp"

namespace sim::cli {

namespace {

/// Collects the symbols of one file, or of all members of an archive.
class SymbolReader {
 public:
  /// False: the file is damaged, or its names exceed the limit.
  bool read(Elf* elf) {
    elf_ = elf;
    std::size_t sections = 0;  // their table is at the end, so a truncated file has none
    if (elf_getshdrnum(elf, &sections) != 0 || sections == 0 || elf_getshdrstrndx(elf, &section_names_) != 0) return false;
    for (Elf_Scn* section = elf_nextscn(elf, nullptr); section != nullptr; section = elf_nextscn(elf, section)) {
      GElf_Shdr header{};
      if (gelf_getshdr(section, &header) == nullptr) return false;
      if (header.sh_type != SHT_SYMTAB && header.sh_type != SHT_DYNSYM && header.sh_type != SHT_DYNAMIC) continue;
      Elf_Data* const data = elf_getdata(section, nullptr);
      if (data == nullptr) return false;
      if (header.sh_type == SHT_SYMTAB) read_table(data, header.sh_link, symbols.linked);
      if (header.sh_type == SHT_DYNSYM) read_table(data, header.sh_link, symbols.dynamic);
      if (header.sh_type == SHT_DYNAMIC) read_libraries(data, header.sh_link);
    }
    return !full();
  }

  bool full() const { return name_bytes_ > kMostNameBytes; }

  Symbols symbols;

 private:
  std::string_view text(std::size_t section, std::size_t offset) const {
    const char* const found = elf_strptr(elf_, section, offset);
    return found == nullptr ? "" : found;
  }

  bool writable(std::size_t section) const {
    if (section == SHN_UNDEF || section >= SHN_LORESERVE) return false;
    GElf_Shdr header{};
    if (gelf_getshdr(elf_getscn(elf_, section), &header) == nullptr || (header.sh_flags & SHF_WRITE) == 0) return false;
    return !text(section_names_, header.sh_name).starts_with(".data.rel.ro");  // only the loader writes there
  }

  void read_table(Elf_Data* data, std::size_t names, std::vector<Symbol>& out) {
    std::string_view source;
    GElf_Sym entry{};
    for (int i = 1; !full() && gelf_getsym(data, i, &entry) != nullptr; ++i) {
      const std::string_view name = text(names, entry.st_name);
      name_bytes_ += name.size() + source.size();
      const unsigned type = GELF_ST_TYPE(entry.st_info);
      if (type == STT_FILE) source = name;
      if (name.empty()) continue;
      const bool local = GELF_ST_BIND(entry.st_info) == STB_LOCAL;
      out.push_back({.name = std::string(name.substr(0, name.find('@'))),
                     .source = std::string(local ? source : ""),
                     .value = entry.st_value,
                     .size = entry.st_size,
                     .defined = entry.st_shndx != SHN_UNDEF,
                     .variable = (type == STT_OBJECT || type == STT_TLS) && entry.st_size != 0 && writable(entry.st_shndx),
                     .per_thread = type == STT_TLS});
    }
  }

  void read_libraries(Elf_Data* data, std::size_t names) {
    GElf_Dyn entry{};
    for (int i = 0; !full() && gelf_getdyn(data, i, &entry) != nullptr; ++i) {
      if (entry.d_tag != DT_NEEDED) continue;
      symbols.libraries.emplace_back(text(names, entry.d_un.d_val));
      name_bytes_ += symbols.libraries.back().size();
    }
  }

  Elf* elf_ = nullptr;
  std::size_t section_names_ = 0;
  std::size_t name_bytes_ = 0;
};

bool read_members(const ElfFile& archive, SymbolReader& reader) {
  for (Elf_Cmd next = ELF_C_READ; next != ELF_C_NULL;) {
    const std::unique_ptr<Elf, EndElf> member(elf_begin(archive.descriptor(), next, archive.get()));
    if (member == nullptr) break;
    if (elf_kind(member.get()) == ELF_K_ELF && !reader.read(member.get())) return false;
    next = elf_next(member.get());
  }
  return true;
}

}  // namespace

bool Symbols::has(std::string_view name) const {
  const auto named = [&](const Symbol& it) { return it.name == name; };
  return std::any_of(dynamic.begin(), dynamic.end(), named) || std::any_of(linked.begin(), linked.end(), named);
}

bool Symbols::needs(std::string_view library) const {
  return std::find(libraries.begin(), libraries.end(), library) != libraries.end();
}

bool Symbols::imports(std::initializer_list<std::string_view> beginnings) const {
  return std::any_of(dynamic.begin(), dynamic.end(), [&](const Symbol& symbol) {
    const std::string_view name = std::string_view(symbol.name).substr(symbol.name.starts_with("__wrap_") ? 7 : 0);
    return !symbol.defined &&
           std::any_of(beginnings.begin(), beginnings.end(), [&](std::string_view it) { return name.starts_with(it); });
  });
}

bool Symbols::opens_files() const {
  return imports({"fopen", "freopen", "open", "__open", "creat", "mkdir", "system", "popen", "MPI_File_open", "H5F",
                  "_ZNSt13basic_filebuf", "_ZNSt14basic_ofstream", "_ZNSt13basic_fstream", "_gfortran_st_open"});
}

bool Symbols::reads_input() const {
  constexpr std::array<std::string_view, 6> kReaders{"stdin", "scanf", "__isoc99_scanf", "__isoc23_scanf", "getchar", "_ZSt3cin"};
  return std::any_of(dynamic.begin(), dynamic.end(),
                     [&](const Symbol& it) { return std::find(kReaders.begin(), kReaders.end(), it.name) != kReaders.end(); });
}

Result<Symbols> read_symbols(const std::string& path) {
  const Result<ElfFile> file = ElfFile::open(path);
  if (!file) return file.error();
  SymbolReader reader;
  const bool whole = elf_kind(file->get()) == ELF_K_AR ? read_members(*file, reader) : reader.read(file->get());
  if (!whole)
    return Error{path,
                 reader.full() ? "the names of its symbols are longer than 512 MiB" : "it is a truncated or damaged ELF file"};
  return std::move(reader.symbols);
}

std::string demangled(const std::string& name) {
  if (!name.starts_with("_Z")) return name;
  char* const text = abi::__cxa_demangle(name.c_str(), nullptr, nullptr, nullptr);
  std::string out = text == nullptr ? name : text;
  std::free(text);
  return out;
}

}  // namespace sim::cli
