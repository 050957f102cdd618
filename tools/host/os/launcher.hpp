// Launcher: what mpirun tells its processes through their environment.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sim::cli {

/// The number of processes that mpirun started. 0 if it did not start this one.
int mpi_processes();
/// How many of them run on this machine. At least 1.
int mpi_processes_here();

/// How this process was called.
struct LaunchedCall {
  std::vector<std::string> words{};
  std::vector<std::string> modules{};  ///< of --load
};
LaunchedCall& launched_call();

/// If mpirun started several processes, says on stderr that each does all of its work, and why.
void warn_of_unshared_work(std::string_view why);

/// Takes the variables of mpirun out of the environment, so that no child inherits them. Call it before there are threads.
void hide_launcher_variables();

/// While it exists, they are back, for the MPI library. What that adds to the environment goes with them.
class LauncherVariables {
 public:
  LauncherVariables();
  ~LauncherVariables();
  LauncherVariables(const LauncherVariables&) = delete;
  LauncherVariables& operator=(const LauncherVariables&) = delete;

 private:
  std::vector<std::string> before_;
};

/// Each as "NAME=value".
std::vector<std::string> whole_environment();
/// Replaces the environment by that of another machine. Only TMPDIR stays.
void adopt_environment(const std::vector<std::string>& variables);

std::string host_name();

}  // namespace sim::cli
