// Your part of the lab. Every rank calls all_reduce() at the same time.
#include <mpi.h>
#include <stdlib.h>

// Afterwards data[i] must be the sum of data[i] of all ranks, in every rank. Use MPI_COMM_WORLD, and only sends and receives.
void all_reduce(double* data, int count, int rank, int size) {
  // Your code goes here.
}
