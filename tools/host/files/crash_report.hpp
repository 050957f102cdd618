// Crash reports: an exception, a failed assert or a crash in a protocol's code ends the command with Exit::crashed. Before that,
// stderr gets its text, the seed, the node and the event, and a command that repeats it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"

namespace sim::cli {

/// From now on, this holds for every Run of a scenario that was loaded with that registry. The arguments are the program's.
void report_crashes(Registry& registry, int argc, char** argv);

/// `run` with this path and these `--set` options loads that scenario. A run that has no such name is repeated from a bundle,
/// which the report writes into the folder for temporary files.
void name_scenario(const Scenario& scenario, const std::string& path, const std::vector<std::string>& sets);
struct OpenedBundle;
/// `replay` with the path of this bundle repeats its run.
void name_bundle(const OpenedBundle& opened);

/// A run that makes the steps of a search.
struct SearchedRun {
  Scenario scenario;
  std::uint64_t seed = 0;
  Decisions decisions;  ///< its moves. The last one is the step that the search was trying
};

/// Calls `work`, which calls handlers and claims without a Run. If it crashes, `so_far` is called in another thread, while the
/// crashed one stands still or is unwound up to here. The engine repeats its moves, and the report lists them.
void supervise_search(const std::function<SearchedRun()>& so_far, const std::function<void()>& work);

/// A crash within a run.
struct CrashedRun {
  const Run& run;                  ///< in the middle of an event: only its scenario, seed and options are of use
  std::string text;                ///< of the exception, the assert or the signal
  std::string place;               ///< "event 4 at 0.001200s: n2 gets Grant from n1"
  std::string node;                ///< empty: it was not in the event of a node
  std::vector<std::string> steps;  ///< of a search: a line for each, with the one that crashed

  /// The text of a bundle that repeats it. It holds no events.
  std::string bundle() const;
};

/// From now on, `take` gets a crash, and the report has no steps and no command.
void hand_crashes_to(std::function<void(const CrashedRun&)> take);

}  // namespace sim::cli
