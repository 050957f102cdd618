#!/bin/sh
# libraft.sh CMAKE CXX: examples/libraft as a project of its own, against the engine that the build installs into its folder.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

cmake=$1
cxx=$2
echo '#include <raft.h>' | "$cxx" -E -x c++ - >"$scratch/header" 2>&1 || skip "no raft.h here"
grep -q raft_tribool "$scratch/header" || skip "the example is written for the structs of libraft 0.15"
cp -R "$FAULTLINE_SOURCE_DIR/examples/libraft" "$scratch/own"
cd "$scratch/own"
exits 0 "$cmake" -S . -B build -G Ninja -DCMAKE_CXX_COMPILER="$cxx" -DCMAKE_PREFIX_PATH="$FAULTLINE_BUILD_DIR/engine" \
  -DCMAKE_BUILD_TYPE=RelWithDebInfo
exits 0 "$cmake" --build build
exits 0 "$cmake" --build build --target test
says out '100% tests passed.* out of 2'

store() { "$SIMULATE" "$@" --load build/libstore.so; }
exits 0 store run faults.json --verify
for jobs in 1 3; do
  exits 0 store sweep faults.json --seeds 1..9 --jobs "$jobs"
  grep digest "$scratch/out" >"digest.$jobs"
done
same_bytes digest.1 digest.3 || fail "the number of jobs changes a sweep"

exits 1 store run faults.json --seed 2 --set systems.0.mutant=ack-before-sync --bundle bug.json
exits 0 store replay bug.json --until 3s --show n1
says out last_applied
exits 0 store shrink bug.json
says out 'has 1 node, not 3'
exits 1 store replay bug.min.json
says out 'violation of libraft.linearizable-kv.*confirmed'
exits 0 store why bug.min.json --events 200000
says out 'crash n1'

# The library's own bug.
exits 1 store run leaders.json --seed 675
says out 'violation of libraft.leader-exists'

has_viewer "$SIMULATE" || skip "no viewer here"
exits 0 store view bug.json --at 3s --fork 'crash n1' --panel state --screenshot fork.png
