#include "sim/consistency/recorded.hpp"

#include <algorithm>

namespace sim::check {

std::size_t size(const Recorded& recorded) {
  if (const auto* history = std::get_if<History>(&recorded.form)) return history->operations.size();
  if (const auto* log = std::get_if<objects::Log>(&recorded.form)) return log->size();
  return std::get<transactions::Log>(recorded.form).size();
}

const ProcessNames& names_of(const Recorded& recorded) {
  const auto* history = std::get_if<History>(&recorded.form);
  return history != nullptr ? history->names : recorded.names;
}

namespace {

// The history of a log has new event numbers. Each fault must stay before the same event.
History with_faults(const objects::Log& log, const std::vector<FaultNote>& faults) {
  History out = log.history();
  if (faults.empty()) return out;
  std::vector<std::uint64_t> events;
  for (const objects::Row& row : log.rows()) {
    events.push_back(row.start);
    if (row.end != objects::Row::kNever) events.push_back(row.end);
  }
  std::sort(events.begin(), events.end());
  for (FaultNote fault : faults) {
    fault.position = static_cast<std::uint64_t>(std::lower_bound(events.begin(), events.end(), fault.position) - events.begin());
    out.faults.push_back(std::move(fault));
  }
  return out;
}

}  // namespace

History to_history(const Recorded& recorded) {
  if (const auto* history = std::get_if<History>(&recorded.form)) return *history;
  if (const auto* objects = std::get_if<objects::Log>(&recorded.form)) return with_faults(*objects, recorded.faults);
  const auto& log = std::get<transactions::Log>(recorded.form);
  History out;
  out.operations.reserve(log.size());
  for (std::size_t i = 0; i < log.size(); ++i) out.operations.push_back(log.operation(i));
  out.faults = recorded.faults;
  out.names = recorded.names;
  return out;
}

}  // namespace sim::check
