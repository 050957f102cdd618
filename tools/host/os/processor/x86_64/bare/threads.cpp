#include <elf.h>
#include <sys/auxv.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "tools/host/os/processor/bare.hpp"

extern "C" [[gnu::visibility("hidden")]] char faultline_stubs[];

// r11 is the one register that a call may lose on its way. A stub jumps, so the function sees the program's own stack. Around a
// model, the frame has the eight vector registers, rax, a Call, and r11.
// In serial code, a model runs only while a worker holds a FILE, and no call is noted.
__asm__(R"(
  .pushsection .text
  .p2align 4
  .globl faultline_stubs
  .hidden faultline_stubs
faultline_stubs:
  .set faultline_stub, 0
  .rept 4096
  lea faultline_imports + 32 * faultline_stub(%rip), %r11
  jmp faultline_pass
  .p2align 4
  .set faultline_stub, faultline_stub + 1
  .endr
faultline_pass:
  .cfi_startproc
  cmpl $0, faultline_active_teams(%rip)
  jne 0f
  cmpl $0, faultline_files_of_workers(%rip)
  je 1f
  cmpq $0, 8(%r11)
  jne 2f
  jmp 1f
0:
  cmpq $0, 8(%r11)
  jne 2f
  cmpb $0, 24(%r11)
  jne 1f
  movb $1, 24(%r11)
  movb $1, faultline_new_calls(%rip)
1:
  jmp *(%r11)
2:
  sub $200, %rsp
  .cfi_adjust_cfa_offset 200
  .set faultline_at, 0
  .irp register, rdi, rsi, rdx, rcx, r8, r9
  mov %\register, 136 + faultline_at(%rsp)
  .set faultline_at, faultline_at + 8
  .endr
  .irp n, 0, 1, 2, 3, 4, 5, 6, 7
  movups %xmm\n, 16 * \n(%rsp)
  .endr
  mov %rax, 128(%rsp)
  mov %r11, 192(%rsp)
  mov 200(%rsp), %rax
  mov %rax, 184(%rsp)
  mov %r11, %rdi
  lea 136(%rsp), %rsi
  call faultline_run_model
  .irp n, 0, 1, 2, 3, 4, 5, 6, 7
  movups 16 * \n(%rsp), %xmm\n
  .endr
  .set faultline_at, 0
  .irp register, rdi, rsi, rdx, rcx, r8, r9
  mov 136 + faultline_at(%rsp), %\register
  .set faultline_at, faultline_at + 8
  .endr
  mov 128(%rsp), %rax
  mov 192(%rsp), %r11
  add $200, %rsp
  .cfi_adjust_cfa_offset -200
  jmp *(%r11)
  .cfi_endproc
  .popsection
)");

namespace sim::processor {

constexpr std::array<std::uint64_t, 3> kAddressRelocations{R_X86_64_JUMP_SLOT, R_X86_64_GLOB_DAT, R_X86_64_64};

void* stub_of_import(std::size_t index) {
  constexpr std::size_t kStubBytes = 16;
  return faultline_stubs + index * kStubBytes;
}

bool set_thread_pointer(void* pointer) {
  constexpr int kSetFs = 0x1002;
  constexpr unsigned kCanWriteFs = 2;
  static const bool writes_pointer = (getauxval(AT_HWCAP2) & kCanWriteFs) != 0;
  if (writes_pointer) {
    __asm__ volatile("wrfsbase %0" : : "r"(pointer) : "memory");
  } else {
    syscall(SYS_arch_prctl, kSetFs, pointer);
  }
  return true;
}

}  // namespace sim::processor
