// FunctionStarts: where the code around an address begins, by a binary's own tables. Internal to tools/host/symbols.
#pragma once

#include <elfutils/libdw.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "tools/host/symbols/elf_file.hpp"

namespace sim::cli {

class FunctionStarts {
 public:
  /// It maps the file, as the program that runs it does. Of a file that is only read, libdw would leak what it has read first.
  explicit FunctionStarts(const ElfFile& file) : elf_(elf_begin(file.descriptor(), ELF_C_READ_MMAP, nullptr)) {}

  /// How many bytes before this address an instruction of the same function begins. Nothing: it lies in no known function.
  std::optional<std::uint64_t> distance_to(std::uint64_t address);

 private:
  struct EndFrames {
    void operator()(Dwarf_CFI* frames) const { dwarf_cfi_end(frames); }
  };

  std::optional<std::uint64_t> start_by_frames(std::uint64_t address);
  std::optional<std::uint64_t> start_by_tables(std::uint64_t address);

  std::unique_ptr<Elf, EndElf> elf_;
  // Each is read when it is first needed.
  std::optional<std::unique_ptr<Dwarf_CFI, EndFrames>> frames_;
  std::optional<std::map<std::uint64_t, std::uint64_t>> ends_by_start_;
};

}  // namespace sim::cli
