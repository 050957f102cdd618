// A correct program that calls most of MPI, and compares each result with what a serial program computes. Any number of ranks.
#include <mpi.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define CHECK(holds) ((holds) ? (void)0 : (void)(printf("rank %d, line %d: %s\n", rank, __LINE__, #holds), exit(1)))
#define WORLD MPI_COMM_WORLD
enum { MOST = 32, LONG = 40000 };
static int rank, size, left, right, calls_of_main;

static void point_to_point(void) {
  static int big[LONG], other[LONG];
  int a = 1, b = 2, x, y, flag, count, index;
  MPI_Request r[4];
  MPI_Status status;
  // No message overtakes: not past a wildcard, and no eager one past a rendezvous.
  big[0] = a;
  MPI_Isend(big, LONG, MPI_INT, right, 0, WORLD, &r[0]);
  MPI_Isend(&b, 1, MPI_INT, right, 0, WORLD, &r[1]);
  MPI_Irecv(other, LONG, MPI_INT, MPI_ANY_SOURCE, MPI_ANY_TAG, WORLD, &r[2]);
  MPI_Irecv(&y, 1, MPI_INT, left, 0, WORLD, &r[3]);
  for (int i = 0; i < 4; ++i) MPI_Waitany(4, r, &index, MPI_STATUS_IGNORE);
  MPI_Waitany(4, r, &index, MPI_STATUS_IGNORE);
  CHECK(other[0] == 1 && y == 2 && index == MPI_UNDEFINED);

  char room[sizeof a + MPI_BSEND_OVERHEAD];
  void* detached;
  MPI_Buffer_attach(room, sizeof room);
  MPI_Bsend(&a, 1, MPI_INT, right, 1, WORLD);
  MPI_Issend(&b, 1, MPI_INT, right, 2, WORLD, r);
  MPI_Recv(&y, 1, MPI_INT, left, 2, WORLD, MPI_STATUS_IGNORE);
  do MPI_Iprobe(MPI_ANY_SOURCE, 1, WORLD, &flag, &status);
  while (!flag);
  MPI_Get_count(&status, MPI_INT, &count);
  MPI_Message message;
  MPI_Mprobe(status.MPI_SOURCE, 1, WORLD, &message, MPI_STATUS_IGNORE);
  MPI_Mrecv(&x, 1, MPI_INT, &message, &status);
  do MPI_Test(r, &flag, MPI_STATUS_IGNORE);
  while (!flag);
  MPI_Buffer_detach(&detached, &index);
  CHECK(x == 1 && y == 2 && count == 1 && status.MPI_SOURCE == left && status.MPI_TAG == 1 && detached == room);

  MPI_Send_init(&a, 1, MPI_INT, right, 3, WORLD, &r[0]);
  MPI_Recv_init(&x, 1, MPI_INT, left, 3, WORLD, &r[1]);
  for (a = 10; a < 13; ++a) {
    MPI_Startall(2, r);
    MPI_Waitall(2, r, MPI_STATUSES_IGNORE);
    CHECK(x == a);
  }
  MPI_Request_free(&r[0]);
  MPI_Request_free(&r[1]);

  MPI_Irecv(&x, 1, MPI_INT, MPI_ANY_SOURCE, 4, WORLD, r);
  MPI_Cancel(r);
  MPI_Wait(r, &status);
  MPI_Test_cancelled(&status, &flag);
  MPI_Recv(&x, 1, MPI_INT, MPI_PROC_NULL, 0, WORLD, &status);
  CHECK(flag && status.MPI_SOURCE == MPI_PROC_NULL);
  x = rank;
  MPI_Sendrecv_replace(&x, 1, MPI_INT, right, 5, left, 5, WORLD, MPI_STATUS_IGNORE);
  CHECK(x == left);
}

// Pairs (a, b) stand for x -> a * x + b. They compose, and do not commute.
static void compose(void* in, void* inout, int* count, MPI_Datatype* type) {
  unsigned *f = in, *g = inout;
  for (int i = 0; i < 2 * *count; i += 2) g[i + 1] += g[i] * f[i + 1], g[i] *= f[i];
}

static void reductions(int n) {
  static int in[LONG], out[LONG];
  for (int i = 0; i < n; ++i) in[i] = rank + i;
  MPI_Allreduce(in, out, n, MPI_INT, MPI_SUM, WORLD);
  for (int i = 0; i < n; ++i) CHECK(out[i] == size * (size - 1) / 2 + size * i);
  MPI_Reduce(rank == size - 1 ? MPI_IN_PLACE : in, in, n, MPI_INT, MPI_MIN, size - 1, WORLD);
  for (int i = 0; i < n && rank == size - 1; ++i) CHECK(in[i] == i);
  MPI_Request request;
  MPI_Ibcast(in, n, MPI_INT, size - 1, WORLD, &request);
  MPI_Barrier(WORLD);
  MPI_Wait(&request, MPI_STATUS_IGNORE);
  for (int i = 0; i < n; ++i) CHECK(in[i] == i);
}

static void operators(void) {
  MPI_Op op;
  MPI_Datatype pair;
  MPI_Op_create(compose, 0, &op);
  MPI_Type_contiguous(2, MPI_UNSIGNED, &pair);
  MPI_Type_commit(&pair);
  unsigned mine[2] = {3, rank + 1}, got[2], all = 0, before = 0;
  for (int r = 0; r < size; ++r) before = r == rank ? all : before, all = 3 * all + r + 1;
  MPI_Allreduce(mine, got, 1, pair, op, WORLD);
  CHECK(got[1] == all);
  MPI_Scan(mine, got, 1, pair, op, WORLD);
  CHECK(got[1] == 3 * before + rank + 1);
  MPI_Exscan(mine, got, 1, pair, op, WORLD);
  CHECK(rank == 0 || got[1] == before);
  MPI_Op_free(&op);
  MPI_Type_free(&pair);
  struct {
    double value;
    int index;
  } best[2] = {{rank % 2, rank}, {-rank, rank}};
  MPI_Allreduce(MPI_IN_PLACE, best, 2, MPI_DOUBLE_INT, MPI_MAXLOC, WORLD);
  CHECK(best[0].index == (size > 1) && best[1].index == 0);
}

static void moves(void) {
  int counts[MOST], offsets[MOST], same[MOST], steps[MOST], in[MOST * MOST], out[MOST * MOST], one;
  for (int r = 0; r < size; ++r) counts[r] = r, offsets[r] = r * MOST, same[r] = rank, steps[r] = r * MOST, in[r] = 100 * rank + r;
  MPI_Alltoall(in, 1, MPI_INT, out, 1, MPI_INT, WORLD);
  for (int r = 0; r < size; ++r) CHECK(out[r] == 100 * r + rank);
  MPI_Reduce_scatter_block(in, &one, 1, MPI_INT, MPI_MAX, WORLD);
  CHECK(one == 100 * (size - 1) + rank);
  MPI_Scatter(in, 1, MPI_INT, &one, 1, MPI_INT, size / 2, WORLD);
  MPI_Gather(&one, 1, MPI_INT, out, 1, MPI_INT, size - 1, WORLD);
  for (int r = 0; r < size && rank == size - 1; ++r) CHECK(out[r] == 100 * (size / 2) + r);
  for (int i = 0; i < MOST * MOST; ++i) in[i] = 1000 * rank + i;
  MPI_Allgatherv(in, rank, MPI_INT, out, counts, offsets, MPI_INT, WORLD);
  for (int r = 1; r < size; ++r) CHECK(out[r * MOST + r - 1] == 1000 * r + r - 1);
  MPI_Alltoallv(in, same, steps, MPI_INT, out, counts, offsets, MPI_INT, WORLD);
  for (int r = 1; r < size; ++r) CHECK(out[r * MOST] == 1000 * r + rank * MOST);
  MPI_Scatterv(in, counts, offsets, MPI_INT, out, rank, MPI_INT, 0, WORLD);
  MPI_Gatherv(out, rank, MPI_INT, in, counts, offsets, MPI_INT, size - 1, WORLD);
  for (int r = 1; r < size && rank == size - 1; ++r) CHECK(in[r * MOST] == r * MOST);
}

static void datatypes(void) {
  struct Particle {
    char kind;
    double place[2];
    int id;
  } out[2] = {{'a', {1, 2}, rank}, {'b', {3, 4}, 7}}, in[2];
  MPI_Datatype particle, column, block, parts[] = {MPI_CHAR, MPI_DOUBLE, MPI_INT};
  MPI_Aint lb, extent, offsets[] = {0, offsetof(struct Particle, place), offsetof(struct Particle, id)};
  MPI_Type_create_struct(3, (int[]){1, 2, 1}, offsets, parts, &particle);
  MPI_Type_commit(&particle);
  MPI_Type_get_extent(particle, &lb, &extent);
  MPI_Sendrecv(out, 2, particle, right, 0, in, 2, particle, left, 0, WORLD, MPI_STATUS_IGNORE);
  CHECK(extent == sizeof in[0] && in[0].id == left && in[1].kind == 'b' && in[1].place[1] == 4);
  int matrix[4][4], flat[4], position = 0;
  for (int i = 0; i < 16; ++i) matrix[i / 4][i % 4] = i;
  MPI_Type_vector(4, 1, 4, MPI_INT, &column);
  MPI_Type_create_subarray(2, (int[]){4, 4}, (int[]){2, 2}, (int[]){1, 2}, MPI_ORDER_C, MPI_INT, &block);
  MPI_Type_commit(&column);
  MPI_Type_commit(&block);
  MPI_Sendrecv(&matrix[0][1], 1, column, right, 0, flat, 4, MPI_INT, left, 0, WORLD, MPI_STATUS_IGNORE);
  CHECK(flat[0] == 1 && flat[3] == 13);
  char packed[64];
  MPI_Pack(matrix, 1, block, packed, sizeof packed, &position, WORLD);
  MPI_Sendrecv(packed, position, MPI_PACKED, right, 0, flat, 4, MPI_INT, left, 0, WORLD, MPI_STATUS_IGNORE);
  CHECK(flat[0] == 6 && flat[1] == 7 && flat[2] == 10 && flat[3] == 11);
  MPI_Type_free(&particle), MPI_Type_free(&column), MPI_Type_free(&block);
}

static void communicators(void) {
  MPI_Comm half, both, merged, copy;
  int place, sum, flag, *bound;
  MPI_Comm_split(WORLD, rank % 2, -rank, &half);
  MPI_Comm_rank(half, &place);
  MPI_Allreduce(&(int){1}, &sum, 1, MPI_INT, MPI_SUM, half);
  CHECK(place == (size - 1 - rank) / 2 && sum == (size + 1 - rank % 2) / 2);
  if (size > 1) {
    MPI_Intercomm_create(half, 0, WORLD, (size - 1) % 2 == rank % 2 ? size - 2 : size - 1, 9, &both);
    MPI_Intercomm_merge(both, rank % 2, &merged);
    MPI_Comm_compare(merged, WORLD, &flag);
    CHECK(flag == (size == 2 ? MPI_CONGRUENT : MPI_SIMILAR));
    MPI_Comm_free(&both), MPI_Comm_free(&merged);
  }
  MPI_Comm_dup(WORLD, &copy);
  MPI_Comm_set_errhandler(copy, MPI_ERRORS_RETURN);
  MPI_Comm_get_attr(WORLD, MPI_TAG_UB, &bound, &flag);
  CHECK(MPI_Send(&sum, 1, MPI_INT, size, 0, copy) == MPI_ERR_RANK &&
        MPI_Send(&sum, 1, MPI_INT, 0, *bound + 1, copy) == MPI_ERR_TAG);
  MPI_Comm_free(&half), MPI_Comm_free(&copy);
  MPI_Group all, rest;
  MPI_Comm_group(WORLD, &all);
  MPI_Group_excl(all, 1, (int[]){0}, &rest);
  MPI_Comm_create(WORLD, rest, &copy);
  CHECK((copy == MPI_COMM_NULL) == (rank == 0));
  if (rank > 0) MPI_Comm_free(&copy);
  MPI_Group_free(&all), MPI_Group_free(&rest);
}

static void topologies(void) {
  int sizes[2] = {0, 0}, next[4], got[4] = {-1, -1, -1, -1}, out[4], in_row;
  MPI_Comm grid, row, graph;
  MPI_Dims_create(size, 2, sizes);
  MPI_Cart_create(WORLD, 2, sizes, (int[]){0, 1}, 1, &grid);
  MPI_Cart_shift(grid, 0, 1, &next[0], &next[1]);
  MPI_Cart_shift(grid, 1, 1, &next[2], &next[3]);
  for (int d = 0; d < 4; ++d) out[d] = 10 * rank + d;
  MPI_Neighbor_alltoall(out, 1, MPI_INT, got, 1, MPI_INT, grid);
  for (int d = 0; d < 4; ++d) CHECK(got[d] == (next[d] == MPI_PROC_NULL ? -1 : 10 * next[d] + (d ^ 1)));
  MPI_Cart_sub(grid, (int[]){0, 1}, &row);
  MPI_Comm_rank(row, &in_row);
  CHECK(sizes[0] * sizes[1] == size && sizes[0] >= sizes[1] && in_row == rank % sizes[1]);
  MPI_Dist_graph_create(WORLD, 1, &rank, (int[]){1}, &right, MPI_UNWEIGHTED, MPI_INFO_NULL, 0, &graph);
  MPI_Neighbor_allgather(&rank, 1, MPI_INT, got, 1, MPI_INT, graph);
  CHECK(got[0] == left);
  MPI_Comm_free(&grid), MPI_Comm_free(&row), MPI_Comm_free(&graph);
}

static void clocks(void) {
  const double begun = MPI_Wtime();
  MPIX_Work(0.25);
  sleep(2);
  const double took = MPI_Wtime() - begun;
  CHECK(took > 2.249999 && took < 2.250001 && time(NULL) == 1700000002);
  while (MPI_Wtime() < begun + 2.251) continue;
}

int main(int argc, char** argv) {
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(WORLD, &rank);
  MPI_Comm_size(WORLD, &size);
  left = (rank + size - 1) % size, right = (rank + 1) % size;
  CHECK(++calls_of_main == 1 && size <= MOST);
  point_to_point(), MPI_Barrier(WORLD);
  reductions(1), reductions(1000), reductions(LONG), operators(), moves(), datatypes(), communicators(), topologies();
  if (argc > 1) clocks();
  if (rank == 0) puts("all is right");
  return MPI_Finalize();
}
