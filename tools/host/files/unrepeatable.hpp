// A seed whose runs differ: where they begin to, and its bundle.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/scenario/frequency.hpp"
#include "sim/scenario/run.hpp"

namespace sim::cli {

/// A copy in whose runs each step is made by its program, and none is remembered. They show whether a seed repeats.
Scenario with_fresh_steps(Scenario scenario);

/// The member "first_difference" of a bundle and of a sweep's group: `message`, and `node`, `program` and `event` if they are
/// known. It compares further runs of the seed, each of at most so many events.
Value first_difference_of_runs(const Scenario& scenario, std::uint64_t seed, const Decisions& decisions, std::uint64_t events);
/// "it does not repeat: its runs first differ in ...".
std::string difference_warning(const Value& first_difference);

/// The digest alone does not tell. It covers what nodes are given, so a crash that nobody hears of leaves no mark in it.
bool is_same_run(const Report& left, const Report& right);
/// Whether a new run of the report's seed, with all programs started anew, is the same one.
bool run_repeats(const Scenario& scenario, const Report& report);

struct CheckedBundle {
  std::string text{};
  Value first_difference{};  ///< nil: the seed repeats

  bool repeats() const { return first_difference.is_nil(); }
  std::string warning() const { return difference_warning(first_difference); }
};

/// As bundle_at(), for a whole run whose caller reports whether it repeats.
CheckedBundle checked_bundle_at(const std::string& path, const Scenario& scenario, const Report& report,
                                const std::optional<explore::Frequency>& frequency, const std::string& cause = {});

/// The same for a run that a second one has contradicted. Its events are gone. So the bundle holds another run of the seed that
/// violates the same claim, or else no events.
CheckedBundle unrepeatable_bundle_at(const std::string& path, const Scenario& scenario, const Report& report,
                                     const explore::Frequency& frequency, const std::string& cause);

}  // namespace sim::cli
