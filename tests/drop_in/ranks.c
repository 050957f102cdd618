/* Each rank prints what the launcher has given it. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int count(int race);

int main(int argc, char** argv) {
  int rank = 0, size = 0;
  char folder[4096];
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &size);
  if (argc > 1 && strcmp(argv[1], "deadlock") == 0) MPI_Ssend(&rank, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD);
#ifdef HYBRID
  if (count(0) != 3) return 1;
#endif
  printf("%d/%d WORD=%s in %s", rank, size, getenv("WORD") ? getenv("WORD") : "", strrchr(getcwd(folder, sizeof folder), '/'));
  for (int i = 1; i < argc; ++i) printf(" [%s]", argv[i]);
  printf("\n");
  return MPI_Finalize();
}
