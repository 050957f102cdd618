// Clauses of OpenMP 5.1, written out. The argument names the one that is misused.
#include <omp.h>
#include <stdio.h>
#include <string.h>

int x, y, parts[2];

int main(int argc, char** argv) {
  const int share_a_part = strcmp(argv[argc - 1], "inoutset") == 0;
  const int omit_taskwait = strcmp(argv[argc - 1], "taskwait") == 0;
#pragma omp parallel
#pragma omp single
  {
    for (int i = 0; i < 2; i++) {
#pragma omp task depend(inoutset : parts)
      parts[share_a_part ? 0 : i]++;
    }
#pragma omp task depend(out : y)
    y = omp_in_explicit_task();
#pragma omp task depend(inout : omp_all_memory)
    y += parts[0] + parts[1];
#pragma omp task depend(out : x)
    x = y;
    if (!omit_taskwait) {
#pragma omp taskwait depend(in : x) depend(out : y) nowait
    }
#pragma omp task depend(in : y)
    printf("sum %d\n", x);
  }
  return omp_in_explicit_task();
}
