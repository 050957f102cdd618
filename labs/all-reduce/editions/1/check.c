// The lab's part: it gives each rank its numbers, calls your all_reduce(), and checks the sums. Run it as: allreduce [COUNT]
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

// The library's own collectives are not allowed.
#pragma GCC poison MPI_Allreduce MPI_Iallreduce MPI_Reduce MPI_Ireduce MPI_Bcast MPI_Ibcast MPI_Allgather MPI_Iallgather
#pragma GCC poison MPI_Alltoall MPI_Ialltoall MPI_Reduce_scatter MPI_Reduce_scatter_block MPI_Scan MPI_Gather MPI_Scatter
#include "allreduce.c"

int main(int argc, char** argv) {
  int rank, size, count = argc > 1 ? atoi(argv[1]) : 1;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &size);
  double* data = malloc(count * sizeof *data);
  for (int i = 0; i < count; ++i) data[i] = (rank + 1) * (rank + 1) + i;
  all_reduce(data, count, rank, size);
  for (int i = 0; i < count; ++i) {
    const double sum = size * (size + 1.0) * (2 * size + 1) / 6 + (double)size * i;
    if (data[i] == sum) continue;
    char text[100];
    snprintf(text, sizeof text, "data[%d] is %g, but the sum is %g", i, data[i], sum);
    MPIX_Check(0, text);
    break;
  }
  free(data);
  return MPI_Finalize();
}
