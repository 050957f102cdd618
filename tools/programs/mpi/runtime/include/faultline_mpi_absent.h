/* Part of mpi.h: what Faultline does not simulate. A program that only contains such a call builds and runs, and one that makes it
   ends with its name. */

/* clang-format off */
#define FAULTLINE_MPI_ABSENT(X) \
  X(Accumulate) X(Compare_and_swap) X(Fetch_and_op) X(Get) X(Get_accumulate) X(Put) X(Raccumulate) X(Rget) X(Rget_accumulate) \
  X(Rput) X(Win_allocate) X(Win_allocate_shared) X(Win_attach) X(Win_call_errhandler) X(Win_complete) X(Win_create) \
  X(Win_create_dynamic) X(Win_create_errhandler) X(Win_create_keyval) X(Win_delete_attr) X(Win_detach) X(Win_fence) \
  X(Win_flush) X(Win_flush_all) X(Win_flush_local) X(Win_flush_local_all) X(Win_free) X(Win_free_keyval) X(Win_get_attr) \
  X(Win_get_group) X(Win_get_info) X(Win_get_name) X(Win_lock) X(Win_lock_all) X(Win_post) X(Win_set_attr) \
  X(Win_set_errhandler) X(Win_set_info) X(Win_set_name) X(Win_shared_query) X(Win_start) X(Win_sync) X(Win_test) X(Win_unlock) \
  X(Win_unlock_all) X(Win_wait) X(File_close) X(File_delete) X(File_get_position) X(File_get_size) X(File_iread) \
  X(File_iread_at) X(File_iwrite) X(File_iwrite_at) X(File_open) X(File_preallocate) X(File_read) X(File_read_all) \
  X(File_read_at) X(File_read_at_all) X(File_read_ordered) X(File_read_shared) X(File_seek) X(File_set_errhandler) \
  X(File_set_size) X(File_set_view) X(File_sync) X(File_write) X(File_write_all) X(File_write_at) X(File_write_at_all) \
  X(File_write_ordered) X(File_write_shared) X(Close_port) X(Comm_accept) X(Comm_connect) X(Comm_disconnect) X(Comm_join) \
  X(Comm_spawn) X(Comm_spawn_multiple) X(Lookup_name) X(Open_port) X(Publish_name) X(Unpublish_name) X(Grequest_complete) \
  X(Grequest_start) X(Status_set_cancelled) X(Status_set_elements) X(Status_set_elements_x) X(Pack_external) \
  X(Pack_external_size) X(Unpack_external) X(Type_create_darray) X(Type_get_contents) X(Type_get_envelope)
/* clang-format on */

#if defined(__cplusplus) || __STDC_VERSION__ > 201710L
#define FAULTLINE_MPI_DECLARE(name) int MPI_##name(...);
#else
#define FAULTLINE_MPI_DECLARE(name) int MPI_##name();
#endif
FAULTLINE_MPI_ABSENT(FAULTLINE_MPI_DECLARE)

#define MPI_WIN_NULL_COPY_FN ((void*)0)
#define MPI_WIN_NULL_DELETE_FN ((void*)0)
enum { MPI_LOCK_EXCLUSIVE = 1, MPI_LOCK_SHARED };
enum { MPI_MODE_NOCHECK = 1, MPI_MODE_NOPRECEDE = 2, MPI_MODE_NOPUT = 4, MPI_MODE_NOSTORE = 8, MPI_MODE_NOSUCCEED = 16 };
enum { MPI_MODE_CREATE = 1, MPI_MODE_RDONLY = 2, MPI_MODE_WRONLY = 4, MPI_MODE_RDWR = 8, MPI_MODE_DELETE_ON_CLOSE = 16 };
enum { MPI_MODE_UNIQUE_OPEN = 32, MPI_MODE_EXCL = 64, MPI_MODE_APPEND = 128, MPI_MODE_SEQUENTIAL = 256 };
enum { MPI_SEEK_SET, MPI_SEEK_CUR, MPI_SEEK_END };
enum { MPI_WIN_BASE = 101, MPI_WIN_SIZE, MPI_WIN_DISP_UNIT, MPI_WIN_CREATE_FLAVOR, MPI_WIN_MODEL };
enum { MPI_WIN_FLAVOR_CREATE = 1, MPI_WIN_FLAVOR_ALLOCATE, MPI_WIN_FLAVOR_DYNAMIC, MPI_WIN_FLAVOR_SHARED };
enum { MPI_WIN_SEPARATE = 1, MPI_WIN_UNIFIED };
enum { MPI_DISTRIBUTE_BLOCK = 1, MPI_DISTRIBUTE_CYCLIC, MPI_DISTRIBUTE_NONE, MPI_DISTRIBUTE_DFLT_DARG = -1 };
#define MPI_ARGV_NULL ((char**)0)
#define MPI_ERRCODES_IGNORE ((int*)0)
#define MPI_MAX_PORT_NAME 256
