// Outcome: the data that a sweep keeps about the run of one seed.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "sim/scenario/run.hpp"
#include "sim/scenario/watched_claims.hpp"

namespace sim::explore {

/// The result of one seed's run.
struct Outcome {
  /// A claim that only the run has known of (check/assertion.hpp). Its status tells its kind.
  struct Assertion {
    std::string name;
    ClaimStatus status{};
    std::string message{};  ///< of a test case, or why it is undecided
    friend bool operator==(const Assertion&, const Assertion&) = default;
  };

  std::uint64_t seed = 0;
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  Duration virtual_time{};
  std::string claim;                  ///< full name of the violated claim; empty: none
  std::string message;                ///< message of the violation
  std::string cause;                  ///< what all failures of its bug share: one line
  std::vector<ClaimStatus> statuses;  ///< in the order of claims_of(); not_judged if the run does not report the claim
  std::vector<std::string> marks;     ///< marks that were reached and belong to no claim
  bool unhandled = false;             ///< a message arrived at a node without a handler for it
  bool starved = false;               ///< see sim::starved()
  bool left_out = false;              ///< a fault of the scenario was left out
  Unpromised unpromised{};
  bool spared = false;  ///< see Report::spared
  std::string slow{};   ///< full name of the slow claim that took longest; empty: none
  Duration took{};      ///< by that claim
  std::vector<Assertion> assertions{};
  std::uint64_t requests = 0;  ///< that clients have sent, if users have written them
  std::vector<verdicts::Remark> remarks{};

  bool violated() const { return !claim.empty(); }
  /// Whether there is no violation, but a checker's budget ran out or no claim was judged.
  bool undecided() const;

  friend bool operator==(const Outcome&, const Outcome&) = default;
};

/// The outcome of a finished run. `claims` must be claims_of() of its scenario.
Outcome outcome_of(const Run& run, const std::vector<ClaimName>& claims);

/// Converts an outcome to plain data for another process, and back. Error: the data is not an outcome.
Value to_value(const Outcome& outcome);
Result<Outcome> outcome_from(const Value& value);

}  // namespace sim::explore
