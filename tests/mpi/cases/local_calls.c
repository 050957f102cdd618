/* Calls without a message touch memory that belongs to MPI. The argument names the mistake; "right" makes none. */
#include <mpi.h>
#include <string.h>
#define IS(name) (strcmp(argv[1], name) == 0)
int main(int argc, char **argv) {
  static int room[256];
  int *in, other = 0, sum = 0, packed[4], position = 0, size;
  void *detached;
  MPI_Request request;
  MPI_Init(&argc, &argv);
  MPI_Alloc_mem(sizeof *in, MPI_INFO_NULL, &in);
  MPI_Buffer_attach(room, sizeof room);
  MPI_Irecv(in, 1, MPI_INT, 0, 0, MPI_COMM_SELF, &request);
  MPI_Pack(IS("pack") ? in : &other, 1, MPI_INT, packed, sizeof packed, &position, MPI_COMM_SELF);
  position = 0;
  MPI_Unpack(IS("unpack") ? in : packed, sizeof *in, &position, &other, 1, MPI_INT, MPI_COMM_SELF);
  MPI_Reduce_local(IS("reduce") ? in : &other, &sum, 1, MPI_INT, MPI_SUM);
  if (IS("free")) MPI_Free_mem(in);
  MPI_Bsend(IS("attached") ? room : &other, 1, MPI_INT, 0, 0, MPI_COMM_SELF);
  MPI_Wait(&request, MPI_STATUS_IGNORE);
  MPI_Buffer_detach(&detached, &size);
  MPI_Reduce_local(in, room, 1, MPI_INT, MPI_SUM);
  MPI_Free_mem(in);
  return MPI_Finalize();
}
