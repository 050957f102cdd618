// The lab's part: it gives each rank its numbers, calls your all_reduce(), and checks the sums. Run it as: allreduce [COUNT]
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

void all_reduce(double* data, int count, int rank, int size);  // in allreduce.c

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
