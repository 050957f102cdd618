// Wrong: each rank sends to its neighbour before it receives. That works only while the library buffers the message.
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

int main(int argc, char** argv) {
  int rank, size, bytes = argc > 1 ? atoi(argv[1]) : 8;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &size);
  char* out = calloc(bytes, 1);
  char* in = calloc(bytes, 1);
  MPI_Send(out, bytes, MPI_CHAR, (rank + 1) % size, 0, MPI_COMM_WORLD);
  MPI_Recv(in, bytes, MPI_CHAR, (rank + size - 1) % size, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
  if (rank == 0) printf("exchanged %d bytes\n", bytes);
  MPI_Finalize();
  return 0;
}
