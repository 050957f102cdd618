#!/bin/sh
# `simulate cc` in a Makefile, the command line of `mpirun`, and its runs in scenarios and bundles.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs cc gcc c++ make jq
examples=$FAULTLINE_SOURCE_DIR/examples/mpi
cd "$scratch"
mpirun() { "$SIMULATE" mpirun "$@"; }

cat >main.cpp <<'END'
#include <mpi.h>
#include <iostream>
extern "C" int next_number();
int main(int argc, char** argv) {
  MPI_Init(&argc, &argv);
  int rank = 0, n = 0;
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  if (rank == 0) std::cin >> n;
  MPI_Bcast(&n, 1, MPI_INT, 0, MPI_COMM_WORLD);
  std::cout << n + next_number();
  for (int i = 1; i < argc; ++i) std::cout << '|' << argv[i];
  std::cout << '\n';
  return MPI_Finalize();
}
END
echo 'int next_number(void) { static int n; return ++n; }' >count.c
# shellcheck disable=SC2016 # make expands them
printf 'two: main.o count.o\n\t$(CXX) $^ -o $@ -lm -lmpi\n' >Makefile
exits 0 make CC="$SIMULATE cc" CXX="$SIMULATE c++"
echo 41 | mpirun -np 3 --tag-output ./two -n 2 --seed '[a,b]' '' 2>err | sort >out
says out '^\[0\] 42|-n|2|--seed|\[a,b\]| \[1\] 42|.* \[2\] 42|'
exits 0 mpirun -n 1 ./two a --seeds 1..3
says out '^1|a $'
says err 'with 3 seeds'
exits 0 mpirun -n 1 -- ./two --seeds 1..3
says out '^1|--seeds|1..3 $'
exits 2 ./two
says err 'simulate mpirun'
echo 'int main(void) { return MPI_Session_init(); }' >new.c
exits 1 "$SIMULATE" cc new.c
says err MPI_Session_init

cat >hybrid.c <<'END'
#include <mpi.h>
#include <stdio.h>
int main(void) {
  int sum = 0;
  MPI_Init(NULL, NULL);
#pragma omp parallel num_threads(3) reduction(+ : sum)
  sum += 1;
  MPI_Allreduce(MPI_IN_PLACE, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
  printf("%d\n", sum);
  return MPI_Finalize();
}
END
exits 0 "$SIMULATE" cc -fopenmp hybrid.c -o hybrid
exits 0 mpirun -n 2 ./hybrid
says out '^6 6 $'

echo 'static void wait_alone(void) { MPI_Probe(0, 0, MPI_COMM_SELF, MPI_STATUS_IGNORE); }' >inner.h
printf '#include <mpi.h>\n#include "inner.h"\nint main(void) { MPI_Init(NULL, NULL); wait_alone(); }\n' >outer.c
exits 0 "$SIMULATE" cc -g outer.c -o outer
exits 1 mpirun -n 1 ./outer
says err 'MPI_Probe at inner.h:1 (from outer.c:3)'

for name in halo head_to_head; do exits 0 "$SIMULATE" cc -O2 "$examples/$name.c" -o "$name"; done
refuses() { # SENTENCE WORD...
  sentence=$1
  shift
  exits 2 mpirun "$@"
  says err "$sentence"
}
refuses 'No such file' ./nothing
refuses 'no executable file' main.cpp
refuses 'Build it with .simulate cc' /bin/sh
refuses 'expected a time' --latency soon ./halo
refuses 'expected a rate' --bandwidth 3XB ./halo
refuses 'allreduce has no algorithm bruck' --algorithm allreduce=bruck ./halo
refuses 'expected COLLECTIVE=NAME' --algorithm ring ./halo
refuses 'expected A..B' --seeds 9..1 ./halo
refuses 'output-repeats' --ignore output-repeat ./halo

# A job that outlasts its scenario is slow, and one that can never end is stuck. A stated bound is exact.
long_job() { "$SIMULATE" run mpi/workers --set 'systems.0.config={"pattern": "halo", "work": "20s", "rounds": 20}' --set network.loss=0% "$@"; }
exits 0 long_job
says out 'slow'
exits 1 long_job --set 'within={"mpi.finishes": "3s"}'
exits 1 long_job --strict
exits 1 long_job --set 'faults=[{"at": "1s", "for": "forever", "pause": "n2"}]'
says out 'violation of mpi.finishes'
exits 3 long_job --set systems.0.config.work=10000h

# A scenario runs its program only if the command line allows it. Loss and a partition change the time, and not the result.
exits 0 mpirun --json ./halo
result=$(jq -r '.output[0]' out)
exits 2 "$SIMULATE" run "$examples/lossy.json"
says err allow
exits 0 "$SIMULATE" run "$examples/lossy.json" --allow ./halo --verbose
says out "$result"
exits 0 "$SIMULATE" run "$examples/lossy.json" --allow ./halo --verify
exits 0 mpirun --scenario "$examples/lossy.json" --json --seeds 1..5 ./halo
[ "$(jq '.measures["mpi.time-us"] > 1000000' out)" = true ] || fail "the partition has not delayed the job"
exits 1 mpirun --set 'faults=[{"at": "50us", "for": "1s", "crash": "r2"}]' ./halo
says err 'rank 2 was lost'
exits 3 mpirun --verbose --set duration=20us ./halo
no_match 'every claim holds' err || fail "a job that has not ended has two verdicts"
exits 1 mpirun --set 'faults=[{"at": "50us", "crash": "r2"}]' ./halo
says err 'rank 2'
exits 0 "$SIMULATE" cc "$FAULTLINE_SOURCE_DIR/tests/mpi/cases/silent_send.c" -o silent
for fault in '"at": "2ms", "for": "1s"' '"at": "2ms"'; do
  exits 1 mpirun -n 2 --set "faults=[{$fault, \"crash\": \"r0\"}]" ./silent
  says err 'rank 0 was lost'
done
exits 0 mpirun -n 2 --set 'faults=[{"at": "10s", "for": "1s", "crash": "r0"}]' ./silent

exits 0 mpirun --bundle good.json ./halo
jq -r .scenario.duration good.json | grep -q '^[0-9.]*[un]s$' || fail "the bundle of a short job should end with it"
exits 0 "$SIMULATE" replay good.json --allow ./halo
exits 1 mpirun -n 2 --seeds 1..10 --bundle bug.json --out job.json ./head_to_head
exits 1 "$SIMULATE" replay bug.json --allow ./head_to_head
says out 'replay confirmed'
exits 0 "$SIMULATE" replay bug.json --allow ./head_to_head --show calls
says out 'rank 1 waits in MPI_Send at head_to_head.c:13'
# It copies runs, so ranks start again and repeat their journals.
exits 1 "$SIMULATE" sweep job.json --allow ./head_to_head --seeds 1..12
says out mpi.no-deadlock
exits 0 "$SIMULATE" export bug.json --allow ./head_to_head --to svg --out today.svg
# Without --allow a bundle shows its stored run, and starts nothing.
printf '#include <stdio.h>\nint main(void) { fopen("started", "w"); return 1; }\n' | "$SIMULATE" cc -x c - -o head_to_head
upgrade='faults=[{"at": "0s", "upgrade": "mpi", "shape": "together", "for": "1ms", "config": {"program": "./head_to_head"}}]'
exits 1 "$SIMULATE" run "$examples/lossy.json" --set "$upgrade" --allow ./halo --allow ./head_to_head
rm started || fail "a fault has not started the version that it installs"
exits 2 "$SIMULATE" run "$examples/lossy.json" --set "$upgrade" --allow ./halo
[ ! -e started ] || fail "a fault has started a program that was not allowed"
exits 2 "$SIMULATE" replay bug.json
says err 'name it with --allow'
exits 0 "$SIMULATE" export bug.json --to svg --out stored.svg
grep -q Message stored.svg || fail "the picture of the stored run has no messages"
[ ! -e started ] || fail "a bundle has started its program"
