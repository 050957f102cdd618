#!/bin/sh
# simulate omp gives no pass for what it has not seen, and accuses no program that synchronises with C++ or POSIX.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs gcc g++
unset OMP_NUM_THREADS OMP_SCHEDULE FAULTLINE_CC FAULTLINE_CXX
tests=$FAULTLINE_SOURCE_DIR/tests/openmp
cases=$tests/cases
cd "$scratch"

for name in file_locks inline_stdio lost_update processor_time spinning two_races uneven_barriers wrong_name; do
  exits 0 "$SIMULATE" cc -O2 -fopenmp "$cases/$name.c" -o $name
done
exits 0 "$SIMULATE" cc -fopenmp "$tests/libraries.c" -o libraries -lm
exits 0 "$SIMULATE" c++ -fopenmp "$tests/standard.cxx" -o standard
omp() { "$SIMULATE" omp "$@"; }
# found SOURCE CASE WORDS: the report has the words, and each line that is marked with the case.
found() {
  exits 1 omp "./${1%.*}" "$2" --threads 4
  says out "$3"
  file_has "$tests/$1" "// $2\$"
  grep -n "// $2\$" "$tests/$1" | while IFS=: read -r line _; do says out "$1:$line\\>"; done
}
line_of() { grep -n "$1" "$2" | head -n 1 | cut -d : -f 1; }

# ---- Code without instrumentation.
gcc -g -O2 -fopenmp -c "$cases/racy_sum.c" -o plain.o
exits 0 "$SIMULATE" cc -fopenmp plain.o -o plain
exits 2 omp ./plain
says err 'racy_sum.c:5: this parallel region or task was compiled without instrumentation'
gcc -fopenmp -fPIC -Dmain=sum -c "$cases/racy_sum.c" -o sum.o
gcc -shared sum.o -o libsum.so
echo 'int sum(void); int twice(int); int main(void) { return twice(sum()); }' >caller.c
echo 'int twice(int n) { return 2 * n; }' >twice.c
gcc -c twice.c
exits 0 "$SIMULATE" cc -fopenmp caller.c twice.o "$PWD/libsum.so" -o caller
exits 3 omp ./caller
says out 'such as twice.c.*undecided: .*the parallel regions of libsum.so'
exits 3 ./caller
says err 'undecided: .*the parallel regions of libsum.so'
exits 0 omp ./libraries unknown
says out 'structs that a call takes or returns by value.*calls of libraries from parallel regions: getenv result'

# ---- A shared library with instrumentation has its own lines, or else the names of its functions.
exits 0 "$SIMULATE" cc -fopenmp -fPIC -shared -Dmain=sum "$cases/racy_sum.c" -o libsum.so
exits 1 omp ./caller
says out 'data race on total .* at racy_sum.c:[0-9]'
strip --strip-debug libsum.so
exits 1 omp ./caller
says out 'at libsum.so+0x[0-9a-f]* in sum'
no_match 'caller.c' out || fail "the line of the caller stands for the library"

# ---- Races through libraries.
found libraries.c clock 'data race on now'
found libraries.c lgamma 'data race on the state of lgamma'
found libraries.c fclose 'data race'
found libraries.c unlocked 'data race'
for call in put get; do
  exits 1 omp ./inline_stdio $call nothing --threads 4
  says out 'data race .* inline_stdio.c'
  exits 0 omp ./inline_stdio $call lock --threads 4 --seeds 1..10
  exits 0 omp ./inline_stdio $call try --threads 4 --seeds 1..10
done
for case in flush_beside end_beside seek_beside by_caller too_late too_late_for_flush printing; do
  exits 1 omp ./file_locks $case --threads 2
  says out 'data race'
done
for case in flush_blocked close_blocked leaked; do
  exits 1 omp ./file_locks $case --threads 2
  says out 'deadlock'
done
for case in close_waits call_waits own_files nested; do
  exits 0 omp ./file_locks $case --threads 2 --seeds 1..10
  no_match fmemopen "$scratch/out" || fail "$case has no FILE in memory"
done
exits 0 omp ./file_locks in_memory --threads 2
says out 'not checked: .* the memory of a FILE from fmemopen'
found libraries.c mutex 'data race on mutex'
found libraries.c copied 'data race on shared'
found standard.cxx list 'data race on list'
found standard.cxx tree 'data race'
found libraries.c strtok 'data race on the state of strtok'
found libraries.c sscanf 'data race on number'
found libraries.c printf 'data race on lines'
found libraries.c strncpy 'data race on word'
found libraries.c free 'frees at'
found libraries.c freed 'thread 0 frees at .* thread 1 reads at'
found libraries.c readers 'data race on item'
found standard.cxx string 'data race on text'
[ "$(grep -c '^data race' out)" = 1 ] || fail "one race is reported many times: $(cat out)"
found standard.cxx stream 'data race'
found standard.cxx delete 'frees at'

# ---- Synchronisation.
exits 0 omp ./libraries right --threads 4 --seeds 1..10
says out '^4 4 '
no_match 'calls of libraries' out || fail "a known function is listed"
exits 0 omp ./standard right --threads 4 --seeds 1..10
says out 'aaaa 212'
found libraries.c uninitialised 'misuse .* not initialised'
found libraries.c twice 'misuse .* initialised already'
found libraries.c another 'misuse .* another thread has set'
found libraries.c task 'misuse .* another task has set'
found libraries.c held 'misuse .* destroyed while it is set'
found libraries.c destroyed 'misuse .* was destroyed'
found libraries.c never 'deadlock .* waits for a semaphore'
exits 1 omp ./uneven_barriers
says out 'end of the region at uneven_barriers.c:5'

# ---- All races, their names, and suppressions.
exits 1 omp ./two_races --seeds 1..3
says out 'data race on team .* found in 3 of 3 seeds.* data race on sum .* found in 3 of 3 seeds'
exits 1 omp ./two_races --first-race --json
says out '"findings":\[{[^[]*"variable":"team","threads":\[[^]]*\]}\]'
exits 1 omp ./two_races --suppress team
says out 'threads data race on sum .* --suppress team'
exits 0 omp ./two_races --suppress team --suppress cases/two_races.c:9 --suppress races.c:9
says out 'the data race on team at two_races.c:7: --suppress team'
says err 'races.c:9: no race has'
exits 1 omp ./libraries hidden --suppress "libraries.c:$(line_of 'item = 1;' "$tests/libraries.c")"
says out "libraries.c:$(line_of '// hidden' "$tests/libraries.c")"
exits 1 omp ./wrong_name
says out 'data race on partial'
no_match 'race on out' out || fail "a wrong name"

# ---- Outputs.
exits 1 omp ./lost_update --threads 4 --seeds 1..10
says out 'output with 4 threads, seed . prints "[0-9]*" where seed 1 prints'
exits 0 omp ./lost_update --threads 4 --seeds 1..10 --outputs-may-differ
exits 0 omp ./libraries varying --threads 4 --seeds 1..10
says out 'only by rounding'
exits 0 omp ./libraries pid --threads 4 --seeds 1..2
says out 'two runs of one seed print different things'

# ---- Time, and nested teams.
exits 0 omp ./processor_time
says out 'on 4: 1.0 '
exits 0 omp ./spinning
says out 'speed-up 1.00 on 4 threads'
exits 0 omp ./libraries polling
says out 'speed-up 1.0. on 4 threads'
exits 0 omp ./libraries looking
says out 'speed-up [34]\... on 4 threads'
exits 0 env OMP_NUM_THREADS=2,3 "$SIMULATE" omp ./libraries nested
says out 'teams of 2 and 3'
exits 2 env OMP_NUM_THREADS=2, "$SIMULATE" omp ./libraries nested

# ---- A program with its own operator new, which the runtime must not use.
cat >own.cxx <<'END'
#include <cstdlib>
void* operator new(std::size_t size) { return std::malloc(size); }
void operator delete(void* block, std::size_t) noexcept { std::free(block); }
int main() {
#pragma omp parallel
  delete new int(1);
}
END
exits 0 "$SIMULATE" c++ -fopenmp own.cxx -o own
exits 0 omp ./own --seeds 1..3
