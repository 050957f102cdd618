// Mistakes on two ranks: wrong NAME. The test finds the line of each by its name.
#include <assert.h>
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define WORLD MPI_COMM_WORLD
#define NO_STATUS MPI_STATUS_IGNORE
#define IS(name) (strcmp(mistake, name) == 0)
static const char* mistake;
static int rank, other, x[4], y[4], flag;
static MPI_Request request;

static void in_messages(void) {
  if (IS("deadlock")) MPI_Recv(x, 1, MPI_INT, other, 0, WORLD, NO_STATUS);
  if (IS("absent") && rank == 1) MPI_Recv(x, 1, MPI_INT, 0, 0, WORLD, NO_STATUS);
  if (IS("tag")) MPI_Sendrecv(x, 1, MPI_INT, other, 1, y, 1, MPI_INT, other, 2, WORLD, NO_STATUS);
  while (IS("polls") && !flag) MPI_Iprobe(other, 0, WORLD, &flag, NO_STATUS);
  if (IS("type")) MPI_Sendrecv(x, 1, MPI_INT, other, 0, y, 1, MPI_FLOAT, other, 0, WORLD, NO_STATUS);
  if (IS("size")) MPI_Sendrecv(x, 4, MPI_INT, other, 0, y, 2, MPI_INT, other, 0, WORLD, NO_STATUS);
  if (IS("unreceived") && rank == 0) MPI_Send(x, 1, MPI_INT, 1, 7, WORLD);
  if (IS("ready")) MPI_Rsend(x, 1, MPI_INT, other, 0, WORLD);
  if (IS("bsend")) MPI_Bsend(x, 1, MPI_INT, other, 0, WORLD);
  if (IS("leak")) MPI_Irecv(x, 1, MPI_INT, other, 0, WORLD, &request);
  if (IS("changed")) MPI_Isend(x, 1, MPI_INT, other, 0, WORLD, &request), ++x[0], MPI_Recv(y, 1, MPI_INT, other, 0, WORLD, NO_STATUS);
  if (IS("written")) MPI_Irecv(x, 1, MPI_INT, other, 0, WORLD, &request), ++x[0], MPI_Send(y, 1, MPI_INT, other, 0, WORLD);
  if (!IS("leak")) MPI_Wait(&request, NO_STATUS);
}

static void in_collectives(void) {
  if (IS("order")) rank == 0 ? MPI_Barrier(WORLD) : MPI_Bcast(x, 1, MPI_INT, 1, WORLD);
  if (IS("missing") && rank == 1) MPI_Reduce(x, y, 1, MPI_INT, MPI_SUM, 0, WORLD);
  if (IS("root")) MPI_Bcast(x, 1, MPI_INT, rank, WORLD);
  if (IS("operator")) MPI_Allreduce(x, y, 1, MPI_INT, rank == 0 ? MPI_SUM : MPI_MAX, WORLD);
  if (IS("counts")) MPI_Gather(x, 1 + rank, MPI_INT, y, 1, MPI_INT, 0, WORLD);
  if (IS("alias")) MPI_Allreduce(x, x, 1, MPI_INT, MPI_SUM, WORLD);
}

static void in_arguments(void) {
  MPI_Comm comm, copy;
  MPI_Datatype type;
  if (IS("rank")) MPI_Send(x, 1, MPI_INT, 2, 0, WORLD);
  if (IS("count")) MPI_Send(x, -1, MPI_INT, other, 0, WORLD);
  if (IS("null")) MPI_Recv(NULL, 1, MPI_INT, other, 0, WORLD, NO_STATUS);
  if (IS("bits")) MPI_Allreduce(x, y, 1, MPI_FLOAT, MPI_BOR, WORLD);
  if (IS("freed")) MPI_Comm_dup(WORLD, &comm), copy = comm, MPI_Comm_free(&comm), MPI_Barrier(copy);
  if (IS("uncommitted")) MPI_Type_contiguous(2, MPI_INT, &type), MPI_Bcast(x, 1, type, 0, WORLD);
  if (IS("handle")) MPI_Comm_dup(WORLD, &comm);
  if (IS("port")) MPI_Open_port(MPI_INFO_NULL, NULL);
}

static int deeper(volatile int n) { return IS("recursion") ? deeper(n + 1) + n : 0; }

static void in_rank_1(void) {
  if (IS("crash")) *(volatile int*)16 = 1;
  if (IS("wild")) MPI_Send((void*)16, 1, MPI_INT, 0, 0, WORLD);
  assert(!IS("assertion"));
  deeper(0);
  if (IS("killed")) raise(SIGKILL);
  MPIX_Check(!IS("check"), "that is wrong");
  if (IS("abort")) MPI_Abort(WORLD, 3);
  if (IS("code")) puts("last words"), exit(5);
  if (IS("early")) exit(0);
  if (IS("sudden")) _exit(0);
  if (IS("garbage")) flag = (int)write(3, "\10\0\0\0\0\0\0\0garbage!", 16), pause();
  if (IS("child") && fork() == 0) execlp("sh", "sh", "-c", "echo $$ >pid.new; mv pid.new pid; exec sleep 600", NULL);
  if (IS("blocked") || IS("child")) pause();
  for (volatile int loops = IS("loop"); loops;) continue;
  while (IS("sleeps")) sleep(1);
}

int main(int argc, char** argv) {
  mistake = argv[1];
  if (IS("before")) MPI_Comm_rank(WORLD, &rank);
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(WORLD, &rank);
  other = 1 - rank;
  in_messages(), in_collectives(), in_arguments();
  if (rank == 1) in_rank_1();
  return MPI_Finalize();
}
