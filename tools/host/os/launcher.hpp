// Launcher: what mpirun tells its processes through their environment.
#pragma once

namespace sim::cli {

/// The number of processes that mpirun started. 0 if it did not start this one.
int mpi_processes();
/// How many of them run on this machine. At least 1.
int mpi_processes_here();

}  // namespace sim::cli
