// StandIns: on a machine where cpuid or the counter does not trap, they are replaced in the code that programs load.
//
// A stand-in raises the fault that the trap would. So a run has the same stops on both kinds of machine.
#pragma once

#include "tools/programs/linux/findings.hpp"
#include "tools/programs/ptrace/traced_thread.hpp"

namespace sim::kernel {

class StandIns {
 public:
  /// A part of a file that is mapped for execution.
  struct Code {
    std::string file;  ///< a path by which this process can open it
    std::uint64_t start = 0;
    std::uint64_t size = 0;
    std::uint64_t offset = 0;
    bool is_shared = false;
  };

  explicit StandIns(Findings& findings) : findings_(findings) {}

  static bool are_needed();
  /// The program and its loader, after exec.
  void patch_program(const TracedThread& thread);
  void patch_library(const TracedThread& thread, const Code& code);

 private:
  Findings& findings_;
};

}  // namespace sim::kernel
