// Mistakes with windows, files and buffers on three ranks: wrong_access NAME. The test finds the line of each by its name.
#include <mpi.h>
#include <string.h>

#define WORLD MPI_COMM_WORLD
#define IS(name) (strcmp(mistake, name) == 0)
#define PUT(from, at) MPI_Put(from, 1, MPI_INT, 0, at, 1, MPI_INT, window)
#define GET(to, at) MPI_Get(to, 1, MPI_INT, 0, at, 1, MPI_INT, window)
#define ADD(type, op) MPI_Accumulate(x, 1, type, 0, 0, 1, type, op, window)
#define LOCK(type) MPI_Win_lock(type, 0, 0, window)
#define UNLOCK MPI_Win_unlock(0, window)
#define FENCE(assertion) MPI_Win_fence(assertion, window)
#define TELL(to) MPI_Send(NULL, 0, MPI_INT, to, 0, WORLD)
#define HEAR(from) MPI_Recv(NULL, 0, MPI_INT, from, 0, WORLD, MPI_STATUS_IGNORE)
#define WRITE(at) MPI_File_write_at(file, at, x, 1, MPI_INT, MPI_STATUS_IGNORE)

int main(int argc, char** argv) {
  static int rank, cells[4], x[4] = {1, 2, 3, 4}, y[4], counts[3] = {2, 1, 1}, places[3] = {0, 2, 1};
  static volatile int seen;
  const char* mistake = argv[1];
  MPI_Win window, dynamic;
  MPI_Group all;
  MPI_File file;
  MPI_Request requests[2];
  MPI_Datatype twice;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(WORLD, &rank);
  MPI_Comm_group(WORLD, &all);
  MPI_Win_create(cells, sizeof cells, sizeof(int), MPI_INFO_NULL, WORLD, &window);

  if (IS("no-epoch")) PUT(x, 0);
  if (IS("closed")) FENCE(MPI_MODE_NOSUCCEED), PUT(x, rank);
  if (IS("unfenced")) FENCE(0), PUT(x, rank), MPI_Win_free(&window);
  if (IS("unlock")) UNLOCK;
  if (IS("locked")) LOCK(MPI_LOCK_SHARED), FENCE(0);
  if (IS("forgotten")) LOCK(MPI_LOCK_SHARED), MPI_Finalize();
  if (IS("no-put")) FENCE(MPI_MODE_NOPUT), PUT(x, rank), FENCE(0);
  if (IS("assertions")) FENCE(rank == 0 ? MPI_MODE_NOPRECEDE : 0);
  if (IS("range")) FENCE(0), PUT(x, 4);
  if (IS("types")) FENCE(0), MPI_Put(x, 1, MPI_FLOAT, 0, rank, 1, MPI_INT, window), FENCE(0);
  if (IS("detached")) MPI_Win_create_dynamic(MPI_INFO_NULL, WORLD, &dynamic), window = dynamic, FENCE(0), PUT(x, 8), FENCE(0);
  if (IS("holds")) LOCK(MPI_LOCK_EXCLUSIVE), MPI_Barrier(WORLD), UNLOCK;
  if (IS("no-post")) MPI_Win_start(all, 0, window);

  if (IS("puts")) FENCE(0), PUT(x, 1), FENCE(0);
  if (IS("put-get") && rank == 1) LOCK(MPI_LOCK_EXCLUSIVE), PUT(x, 0), GET(y, 0), UNLOCK;
  if (IS("shared")) LOCK(MPI_LOCK_SHARED), PUT(x, 0), UNLOCK;
  if (IS("exclusive")) LOCK(MPI_LOCK_EXCLUSIVE), PUT(x, 0), UNLOCK;
  if (IS("operators")) FENCE(0), ADD(MPI_INT, rank == 0 ? MPI_MAX : MPI_SUM), FENCE(0);
  if (IS("store")) FENCE(0), rank == 0 ? cells[rank + 1] = 7 : GET(y, 1), FENCE(0);
  if (IS("load")) FENCE(0), rank == 0 ? seen = cells[1] : PUT(x, rank), FENCE(0);
  if (IS("sent")) FENCE(0), rank == 0 ? 0 : PUT(x, rank), MPI_Bcast(rank == 0 ? cells : y, 4, MPI_INT, 0, WORLD), FENCE(0);
  if (IS("origin")) FENCE(0), PUT(x, rank), ++x[0], FENCE(0);
  if (IS("early")) FENCE(0), GET(y, 0), seen = y[0], FENCE(0);
  if (IS("gets")) FENCE(0), GET(y, 0), GET(y, 1), FENCE(0);
  // A message orders two puts only if the first is complete at its target.
  if ((IS("local-flush") || IS("flush")) && rank > 0) {
    LOCK(MPI_LOCK_SHARED);
    if (rank == 2) HEAR(1);
    PUT(x, 0);
    IS("flush") ? MPI_Win_flush(0, window) : MPI_Win_flush_local(0, window);
    if (rank == 1) TELL(2), HEAR(2);
    if (rank == 2) TELL(1);
    UNLOCK;
  }
  MPI_Win_free(&window);

  MPI_File_open(WORLD, "wrong.bin", MPI_MODE_CREATE | MPI_MODE_WRONLY, MPI_INFO_NULL, &file);
  if (IS("overwrite")) WRITE(rank);
  if (IS("atomic")) MPI_File_set_atomicity(file, 1), WRITE(rank);
  if (IS("write-only")) MPI_File_read(file, y, 1, MPI_INT, MPI_STATUS_IGNORE);
  if (IS("alone") && rank == 0) MPI_File_write_all(file, x, 1, MPI_INT, MPI_STATUS_IGNORE);
  MPI_File_close(&file);

  if (IS("receives")) MPI_Irecv(y, 2, MPI_INT, rank, 0, WORLD, requests), MPI_Irecv(y + 1, 1, MPI_INT, rank, 0, WORLD, requests + 1);
  if (IS("forwards")) MPI_Irecv(y, 1, MPI_INT, rank, 0, WORLD, requests), MPI_Send(y, 1, MPI_INT, rank, 0, WORLD);
  if (IS("gatherv")) MPI_Gatherv(x, counts[rank], MPI_INT, y, counts, places, MPI_INT, 0, WORLD);
  if (IS("later-part")) MPI_Gather(y + 2, 1, MPI_INT, y, 1, MPI_INT, 0, WORLD);
  if (IS("twice")) MPI_Type_vector(2, 1, 0, MPI_INT, &twice), MPI_Type_commit(&twice), MPI_Bcast(y, 1, twice, 0, WORLD);
  if (IS("status")) MPI_Sendrecv(x, 1, MPI_INT, rank, 0, y, 1, MPI_INT, rank, 0, WORLD, NULL);
  return MPI_Finalize();
}
