// The story of a run as a file.
#pragma once

#include <cstddef>
#include <string>

#include "sim/trace/timeline.hpp"

namespace sim::cli {

/// A line for each message, timer, fault, new role, operation and line of a log, and then the violation. No line is cut or wrapped.
/// Of more than `most` lines it keeps those with the most bearing on the violation.
std::string timeline_story(const Timeline& timeline, std::size_t most);

}  // namespace sim::cli
