// Right uses of windows, with their results checked. It runs with other libraries too.
#include <assert.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

#define WORLD MPI_COMM_WORLD
static int rank, size, next, previous;

static void fences(void) {
  int cells[8] = {0}, mine[4] = {rank, rank + 1, rank + 2, rank + 3}, got[4], one = 1;
  MPI_Datatype evens;
  MPI_Type_vector(4, 1, 2, MPI_INT, &evens);
  MPI_Type_commit(&evens);
  MPI_Win window;
  MPI_Win_create(cells, sizeof cells, sizeof(int), MPI_INFO_NULL, WORLD, &window);
  MPI_Win_fence(MPI_MODE_NOPRECEDE, window);
  MPI_Put(mine, 4, MPI_INT, next, 0, 1, evens, window);
  MPI_Put(mine, 4, MPI_INT, MPI_PROC_NULL, 0, 4, MPI_INT, window);
  MPI_Accumulate(&one, 1, MPI_INT, 0, 1, 1, MPI_INT, MPI_SUM, window);
  cells[3] = 9;  // between the cells that arrive
  MPI_Win_fence(MPI_MODE_NOPUT, window);
  assert(cells[6] == previous + 3 && cells[1] == (rank == 0 ? size : 0));
  MPI_Get(got, 4, MPI_INT, next, 0, 1, evens, window);
  MPI_Win_fence(MPI_MODE_NOSUCCEED, window);
  assert(got[0] == rank && got[3] == rank + 3);
  cells[0] = -1;
  int *unit, flag;
  MPI_Win_get_attr(window, MPI_WIN_DISP_UNIT, &unit, &flag);
  assert(flag && *unit == sizeof(int));
  MPI_Win_free(&window);
  MPI_Type_free(&evens);
}

static void posts(void) {
  _Alignas(16) int cell = -1;  // MPICH 4.0.2 misses a window that is not aligned
  int done = 0;
  MPI_Group all, from, to;
  MPI_Win window;
  MPI_Win_create(&cell, sizeof cell, 1, MPI_INFO_NULL, WORLD, &window);
  MPI_Win_get_group(window, &all);
  MPI_Group_incl(all, 1, &previous, &from);
  MPI_Group_incl(all, 1, &next, &to);
  for (int round = 0; round < 3; ++round) {
    int value = rank + round;
    MPI_Win_post(from, 0, window);
    MPI_Win_start(to, 0, window);
    MPI_Put(&value, 1, MPI_INT, next, 0, 1, MPI_INT, window);
    MPI_Win_complete(window);
    while (round == 0 && !done) MPI_Win_test(window, &done);
    if (round > 0) MPI_Win_wait(window);
    assert(cell == previous + round);
    cell = -1;
  }
  MPI_Group_free(&all), MPI_Group_free(&from), MPI_Group_free(&to);
  MPI_Win_free(&window);
}

// Rank 0 has two sums, a mutex and a ticket. One sum is under the window's lock, the other under the mutex.
static void locks(void) {
  enum { LOCKED, GUARDED, MUTEX, TICKET };
  int *cells, value, old, zero = 0, one = 1;
  MPI_Win window;
  MPI_Request request;
  MPI_Win_allocate(4 * sizeof(int), sizeof(int), MPI_INFO_NULL, WORLD, &cells, &window);
  MPI_Win_lock(MPI_LOCK_EXCLUSIVE, rank, 0, window);
  for (int i = 0; i < 4; ++i) cells[i] = 0;
  MPI_Win_unlock(rank, window);
  MPI_Barrier(WORLD);

  MPI_Win_lock(MPI_LOCK_EXCLUSIVE, 0, 0, window);
  MPI_Get(&value, 1, MPI_INT, 0, LOCKED, 1, MPI_INT, window);
  MPI_Win_flush_local(0, window);
  ++value;
  MPI_Put(&value, 1, MPI_INT, 0, LOCKED, 1, MPI_INT, window);
  MPI_Win_unlock(0, window);

  MPI_Win_lock_all(0, window);
  do {
    MPI_Compare_and_swap(&one, &zero, &old, MPI_INT, 0, MUTEX, window);
    MPI_Win_flush(0, window);
  } while (old != 0);
  MPI_Rget(&value, 1, MPI_INT, 0, GUARDED, 1, MPI_INT, window, &request);
  MPI_Wait(&request, MPI_STATUS_IGNORE);
  ++value;
  MPI_Rput(&value, 1, MPI_INT, 0, GUARDED, 1, MPI_INT, window, &request);
  MPI_Wait(&request, MPI_STATUS_IGNORE);
  MPI_Win_flush(0, window);
  MPI_Accumulate(&zero, 1, MPI_INT, 0, MUTEX, 1, MPI_INT, MPI_REPLACE, window);
  MPI_Fetch_and_op(&one, &old, MPI_INT, 0, TICKET, MPI_SUM, window);
  MPI_Win_unlock_all(window);

  MPI_Allreduce(MPI_IN_PLACE, &old, 1, MPI_INT, MPI_SUM, WORLD);
  assert(old == size * (size - 1) / 2);
  MPI_Win_lock(MPI_LOCK_SHARED, rank, 0, window);
  assert(rank != 0 || (cells[LOCKED] == size && cells[GUARDED] == size));
  MPI_Win_unlock(rank, window);
  MPI_Win_free(&window);
}

// The data is complete before the flag leaves, for which the target polls its own memory.
static void flags(void) {
  volatile int* cells = calloc(2, sizeof(int));
  int one = 1;
  MPI_Aint mine, theirs;
  MPI_Win window;
  MPI_Win_create_dynamic(MPI_INFO_NULL, WORLD, &window);
  MPI_Win_attach(window, (void*)cells, 2 * sizeof(int));
  MPI_Get_address((void*)cells, &mine);
  MPI_Sendrecv(&mine, 1, MPI_AINT, previous, 0, &theirs, 1, MPI_AINT, next, 0, WORLD, MPI_STATUS_IGNORE);
  MPI_Win_lock_all(MPI_MODE_NOCHECK, window);
  MPI_Put(&rank, 1, MPI_INT, next, theirs, 1, MPI_INT, window);
  MPI_Win_flush(next, window);
  MPI_Accumulate(&one, 1, MPI_INT, next, MPI_Aint_add(theirs, sizeof(int)), 1, MPI_INT, MPI_SUM, window);
  MPI_Win_flush(next, window);
  do {
    int ignored;
    MPI_Iprobe(MPI_ANY_SOURCE, 1, WORLD, &ignored, MPI_STATUS_IGNORE);
    MPI_Win_sync(window);
  } while (cells[1] == 0);
  assert(cells[0] == previous);
  cells[0] = cells[1] = 7;
  MPI_Win_unlock_all(window);
  MPI_Barrier(WORLD);
  MPI_Win_detach(window, (void*)cells);
  MPI_Win_free(&window);
  free((void*)cells);
}

int main(int argc, char** argv) {
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(WORLD, &rank);
  MPI_Comm_size(WORLD, &size);
  next = (rank + 1) % size;
  previous = (rank + size - 1) % size;
  fences(), posts(), locks(), flags();
  if (rank == 0) puts("all is right");
  return MPI_Finalize();
}
