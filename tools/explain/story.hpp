// The story of a run in words, event by event.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"

namespace sim::cli {

/// Runs to the end and describes it: a line for each event, with its number. `run` must be new.
///
/// More than `most` lines are shortened. Without a violation, the middle is folded, except for its faults. With one, the start-up
/// is folded, and what the violation does not depend on. What it depends on may take three times `most` lines. Beyond that, the
/// lines that explain it best stay: `kept` and the operations that the violation names, then faults, then the newest of each kind.
std::string story_text(Run& run, std::size_t most, std::size_t columns = 80, const std::vector<EventId>& kept = {});

/// A story for a place that has room for only a few of its lines.
struct StoryExcerpts {
  std::vector<std::string> texts;  ///< the best line, the best two lines, and so on; each in the order of the run
  std::size_t lines = 0;           ///< of the whole story
};
/// Runs to the end, as story_text does. No excerpt has more than `most` lines, or a line of more than `columns`. The violation and
/// the operations that it names come first, then the newest faults, then what it depends on. Heartbeats come last.
StoryExcerpts story_excerpts(Run& run, std::size_t most, std::size_t columns);

/// One line of a story: "   18   0.1650s  cleo  from anna: RequestVote term 1".
std::string story_line(EventId event, Time at, const std::string& node, const std::string& words);
/// The line that stands for `hidden` others. `about` says more about them.
std::string folded_line(std::size_t hidden, const std::string& about = {});

/// "violation of raft.election-safety at n4", and how it is violated.
std::string violation_text(const ClaimReport& violation);

}  // namespace sim::cli
