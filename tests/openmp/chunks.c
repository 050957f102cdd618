// Prints the sizes of the chunks that the runtime gives out for ITERATIONS, in their order. It runs on libgomp too.
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>

bool GOMP_loop_runtime_start(long, long, long, long*, long*);
bool GOMP_loop_runtime_next(long*, long*);
void GOMP_loop_end(void);

int main(int argc, char** argv) {
  for (int i = 1; i < argc; i++) {
    const long n = atol(argv[i]);
    long* ends = calloc(n, sizeof(long));
#pragma omp parallel
    {
      long from, to;
      for (bool any = GOMP_loop_runtime_start(0, n, 1, &from, &to); any; any = GOMP_loop_runtime_next(&from, &to)) ends[from] = to;
      GOMP_loop_end();
    }
    for (long at = 0; at < n; at = ends[at]) printf("%ld%c", ends[at] - at, ends[at] == n ? '\n' : ' ');
    free(ends);
  }
}
