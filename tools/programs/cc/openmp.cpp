#include "tools/programs/cc/openmp.hpp"

namespace sim::cli {

// With -flto the code would be made by the linker's call, which instruments nothing.
std::string openmp_compile_flags() {
  return "-fopenmp -fsanitize=thread -fsanitize-coverage=trace-pc -fno-inline-atomics -fno-builtin-memcpy -fno-builtin-memmove "
         "-fno-builtin-memset -fno-builtin-strcpy -fno-builtin-strcat -fno-builtin-sprintf -fno-builtin-snprintf -U_FORTIFY_SOURCE "
         "-Wno-tsan -fno-lto";
}

std::string openmp_link_flags() {
  return "-Wl,--wrap=memcpy,--wrap=memmove,--wrap=memset,--wrap=strcpy,--wrap=strcat,--wrap=sprintf,--wrap=snprintf,"
         "--wrap=pthread_mutex_lock,--wrap=pthread_mutex_trylock,"
         "--wrap=pthread_mutex_unlock,--wrap=__cxa_guard_acquire,--wrap=__cxa_guard_release,--wrap=__cxa_guard_abort";
}

}  // namespace sim::cli
