// Heat spreads on a torus. In each step a rank exchanges its border with four neighbours: halo [STEPS]
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

enum { BORDER = 16 };

int main(int argc, char** argv) {
  int rank, size, steps = argc > 1 ? atoi(argv[1]) : 10, sizes[2] = {0, 0}, periods[2] = {1, 1}, next[4];
  MPI_Comm grid;
  MPI_Init(&argc, &argv);
  MPI_Comm_size(MPI_COMM_WORLD, &size);
  MPI_Dims_create(size, 2, sizes);
  MPI_Cart_create(MPI_COMM_WORLD, 2, sizes, periods, 0, &grid);
  MPI_Comm_rank(grid, &rank);
  MPI_Cart_shift(grid, 0, 1, &next[0], &next[1]);
  MPI_Cart_shift(grid, 1, 1, &next[2], &next[3]);
  double heat[BORDER], halo[4][BORDER], total;
  for (int i = 0; i < BORDER; ++i) heat[i] = rank == 0 ? 100 : 0;
  for (int step = 0; step < steps; ++step) {
    MPI_Request requests[8];
    for (int d = 0; d < 4; ++d) MPI_Irecv(halo[d], BORDER, MPI_DOUBLE, next[d], d ^ 1, grid, &requests[d]);
    for (int d = 0; d < 4; ++d) MPI_Isend(heat, BORDER, MPI_DOUBLE, next[d], d, grid, &requests[4 + d]);
    MPI_Waitall(8, requests, MPI_STATUSES_IGNORE);
    for (int i = 0; i < BORDER; ++i) heat[i] = heat[i] / 2 + (halo[0][i] + halo[1][i] + halo[2][i] + halo[3][i]) / 8;
  }
  MPI_Reduce(heat, &total, 1, MPI_DOUBLE, MPI_SUM, 0, grid);
  if (rank == 0) printf("rank 0 has %.3f of %.3f\n", heat[0], total);
  MPI_Comm_free(&grid);
  MPI_Finalize();
  return 0;
}
