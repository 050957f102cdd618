// The questions that build systems ask the wrappers of Open MPI and MPICH: -show, -showme:compile, -link-info, ...
#pragma once

#include <optional>

#include "tools/host/os/exit.hpp"
#include "tools/parallel/cc/request.hpp"

namespace sim::cli::cc {

/// If one of the words is such a question, it prints the answer. `compiler` is the command that stands first in it.
std::optional<Exit> answer_query(const Words& compiler, const Words& words);

}  // namespace sim::cli::cc
