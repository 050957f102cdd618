#include "tools/programs/ptrace/clock_page.hpp"

#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <cassert>
#include <cstring>
#include <new>

#include "tools/host/os/processor/processor.hpp"

namespace sim::guest {

namespace {

constexpr std::size_t kCodeAt = 0x400;
constexpr std::size_t kDataAt = 0x1000;
static_assert(ClockPage::kReading == 100 && ClockPage::kMostReadings == 256, "the code of the vDSO has these numbers");

/// The least shared library that glibc, musl and Go accept.
struct VdsoImage {
  Elf64_Ehdr header;
  std::array<Elf64_Phdr, 2> segments;
  std::array<Elf64_Dyn, 10> dynamic;
  std::array<Elf64_Sym, 3> symbols;
  std::array<Elf64_Word, 6> hash;
  Elf64_Verdef version;
  Elf64_Verdaux version_name;
  std::array<Elf64_Half, 4> versions;  // by symbol
  char names[80];
};
static_assert(sizeof(VdsoImage) <= kCodeAt);

VdsoImage vdso_image(const processor::Vdso& vdso) {
  constexpr unsigned char function = ELF64_ST_INFO(STB_GLOBAL, STT_FUNC);
  std::string names(1, '\0');
  const auto add_name = [&](std::string_view prefix, std::string_view name) {
    const auto offset = static_cast<Elf64_Word>(names.size());
    names.append(prefix).append(name).push_back('\0');
    return offset;
  };
  const Elf64_Word clock_gettime = add_name(vdso.prefix, "clock_gettime");
  const Elf64_Word gettimeofday = add_name(vdso.prefix, "gettimeofday");
  const Elf64_Word soname = add_name("", "linux-vdso.so.1");
  const Elf64_Word version = add_name("", vdso.version);
  constexpr std::size_t dynamic = offsetof(VdsoImage, dynamic);
  constexpr std::size_t dynamic_bytes = sizeof(VdsoImage::dynamic);
  VdsoImage image{.header = {.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
                             .e_type = ET_DYN,
                             .e_machine = processor::kIdentity.elf_machine,
                             .e_version = EV_CURRENT,
                             .e_entry = 0,
                             .e_phoff = offsetof(VdsoImage, segments),
                             .e_shoff = 0,
                             .e_flags = 0,
                             .e_ehsize = sizeof(Elf64_Ehdr),
                             .e_phentsize = sizeof(Elf64_Phdr),
                             .e_phnum = 2,
                             .e_shentsize = sizeof(Elf64_Shdr),
                             .e_shnum = 0,
                             .e_shstrndx = 0},
                  .segments = {{{PT_LOAD, PF_R | PF_X, 0, 0, 0, kDataAt, kDataAt, kDataAt},
                                {PT_DYNAMIC, PF_R, dynamic, dynamic, dynamic, dynamic_bytes, dynamic_bytes, 8}}},
                  .dynamic = {{{DT_SONAME, {soname}},
                               {DT_HASH, {offsetof(VdsoImage, hash)}},
                               {DT_STRTAB, {offsetof(VdsoImage, names)}},
                               {DT_STRSZ, {sizeof(VdsoImage::names)}},
                               {DT_SYMTAB, {offsetof(VdsoImage, symbols)}},
                               {DT_SYMENT, {sizeof(Elf64_Sym)}},
                               {DT_VERSYM, {offsetof(VdsoImage, versions)}},
                               {DT_VERDEF, {offsetof(VdsoImage, version)}},
                               {DT_VERDEFNUM, {1}},
                               {DT_NULL, {0}}}},
                  .symbols = {{{},
                               {clock_gettime, function, 0, 1, kCodeAt, 0},
                               {gettimeofday, function, 0, 1, kCodeAt + vdso.gettimeofday_offset, 0}}},
                  .hash = {1, 3, 1, 0, 2, 0},  // one bucket, whose chain has both symbols
                  .version = {VER_DEF_CURRENT, 0, 2, 1, vdso.hash_of_version, sizeof(Elf64_Verdef), 0},
                  .version_name = {version, 0},
                  .versions = {0, 2, 2, 0},
                  .names = {}};
  assert(names.size() <= sizeof image.names);
  names.copy(image.names, names.size());
  return image;
}

}  // namespace

ClockPage::ClockPage(std::string path)
    : path_(std::move(path)),
      file_(path_.empty() ? memfd_create("clock", MFD_CLOEXEC) : open(path_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0700)) {
  if (!file_ || ftruncate(file_.get(), kBytes) != 0) return;
  void* const memory = mmap(nullptr, kBytes, PROT_READ | PROT_WRITE, MAP_SHARED, file_.get(), 0);
  if (memory == MAP_FAILED) return;
  mapped_ = memory;
  char* const bytes = static_cast<char*>(memory);
  const processor::Vdso vdso = processor::vdso();
  const VdsoImage image = vdso_image(vdso);
  std::memcpy(bytes, &image, sizeof image);
  vdso.code.copy(bytes + kCodeAt, vdso.code.size());
  data_ = new (bytes + kDataAt) Data;
}

std::string ClockPage::path() const {
  return path_.empty() ? "/proc/" + std::to_string(getpid()) + "/fd/" + std::to_string(file()) : path_;
}

ClockPage::~ClockPage() {
  if (mapped_ != nullptr) munmap(mapped_, kBytes);
}

}  // namespace sim::guest
