/* Two threads call MPI at once. The argument names the mistake; "right" makes the same calls without one. */
#include <mpi.h>
#include <omp.h>
#include <string.h>
#define IS(name) (strcmp(argv[1], name) == 0)
int main(int argc, char **argv) {
  int level, rank, results[2], sums[2];
  MPI_Comm comms[2];
  MPI_Status statuses[2];
  MPI_Request requests[2];
  MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &level);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  for (int i = 0; i < 2; ++i) MPI_Comm_dup(MPI_COMM_WORLD, &comms[i]);
#pragma omp parallel num_threads(2)
  {
    int me = omp_get_thread_num(), got;
    MPI_Request *request = &requests[IS("request") ? 0 : me];
    MPI_Allreduce(&me, &sums[me], 1, MPI_INT, MPI_SUM, comms[IS("collective") ? 0 : me]);
    MPI_Comm_size(MPI_COMM_WORLD, &results[IS("result") ? 0 : me]);
    MPI_Sendrecv(&me, 1, MPI_INT, 1 - rank, me, &got, 1, MPI_INT, 1 - rank, me, comms[0], &statuses[IS("status") ? 0 : me]);
    MPI_Isend(&me, 1, MPI_INT, MPI_PROC_NULL, 0, MPI_COMM_WORLD, request);
    MPI_Wait(request, MPI_STATUS_IGNORE);
#pragma omp barrier
#pragma omp single
    MPI_Barrier(comms[0]);
  }
  return MPI_Finalize();
}
