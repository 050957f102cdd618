/* Faultline's MPI: the constants and types of the C interface. A program that uses it runs under `simulate mpirun`. */
#ifndef FAULTLINE_MPI
#define FAULTLINE_MPI 1

#pragma GCC system_header

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define MPI_VERSION 3
#define MPI_SUBVERSION 1

typedef ptrdiff_t MPI_Aint;
typedef long long MPI_Count;
typedef long long MPI_Offset;
typedef int MPI_Fint;

/* A handle is a number that is never used again, so the use of a freed one is always noticed. */
typedef struct faultline_comm* MPI_Comm;
typedef struct faultline_datatype* MPI_Datatype;
typedef struct faultline_errhandler* MPI_Errhandler;
typedef struct faultline_file* MPI_File;
typedef struct faultline_group* MPI_Group;
typedef struct faultline_info* MPI_Info;
typedef struct faultline_message* MPI_Message;
typedef struct faultline_op* MPI_Op;
typedef struct faultline_request* MPI_Request;
typedef struct faultline_win* MPI_Win;

typedef struct MPI_Status {
  int MPI_SOURCE;
  int MPI_TAG;
  int MPI_ERROR;
  int faultline_cancelled;
  MPI_Count faultline_bytes;
} MPI_Status;

typedef void MPI_User_function(void* in, void* inout, int* count, MPI_Datatype* type);
typedef void MPI_Comm_errhandler_function(MPI_Comm* comm, int* code, ...);
typedef int MPI_Comm_copy_attr_function(MPI_Comm comm, int key, void* extra, void* value, void* copy, int* flag);
typedef int MPI_Comm_delete_attr_function(MPI_Comm comm, int key, void* value, void* extra);
typedef void MPI_Win_errhandler_function(MPI_Win* window, int* code, ...);
typedef int MPI_Win_copy_attr_function(MPI_Win window, int key, void* extra, void* value, void* copy, int* flag);
typedef int MPI_Win_delete_attr_function(MPI_Win window, int key, void* value, void* extra);
typedef void MPI_File_errhandler_function(MPI_File* file, int* code, ...);

#define MPI_COMM_NULL ((MPI_Comm)0)
#define MPI_COMM_WORLD ((MPI_Comm)0x101)
#define MPI_COMM_SELF ((MPI_Comm)0x102)
#define MPI_GROUP_NULL ((MPI_Group)0)
#define MPI_GROUP_EMPTY ((MPI_Group)0x111)
#define MPI_ERRHANDLER_NULL ((MPI_Errhandler)0)
#define MPI_ERRORS_ARE_FATAL ((MPI_Errhandler)0x121)
#define MPI_ERRORS_RETURN ((MPI_Errhandler)0x122)
#define MPI_ERRORS_ABORT MPI_ERRORS_ARE_FATAL
#define MPI_MESSAGE_NULL ((MPI_Message)0)
#define MPI_MESSAGE_NO_PROC ((MPI_Message)0x131)
#define MPI_REQUEST_NULL ((MPI_Request)0)
#define MPI_INFO_NULL ((MPI_Info)0)
#define MPI_INFO_ENV ((MPI_Info)0x151)
#define MPI_WIN_NULL ((MPI_Win)0)
#define MPI_FILE_NULL ((MPI_File)0)

#define MPI_OP_NULL ((MPI_Op)0)
#define MPI_MAX ((MPI_Op)0x141)
#define MPI_MIN ((MPI_Op)0x142)
#define MPI_SUM ((MPI_Op)0x143)
#define MPI_PROD ((MPI_Op)0x144)
#define MPI_LAND ((MPI_Op)0x145)
#define MPI_BAND ((MPI_Op)0x146)
#define MPI_LOR ((MPI_Op)0x147)
#define MPI_BOR ((MPI_Op)0x148)
#define MPI_LXOR ((MPI_Op)0x149)
#define MPI_BXOR ((MPI_Op)0x14a)
#define MPI_MAXLOC ((MPI_Op)0x14b)
#define MPI_MINLOC ((MPI_Op)0x14c)
#define MPI_REPLACE ((MPI_Op)0x14d)
#define MPI_NO_OP ((MPI_Op)0x14e)

#define MPI_DATATYPE_NULL ((MPI_Datatype)0)
#define MPI_CHAR ((MPI_Datatype)0x201)
#define MPI_SIGNED_CHAR ((MPI_Datatype)0x202)
#define MPI_UNSIGNED_CHAR ((MPI_Datatype)0x203)
#define MPI_SHORT ((MPI_Datatype)0x204)
#define MPI_UNSIGNED_SHORT ((MPI_Datatype)0x205)
#define MPI_INT ((MPI_Datatype)0x206)
#define MPI_UNSIGNED ((MPI_Datatype)0x207)
#define MPI_LONG ((MPI_Datatype)0x208)
#define MPI_UNSIGNED_LONG ((MPI_Datatype)0x209)
#define MPI_LONG_LONG ((MPI_Datatype)0x20a)
#define MPI_UNSIGNED_LONG_LONG ((MPI_Datatype)0x20b)
#define MPI_INT8_T ((MPI_Datatype)0x20c)
#define MPI_INT16_T ((MPI_Datatype)0x20d)
#define MPI_INT32_T ((MPI_Datatype)0x20e)
#define MPI_INT64_T ((MPI_Datatype)0x20f)
#define MPI_UINT8_T ((MPI_Datatype)0x210)
#define MPI_UINT16_T ((MPI_Datatype)0x211)
#define MPI_UINT32_T ((MPI_Datatype)0x212)
#define MPI_UINT64_T ((MPI_Datatype)0x213)
#define MPI_AINT ((MPI_Datatype)0x214)
#define MPI_COUNT ((MPI_Datatype)0x215)
#define MPI_OFFSET ((MPI_Datatype)0x216)
#define MPI_FLOAT ((MPI_Datatype)0x217)
#define MPI_DOUBLE ((MPI_Datatype)0x218)
#define MPI_LONG_DOUBLE ((MPI_Datatype)0x219)
#define MPI_C_FLOAT_COMPLEX ((MPI_Datatype)0x21a)
#define MPI_C_DOUBLE_COMPLEX ((MPI_Datatype)0x21b)
#define MPI_C_LONG_DOUBLE_COMPLEX ((MPI_Datatype)0x21c)
#define MPI_C_BOOL ((MPI_Datatype)0x21d)
#define MPI_BYTE ((MPI_Datatype)0x21e)
#define MPI_WCHAR ((MPI_Datatype)0x21f)
#define MPI_PACKED ((MPI_Datatype)0x220)
#define MPI_2INT ((MPI_Datatype)0x221)
#define MPI_SHORT_INT ((MPI_Datatype)0x222)
#define MPI_LONG_INT ((MPI_Datatype)0x223)
#define MPI_FLOAT_INT ((MPI_Datatype)0x224)
#define MPI_DOUBLE_INT ((MPI_Datatype)0x225)
#define MPI_LONG_DOUBLE_INT ((MPI_Datatype)0x226)
#define MPI_LONG_LONG_INT MPI_LONG_LONG
#define MPI_C_COMPLEX MPI_C_FLOAT_COMPLEX
#define MPI_CXX_BOOL MPI_C_BOOL
#define MPI_CXX_FLOAT_COMPLEX MPI_C_FLOAT_COMPLEX
#define MPI_CXX_DOUBLE_COMPLEX MPI_C_DOUBLE_COMPLEX
#define MPI_CXX_LONG_DOUBLE_COMPLEX MPI_C_LONG_DOUBLE_COMPLEX
#define MPI_COMPLEX MPI_C_FLOAT_COMPLEX
#define MPI_DOUBLE_COMPLEX MPI_C_DOUBLE_COMPLEX
#define MPI_INTEGER MPI_INT
#define MPI_REAL MPI_FLOAT
#define MPI_DOUBLE_PRECISION MPI_DOUBLE

/* None is -1 or -2, which wrong arithmetic on ranks gives. */
#define MPI_ANY_SOURCE (-101)
#define MPI_PROC_NULL (-102)
#define MPI_ANY_TAG (-103)
#define MPI_ROOT (-104)
#define MPI_UNDEFINED (-32766)

#define MPI_BOTTOM ((void*)0)
#define MPI_IN_PLACE ((void*)1)
#define MPI_STATUS_IGNORE ((MPI_Status*)1)
#define MPI_STATUSES_IGNORE ((MPI_Status*)1)
#define MPI_UNWEIGHTED ((int*)2)
#define MPI_WEIGHTS_EMPTY ((int*)3)
#define MPI_COMM_NULL_COPY_FN ((MPI_Comm_copy_attr_function*)0)
#define MPI_COMM_DUP_FN ((MPI_Comm_copy_attr_function*)1)
#define MPI_COMM_NULL_DELETE_FN ((MPI_Comm_delete_attr_function*)0)
#define MPI_WIN_NULL_COPY_FN ((MPI_Win_copy_attr_function*)0)
#define MPI_WIN_DUP_FN ((MPI_Win_copy_attr_function*)1)
#define MPI_WIN_NULL_DELETE_FN ((MPI_Win_delete_attr_function*)0)
#define MPI_DISPLACEMENT_CURRENT (-105)

/* It tells the library that in this program MPI_STATUS_IGNORE is not the null pointer. */
#ifndef faultline_mpi_runtime_EXPORTS
__attribute__((weak, visibility("default"))) int faultline_mpi_null_is_no_status = 1;
#endif

#define MPI_BSEND_OVERHEAD 96
#define MPI_MAX_DATAREP_STRING 128
#define MPI_MAX_ERROR_STRING 512
#define MPI_MAX_INFO_KEY 255
#define MPI_MAX_INFO_VAL 1024
#define MPI_MAX_LIBRARY_VERSION_STRING 256
#define MPI_MAX_OBJECT_NAME 128
#define MPI_MAX_PROCESSOR_NAME 256

enum { MPI_THREAD_SINGLE, MPI_THREAD_FUNNELED, MPI_THREAD_SERIALIZED, MPI_THREAD_MULTIPLE };
enum { MPI_IDENT, MPI_CONGRUENT, MPI_SIMILAR, MPI_UNEQUAL };
enum { MPI_GRAPH = 1, MPI_CART, MPI_DIST_GRAPH };
enum { MPI_ORDER_C = 1, MPI_ORDER_FORTRAN };
enum { MPI_COMM_TYPE_SHARED = 1 };
enum { MPI_TYPECLASS_REAL = 1, MPI_TYPECLASS_INTEGER, MPI_TYPECLASS_COMPLEX };
enum { MPI_KEYVAL_INVALID, MPI_TAG_UB, MPI_HOST, MPI_IO, MPI_WTIME_IS_GLOBAL, MPI_UNIVERSE_SIZE, MPI_APPNUM, MPI_LASTUSEDCODE };
enum { MPI_LOCK_EXCLUSIVE = 1, MPI_LOCK_SHARED };
enum { MPI_MODE_NOCHECK = 1, MPI_MODE_NOPRECEDE = 2, MPI_MODE_NOPUT = 4, MPI_MODE_NOSTORE = 8, MPI_MODE_NOSUCCEED = 16 };
enum { MPI_MODE_CREATE = 1, MPI_MODE_RDONLY = 2, MPI_MODE_WRONLY = 4, MPI_MODE_RDWR = 8, MPI_MODE_DELETE_ON_CLOSE = 16,
       MPI_MODE_UNIQUE_OPEN = 32, MPI_MODE_EXCL = 64, MPI_MODE_APPEND = 128, MPI_MODE_SEQUENTIAL = 256 };
enum { MPI_SEEK_SET, MPI_SEEK_CUR, MPI_SEEK_END };
enum { MPI_WIN_BASE = 101, MPI_WIN_SIZE, MPI_WIN_DISP_UNIT, MPI_WIN_CREATE_FLAVOR, MPI_WIN_MODEL };
enum { MPI_WIN_FLAVOR_CREATE = 1, MPI_WIN_FLAVOR_ALLOCATE, MPI_WIN_FLAVOR_DYNAMIC, MPI_WIN_FLAVOR_SHARED };
enum { MPI_WIN_SEPARATE = 1, MPI_WIN_UNIFIED };
enum { MPI_DISTRIBUTE_BLOCK = 1, MPI_DISTRIBUTE_CYCLIC, MPI_DISTRIBUTE_NONE, MPI_DISTRIBUTE_DFLT_DARG = -1 };

#define MPI_SUCCESS 0
enum {
  MPI_ERR_BUFFER = 1,
  MPI_ERR_COUNT,
  MPI_ERR_TYPE,
  MPI_ERR_TAG,
  MPI_ERR_COMM,
  MPI_ERR_RANK,
  MPI_ERR_REQUEST,
  MPI_ERR_ROOT,
  MPI_ERR_GROUP,
  MPI_ERR_OP,
  MPI_ERR_TOPOLOGY,
  MPI_ERR_DIMS,
  MPI_ERR_ARG,
  MPI_ERR_UNKNOWN,
  MPI_ERR_TRUNCATE,
  MPI_ERR_OTHER,
  MPI_ERR_INTERN,
  MPI_ERR_IN_STATUS,
  MPI_ERR_PENDING,
  MPI_ERR_KEYVAL,
  MPI_ERR_NO_MEM,
  MPI_ERR_INFO,
  MPI_ERR_INFO_NOKEY,
  MPI_ERR_WIN,
  MPI_ERR_SIZE,
  MPI_ERR_DISP,
  MPI_ERR_BASE,
  MPI_ERR_ASSERT,
  MPI_ERR_LOCKTYPE,
  MPI_ERR_RMA_SYNC,
  MPI_ERR_RMA_CONFLICT,
  MPI_ERR_RMA_RANGE,
  MPI_ERR_RMA_ATTACH,
  MPI_ERR_RMA_SHARED,
  MPI_ERR_RMA_FLAVOR,
  MPI_ERR_FILE,
  MPI_ERR_NOT_SAME,
  MPI_ERR_AMODE,
  MPI_ERR_UNSUPPORTED_DATAREP,
  MPI_ERR_UNSUPPORTED_OPERATION,
  MPI_ERR_NO_SUCH_FILE,
  MPI_ERR_FILE_EXISTS,
  MPI_ERR_BAD_FILE,
  MPI_ERR_ACCESS,
  MPI_ERR_NO_SPACE,
  MPI_ERR_QUOTA,
  MPI_ERR_READ_ONLY,
  MPI_ERR_FILE_IN_USE,
  MPI_ERR_IO,
  MPI_ERR_LASTCODE
};

/* Not in the standard: the rank computes for this long on a core of its host. */
int MPIX_Work(double seconds);
/* Not in the standard: unless `holds`, the claim results-right is violated, and `text` says why. */
int MPIX_Check(int holds, const char* text);

#include "faultline_mpi_absent.h"
#include "faultline_mpi_functions.h"

#ifdef __cplusplus
}
#endif

#endif
