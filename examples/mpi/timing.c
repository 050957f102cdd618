// Times one collective: timing allreduce|bcast|barrier BYTES
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int main(int argc, char** argv) {
  const char* call = argc > 1 ? argv[1] : "allreduce";
  int rank, bytes = argc > 2 ? atoi(argv[2]) : 8;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  char* data = calloc(bytes, 1);
  double longest, took = -MPI_Wtime();
  if (strcmp(call, "allreduce") == 0) MPI_Allreduce(MPI_IN_PLACE, data, bytes / 8, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  if (strcmp(call, "bcast") == 0) MPI_Bcast(data, bytes, MPI_BYTE, 0, MPI_COMM_WORLD);
  if (strcmp(call, "barrier") == 0) MPI_Barrier(MPI_COMM_WORLD);
  took += MPI_Wtime();
  MPI_Reduce(&took, &longest, 1, MPI_DOUBLE, MPI_MAX, 0, MPI_COMM_WORLD);
  if (rank == 0) printf("%s takes %.0f us\n", call, longest * 1e6);
  free(data);
  MPI_Finalize();
  return 0;
}
