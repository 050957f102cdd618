// Fingerprint: what must be the same on two ranks, if their runs are to make one answer.
#pragma once

#include <string>

#include "tools/sweep/job.hpp"

namespace sim::cli {

/// By path, digests of the user's modules and programs, and of the files that the description of a job gives to those programs.
Value file_digests(const Value& description);
/// How the files of this worker differ from those of rank 0, as the end of a sentence about the worker. Empty: they do not.
std::string difference_in_files(const Value& digests);

/// Makes the control run of a task. Nil: it needs none.
Value control_digest(const Task& task);

}  // namespace sim::cli
