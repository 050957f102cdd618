#!/bin/sh
# Under simulate omp, the atomics, latches, barriers and semaphores of C++20 wait in virtual time, and order what they should.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs g++
unset OMP_NUM_THREADS OMP_SCHEDULE FAULTLINE_CXX
cd "$scratch"
omp() { "$SIMULATE" omp --cpu-limit 2s "$@"; }

exits 0 "$SIMULATE" c++ -std=c++20 -fopenmp "$FAULTLINE_SOURCE_DIR/tests/openmp/cases/waits.cxx" -o waits
for how in int long latch barrier semaphore in-time; do
  exits 0 omp ./waits $how --seeds 1..10
  says out 'item 7'
  no_match 'calls of libraries' out || fail "$how: a known function is listed"
done
exits 0 omp ./waits timeout
says out 'got 0 after 3600 s'
exits 1 omp ./waits relaxed
says out 'data race on item'
exits 1 omp ./waits never
says out deadlock

# A barrier sorts its threads by the hash of an address.
if setarch -R true 2>/dev/null; then
  omp ./waits completion --json >first
  for _ in 1 2 3 4 5; do omp ./waits completion --json | same_bytes - first || fail "a seed does not repeat"; done
else
  leave_out "address randomisation cannot be switched off here"
fi
finish
