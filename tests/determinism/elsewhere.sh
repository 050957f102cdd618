#!/bin/sh
# One seed, one digest, on another processor: builds the libraries for it, runs scenarios under qemu, and compares their digests
# with those of a `simulate` of this machine.
#
#   elsewhere.sh PROCESSOR SCRATCH SIMULATE      PROCESSOR: aarch64, or s390x, which stores the high byte first
#
# The build has patterns in variables that nobody initialised, and -O1: without it, the runs under qemu take five times as long as the
# build. It needs g++-PROCESSOR-linux-gnu and qemu-user-static.
# It has the systems SYSTEMS (default: raft), separated by semicolons. Every scenario of these runs, except the mutants, if it has at
# most EVENTS events (default: 50,000), with seed SEED (default: 7). MOST keeps only so many of them, chosen by their digests.
set -eu

[ $# -eq 3 ] || { echo "usage: elsewhere.sh PROCESSOR SCRATCH SIMULATE" >&2; exit 2; }
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
processor=$1
simulate=$3
seed=${SEED:-7}
cxx=$processor-linux-gnu-g++
for tool in "$cxx" "qemu-$processor-static"; do
  command -v "$tool" >/dev/null || { echo "elsewhere: no $tool here" >&2; exit 77; }
done
mkdir -p "$2"
scratch=$(cd "$2" && pwd)

# A package of headers alone, in a prefix of its own: /usr/include would bring this machine's C library along.
json=$(find /usr/share /usr/lib -name nlohmann_jsonConfig.cmake 2>/dev/null | head -n 1)
[ -n "$json" ] || { echo "elsewhere: no nlohmann-json here" >&2; exit 77; }
mkdir -p "$scratch/prefix/include" "$scratch/prefix/share/cmake"
cp -r /usr/include/nlohmann "$scratch/prefix/include/"
cp -r "$(dirname "$json")" "$scratch/prefix/share/cmake/"

launcher=''
if command -v ccache >/dev/null; then
  launcher="-DCMAKE_CXX_COMPILER_LAUNCHER=sh;$root/cmake/launch.sh;$root"
fi
if ! { cmake -S "$here/elsewhere" -B "$scratch/build" -G Ninja -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR="$processor" \
         -DCMAKE_CXX_COMPILER="$cxx" -DCMAKE_BUILD_TYPE=Gate -DCMAKE_CXX_FLAGS="-O1 -ftrivial-auto-var-init=pattern" -DCMAKE_EXE_LINKER_FLAGS=-static \
         -DFAULTLINE_SYSTEMS="${SYSTEMS:-raft}" -DCMAKE_PREFIX_PATH="$scratch/prefix" -DCMAKE_FIND_USE_CMAKE_SYSTEM_PATH=OFF ${launcher:+"$launcher"} &&
       cmake --build "$scratch/build" --target digests; } >"$scratch/build.log" 2>&1; then
  tail -n 30 "$scratch/build.log" >&2
  exit 1
fi

cd "$root"
rm -f "$scratch"/here.*
# On every core. A scenario that is short enough leaves a file with its digest and verdict.
# shellcheck disable=SC2016 # the inner shell expands them
sh tests/support/scenarios_of.sh "$scratch/build/faultline/lib/faultline/index.tsv" | grep -v '^scenarios/mutants/' | xargs -P "$(nproc)" -n 1 sh -eu -c '
  status=0
  "$0" run "$4" --seed "$1" --json >"$3.$$.json" || status=$?
  [ "$status" -le 3 ] || { echo "elsewhere: $4 ends with $status here" >&2; exit 1; }
  events=$(sed -n "s/.*\"events\":\([0-9]*\).*/\1/p" "$3.$$.json" | head -n 1)
  [ "$events" -gt "$2" ] ||
    sed -n "s|.*\"verdict\":\"\([a-z]*\)\".*\"digest\":\"\([0-9a-f]*\)\".*|\2 \1 $4|p" "$3.$$.json" >"$3.$$"
  rm "$3.$$.json"' "$simulate" "$seed" "${EVENTS:-50000}" "$scratch/here"
sort "$scratch"/here.* | sed -n "1,${MOST:-\$}p" >"$scratch/here"
# shellcheck disable=SC2046 # names of scenarios have no spaces
set -- $(cut -d ' ' -f 3 "$scratch/here")
[ $# -ge 5 ] || { echo "elsewhere: only $# scenarios are short enough" >&2; exit 1; }
# On every core; each process writes its few lines at once, when it ends.
printf '%s\n' "$@" | xargs -P "$(nproc)" -n 8 "qemu-$processor-static" "$scratch/build/digests" "$seed" >"$scratch/there"
sort -o "$scratch/there" "$scratch/there"
if ! diff "$scratch/here" "$scratch/there"; then
  echo "elsewhere: < is this machine, > is $processor" >&2
  exit 1
fi
echo "$# scenarios, seed $seed: the same digests here and on $processor"
