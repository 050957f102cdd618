#!/bin/sh
# MPI and OpenMP programs under a real mpirun.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs gcc
# shellcheck source=tests/support/ranks.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/ranks.sh"

# It fails if it sees the launcher, or misses a variable of rank 0. It prints a byte that is no UTF-8.
cat >probe.c <<'END'
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#ifdef _OPENMP
#include <omp.h>
#else
#include <mpi.h>
#endif
extern char** environ;

int main(void) {
  for (char** it = environ; *it; ++it) {
    if (!strncmp(*it, "OMPI_", 5) || !strncmp(*it, "PMIX_", 5)) return 1;
  }
  struct stat facts;
  int descriptors = 0;
  for (int i = 0; i < 100; ++i) descriptors += fstat(i, &facts) == 0;
  printf("\377 %d descriptors, marked: %d\n", descriptors, stat("mark", &facts) == 0);
#ifdef _OPENMP
  // The first seed has four threads, so this happens after the control run.
  if (omp_get_max_threads() != 4 && stat("doomed", &facts) == 0) kill(getppid(), SIGKILL);
#else
  MPI_Init(0, 0);
  MPI_Finalize();
#endif
  return getenv("WORD") == NULL;
}
END
printf '#include <stdio.h>\nint main(void) { return fopen("data", "w") == NULL; }\n' >opens.c
export WORD=1
export TMPDIR="$scratch" # the far ranks have one too, and the probe takes time for each variable
exits 0 "$SIMULATE" cc probe.c -o mpi-probe
exits 0 "$SIMULATE" cc "$FAULTLINE_SOURCE_DIR/examples/mpi/race.c" -o race
exits 0 "$SIMULATE" cc -fopenmp probe.c -o omp-probe
exits 0 "$SIMULATE" cc -fopenmp opens.c -o opens
exits 0 "$SIMULATE" cc -fopenmp "$FAULTLINE_SOURCE_DIR/examples/openmp/sum.c" -o sum
cp mpi-probe race omp-probe sum ../far

agree 0 mpirun --json -n 2 ./mpi-probe --seeds 1..6
agree 1 mpirun --json --bundle kept/race.json ./race --seeds 1..20
agree 0 omp ./omp-probe --seeds 1..6 --json
agree 1 omp ./sum --seeds 1..6
exits 1 "$SIMULATE" omp ./sum --seeds 1..6 --jobs 3
same_bytes ../out ../alone/report || fail "three threads give another report than one"

# A script in a rank may call such a command twice, and in one rank only. With `exec` the command is the rank.
echo '"$SIMULATE" omp ./omp-probe --seeds 1..2 && "$SIMULATE" mpirun -n 2 ./mpi-probe --seeds 1..2 && echo both' >twice.sh
exits 0 launch -n 1 sh twice.sh : -n 1 true
says out ' both'
says err 'a script shares this command only with'
exits 0 launch -n 2 sh -c 'exec "$SIMULATE" omp ./omp-probe --seeds 1..6'
says err 'by rank 1'

exits 0 ranks omp ./opens --seeds 1..3
says err 'opens files, so rank 0 runs all seeds'
refused 'lacks ./opens' omp ./opens --seeds 1..3 --jobs 1
cp mpi-probe ../far/race
refused 'has another ./race' mpirun --json ./race --seeds 1..3
touch ../far/mark
refused 'gets another run from the first seed' omp ./omp-probe --seeds 1..3
refused 'gets another run from the first seed' mpirun --json ./mpi-probe --seeds 1..3

mv ../far/mark ../far/doomed
exits 137 ranks omp ./omp-probe --seeds 1..6
no_match --or-empty '^result' ../out || fail "a verdict although a rank has died"
