// The DWARF of a binary, opened so that libdw stays within its buffers if the file is damaged. Internal to tools/host/symbols.
#pragma once

#include <elfutils/libdw.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/host/symbols/elf_file.hpp"

namespace sim::cli {

/// Whether each string section ends with a NUL. If not, its last name was cut short, and libdw would read past the section.
bool strings_are_terminated(Dwarf* dwarf);

class DebugInfo {
 public:
  /// That of the binary, or of the file beside it that `objcopy --add-gnu-debuglink` has named. Nothing if there is none, or if
  /// its strings are damaged.
  static std::optional<DebugInfo> open(const std::string& binary);

  Dwarf* get() const { return dwarf_.get(); }

 private:
  struct EndDwarf {
    void operator()(Dwarf* dwarf) const { dwarf_end(dwarf); }
  };

  explicit DebugInfo(ElfFile file) : file_(std::move(file)) {}
  void pad_sections();

  // Each member points into those above it.
  std::vector<std::vector<char>> padded_;
  ElfFile file_;
  std::unique_ptr<Dwarf, EndDwarf> dwarf_;
};

}  // namespace sim::cli
