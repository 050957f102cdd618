// Reports of runs: for people, as JSON, and as a trace with a lane for each thread.
#pragma once

#include <string>

#include "sim/core/value.hpp"
#include "tools/parallel/openmp/omp/outcome.hpp"

namespace sim::programs::openmp {

/// The time of one thread on a core of full speed, divided by the time of the run.
double speed_up(const Outcome& run);

/// Lines under the label "data race", "deadlock", and so on.
std::string finding_text(const Finding& finding);
/// Equal for findings that differ only in their threads.
std::string cause_of(const Finding& finding);
std::string figures_text(const Outcome& run);
std::string chunks_text(const Outcome& run, Binary& binary);
Value run_json(const Outcome& run, Binary& binary);

/// The lines of a trace (docs/reference/trace.md).
std::string trace_text(const Outcome& run, Binary& binary, const std::string& name);

}  // namespace sim::programs::openmp
