// Fixes: finds a set of them that holds. With all of them together, each has removed its finding from every trial, and no trial has
// a finding that the manifests did not have.
#pragma once

#include <set>
#include <vector>

#include "tools/drill/survey.hpp"

namespace sim::drill {

/// A finding in one place, and what to try for it.
struct Treatment {
  Cause cause;
  std::size_t tried = 0;  ///< so many of the cause's fixes have failed
  /// Findings that the trials reach only with the fix: the manifests had them, hidden behind a start or a rollout that did not end.
  std::set<Rule> uncovers{};

  /// nullptr: none is left.
  const Fix* fix() const { return tried < cause.fixes.size() ? &cause.fixes[tried] : nullptr; }
};

struct FixVerdict {
  std::size_t runs = 0;  ///< in which the fixes held together
  /// What those runs showed of workloads that no fix has touched, and the runs of the manifests had missed.
  std::vector<Cause> by_chance{};
};

/// Leaves each treatment at a fix that holds, or without one. The earlier treatments win a conflict. `before` is the survey of the
/// manifests, which takes further trials if a comparison needs them.
FixVerdict verify_fixes(Survey& before, const DrillPlan& plan, std::vector<Treatment>& treatments);

/// Whether two causes are one finding in one place.
bool is_same_cause(const Cause& a, const Cause& b);

}  // namespace sim::drill
