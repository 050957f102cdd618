// Calls of the real compiler.
#pragma once

#include <csignal>

#include "tools/parallel/cc/request.hpp"

namespace sim::cli::cc {

/// Whether one of these calls has started this process. Then the name of the compiler leads back to Faultline.
bool called_as_compiler();

/// While it exists, a signal that asks this program to end first ends the compiler and all that this has started. The program ends
/// by that signal in the destructor, so what is made later, such as a temporary folder, is gone by then. Make it before any thread.
class CompilerCalls {
 public:
  CompilerCalls();
  CompilerCalls(const CompilerCalls&) = delete;
  CompilerCalls& operator=(const CompilerCalls&) = delete;
  ~CompilerCalls();

  /// Returns its exit code. The compiler has the terminal, the process group and the descriptors of this program.
  int call(const Words& command);

 private:
  sigset_t awaited_{};
  sigset_t blocked_before_{};
  int ending_ = 0;  // the signal that has come
};

}  // namespace sim::cli::cc
