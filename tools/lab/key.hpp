// Key: the teacher's secret for `lab grade`. Students' programs run with the grader's rights, and could look for it in /proc.
#pragma once

#include <optional>
#include <string>

#include "tools/lab/commands.hpp"

namespace sim::cli::lab {

/// The key of --key or --key-file, which is empty if there is none. Afterwards this process's command line does not show it, and
/// only root can read its memory. Returns nothing if that fails (reported on stderr). Call it before there are threads.
std::optional<std::string> take_key(const GradeArguments& arguments);

}  // namespace sim::cli::lab
