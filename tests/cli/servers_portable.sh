#!/bin/sh
# A seed has one run, whichever traps the machine has. tests/machines shows the same on other kernels and processors.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs cc go node busybox jq
needs_modules json
needs_namespaces
built_with capstone && built_with archive || finish
source=$FAULTLINE_SOURCE_DIR
# shellcheck source=tests/machines/programs.sh
. "$source/tests/machines/programs.sh"
export XDG_CACHE_HOME="$scratch/cache"
cc "$source/tests/support/without.c" -o without
all=cpuid,rdtsc,breakpoints

write_programs
for name in $programs; do
  exits 0 "$SIMULATE" run "$name.json" --allow /bin/sh --bundle "$name.bundle"
  exits 0 ./without $all "$SIMULATE" replay "$name.bundle" --allow /bin/sh
  says out 'confirmed: the digest'
  no_match 'cannot be replaced' out || fail "$name: $(cat out)"
done
for trap in cpuid rdtsc; do exits 0 ./without $trap "$SIMULATE" replay c.bundle --allow /bin/sh; done

# A bundle of the other processor can be looked at, and replay says why it does not run.
jq '.host.processor = "riscv64"' c.bundle >other.bundle
exits 2 "$SIMULATE" replay other.bundle --allow /bin/sh
says err 'its programs ran on riscv64, and this machine has .* `simulate view`'
exits 0 "$SIMULATE" export other.bundle --allow /bin/sh --to jsonl
says err 'this is the stored run'
[ "$(uname -m)" = x86_64 ] || finish

# Only instructions are replaced. These bytes are an operand, and a constant between two functions.
cat >bytes.c <<'END'
#include <stdio.h>
extern const unsigned char constant[];
__asm__(".text\n.fill 1024, 1, 0x06\nconstant: .byte 0x0f, 0x31, 0x0f, 0xa2, 0x0f, 0x01, 0xf9");
int main(void) {
  unsigned operand;
  __asm__ volatile("mov $0xa20f310f, %0" : "=r"(operand));
  printf("%x %x %x %x\n", operand, constant[1], constant[3], constant[6]);
}
END
cc bytes.c -o bytes
write_scenario bytes bytes ./bytes
exits 0 ./without $all "$SIMULATE" run bytes.json --allow /bin/sh --trace trace.jsonl
grep -q 'a20f310f 31 a2 f9' trace.jsonl || fail "data was changed: $(cat trace.jsonl)"
no_match 'cannot be replaced' out || fail "data was taken for code: $(cat out)"

# Code that no table describes is named, whatever the size of its file.
printf '#include <x86intrin.h>\nint main(void) { return __rdtsc() == 0; }\n' >bare.c
cc -s -fno-asynchronous-unwind-tables bare.c -o bare
truncate -s 17M bare
write_scenario bare bare ./bare
exits 0 ./without rdtsc "$SIMULATE" run bare.json --allow /bin/sh
says out 'runs /node/bare, which may use rdtsc in a place where it cannot be replaced'
finish
