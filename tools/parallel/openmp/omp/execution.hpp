// Execution: the program's process for one seed. Its order and its record are plain data, so any thread of any rank can run it.
#pragma once

#include "tools/parallel/openmp/omp/outcome.hpp"
#include "tools/sweep/job.hpp"

namespace sim::programs::openmp {

Value execution_order(const std::string& program, const Setup& setup, std::uint64_t first_seed);

/// The result of the number n is the record of the seed `first_seed` + n. The order must outlive the task.
cli::Task execution_task(const Value& order);

/// Error: the program did not reach the runtime.
Result<Outcome> outcome_of_record(Binary& binary, const Setup& setup, const Value& record);

}  // namespace sim::programs::openmp
