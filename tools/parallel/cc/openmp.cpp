#include "tools/parallel/cc/openmp.hpp"

namespace sim::cli {

std::string openmp_compile_flags() {
  // With -flto the code would be made by the linker's call, which instruments nothing.
  std::string flags =
      "-fopenmp -fsanitize=thread -fsanitize-coverage=trace-pc -fno-inline-atomics -U_FORTIFY_SOURCE -Wno-tsan -fno-lto -fno-plt";
  // gcc expands these inline after it has instrumented the code. As calls, they reach the runtime.
  for (const char* function : {"memcpy", "memmove", "memset", "memcmp", "mempcpy", "bzero", "strcpy", "stpcpy", "strncpy", "strcat",
                               "strncat", "strcmp", "strncmp", "sprintf", "snprintf"})
    flags += std::string(" -fno-builtin-") + function;
  return flags;
}

// The runtime redirects the program's imports when it starts, so they must be bound by then. The guards of static variables are no
// imports with -static-libstdc++.
std::string openmp_link_flags() {
  return "-Wl,-z,now,--wrap=__cxa_guard_acquire,--wrap=__cxa_guard_release,--wrap=__cxa_guard_abort";
}

}  // namespace sim::cli
