// A file that libelf has open. Internal to tools/host/symbols.
#pragma once

#include <libelf.h>

#include <memory>
#include <string>

#include "sim/core/result.hpp"

namespace sim::cli {

struct EndElf {
  void operator()(Elf* elf) const { elf_end(elf); }
};

class ElfFile {
 public:
  /// An executable, a shared library, an object file or an archive, of at most kMostBinaryBytes.
  static Result<ElfFile> open(const std::string& path);
  ElfFile(ElfFile&& other) noexcept;
  ElfFile& operator=(ElfFile&&) = delete;
  ~ElfFile();

  Elf* get() const { return elf_.get(); }
  int descriptor() const { return descriptor_; }

 private:
  explicit ElfFile(int descriptor) : descriptor_(descriptor) {}
  int descriptor_;
  std::unique_ptr<Elf, EndElf> elf_;
};

}  // namespace sim::cli
