#include "protocols/messaging/broker/consumer_claims.hpp"

#include <algorithm>
#include <string>

namespace protocols::broker {

// ---- effects --------------------------------------------------------------------------------------------------------

void Effects::add(const Consumers& cluster, const Node& broker, std::uint32_t partition, const Batch& batch) {
  if (partition >= kOffsetsTopic) return;
  const ConsumerConfig& config = cluster.node(cluster.members().front()).config;
  const std::string topic = "t" + std::to_string(partition / broker.config.partitions);
  const bool result = topic == config.writes;
  const bool input = topic == config.reads;
  for (const Record& r : batch.records.as<Records>()->all) {
    if (!r.value) continue;
    Count& count = counts_[*r.value];
    if (changed_) changed_->push_back(*r.value);
    if (input) count = {.input = true, .results = count.results, .partition = partition, .offset = batch.base_offset + r.delta};
    if (!result || ++count.results != 2) continue;
    ++twice_;
    again_ = r.value;
  }
}

std::optional<std::int64_t> Effects::look(const Consumers& cluster, sim::NodeId changed) {
  again_.reset();
  for (const Received& told : cluster.told<Received>()) {
    if (std::ranges::count(cluster.members(), changed) == 0) continue;
    const bool is_first = begins_.try_emplace(told.partition, told.asked == Consume::kLatest ? told.result.next : 0).second;
    if (is_first) changed_.reset();
  }
  ledger_.look(cluster, changed,
               [&](std::uint32_t partition, const Batch& batch) { add(cluster, *cluster.other<Node>(changed), partition, batch); });
  return again_;
}

void Effects::look_at_all(const Consumers& cluster) {
  for (const sim::NodeId id : cluster.members(cluster.node(cluster.members().front()).config.brokers)) {
    const Node& broker = *cluster.other<Node>(id);
    const auto counts = [&](std::uint32_t partition, const Batch& batch) { add(cluster, broker, partition, batch); };
    for (const auto& [partition, copy] : broker.copies.partitions) ledger_.look(cluster, id, broker, partition, counts);
  }
}

std::vector<std::int64_t> Effects::missing() const {
  std::vector<std::int64_t> out;
  for (const auto& [value, count] : counts_) {
    if (count.input && count.results == 0) out.push_back(value);
  }
  return out;
}

bool Effects::before_the_group(std::int64_t input) const {
  const Count& count = counts_.at(input);
  const auto begin = begins_.find(count.partition);
  return begin != begins_.end() && count.offset < begin->second;
}

sim::check::Violation NoEffectTwice::operator()(const Consumers& cluster, sim::NodeId changed) {
  const auto value = effects_.look(cluster, changed);
  if (!value) return {};
  return "the record with the value " + std::to_string(*value) + " was processed twice, and both results took effect";
}

sim::check::Violation NothingLost::operator()(const Consumers& cluster, sim::NodeId) {
  if (!goal_) {
    const std::vector<std::int64_t> missing = effects_.missing();
    goal_.emplace(missing.begin(), missing.end());
  }
  const auto is_done = [&](std::int64_t value) { return effects_.has_result(value) || effects_.before_the_group(value); };
  const auto changed = effects_.take_changed();
  if (changed && !cluster.exhaustive()) {
    for (const std::int64_t value : *changed) {
      if (is_done(value)) goal_->erase(value);
    }
  } else {
    std::erase_if(*goal_, is_done);
  }
  if (goal_->empty()) return {};
  return std::to_string(goal_->size()) + " records have no result, the first has the value " + std::to_string(*goal_->begin());
}

std::int64_t repeated(const Consumers& cluster) {
  Effects effects;
  effects.look_at_all(cluster);
  return effects.twice();
}

std::int64_t missing(const Consumers& cluster) {
  Effects effects;
  effects.look_at_all(cluster);
  return static_cast<std::int64_t>(effects.missing().size());
}

// ---- work -----------------------------------------------------------------------------------------------------------

sim::check::Violation PollsPatiently::operator()(const Consumers& cluster, sim::NodeId changed) {
  const auto* consumer = cluster.up(changed) ? cluster.other<Consumer>(changed) : nullptr;
  if (consumer == nullptr) return {};
  Seen& seen = seen_[changed];
  if (!cluster.told<Owns>().empty()) seen = {};
  for (const Received& told : cluster.told<Received>()) {
    if (!told.result.batches.empty() || told.result.next != told.asked) {
      seen = {};
      continue;
    }
    // In each round it asks for all partitions, one after the other.
    const std::size_t round = std::max<std::size_t>(1, consumer->positions.size());
    const sim::Time now = cluster.steady_clock(changed);
    seen.empty.push_back(now);
    if (seen.empty.size() <= round) continue;
    const sim::Duration waited = now - seen.empty[seen.empty.size() - 1 - round];
    seen.empty.erase(seen.empty.begin(), seen.empty.end() - static_cast<std::ptrdiff_t>(round));
    seen.early = waited < consumer->config.fetch_wait * 4 / 5 ? seen.early + 1 : 0;
    if (seen.early < kMany * round) continue;
    return cluster.name(changed) + " asks again for records after " + to_text(waited) +
           ", although there were none, and fetch_wait is " + to_text(consumer->config.fetch_wait);
  }
  return {};
}

void Stopped::operator()(const Consumers& cluster, sim::NodeId changed) {
  Seen& seen = seen_.of(cluster, changed);
  if (seen.since) total_ = total_ + (cluster.now() - *seen.since);
  const bool has_some = !cluster.node(changed).positions.empty();
  seen.had_some = seen.had_some || has_some;
  seen.since.reset();
  if (seen.had_some && !has_some) seen.since = cluster.now();
}

void Work::operator()(const Consumers& cluster, sim::NodeId) {
  for (; lines_.due(cluster.now()); lines_.close()) {
    for (const sim::NodeId id : cluster.members()) {
      std::uint64_t& before = before_[id];
      const std::uint64_t now = cluster.node(id).done;
      lines_.add(cluster.name(id), now > before ? now - before : 0);
      before = now;
    }
  }
}

}  // namespace protocols::broker
