// Fortran: the names and arguments with which gfortran calls the OpenMP library, and its statements of input and output.
#include <dlfcn.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <cstdint>

#include "tools/parallel/openmp/runtime/imports.hpp"
#include "tools/parallel/openmp/runtime/pieces.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

// Each passes its call on to the function for C, by a tail call, so that a report has the line of the program. With another name in
// C++, the declaration does not depend on the types in the definition.
#define OMP_FOR_C(result, name, ...) result for_c_##name(__VA_ARGS__) __asm__("omp_" #name);

#define OMP_FORTRAN_QUERY(result, name) \
  OMP_FOR_C(result, name)               \
  OMP_ENTRY result omp_##name##_() { return for_c_##name(); }

// The second form is for integer(8), as with -fdefault-integer-8.
#define OMP_FORTRAN_OF_NUMBER(result, name)                                 \
  OMP_FOR_C(result, name, int)                                              \
  OMP_ENTRY result omp_##name##_(const int* n) { return for_c_##name(*n); } \
  OMP_ENTRY result omp_##name##_8_(const std::int64_t* n) { return for_c_##name(narrowed(*n)); }

#define OMP_FORTRAN_OF_LOCK(result, name) \
  OMP_FOR_C(result, name, void*)          \
  OMP_ENTRY result omp_##name##_(void* lock) { return for_c_##name(lock); }

#define OMP_FORTRAN_LOCK(kind)              \
  OMP_FORTRAN_OF_LOCK(void, init_##kind)    \
  OMP_FORTRAN_OF_LOCK(void, destroy_##kind) \
  OMP_FORTRAN_OF_LOCK(void, set_##kind)     \
  OMP_FORTRAN_OF_LOCK(void, unset_##kind)   \
  OMP_FORTRAN_OF_LOCK(int, test_##kind)     \
  OMP_ENTRY void omp_init_##kind##_with_hint_(void* lock, const int*) { for_c_init_##kind(lock); }

namespace omp::fortran {

namespace {

int narrowed(std::int64_t n) { return static_cast<int>(std::clamp<std::int64_t>(n, INT_MIN, INT_MAX)); }

// libgfortran holds a mutex from the beginning of a READ or WRITE to its end, and the program's own code runs in between. A second
// coroutine that waited for that mutex would stop them all. It waits here, which orders no accesses and so hides no race.
const Thread* in_statement = nullptr;
int open_statements = 0;

using Statement = void (*)(void*);

Statement of_libgfortran(const char* name) { return reinterpret_cast<Statement>(dlsym(RTLD_DEFAULT, name)); }

/// libgfortran itself writes to the text that stands for a unit.
void note_internal_file(const void* parameters) {
  struct Head {
    std::uint32_t flags;
    std::int32_t unit;
  };
  static bool said = false;
  const Head& head = *static_cast<const Head*>(parameters);
  const bool internal = head.unit == -1 || head.unit == -2;
  if (internal && !std::exchange(said, true)) log_unchecked_call("READ or WRITE of an internal file");
}

void begin_statement(Statement begin, void* parameters) {
  if (active_teams > 0) note_internal_file(parameters);
  constexpr std::int64_t kNap = 10'000;
  while (open_statements > 0 && in_statement != me) sleep_for(kNap);
  in_statement = me;
  ++open_statements;
  begin(parameters);
}

void end_statement(Statement end, void* parameters) {
  end(parameters);
  --open_statements;
}

void begin_write(Statement begin, void* parameters) {
  begin_statement(begin, parameters);
  note_unbuffered_output(STDOUT_FILENO);
}

}  // namespace

OMP_FORTRAN_QUERY(int, get_thread_num)
OMP_FORTRAN_QUERY(int, get_num_threads)
OMP_FORTRAN_QUERY(int, get_max_threads)
OMP_FORTRAN_QUERY(int, get_num_procs)
OMP_FORTRAN_QUERY(int, get_thread_limit)
OMP_FORTRAN_QUERY(int, in_parallel)
OMP_FORTRAN_QUERY(int, in_final)
OMP_FORTRAN_QUERY(int, in_explicit_task)
OMP_FORTRAN_QUERY(int, get_dynamic)
OMP_FORTRAN_QUERY(int, get_nested)
OMP_FORTRAN_QUERY(int, get_max_active_levels)
OMP_FORTRAN_QUERY(int, get_supported_active_levels)
OMP_FORTRAN_QUERY(int, get_level)
OMP_FORTRAN_QUERY(int, get_active_level)
OMP_FORTRAN_QUERY(double, get_wtime)
OMP_FORTRAN_QUERY(double, get_wtick)
OMP_FORTRAN_QUERY(int, get_cancellation)
OMP_FORTRAN_QUERY(int, get_max_task_priority)
OMP_FORTRAN_QUERY(int, get_proc_bind)
OMP_FORTRAN_QUERY(int, get_num_places)
OMP_FORTRAN_QUERY(int, get_place_num)
OMP_FORTRAN_QUERY(int, get_num_devices)
OMP_FORTRAN_QUERY(int, get_default_device)
OMP_FORTRAN_QUERY(int, get_initial_device)
OMP_FORTRAN_QUERY(int, get_device_num)
OMP_FORTRAN_QUERY(int, is_initial_device)
OMP_FORTRAN_QUERY(int, get_num_teams)
OMP_FORTRAN_QUERY(int, get_team_num)
OMP_FORTRAN_OF_NUMBER(void, set_num_threads)
OMP_FORTRAN_OF_NUMBER(void, set_dynamic)
OMP_FORTRAN_OF_NUMBER(void, set_nested)
OMP_FORTRAN_OF_NUMBER(void, set_max_active_levels)
OMP_FORTRAN_OF_NUMBER(int, get_team_size)
OMP_FORTRAN_OF_NUMBER(int, get_ancestor_thread_num)
OMP_FORTRAN_LOCK(lock)
OMP_FORTRAN_LOCK(nest_lock)

OMP_FOR_C(void, set_schedule, unsigned, int)
OMP_FOR_C(void, get_schedule, unsigned*, int*)
OMP_ENTRY void omp_set_schedule_(const unsigned* kind, const int* chunk) { for_c_set_schedule(*kind, *chunk); }
OMP_ENTRY void omp_get_schedule_(unsigned* kind, int* chunk) { for_c_get_schedule(kind, chunk); }

#define OMP_FORTRAN_STATEMENT(name, step)                             \
  OMP_ENTRY void __wrap__gfortran_##name(void* parameters) {          \
    static const Statement real = of_libgfortran("_gfortran_" #name); \
    step(real, parameters);                                           \
  }
OMP_FORTRAN_STATEMENT(st_read, begin_statement)
OMP_FORTRAN_STATEMENT(st_write, begin_write)
OMP_FORTRAN_STATEMENT(st_read_done, end_statement)
OMP_FORTRAN_STATEMENT(st_write_done, end_statement)

}  // namespace omp::fortran
