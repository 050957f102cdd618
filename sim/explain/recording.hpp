// Recording: the timeline from which the story of a run is told.
#pragma once

#include <cstdint>

#include "sim/scenario/decisions.hpp"
#include "sim/scenario/run.hpp"
#include "sim/trace/timeline.hpp"

namespace sim::story {

/// Of a longer run, a story knows only the faults and roles before so many events.
inline constexpr std::uint64_t kMaxRecordedEvents = 100'000;

/// Whether a story needs the fields of messages, which cost more than the run. Packets have their labels in any timeline, and a
/// second run of real servers is expensive.
bool needs_fields(const Scenario& scenario);

/// Repeats the run of a report, and keeps its last events up to the violation with their fields.
Timeline record_again(const Scenario& scenario, const Decisions& decisions, const Report& report);

}  // namespace sim::story
