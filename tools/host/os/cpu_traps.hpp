// The traps of the processor on which the tracer relies. Some virtual machines accept a trap and never deliver it, so each is
// tried.
#pragma once

#include <string>
#include <vector>

namespace sim::cli {

struct CpuTraps {
  bool counter = false;
  bool cpuid = false;
  bool breakpoint = false;  ///< by a debug register
  bool single_step = false;

  /// Whether the code of programs must be searched for instructions that do not trap.
  bool lets_queries_pass() const;
};

/// The first call tries each trap in a child process. Make it before a guest starts: for a moment, the child holds every
/// descriptor. It also loads the decoder, if that is needed. Without ptrace, no trap works.
const CpuTraps& cpu_traps();

/// For each trap that does not work here, a sentence with what a run then assumes.
std::vector<std::string> missing_cpu_traps();

}  // namespace sim::cli
