// The story of a run of which only the events are known: a trace, or the stored run of a bundle.
#pragma once

#include <cstddef>
#include <string>

#include "sim/trace/timeline.hpp"

namespace sim::cli {

/// One line for each message, timer, fault, new role and operation, and then the violation. Of more than `most` lines it keeps the
/// first ones, the faults, the causes of the violation, and the last ones.
std::string timeline_story(const Timeline& timeline, std::size_t most);

}  // namespace sim::cli
