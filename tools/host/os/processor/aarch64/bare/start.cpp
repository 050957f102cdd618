// The entry that calls faultline_start() of bare.hpp.
asm(R"(
  .pushsection .text
  .balign 4
  .globl _start
_start:
  mov x0, sp
  bl faultline_start
  .popsection
)");
