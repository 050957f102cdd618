#!/bin/sh
# arm64.sh WORK: builds Faultline for arm64, and runs real programs with it under QEMU. on_arm64.sh has the tests.
# It needs root. WORK keeps the packages and the build for the next time.
# PARTS chooses among the tests, and then KERNEL names a package of Debian and CPU a model of QEMU.
set -eu
source=$(cd "$(dirname "$0")/../.." && pwd)
mkdir -p "$1"
work=$(realpath "$1")
# shellcheck source=tests/machines/qemu.sh
. "$source/tests/machines/qemu.sh"

make_root arm64 libfmt-dev libzstd-dev libyaml-dev libdw-dev libseccomp-dev zlib1g-dev libarchive-dev libssl-dev libexpat1-dev \
  nlohmann-json3-dev libcli11-dev libc-bin busybox perl-base procps python3 python3-redis redis-server etcd-server python3-etcd3 \
  libc6-dev libgcc-12-dev libc++-22-dev
build=$work/build-arm64
# Without optimisation: most of the emulation's time is the kernel's and the programs'.
# Debian's libfmt is made for libstdc++, so only its headers serve.
cross_compiler aarch64 "$work/root-arm64" 22 >"$work/arm64.cmake"
[ -f "$build/build.ninja" ] || CXXFLAGS=-DFMT_HEADER_ONLY cmake -S "$source" -B "$build" -G Ninja --toolchain "$work/arm64.cmake" \
  -DCMAKE_BUILD_TYPE=Gate -DFAULTLINE_QUICK=ON -DBUILD_TESTING=OFF -DFAULTLINE_VIEWER=OFF -DCMAKE_DISABLE_FIND_PACKAGE_MPI=ON
cmake --build "$build" -j "$(nproc)" --target simulate module_servers module_lab_ask_twice module_tool_checkers module_tool_export \
  module_tool_lab module_tool_maelstrom module_tool_test >"$work/build-arm64.log" || { tail -n 30 "$work/build-arm64.log" && exit 1; }

make_job "$build"
from=$source/tests/machines/programs
mkdir "$job/job/built"
cd "$job/job/built"
aarch64-linux-gnu-gcc -O1 -pthread -mbranch-protection=standard "$from/machine.c" -o in-c
aarch64-linux-gnu-gcc -O1 -pthread -s -static-pie "$from/machine.c" -o static
aarch64-linux-gnu-gcc -O1 -pthread "$from/exclusive.c" -o exclusive
GOARCH=arm64 CGO_ENABLED=0 GOCACHE=$work/go-cache go build -ldflags '-s -w' -o in-go "$from/machine.go"
cp "$source/tests/released/6dc60fee/program-bundles/servers-lost-write.json" .

# on KERNEL CPU PART...
on() {
  kernel=$1 cpu=$2
  shift 2
  boot arm64 "$kernel" "$cpu" "cd built && sh /opt/source/tests/machines/on_arm64.sh $*"
}
if [ -n "${PARTS:-}" ]; then
  on "${KERNEL:-linux-image-6.12-cloud-arm64}" "${CPU:-neoverse-n1}" "$PARTS"
  exit
fi
on linux-image-6.12-cloud-arm64 neoverse-n1 programs spins bundle_of_x86 maelstrom lab compose etcd redis probes
# This processor also has SVE, RNDR and signed return addresses.
on linux-image-6.12-arm64-16k max,pauth-impdef=on programs redis probes
on linux-image-cloud-arm64 neoverse-n1 untrapped_counter
