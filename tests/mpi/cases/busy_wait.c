/* Right: it waits for five seconds on the clock. With an argument it computes for ever, and reads the clock meanwhile. */
#include <mpi.h>
#include <stdio.h>
int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  double begin = MPI_Wtime();
  while (MPI_Wtime() - begin < 5 || argc > 1) {
    for (volatile int i = 0; argc > 1 && i < 1000; ++i) continue;
  }
  printf("%.1f s\n", MPI_Wtime() - begin);
  return MPI_Finalize();
}
