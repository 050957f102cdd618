#!/bin/sh
# simulate omp ignores the order of lines, and not that of characters. Lines that threads have mixed are no false alarm.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs gcc g++ python3
unset OMP_NUM_THREADS OMP_SCHEDULE FAULTLINE_CC FAULTLINE_CXX
cases=$FAULTLINE_SOURCE_DIR/tests/openmp/cases
cd "$scratch"

sweep() { "$SIMULATE" omp --threads 4 --seeds 1..10 "$@"; }
passes() {
  exits 0 sweep "$@"
  no_match 'print the same' out || fail "$*: the outputs were not compared"
}
differs() {
  exits 1 sweep "$@"
  says out 'prints "[1-4]\{4\}" where seed 1 prints "[1-4]\{4\}"'
}
sorted_lines() { "$SIMULATE" omp --threads 4 --seed "$@" --json | python3 -c '
import json, sys
print(sorted(json.load(sys.stdin)["runs"][0]["output"].split()))'; }

exits 0 "$SIMULATE" cc -fopenmp "$cases/digits.c" -o digits
differs ./digits
differs ./digits x

exits 0 "$SIMULATE" c++ -O2 -fopenmp "$cases/pieces.cxx" -o pieces
for how in printf putchar write cout; do
  other_text "$(sorted_lines 1 ./pieces $how)" "$(sorted_lines 2 ./pieces $how)" || fail "$how: the threads mix no lines"
  passes ./pieces $how
  differs ./pieces $how result
done
exits 0 sweep ./pieces unsynced
says out 'whether all seeds print the same.*calls that were not all seen'

# Each line has the right words, but in the wrong company.
cat >pairs.c <<'END'
#include <omp.h>
#include <stdio.h>
int main(void) {
  int next = 0;
#pragma omp parallel
#pragma omp critical
  printf("thread %d is number %d\n", omp_get_thread_num(), next++);
}
END
exits 0 "$SIMULATE" cc -fopenmp pairs.c -o pairs
exits 1 sweep ./pairs
# Two calls for a line change nothing about that, since no other thread prints between them.
sed 's/printf.*/{ printf("thread %d ", omp_get_thread_num()); printf("is number %d\\n", next++); }/' pairs.c >halves.c
exits 0 "$SIMULATE" cc -fopenmp halves.c -o halves
exits 1 sweep ./halves
says out 'where seed 1 prints'

# An address as a decimal number differs between seeds, but is no result.
cat >address.c <<'END'
#include <omp.h>
#include <stdio.h>
int main(void) {
  char* last = NULL;
#pragma omp parallel
  {
    char own;
#pragma omp critical
    last = &own;
  }
  printf("%lu\n", (unsigned long)last);
}
END
exits 0 "$SIMULATE" cc -fopenmp address.c -o address
exits 0 sweep ./address
says out 'two runs of one seed print different things'

if [ "$(g++ -dumpversion | cut -d . -f 1)" -ge 16 ]; then
  exits 0 "$SIMULATE" c++ -std=c++23 -fopenmp "$cases/print.cxx" -o print
  for beside in nobody printf cout; do
    passes ./print $beside
    [ "$(grep -c -x 'line [0-9]* of 24' out)" -eq 24 ] || fail "$beside: lines are lost: $(cat out)"
    no_match 'calls of libraries' out || fail "a known function is listed"
    differs ./print $beside result
  done
  exits 1 sweep ./print stream
  says out 'data race'
else
  leave_out "gcc is older than version 16"
fi

if available gfortran; then
  exits 0 "$FAULTLINE_BUILD_DIR/lib/faultline/bin/gfortran" -fopenmp "$cases/pieces.f90" -o fortran
  passes ./fortran
  differs ./fortran result
fi
finish
