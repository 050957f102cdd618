#include "protocols/platform/cloud/scaling.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace protocols::cloud {

namespace {

using Metric = std::optional<Ratio> Sample::*;

/// The least and the greatest of the last values. Empty: one is missing.
std::optional<std::pair<Ratio, Ratio>> range_of(std::span<const Sample> samples, Metric metric, std::uint32_t periods) {
  if (samples.size() < periods) return std::nullopt;
  std::optional<std::pair<Ratio, Ratio>> out;
  for (const Sample& sample : samples.last(periods)) {
    const std::optional<Ratio>& value = sample.*metric;
    if (!value) return std::nullopt;
    out = out ? std::pair(std::min(out->first, *value), std::max(out->second, *value)) : std::pair(*value, *value);
  }
  return out;
}

std::uint32_t size_for(const Group& group, std::uint32_t instances, Ratio value, Ratio target) {
  __extension__ using Wide = unsigned __int128;
  const Wide size = (Wide{instances} * value.billionths + target.billionths - 1) / target.billionths;
  return static_cast<std::uint32_t>(std::clamp<Wide>(size, group.min, group.max));
}

// The alarm for scaling in lies a tenth below the target, so that a group at its target rests. Without instances there would be no
// metric, so the last one stays.
std::uint32_t size_by(const Group& group, const Census& census, std::span<const Sample> samples, Metric metric, Ratio target) {
  if (const auto high = range_of(samples, metric, group.high_periods); high && high->first > target)
    return std::max(census.desired, size_for(group, census.warm, *(samples.back().*metric), target));
  const auto low = range_of(samples, metric, group.low_periods);
  if (!low || census.warming > 0 || low->second.billionths >= target.billionths / 10 * 9) return census.desired;
  return std::min(census.desired, std::max(1U, size_for(group, census.desired, low->second, target)));
}

}  // namespace

std::uint32_t tracked_size(const Group& group, const Census& census, std::span<const Sample> samples) {
  std::optional<std::uint32_t> out;
  if (group.target_cpu > Ratio{}) out = size_by(group, census, samples, &Sample::cpu, group.target_cpu);
  if (group.target_requests > Ratio{})
    out = std::max(out.value_or(0), size_by(group, census, samples, &Sample::requests, group.target_requests));
  return out.value_or(census.desired);
}

std::uint32_t stepped_size(const Group& group, std::uint32_t desired, std::span<const Sample> samples) {
  const auto high = range_of(samples, &Sample::cpu, group.high_periods);
  if (group.above > Ratio{} && high && high->first > group.above) return desired + std::min(group.step, group.max - desired);
  const auto low = range_of(samples, &Sample::cpu, group.low_periods);
  return low && low->second < group.below ? desired - std::min(group.step, desired - group.min) : desired;
}

bool allowed(std::span<const Statement> policies, std::string_view principal, Action action, std::string_view resource,
             Mutant mutant) {
  std::map<std::string_view, bool> allows{{"", policies.empty()}};  // by boundary
  for (const Statement& statement : policies) {
    if (matches(statement.principal, principal)) allows.emplace(statement.boundary, false);
    if (!statement.applies(principal, action, resource)) continue;
    if (statement.effect == Effect::deny) return false;
    BUG(first_statement_wins) return true;
    allows[statement.boundary] = true;
  }
  return std::all_of(allows.begin(), allows.end(), [](const auto& one) { return one.second; });
}

}  // namespace protocols::cloud
