/* Right: threads call MPI one at a time, and sleep side by side. With an argument, nothing keeps their calls apart. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <unistd.h>
int main(int argc, char **argv) {
  int level;
  MPI_Init_thread(&argc, &argv, MPI_THREAD_SERIALIZED, &level);
  double begin = omp_get_wtime();
#pragma omp parallel num_threads(3)
  {
    int ranks;
#pragma omp critical
    MPI_Barrier(MPI_COMM_WORLD);
    sleep(1);
#pragma omp barrier
    if (argc > 1) MPI_Comm_size(MPI_COMM_WORLD, &ranks);
  }
  printf("%.1f s\n", omp_get_wtime() - begin);
  return MPI_Finalize();
}
