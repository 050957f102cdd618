// Wrong: rank 0 takes the digits from any source, and believes that they come in the order of the ranks.
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
  int rank, size, digit, number = 0;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &size);
  if (rank > 0) MPI_Send(&rank, 1, MPI_INT, 0, 0, MPI_COMM_WORLD);
  for (int i = 1; rank == 0 && i < size; ++i) {
    MPI_Recv(&digit, 1, MPI_INT, MPI_ANY_SOURCE, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    number = 10 * number + digit;
  }
  if (rank == 0) printf("%d\n", number);
  MPI_Finalize();
  return 0;
}
