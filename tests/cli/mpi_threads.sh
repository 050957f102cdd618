#!/bin/sh
# Threads in ranks, the time of computing, callers in reports, and jobs that do not begin.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs cc gcc jq
cd "$scratch"
cases=$FAULTLINE_SOURCE_DIR/tests/mpi/cases
mpirun() { "$SIMULATE" mpirun "$@"; }
build() { # NAME FLAG...
  name=$1
  shift
  exits 0 "$SIMULATE" cc "$@" "$cases/$name.c" -o "$name"
}
at_level() { # NAME LEVEL: the same program with another level
  sed "s/MPI_THREAD_[A-Z]*, &level/MPI_THREAD_$2, \&level/" "$cases/$1.c" >level.c
  exits 0 "$SIMULATE" cc -fopenmp level.c -o level
}

for name in thread_level thread_multiple hybrid_clock hybrid_race thread_turns; do build "$name" -fopenmp; done
exits 1 mpirun -n 2 --seeds 1..10 ./thread_level
says err 'MPI_Sendrecv at thread_level.c:11.* in thread [1-3], but MPI_Init_thread at thread_level.c:6 has provided MPI_THREAD_FUNNELED'
at_level thread_level SERIALIZED
exits 1 mpirun -n 2 --seeds 1..10 ./level
says err 'MPI_THREAD_SERIALIZED'
at_level thread_level MULTIPLE
exits 0 mpirun -n 2 --seeds 1..10 ./level
exits 0 mpirun -n 2 --seeds 1..10 --json ./thread_multiple
[ "$(jq -c .output out)" = '["1\n","0\n"]' ] || fail "the threads have not exchanged their ranks"
exits 0 mpirun -n 2 --seeds 1..5 ./thread_turns
says out '^1.0 s 1.0 s $'
exits 1 mpirun -n 2 --seeds 1..5 ./thread_turns unordered
says err 'nothing orders that after MPI_Comm_size at thread_turns.c'
exits 0 mpirun -n 1 --seeds 1..3 ./hybrid_clock
says out '^0.000000 s $'
exits 1 mpirun -n 2 ./hybrid_race
says err 'race-free.* has a data race: thread . [a-z]* at hybrid_race.c:10.*, and thread . [a-z]* at hybrid_race.c:10'

# Every race is reported once, and a known one can be suppressed.
build two_races -fopenmp
exits 1 mpirun -n 2 ./two_races
says err 'two_races.c:9, on threads also .*two_races.c:11, on sum'
for known in threads two_races.c:9; do
  exits 1 mpirun -n 2 --json --suppress "$known" --bundle "$known.json" ./two_races
  json_holds out '.races == [.message] and (.message | endswith("on sum"))' || fail "$known should hide one race"
  says out 'the data race on threads at two_races.c:9'
done
exits 1 "$SIMULATE" replay threads.json --allow ./two_races
says out 'on sum'
exits 2 mpirun --suppress '' ./two_races
build late_race -fopenmp
exits 1 mpirun -n 2 --set systems.0.config.poll_limit=100 ./late_race polls
says err 'on early also rank 1 .* on late not checked:.* races after mpi.no-deadlock'
exits 0 mpirun -n 2 --seeds 1..3 --suppress early --suppress late --suppress lat ./late_race
says err 'suppress lat: no race has'

build read_before_wait
exits 0 mpirun -n 2 ./read_before_wait
says err "not checked:.* loads from an open request's buffer.*--instrument"
build read_before_wait --instrument
exits 1 mpirun -n 2 ./read_before_wait
says err 'buffers-untouched.*read_before_wait.c:8'

build rounding
exits 0 mpirun -n 6 --seeds 1..20 ./rounding
says err 'assumed:.* differ only by rounding'
sed 's/printf(.*, sum)/printf("%.16f\\nlast %f\\n", sum, part)/' "$cases/rounding.c" >last.c
exits 0 "$SIMULATE" cc last.c -o last
exits 1 mpirun -n 6 --seeds 1..20 ./last
says err 'output-repeats.* prints "last '
sed 's/printf(.*, sum)/printf("%g\\n", part * 1e-18)/' "$cases/rounding.c" >tiny.c
exits 0 "$SIMULATE" cc tiny.c -o tiny
exits 0 mpirun -n 6 --seeds 1..20 ./tiny
says err 'within 1e-9.*"[0-9.]*e-[12][09]" and "[0-9.]*e-[12][09]"'
[ "$(grep -c rounding err)" = 1 ] || fail "$(cat err)"

build thread_calls -fopenmp
exits 0 mpirun -n 2 --seeds 1..5 ./thread_calls right
exits 1 mpirun -n 2 ./thread_calls collective
says err 'MPI_Allreduce at thread_calls.c:18.* nothing orders that after the collective at thread_calls.c:18.* a message does not count'
for mistake in result:19 status:20 'request:2[12]'; do
  exits 1 mpirun -n 2 ./thread_calls "${mistake%:*}"
  says err "has a data race: thread . [a-z]* at thread_calls.c:${mistake#*:}"
done

# A library whose parallel region has no instrumentation.
cat >region.c <<'END'
int sum;
void region(void) {
#pragma omp parallel num_threads(2)
  ++sum;
}
END
gcc -fopenmp -fPIC -shared region.c -o libregion.so
cat >caller.c <<'END'
#include <mpi.h>
void region(void);
int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  if (argc > 1) region();
  return MPI_Finalize();
}
END
for flag in -O0 -fopenmp; do
  exits 0 "$SIMULATE" cc "$flag" caller.c -L. -lregion -Wl,-rpath,"$PWD" -o "caller$flag"
  exits 3 mpirun -n 1 --seeds 1..2 "./caller$flag" region
  says err 'undecided .*not checked: the parallel regions o[fn] lib'
done
exits 0 mpirun -n 1 ./caller-O0
says err 'not checked: code that uses libgomp'
exits 0 "$SIMULATE" cc -fopenmp -fPIC -shared region.c -o libregion.so
exits 1 mpirun -n 1 ./caller-fopenmp region
says err 'at region.c:4, on sum'
exits 0 "$SIMULATE" cc -fopenmp caller.c region.c -o caller
exits 0 mpirun -n 1 --ignore race-free ./caller region
says err 'not checked:.* threads under MPI_THREAD_SINGLE'
exits 0 mpirun -n 1 ./caller
no_match 'not checked' err || fail "a rank with one thread has nothing unchecked"

build busy_wait --instrument
exits 0 mpirun -n 1 --compute-time --cpu-limit 2s ./busy_wait
says out '^5.0 s $'
says err 'not checked: the time of a loop'
exits 1 mpirun -n 1 --compute-time --cpu-limit 1s ./busy_wait endless
says err 'loops .*busy_wait.c.* has computed for 1s'

build scaling -O2
exits 0 mpirun -n 2 ./scaling
says err 'assumed: computing takes no time'
exits 2 mpirun --compute-time ./scaling
says err 'cannot count what it computes'
build scaling -O2 --instrument
exits 0 mpirun -n 1 --compute-time --json ./scaling
alone=$(jq '.measures["mpi.time-us"]' out)
exits 0 mpirun -n 8 --compute-time --json ./scaling
[ "$(jq "$alone / .measures[\"mpi.time-us\"] | . > 7.5 and . < 8" out)" = true ] || fail "8 ranks should be nearly 8 times as fast"
build calibration
exits 1 mpirun -n 1 --cpu-limit 1s ./calibration
says err 'loops .* computing takes no time'
build calibration --instrument
exits 0 mpirun -n 1 --compute-time ./calibration

build polling
exits 0 mpirun -n 2 --json ./polling
[ "$(jq '.measures["mpi.time-us"]' out)" = 5000010 ] || fail "a poll should end when its message comes"
build error_in_status
exits 0 mpirun -n 2 ./error_in_status
says out '^1 1 $'
for flag in -O0 -O2; do
  build skipped_reduction "$flag"
  exits 1 mpirun ./skipped_reduction
  says err 'first part in their collective 1: .*c:6 (from skipped_reduction.c:1[56]), and rank . at .*c:6 (from skipped_reduction.c:1[56])'
done
build broadcast_received
exits 1 mpirun ./broadcast_received
says err 'rank 0 has called MPI_Bcast at broadcast_received.c:9, which no receive can match'

# The lowest seed that fails is reported, however many run at a time.
exits 0 "$SIMULATE" cc "$FAULTLINE_SOURCE_DIR/examples/mpi/race.c" -o race
exits 1 mpirun --seeds 1..50 --json --jobs 1 ./race
mv out one
exits 1 mpirun --seeds 1..50 --json --jobs 4 ./race
same_bytes one out || fail "--jobs has changed the report"

echo 'int part(void) { return 0; }' | cc -shared -fPIC -x c - -o libpart.so
echo 'int part(void); int main(void) { return part(); }' >plain.c
exits 0 "$SIMULATE" cc plain.c -L. -lpart -o plain
exits 2 mpirun ./plain
says err 'refused .*cannot start'
export LD_LIBRARY_PATH=.
exits 3 mpirun ./plain
says err 'no rank has called MPI_Init'
exits 1 mpirun -n 2 ./error_in_status : -n 1 ./plain
says err 'rank 2 ends without MPI_Init'

if available script; then
  build prompt
  # The terminal stays open after one Ctrl-D.
  mkfifo keys
  exec 3<>keys
  printf '7\n\004' >&3
  timeout 20 script -qec "'$SIMULATE' mpirun -n 1 ./prompt" /dev/null <keys >out || fail "one Ctrl-D should end the input"
  says out 'How many? 7'
fi
finish
