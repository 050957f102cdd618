// The flags that make gcc build a program for Faultline's OpenMP runtime. Spaces separate them.
#pragma once

#include <string>

namespace sim::cli {

/// For a call that compiles. They stand after the user's flags, some of which they override.
std::string openmp_compile_flags();

/// For the call that links, which must have neither -fopenmp nor -fsanitize=thread: gcc would add its own runtimes.
std::string openmp_link_flags();

}  // namespace sim::cli
