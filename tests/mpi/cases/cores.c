// Prints the cores that a rank may use after a blocking call. With -DASKS it names a function that would tell it.
#define _GNU_SOURCE
#include <mpi.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>

int main(int argc, char** argv) {
  MPI_Init(&argc, &argv);
  MPI_Barrier(MPI_COMM_WORLD);
#ifdef ASKS
  cpu_set_t cores;
  sched_getaffinity(0, sizeof cores, &cores);
#endif
  FILE* status = fopen("/proc/self/status", "r");
  char line[4096];
  while (fgets(line, sizeof line, status) != NULL) {
    if (strstr(line, "Cpus_allowed_list") == line) fputs(line, stdout);
  }
  MPI_Finalize();
  return 0;
}
