// The story of a run that has not begun yet, as text. telling.hpp has that of a timeline.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"

namespace sim::cli {

/// Runs to the end, and tells what has led to the violation in at most `most` rows. `run` must be new. `kept` has events that are
/// known to matter.
std::string story_text(Run& run, std::size_t most, std::size_t columns = 80, const std::vector<EventId>& kept = {});

/// A story for a place whose room is not known yet.
struct StoryExcerpts {
  std::vector<std::string> texts;  ///< ever longer ones
  std::size_t lines = 0;           ///< of a story that leaves out nothing
};
/// Runs to the end, as story_text does. No excerpt has more than `most` rows, or a row of more than `columns`.
StoryExcerpts story_excerpts(Run& run, std::size_t most, std::size_t columns);

/// "violation of raft.election-safety at n4", and how it is violated.
std::string violation_text(const ClaimReport& violation);

// These two are for programs that write a story of their own.

/// "   18   0.1650s  cleo  from anna: RequestVote term 1".
std::string story_line(EventId event, Time at, const std::string& node, const std::string& words);
/// The line that stands for `hidden` others. `about` says more about them.
std::string folded_line(std::size_t hidden, const std::string& about = {});

}  // namespace sim::cli
