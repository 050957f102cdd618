// faultline_system_call() of bare.hpp.
asm(R"(
  .pushsection .text
  .globl faultline_system_call
  .hidden faultline_system_call
faultline_system_call:
  mov %rdi, %rax
  mov %rsi, %rdi
  mov %rdx, %rsi
  mov %rcx, %rdx
  mov %r8, %r10
  xor %r8d, %r8d
  syscall
  ret
  .popsection
)");
