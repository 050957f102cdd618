// Together: a command that takes one scenario may be given several manifests. Its options hold only the first.
#pragma once

#include <string>
#include <vector>

namespace sim::cli {

/// From now on, the first of these paths stands for all of them: in opening it, and in the commands that reports suggest.
void take_together(std::vector<std::string> paths);
/// All that a path stands for, itself first.
std::vector<std::string> taken_with(const std::string& path);

}  // namespace sim::cli
