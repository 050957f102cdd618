// The drop-in folder: `simulate` under the names of compilers and launchers. Internal to tools/cli.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace sim::cli {

/// Takes the drop-in folder of every installation out of PATH, so that what this program starts finds the real tools.
void leave_drop_in_folders();

/// If `words` call one of the folder's compilers: its exit code.
std::optional<int> run_drop_in_compiler(const std::vector<std::string>& words);

/// If `words` call mpiexec or mpirun: the call of `simulate mpirun` that they stand for. Others stay as they are.
std::vector<std::string> with_drop_in_launcher(std::vector<std::string> words);

}  // namespace sim::cli
