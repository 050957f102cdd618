// Reads the members of a fault or a caption that name messages, timers and roles.
#pragma once

#include "sim/scenario/reading.hpp"

namespace sim::reading {

/// Sets the pattern and the cue of a fault whose kind and target are read.
void read_directed(const Object& object, const Scenario& scenario, PlannedFault& planned);

/// The member "when" of something that only looks at the run, and so can draw no time. Empty: it is wrong.
std::optional<Cue> read_observed_cue(const Object& object, const Scenario& scenario);

/// Nothing if a message of this name can have fields with these paths. Only the first step of a path is known before a run.
std::optional<Error> check_message_fields(const std::string& message, std::span<const std::string> paths, const Scenario& scenario);

}  // namespace sim::reading
