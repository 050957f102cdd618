// From the arguments and the environment of `simulate omp` to the setup of its runs.
#pragma once

#include "tools/parallel/openmp/omp/command.hpp"
#include "tools/parallel/openmp/omp/outcome.hpp"

namespace sim::cli {

/// Empty: something is wrong with them (reported on stderr).
std::optional<programs::openmp::Setup> omp_setup(const OmpOptions& options, const programs::openmp::Binary& binary);

}  // namespace sim::cli
