#ifdef __x86_64__

#include "tools/programs/ptrace/clock_page.hpp"

#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <new>

// The code stands at 0x400 of the first page, and the data at the beginning of the second. 0x921 has a bit for each clock that
// shows the wall time: 0, 5, 8 and 11. The clocks 2 and 3, and those below 0, show CPU time.
asm(R"(
  .pushsection .rodata
faultline_vdso_clock_gettime:
  lea faultline_vdso_clock_gettime+0xc00(%rip), %rcx
  incq 24(%rcx)
  cmpq $256, 24(%rcx)
  jge 2f
  cmp $11, %edi
  jg 2f
  mov $100, %eax
  cmpq $16, 24(%rcx)
  cmovg 32(%rcx), %rax
  add %rax, (%rcx)
  mov 40(%rcx), %rax
  cmp $2, %edi
  je 1f
  test %edi, %edi
  js 1f
  mov 8(%rcx), %rax
  cmp $3, %edi
  cmove 48(%rcx), %rax
  mov $0x921, %edx
  bt %edi, %edx
  cmovc 16(%rcx), %rax
1:
  add (%rcx), %rax
  xor %edx, %edx
  mov $1000000000, %ecx
  div %rcx
  mov %rax, (%rsi)
  mov %rdx, 8(%rsi)
  xor %eax, %eax
  ret
2:
  mov $228, %eax
  syscall
  ret
faultline_vdso_gettimeofday:
  mov %rdi, %rsi
  xor %edi, %edi
  test %rsi, %rsi
  jz 3f
  call faultline_vdso_clock_gettime
  mov 8(%rsi), %rax
  xor %edx, %edx
  mov $1000, %ecx
  div %rcx
  mov %rax, 8(%rsi)
3:
  xor %eax, %eax
  ret
faultline_vdso_end:
  .popsection
)");

extern "C" {
[[gnu::visibility("hidden")]] extern const char faultline_vdso_clock_gettime[];
[[gnu::visibility("hidden")]] extern const char faultline_vdso_gettimeofday[];
[[gnu::visibility("hidden")]] extern const char faultline_vdso_end[];
}

namespace sim::guest {

namespace {

constexpr std::size_t kCodeAt = 0x400;
constexpr std::size_t kDataAt = 0x1000;
static_assert(ClockPage::kReading == 100 && ClockPage::kMostReadings == 256, "the code above has these numbers");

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
  char names[72];
};
static_assert(sizeof(VdsoImage) <= kCodeAt);

std::size_t offset_in_code(const char* label) {
  return reinterpret_cast<std::uintptr_t>(label) - reinterpret_cast<std::uintptr_t>(faultline_vdso_clock_gettime);
}

VdsoImage vdso_image() {
  constexpr unsigned char function = ELF64_ST_INFO(STB_GLOBAL, STT_FUNC);
  constexpr Elf64_Word hash_of_version = 0x3ae75f6;
  constexpr std::size_t dynamic = offsetof(VdsoImage, dynamic);
  constexpr std::size_t dynamic_bytes = sizeof(VdsoImage::dynamic);
  return {.header = {.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
                     .e_type = ET_DYN,
                     .e_machine = EM_X86_64,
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
          .dynamic = {{{DT_SONAME, {42}},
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
                       {1, function, 0, 1, kCodeAt, 0},
                       {22, function, 0, 1, kCodeAt + offset_in_code(faultline_vdso_gettimeofday), 0}}},
          .hash = {1, 3, 1, 0, 2, 0},  // one bucket, whose chain has both symbols
          .version = {VER_DEF_CURRENT, 0, 2, 1, hash_of_version, sizeof(Elf64_Verdef), 0},
          .version_name = {58, 0},
          .versions = {0, 2, 2, 0},
          .names = "\0__vdso_clock_gettime\0__vdso_gettimeofday\0linux-vdso.so.1\0LINUX_2.6"};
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
  const VdsoImage image = vdso_image();
  std::memcpy(bytes, &image, sizeof image);
  std::memcpy(bytes + kCodeAt, faultline_vdso_clock_gettime, offset_in_code(faultline_vdso_end));
  data_ = new (bytes + kDataAt) Data;
}

std::string ClockPage::path() const {
  return path_.empty() ? "/proc/" + std::to_string(getpid()) + "/fd/" + std::to_string(file()) : path_;
}

ClockPage::~ClockPage() {
  if (mapped_ != nullptr) munmap(mapped_, kBytes);
}

}  // namespace sim::guest

#endif
