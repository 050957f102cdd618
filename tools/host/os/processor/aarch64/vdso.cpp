// The functions of the vDSO. 0x921 has a bit for each clock that shows the wall time: 0, 5, 8 and 11. The clocks 2 and 3, and those
// below 0, show CPU time. The offsets are those of ClockPage::Data.
#include "tools/host/os/processor/vdso_labels.hpp"

asm(R"(
  .pushsection .rodata
  .balign 4
faultline_vdso_clock_gettime:
  adr x2, faultline_vdso_clock_gettime+0xc00
  ldp x3, x4, [x2, 24]  // the readings in a row, and the time of a later one
  add x3, x3, 1
  str x3, [x2, 24]
  cmp x3, 256
  b.ge 2f
  cmp w0, 11
  b.gt 2f
  mov x5, 100
  cmp x3, 16
  csel x4, x4, x5, gt
  ldr x5, [x2]
  add x5, x5, x4
  str x5, [x2]
  ldp x3, x4, [x2, 40]  // the origins of the process and of the thread
  tbnz w0, 31, 1f
  cmp w0, 2
  b.eq 1f
  mov x3, x4
  cmp w0, 3
  b.eq 1f
  ldp x3, x4, [x2, 8]  // the steady origin, and that of the wall time
  mov w6, 0x921
  lsr w6, w6, w0
  tst w6, 1
  csel x3, x4, x3, ne
1:
  add x5, x5, x3
  mov x3, 1000000000 & 0xffff
  movk x3, 1000000000 >> 16, lsl 16
  udiv x4, x5, x3
  msub x5, x4, x3, x5
  stp x4, x5, [x1]
  mov x0, 0
  ret
2:
  mov x8, 113
  svc 0
  ret
faultline_vdso_gettimeofday:
  mov x9, x30
  mov x1, x0
  mov x0, 0
  cbz x1, 3f
  bl faultline_vdso_clock_gettime
  ldr x4, [x1, 8]
  mov x3, 1000
  udiv x4, x4, x3
  str x4, [x1, 8]
3:
  mov x0, 0
  ret x9
faultline_vdso_end:
  .popsection
)");

namespace sim::processor {

Vdso vdso() { return with_assembled_code({.prefix = "__kernel_", .version = "LINUX_2.6.39", .hash_of_version = 0x75fcb89}); }

}  // namespace sim::processor
