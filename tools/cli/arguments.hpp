// Reads the command line, and runs its command. Internal to tools/cli.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"

namespace sim::cli {

/// How a program gets its protocols: `simulate` loads modules, and others are linked with theirs.
struct Program {
  /// Fills the registry before a command uses it. It gets the files of `--load`. False: an error was reported.
  std::function<bool(const std::vector<std::string>& modules)> prepare;
  /// The same before a shell asks for completions.
  std::function<void()> prepare_completion;
};

/// Returns the exit code.
int run_arguments(int argc, char** argv, const Registry& registry, const Program& program);

}  // namespace sim::cli
