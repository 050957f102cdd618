// Worker: the side of the other ranks in a job.
#pragma once

#include "tools/sweep/job.hpp"
#include "tools/sweep/ranks.hpp"

namespace sim::cli {

/// Waits for the next job of rank 0, and works on it with this number of threads until it is over. False: no job follows.
bool work_on_next_job(Ranks& ranks, unsigned threads, const TaskMaker& make_task);

}  // namespace sim::cli
