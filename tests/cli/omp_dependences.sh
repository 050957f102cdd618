#!/bin/sh
# simulate omp orders sibling tasks as their depend clauses do, no more and no less.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs gcc
[ "$(gcc -dumpversion | cut -d . -f 1)" -ge 13 ] || skip "gcc is older than version 13"
unset OMP_NUM_THREADS OMP_SCHEDULE FAULTLINE_CC
cases=$FAULTLINE_SOURCE_DIR/tests/openmp/cases
cd "$scratch"
omp() { "$SIMULATE" omp --threads 4 "$@"; }

exits 0 "$SIMULATE" cc -fopenmp "$cases/clauses.c" -o clauses
exits 0 omp ./clauses --seeds 1..10
says out '^sum 3 '
exits 1 omp ./clauses inoutset
says out 'data race on parts'
exits 1 omp ./clauses taskwait
says out 'data race on x'

exits 0 "$SIMULATE" cc -fopenmp "$cases/dependences.c" -o dependences
races=0
for seed in $(seq "${SEEDS:-40}"); do
  exits 0 omp ./dependences "$seed" ordered --seed "$seed"
  omp ./dependences "$seed" unordered --seed "$seed" >out || true
  grep -q 'two tasks are unordered' out || continue
  says out 'data race on cells'
  races=$((races + 1))
done
[ "$races" -ge 20 ] || fail "only $races seeds have unordered tasks"
