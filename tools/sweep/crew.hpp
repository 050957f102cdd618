// Crew: the threads of this process.
#pragma once

#include <functional>

namespace sim::cli {

/// The number of processors that this process may use, divided by the number of ranks on this machine. At least 1.
unsigned default_jobs();

/// Calls `work` in this number of threads at once and waits for all. `main` is true only in the first one. Only that thread may
/// use the terminal or talk to other processes. Without OpenMP there is only the main thread.
void run_crew(unsigned jobs, const std::function<void(bool main)>& work);

}  // namespace sim::cli
