#include "sim/scenario/evidence.hpp"

#include <map>
#include <utility>

#include "sim/check/failure.hpp"
#include "sim/scenario/client_end.hpp"

namespace sim {

namespace {

/// Empty if the claim is about no history.
check::History history_of_claim(const Run& run, const std::string& claim) {
  for (const SystemPlan& system : run.scenario().systems) {
    for (const check::HistoryInfo& info : system.protocol->histories) {
      if (run.scenario().claim_name(system, info.model) == claim) return run.history(system.name, info.workload);
    }
  }
  return {};
}

}  // namespace

std::vector<Timeline::Conflict> conflicts_of(const Run& run, const ClaimReport& violation) {
  if (violation.failure == nullptr || violation.failure->operations.empty()) return {};
  const check::History history = history_of_claim(run, violation.name);
  std::map<std::pair<std::int64_t, Time>, std::uint64_t> numbers;  // by process and time of the call
  for (const verdicts::Operation& conflicting : violation.failure->operations) {
    if (conflicting.number >= history.operations.size()) continue;
    const check::Operation& operation = history.operations[conflicting.number];
    numbers[{operation.process, operation.call_time.value_or(Time{})}] = conflicting.number;
  }
  std::vector<Timeline::Conflict> conflicts;
  const CowLog<Observation>& seen = run.world().observations();
  for (std::uint64_t i = seen.first(); i <= seen.last(); ++i) {
    const Observation& observation = seen.at(i);
    const std::optional<End> end = end_of(observation.what);
    if (!end || !end->begins) continue;
    const auto number = numbers.find({static_cast<std::int64_t>(end->process), observation.at});
    if (number != numbers.end())
      conflicts.push_back({.event = static_cast<std::uint32_t>(index(observation.event)), .number = number->second});
  }
  return conflicts;
}

std::string summary_of(const ClaimReport& violation) {
  if (violation.failure == nullptr || !violation.failure->process) return violation.message;
  verdicts::Failure failure = *violation.failure;
  failure.process->log.clear();
  return verdicts::message_of(failure);
}

}  // namespace sim
