#include "tools/host/symbols/debug_info.hpp"

#include <elfutils/libdwelf.h>
#include <gelf.h>

#include <algorithm>
#include <filesystem>
#include <string_view>

namespace sim::cli {

namespace {

/// More than the longest number of DWARF, a LEB128 of 10 bytes.
constexpr std::size_t kSectionPadding = 16;

struct DebugSection {
  Elf_Scn* section = nullptr;
  std::string name;
  bool compressed = false;  // as ELF defines it. GNU's older way shows in the name
};

/// A name may have a prefix and a suffix: .zdebug_str, .debug_str.dwo, .gnu.debuglto_.debug_str.
std::vector<DebugSection> debug_sections(Elf* elf) {
  std::vector<DebugSection> out;
  std::size_t names = 0;
  if (elf_getshdrstrndx(elf, &names) != 0) return out;
  for (Elf_Scn* section = elf_nextscn(elf, nullptr); section != nullptr; section = elf_nextscn(elf, section)) {
    GElf_Shdr header;
    if (gelf_getshdr(section, &header) == nullptr) continue;
    const char* const name = elf_strptr(elf, names, header.sh_name);
    if (name == nullptr || std::string_view(name).find("debug_") == std::string_view::npos) continue;
    out.push_back({.section = section, .name = name, .compressed = (header.sh_flags & SHF_COMPRESSED) != 0});
  }
  return out;
}

std::string_view bytes_of(const Elf_Data* data) {
  if (data == nullptr || data->d_buf == nullptr) return {};
  return {static_cast<const char*>(data->d_buf), data->d_size};
}

bool is_unterminated(const DebugSection& debug) {
  const bool has_strings = debug.name.ends_with("_str") || debug.name.ends_with("_str.dwo");
  // libdw has decompressed each section that it uses.
  if (!has_strings || debug.compressed) return false;
  const std::string_view bytes = bytes_of(elf_getdata(debug.section, nullptr));
  return !bytes.empty() && bytes.back() != '\0';
}

std::string_view build_id(const ElfFile& file) {
  const void* bytes = nullptr;
  const ssize_t size = dwelf_elf_gnu_build_id(file.get(), &bytes);
  if (size <= 0) return {};
  return {static_cast<const char*>(bytes), static_cast<std::size_t>(size)};
}

/// The file that the binary's debug link names, or else the binary.
Result<ElfFile> file_with_lines(const std::string& binary) {
  Result<ElfFile> file = ElfFile::open(binary);
  if (!file) return file;
  GElf_Word checksum = 0;
  const char* const link = dwelf_elf_gnu_debuglink(file->get(), &checksum);
  if (link == nullptr) return file;
  std::error_code none;
  const std::filesystem::path beside = std::filesystem::canonical(binary, none).parent_path();
  for (const char* folder : {".", ".debug"}) {
    Result<ElfFile> other = ElfFile::open((beside / folder / link).string());
    if (other && build_id(*other) == build_id(*file)) return other;
  }
  return file;
}

}  // namespace

bool strings_are_terminated(Dwarf* dwarf) { return std::ranges::none_of(debug_sections(dwarf_getelf(dwarf)), is_unterminated); }

// libdw 0.188 checks where a string or a LEB128 begins, and not where it ends (dwarf_formstring, __libdw_get_uleb128). Strings
// also stand inline in .debug_info. Zeros behind each section end them all.
void DebugInfo::pad_sections() {
  for (const DebugSection& debug : debug_sections(file_.get())) {
    // libdw would do this itself, into a buffer without padding. It skips a section that cannot be decompressed.
    if (debug.name.starts_with(".zdebug")) elf_compress_gnu(debug.section, 0, 0);
    if (debug.compressed && elf_compress(debug.section, 0, 0) < 0) continue;
    Elf_Data* const data = elf_getdata(debug.section, nullptr);
    const std::string_view bytes = bytes_of(data);
    if (bytes.empty()) continue;
    std::vector<char>& copy = padded_.emplace_back(bytes.size() + kSectionPadding, '\0');
    bytes.copy(copy.data(), bytes.size());
    data->d_buf = copy.data();
  }
}

std::optional<DebugInfo> DebugInfo::open(const std::string& binary) {
  Result<ElfFile> file = file_with_lines(binary);
  if (!file) return std::nullopt;
  DebugInfo out(*std::move(file));
  out.pad_sections();
  out.dwarf_.reset(dwarf_begin_elf(out.file_.get(), DWARF_C_READ, nullptr));
  if (out.get() == nullptr || !strings_are_terminated(out.get())) return std::nullopt;
  Dwarf* const shared = dwarf_getalt(out.get());  // the file into which dwz has moved what several binaries have in common
  if (shared != nullptr && !strings_are_terminated(shared)) return std::nullopt;
  return out;
}

}  // namespace sim::cli
