#include "tools/host/symbols/elf_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "tools/host/symbols/symbols.hpp"

namespace sim::cli {

Result<ElfFile> ElfFile::open(const std::string& path) {
  static const bool usable = elf_version(EV_CURRENT) != EV_NONE;
  if (!usable) return Error{path, "libelf is too old to read it"};
  ElfFile file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));  // a named pipe must not block
  struct stat facts {};
  if (file.descriptor_ < 0 || fstat(file.descriptor_, &facts) != 0) return Error{path, std::generic_category().message(errno)};
  if (!S_ISREG(facts.st_mode)) return Error{path, "it is no regular file"};
  if (facts.st_size > kMostBinaryBytes) return Error{path, "it is larger than 4 GiB"};
  // Not mapped: a linker that replaces the file meanwhile would end this process with SIGBUS.
  file.elf_.reset(elf_begin(file.descriptor_, ELF_C_READ, nullptr));
  if (elf_kind(file.get()) != ELF_K_ELF && elf_kind(file.get()) != ELF_K_AR) return Error{path, "it is no ELF file"};
  return file;
}

ElfFile::ElfFile(ElfFile&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)), elf_(std::move(other.elf_)) {}

ElfFile::~ElfFile() {
  elf_.reset();
  if (descriptor_ >= 0) close(descriptor_);
}

}  // namespace sim::cli
