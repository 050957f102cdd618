// Two loads for any MPI library: traffic sums|ring ROUNDS
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { RING_VALUES = 1 << 17 };  // 1 MiB

// Small collectives, as in the loop of a solver.
static double sums(int rank, int ranks, int rounds) {
  double value = rank;
  for (int round = 0; round < rounds; ++round) {
    double sum;
    MPI_Allreduce(&value, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    value = sum / ranks + rank;
    double shift = value;
    MPI_Bcast(&shift, 1, MPI_DOUBLE, round % ranks, MPI_COMM_WORLD);
    value -= shift / 2;
  }
  return value;
}

// Large messages, which each rank passes on to the next.
static double ring(int rank, int ranks, int rounds) {
  double* mine = calloc(RING_VALUES, sizeof(double));
  double* theirs = calloc(RING_VALUES, sizeof(double));
  const int next = (rank + 1) % ranks;
  const int previous = (rank + ranks - 1) % ranks;
  for (int round = 0; round < rounds; ++round) {
    mine[RING_VALUES - 1] += rank;
    MPI_Request requests[2];
    MPI_Irecv(theirs, RING_VALUES, MPI_DOUBLE, previous, 0, MPI_COMM_WORLD, &requests[0]);
    MPI_Isend(mine, RING_VALUES, MPI_DOUBLE, next, 0, MPI_COMM_WORLD, &requests[1]);
    MPI_Waitall(2, requests, MPI_STATUSES_IGNORE);
    double* sent = mine;
    mine = theirs;
    theirs = sent;
  }
  const double last = mine[RING_VALUES - 1];
  free(mine);
  free(theirs);
  return last;
}

int main(int argc, char** argv) {
  int rank, ranks;
  MPI_Init(&argc, &argv);
  if (argc != 3) MPI_Abort(MPI_COMM_WORLD, 2);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &ranks);
  const int rounds = atoi(argv[2]);
  const double result = strcmp(argv[1], "ring") == 0 ? ring(rank, ranks, rounds) : sums(rank, ranks, rounds);
  if (rank == 0) printf("rank 0 has %.3f\n", result);
  MPI_Finalize();
  return 0;
}
