// The functions of the vDSO. 0x921 has a bit for each clock that shows the wall time: 0, 5, 8 and 11. The clocks 2 and 3, and those
// below 0, show CPU time. The offsets are those of ClockPage::Data.
#include "tools/host/os/processor/vdso_labels.hpp"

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

namespace sim::processor {

Vdso vdso() { return with_assembled_code({.prefix = "__vdso_", .version = "LINUX_2.6", .hash_of_version = 0x3ae75f6}); }

}  // namespace sim::processor
