// faultline_system_call() of bare.hpp.
asm(R"(
  .pushsection .text
  .balign 4
  .globl faultline_system_call
  .hidden faultline_system_call
faultline_system_call:
  mov x8, x0
  mov x0, x1
  mov x1, x2
  mov x2, x3
  mov x3, x4
  mov x4, 0
  svc 0
  ret
  .popsection
)");
