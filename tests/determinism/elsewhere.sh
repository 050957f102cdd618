#!/bin/sh
# elsewhere.sh PROCESSOR WORK: with another compiler and C++ library, and on another processor, each stock scenario has its row of
# digests.tsv. It builds the engine and the protocols with clang and libc++, and with patterns in variables that nobody initialised.
#
#   x86_64    -O2, all scenarios
#   aarch64   -O1, under qemu: those of at most 50,000 events, without the mutants
#   s390x     the same. It stores the high byte first
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/support/script.sh
. "$root/tests/support/script.sh"
# shellcheck source=tests/support/debian.sh
. "$root/tests/support/debian.sh"

[ $# -eq 2 ] || fail "usage: elsewhere.sh PROCESSOR WORK"
processor=$1
mkdir -p "$2"
work=$(realpath "$2")
build=$work/$processor
needs clang++-22
cd "$root"

# for_qemu ARCHITECTURE LIBCXX
for_qemu() {
  emulator=qemu-$processor-static
  needs "$emulator"
  [ -f "$build.cmake" ] || unpack_packages "$1" "$build-root" libc6-dev libgcc-12-dev "libc++-$2-dev" nlohmann-json3-dev
  cross_compiler "$processor" "$build-root" "$2" >"$build.cmake"
  CXXFLAGS='-O1 -ftrivial-auto-var-init=pattern' LDFLAGS=-static configure --toolchain "$build.cmake"
  rows='$3 <= 50000 && $1 !~ /^scenarios\/mutants\//'
}

configure() { # OPTION...
  ! command -v ccache >/dev/null || set -- "$@" "-DCMAKE_CXX_COMPILER_LAUNCHER=sh;$root/cmake/launch.sh;$root"
  # A build type that CMake does not know adds no flags of its own.
  exits 0 cmake -S tests/determinism/elsewhere -B "$build" -G Ninja -DCMAKE_BUILD_TYPE=Gate "$@"
}

case $processor in
  x86_64)
    emulator=env rows=1
    # Debian's shared libc++ is 19, and lacks what the headers of 22 call.
    configure -DCMAKE_CXX_COMPILER=clang++-22 -DCMAKE_CXX_FLAGS='-O2 -ftrivial-auto-var-init=pattern -stdlib=libc++' \
      -DCMAKE_EXE_LINKER_FLAGS=-static
    ;;
  aarch64) for_qemu arm64 22 ;;
  s390x) for_qemu s390x 19 ;; # Debian 12 has no later libc++ for it
  *) fail "there is no processor $processor, expected x86_64, aarch64 or s390x" ;;
esac
cmake --build "$build" -j "$(nproc)" --target digests

awk "!/^#/ && $rows" tests/determinism/digests.tsv >"$scratch/expected"
[ -s "$scratch/expected" ] || fail "digests.tsv has no row"
# Each process writes its few lines at once, when it ends.
cut -f 1 "$scratch/expected" | xargs -P "$(nproc)" -n 8 "$emulator" "$build/digests" 1 >"$scratch/got"
LC_ALL=C sort "$scratch/got" | diff "$scratch/expected" - || fail "< is in digests.tsv, > is the run on $processor"
echo "$(wc -l <"$scratch/got") scenarios have their digests on $processor"
