// Roles: the entry of every command that spreads over ranks (job.hpp).
#pragma once

#include "tools/host/os/exit.hpp"
#include "tools/sweep/job.hpp"
#include "tools/sweep/ranks.hpp"

namespace sim::cli {

struct Roles {
  std::function<Exit(Ranks&)> lead{};  ///< the command itself
  TaskMaker make_task{};               ///< for its jobs
  unsigned threads = 0;                ///< of a worker; 0: default_jobs()
  bool sweeps = true;                  ///< false: it makes a single run, so there is nothing to share
  /// MPI starts once in a rank, and in all ranks together. Scripts for releases call this command more often, or in some ranks.
  bool alone_in_scripts = false;
};

/// Rank 0 leads, as does a process without mpirun. The others work for it, and end with Exit::ok: so mpirun passes on the exit code
/// of rank 0.
Exit play_role(const Roles& roles);

}  // namespace sim::cli
