// The traps of the processor on which the tracer relies. Some virtual machines accept a trap and never deliver it, so each is
// tried.
#pragma once

#include <string>
#include <vector>

namespace sim::cli {

struct CpuTraps {
  bool rdtsc = false;
  bool cpuid = false;
  bool breakpoint = false;  ///< by a debug register
  bool single_step = false;

  /// Whether a thread that spins can be told from one that computes.
  bool find_spins() const { return breakpoint && single_step; }
};

/// The first call tries each trap in a child process. Make it before a guest starts: for a moment, the child holds every
/// descriptor. Without ptrace, no trap works.
const CpuTraps& cpu_traps();

/// For each trap that does not work here, a sentence with what a run then assumes.
std::vector<std::string> missing_cpu_traps();

}  // namespace sim::cli
