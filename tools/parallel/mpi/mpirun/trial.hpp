// What one seed of a job has shown, and how two differ.
#pragma once

#include "protocols/compute/mpi/messages.hpp"
#include "sim/scenario/run.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli::mpi {

/// One seed, after its run.
struct Trial {
  Report report{};
  std::vector<std::string> output{};                          ///< by rank: its standard output, if it was kept
  std::vector<std::vector<protocols::mpi::Chose>> choices{};  ///< by rank: the first ones
  check::Caveats program_caveats{};                           ///< what its ranks could not check
  std::vector<protocols::mpi::Found> races{};                 ///< one for each key
  bool has_looped = false;                                    ///< a rank
  Time last_event{};
  Exit exit = Exit::ok;
  std::string claim{};  ///< with `message`: what is wrong
  std::string message{};
};

/// Sets `exit`, `claim` and `message` after the run.
void judge(const Run& run, Trial& trial);
/// Adds it to `races` if it is a new one.
void note_race(const protocols::mpi::Found& found, Trial& trial);
/// Whether the outputs of all ranks are equal, but for rounding.
bool outputs_agree(const std::vector<std::string>& a, const std::vector<std::string>& b);
/// The first line in which their outputs do not agree.
std::string difference(const Trial& a, const Trial& b);
/// The first wildcard that has matched differently, or else a call whose result the time decides. It begins with "; ".
std::string cause(const Trial& a, const Trial& b);

}  // namespace sim::cli::mpi
