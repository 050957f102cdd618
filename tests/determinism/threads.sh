#!/bin/sh
# threads.sh BUILD: sweeps on four threads have no data race. BUILD is one of the preset tsan.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
bin=$1/bin

# ThreadSanitizer does not see the barriers inside OpenMP's library. LLVM's Archer tells it of them.
archer=$(dirname "$(realpath "$(command -v clang++-22)")")/../lib/libarcher.so
[ -f "$archer" ] || skip "no $archer here"
export OMP_TOOL_LIBRARIES="$archer"
export TSAN_OPTIONS=exitcode=99:ignore_noninstrumented_modules=1

exits 0 "$bin/crew_race"
exits 99 "$bin/crew_race" without-lock
says err 'data race'

exits 0 "$bin/simulate" sweep raft/partition --seeds 1..8 --jobs 4
exits 0 "$bin/simulate" sweep raft/partition --seeds 1..4 --jobs 4 --vary network.loss=0%,1%
exits 1 "$bin/simulate" sweep mutants/raft-votes-not-voters --seeds 1..64 --jobs 4
echo "three sweeps have no data race, and that of the control is found"
