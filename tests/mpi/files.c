// Right uses of files, with their results checked. It runs with other libraries too.
#include <assert.h>
#include <mpi.h>
#include <stdio.h>

#define WORLD MPI_COMM_WORLD
enum { ROWS = 3, COLUMNS = 11 };
static int rank, size;

// Pairs of columns go to the ranks in rotation. Each cell holds its own place in the file.
static void matrix(void) {
  int sizes[2] = {ROWS, COLUMNS}, how[2] = {MPI_DISTRIBUTE_NONE, MPI_DISTRIBUTE_CYCLIC}, grid[2] = {1, size};
  int blocks[2] = {MPI_DISTRIBUTE_DFLT_DARG, 2}, mine[ROWS * COLUMNS], all[ROWS * COLUMNS + 5], count = 0, got;
  for (int i = 0; i < ROWS * COLUMNS; ++i) {
    if (i % COLUMNS / 2 % size == rank) mine[count++] = i;
  }
  MPI_Datatype part;
  MPI_Type_create_darray(size, rank, 2, sizes, how, blocks, grid, MPI_ORDER_C, MPI_INT, &part);
  MPI_Type_commit(&part);
  MPI_File file;
  MPI_Status status;
  MPI_Request request;
  MPI_Offset offset;
  MPI_File_open(WORLD, "matrix.bin", MPI_MODE_CREATE | MPI_MODE_RDWR | MPI_MODE_DELETE_ON_CLOSE, MPI_INFO_NULL, &file);
  MPI_File_set_view(file, 8, MPI_INT, part, "native", MPI_INFO_NULL);
  MPI_File_write_all(file, mine, 1, MPI_INT, &status);
  MPI_File_write_all_begin(file, mine + 1, count - 1, MPI_INT);
  MPI_File_write_all_end(file, mine + 1, &status);
  MPI_Get_count(&status, MPI_INT, &got);
  assert(got == count - 1);
  MPI_File_sync(file), MPI_Barrier(WORLD), MPI_File_sync(file);
  MPI_File_get_byte_offset(file, count - 1, &offset);
  assert(offset == 8 + 4 * mine[count - 1]);
  MPI_File_iread_at_all(file, 1, all, 2, MPI_INT, &request);
  MPI_Wait(&request, MPI_STATUS_IGNORE);
  assert(all[0] == mine[1] && all[1] == mine[2]);

  MPI_File_set_view(file, 8, MPI_INT, MPI_INT, "native", MPI_INFO_NULL);
  MPI_File_read(file, all, ROWS * COLUMNS + 5, MPI_INT, &status);
  MPI_Get_count(&status, MPI_INT, &got);
  assert(got == ROWS * COLUMNS);
  for (int i = 0; i < got; ++i) assert(all[i] == i);
  MPI_File_seek(file, -1, MPI_SEEK_END);
  MPI_File_get_position(file, &offset);
  assert(offset == ROWS * COLUMNS - 1);
  MPI_File_close(&file);
  MPI_Type_free(&part);
}

static void shared_pointer(void) {
  MPI_File file;
  MPI_Offset bytes;
  int got, sum, error = MPI_File_open(WORLD, "nowhere/log.bin", MPI_MODE_RDONLY, MPI_INFO_NULL, &file);
  MPI_Error_class(error, &error);
  assert(error == MPI_ERR_NO_SUCH_FILE);
  MPI_File_open(WORLD, "log.bin", MPI_MODE_CREATE | MPI_MODE_WRONLY, MPI_INFO_NULL, &file);
  MPI_File_set_size(file, 0);
  MPI_File_write_ordered(file, &rank, 1, MPI_INT, MPI_STATUS_IGNORE);
  MPI_Barrier(WORLD);
  MPI_File_write_shared(file, &rank, 1, MPI_INT, MPI_STATUS_IGNORE);
  MPI_File_close(&file);

  MPI_File_open(WORLD, "log.bin", MPI_MODE_RDONLY, MPI_INFO_NULL, &file);
  MPI_File_get_size(file, &bytes);
  assert(bytes == 8 * size);
  MPI_File_read_at(file, 4 * rank, &got, 1, MPI_INT, MPI_STATUS_IGNORE);
  assert(got == rank);
  MPI_File_seek_shared(file, 4 * size, MPI_SEEK_SET);
  MPI_File_read_shared(file, &got, 1, MPI_INT, MPI_STATUS_IGNORE);
  MPI_Allreduce(&got, &sum, 1, MPI_INT, MPI_SUM, WORLD);
  assert(sum == size * (size - 1) / 2);
  MPI_File_close(&file);
}

int main(int argc, char** argv) {
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(WORLD, &rank);
  MPI_Comm_size(WORLD, &size);
  matrix(), shared_pointer();
  if (rank == 0) puts("all is right");
  return MPI_Finalize();
}
