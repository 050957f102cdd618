// The variables of the user's shell that a program gets if it runs on this machine's files, as a Maelstrom node does.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace sim::cli {

/// Those by which the runtimes of languages find their files, and those in `asked`. A variable that is not set is left out.
std::map<std::string, std::string> inherited_variables(const std::vector<std::string>& asked = {});

}  // namespace sim::cli
