#include "tools/drill/result.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace sim::drill {

namespace {

/// Errors come before warnings, however much harm a warning has measured: that harm is only assumed.
template <class T>
bool is_graver(const T& a, const T& b) {
  if (a.is_error() != b.is_error()) return a.is_error();
  return a.harm() > b.harm();
}

void merge_occurrence(Occurrence& known, Occurrence more) {
  // It is as certain as the trial that assumes least.
  if (more.rests_on.size() < known.rests_on.size()) known.rests_on = std::move(more.rests_on);
  if (!known.fix) known.fix = std::move(more.fix);
  if (known.question.empty()) known.question = std::move(more.question);
  for (Evidence& evidence : more.evidence) {
    const auto same_trial = [&](const Evidence& it) { return it.trial == evidence.trial; };
    const auto found = std::find_if(known.evidence.begin(), known.evidence.end(), same_trial);
    if (found == known.evidence.end()) {
      known.evidence.push_back(std::move(evidence));
    } else if (evidence.harm > found->harm) {
      *found = std::move(evidence);
    }
  }
}

}  // namespace

bool Finding::is_error() const {
  return std::any_of(occurrences.begin(), occurrences.end(), [](const Occurrence& it) { return it.is_error(); });
}

Harm Finding::harm() const {
  Harm sum;
  for (const Occurrence& it : occurrences) {
    sum.stuck = sum.stuck || it.harm().stuck;
    sum.down_ms += it.harm().down_ms;
    sum.failed += it.harm().failed;
    sum.restarts += it.harm().restarts;
  }
  return sum;
}

void DrillResult::add(Rule rule, const std::string& what, Occurrence occurrence) {
  assert(!occurrence.evidence.empty());
  const auto same_cause = [&](const Finding& it) { return it.rule == rule && it.what == what; };
  const auto finding = std::find_if(findings.begin(), findings.end(), same_cause);
  if (finding == findings.end()) {
    findings.push_back({rule, what, {std::move(occurrence)}});
    return;
  }
  const auto same_place = [&](const Occurrence& it) {
    return it.workload == occurrence.workload && it.object == occurrence.object && it.pointer == occurrence.pointer;
  };
  const auto known = std::find_if(finding->occurrences.begin(), finding->occurrences.end(), same_place);
  if (known == finding->occurrences.end()) {
    finding->occurrences.push_back(std::move(occurrence));
  } else {
    merge_occurrence(*known, std::move(occurrence));
  }
}

void DrillResult::sort_by_harm() {
  const auto more_harm = [](const Evidence& a, const Evidence& b) { return a.harm > b.harm; };
  for (Finding& finding : findings) {
    for (Occurrence& it : finding.occurrences) std::stable_sort(it.evidence.begin(), it.evidence.end(), more_harm);
    std::stable_sort(finding.occurrences.begin(), finding.occurrences.end(), is_graver<Occurrence>);
  }
  std::stable_sort(findings.begin(), findings.end(), is_graver<Finding>);
}

}  // namespace sim::drill
