// What `replay` asks of the real programs in its run. It has one thread.
#pragma once

namespace sim::cli {

struct ReplaySwitches {
  bool keeps_logs = false;      ///< the whole log of each server is kept, so that it can be saved
  bool halts_programs = false;  ///< a step of a program does nothing. For an event that is taken back afterwards
};
ReplaySwitches& replay_switches();

}  // namespace sim::cli
