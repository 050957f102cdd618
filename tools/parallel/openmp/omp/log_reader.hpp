// Reads what the runtime has logged of a run (tools/parallel/openmp/runtime/log.hpp).
#pragma once

#include <istream>

#include "tools/parallel/openmp/omp/outcome.hpp"

namespace sim::programs::openmp {

/// Fills `out`, except for its findings. Those are returned as they were logged, so one race may be among them many times.
std::vector<Finding> read_log(std::istream& log, Binary& binary, const Setup& setup, Outcome& out);

}  // namespace sim::programs::openmp
