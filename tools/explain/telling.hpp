// Telling: the story of a failure on a terminal. sim/explain chooses its lines.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/scenario/run.hpp"
#include "sim/trace/timeline.hpp"
#include "tools/host/files/bundle.hpp"

namespace sim::cli {

/// Runs to the end, and keeps all that a story needs. `run` must be new.
Timeline recorded_to_end(Run& run);

/// With colours, in rows of at most `columns`.
std::string story_rows(const Timeline::Story& story, std::size_t columns);

/// As much of the story as leaves room on one screen for the violation's message. `decisive` has events that are known to matter.
Timeline::Story story_for_screen(const Timeline& timeline, std::span<const EventId> decisive = {});
/// Its rows, as wide as the terminal.
std::string story_rows(const Timeline::Story& story);

/// The same report, but the violation does not quote a log. Its story has those lines.
Report without_quoted_log(Report report);

/// What the stored run of a bundle says about its violation.
struct StoredStory {
  std::string headline;  ///< see Timeline::Claim
  Timeline::Story story;
};
/// Nothing: the bundle holds no events, or no violation.
std::optional<StoredStory> story_in_bundle(const Bundle& bundle);
std::optional<StoredStory> story_in_bundle(std::string_view text);

}  // namespace sim::cli
