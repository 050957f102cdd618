// Row i of a triangular matrix takes i steps. So equal blocks of rows are unequal work.
#include <stdio.h>
#include <stdlib.h>

int main(int argc, char** argv) {
  const int n = argc > 1 ? atoi(argv[1]) : 1000;
  long* rows = calloc(n, sizeof(long));
#pragma omp parallel for schedule(runtime)
  for (int i = 0; i < n; i++) {
    for (int j = 0; j <= i; j++) rows[i] += j;
  }
  printf("%ld\n", rows[n - 1]);
  free(rows);
}
