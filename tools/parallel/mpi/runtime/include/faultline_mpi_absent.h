/* Part of mpi.h: what Faultline does not simulate. A program that only contains such a call builds and runs, and one that makes it
   ends with its name. */

/* clang-format off */
#define FAULTLINE_MPI_ABSENT(X) \
  X(Close_port) X(Comm_accept) X(Comm_connect) X(Comm_disconnect) X(Comm_join) X(Comm_spawn) X(Comm_spawn_multiple) \
  X(Lookup_name) X(Open_port) X(Publish_name) X(Unpublish_name) X(Grequest_complete) X(Grequest_start) X(Status_set_cancelled) \
  X(Status_set_elements) X(Status_set_elements_x) X(Pack_external) X(Pack_external_size) X(Unpack_external) X(Type_get_contents) \
  X(Type_get_envelope) X(Register_datarep)
/* clang-format on */

#if defined(__cplusplus) || __STDC_VERSION__ > 201710L
#define FAULTLINE_MPI_DECLARE(name) int MPI_##name(...);
#else
#define FAULTLINE_MPI_DECLARE(name) int MPI_##name();
#endif
FAULTLINE_MPI_ABSENT(FAULTLINE_MPI_DECLARE)

#define MPI_ARGV_NULL ((char**)0)
#define MPI_ERRCODES_IGNORE ((int*)0)
#define MPI_MAX_PORT_NAME 256
