#!/bin/sh
# x86_64.sh BUILD WORK: bundles that this machine has made are confirmed on other kernels and processors, under QEMU.
# Both sides have the same files: Debian's packages, and g++'s libraries. It needs root. WORK keeps the packages for the next time.
# KERNELS names other packages of Debian, and CPUS other models of QEMU.
set -eu
source=$(cd "$(dirname "$0")/../.." && pwd)
mkdir -p "$2"
build=$(realpath "$1") work=$(realpath "$2")
# shellcheck source=tests/machines/qemu.sh
. "$source/tests/machines/qemu.sh"
# shellcheck source=tests/machines/programs.sh
. "$source/tests/machines/programs.sh"

make_root amd64 libcapstone4 python3 nodejs
make_job "$build"
cd "$job/job"
GOCACHE=$work/go-cache write_programs

cat >script.sh <<END
for name in $programs; do
  simulate run \$name.json --allow /bin/sh --bundle \$name.bundle.json --trace \$name.jsonl >out || { cat out && exit 1; }
  echo "\$name: \$(grep '^run' out)"
done
END
echo '== this machine'
# A chroot may make no user namespace.
unshare --mount sh -euc "
  cd '$work/root-amd64' && mount --bind . . && cd \"\$PWD\"
  mount --bind '$job/job' job && mount --bind '$job/opt' opt && mount --rbind /dev dev && mount --rbind /proc proc
  mount -t tmpfs tmp root && mount -t tmpfs tmp tmp && mount -t tmpfs tmp var/tmp
  pivot_root . . && umount -l . && exec env -i /bin/sh /job/start.sh" | tee "$work/here.log"
grep -q -x 'the job has passed' "$work/here.log"

# The logs say more than a digest about what differs.
confirm="
for name in $programs; do
  simulate replay \$name.bundle.json --allow /bin/sh >out 2>&1 || true
  echo \"\$name: \$(grep '^replay' out)\"
  grep -q '^replay  *confirmed' out && continue
  cat out
  simulate run \$name.json --allow /bin/sh --trace there.jsonl >/dev/null || true
  diff \$name.jsonl there.jsonl | head -n 30
  failed=yes
done
[ -z \"\${failed:-}\" ]"
for kernel in ${KERNELS:-linux-image-cloud-amd64 linux-image-6.12-cloud-amd64}; do
  for cpu in ${CPUS:-Skylake-Server EPYC-Milan}; do boot amd64 "$kernel" "$cpu" "$confirm"; done
done
