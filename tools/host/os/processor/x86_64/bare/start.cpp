// The entry that calls faultline_start() of bare.hpp.
asm(R"(
  .pushsection .text
  .globl _start
_start:
  mov %rsp, %rdi
  call faultline_start
  .popsection
)");
