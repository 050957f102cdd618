#include "protocols/messaging/queue/consumer_claims.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/check/out_of_reach.hpp"

namespace protocols::queue {

namespace {

const Config* queue_of(const Consumers& cluster, sim::NodeId consumer) {
  const auto servers = cluster.members(cluster.node(consumer).config.queue);
  const Node* node = servers.empty() ? nullptr : cluster.other<Node>(servers.front());
  return node == nullptr ? nullptr : &node->config;
}

/// Whether the queue has this message no longer. Then the next one of its group need not wait, whatever a consumer still does.
bool is_gone(const Consumers& cluster, sim::NodeId consumer, std::uint64_t message) {
  const auto servers = cluster.members(cluster.node(consumer).config.queue);
  return std::any_of(servers.begin(), servers.end(), [&](sim::NodeId id) {
    const Node* node = cluster.other<Node>(id);
    return node != nullptr && node->machine.last_message >= message && node->machine.messages.count(message) == 0;
  });
}

/// Whether a leader has applied the sending of this message. After all servers have crashed, none knows yet what has expired.
bool leader_knows(const Consumers& cluster, sim::NodeId consumer, std::uint64_t message) {
  return std::ranges::any_of(cluster.members(cluster.node(consumer).config.queue), [&](sim::NodeId id) {
    const Node* node = cluster.other<Node>(id);
    return node != nullptr && node->log.leads && node->machine.last_message >= message;
  });
}

}  // namespace

Violation AtMostOnce::operator()(const Consumers& cluster, sim::NodeId changed) {
  for (const Done& done : cluster.told<Done>()) {
    const Config* queue = queue_of(cluster, changed);
    if (queue == nullptr || !queue->fifo || cluster.node(changed).config.deletes != Deletes::before) return {};
    const auto [at, first] = done_.emplace(done.delivery.receipt.message, changed);
    if (first) continue;
    return cluster.name(changed) + " has done the work for message " + std::to_string(at->first) + ", as " +
           cluster.name(at->second) + " had before";
  }
  return {};
}

Violation DoneInOrder::operator()(const Consumers& cluster, sim::NodeId changed) {
  for (const Done& done : cluster.told<Done>()) {
    const Config* queue = queue_of(cluster, changed);
    if (queue == nullptr || !queue->fifo || queue->max_receive_count > 0) return {};
    if (cluster.node(changed).config.deletes != Deletes::after) return {};
    const std::uint64_t message = done.delivery.receipt.message;
    if (is_gone(cluster, changed, message)) continue;
    std::set<std::uint64_t>& group = done_[done.delivery.group];
    const bool again = !group.insert(message).second;
    if (again || message == *group.rbegin() || !leader_knows(cluster, changed, *group.rbegin())) continue;
    return cluster.name(changed) + " has done message " + std::to_string(message) + " of group " +
           std::to_string(done.delivery.group) + " for the first time, but message " + std::to_string(*group.rbegin()) +
           " was done before";
  }
  return {};
}

Violation NothingIsDropped::operator()(const Consumers& cluster, sim::NodeId changed) {
  const Consumer& consumer = cluster.node(changed);
  if (!consumer.config.releases || !cluster.up(changed)) return {};
  std::set<Receipt>& held = held_.of(cluster, changed);
  for (const Got& got : cluster.told<Got>()) {
    for (const Delivery& delivery : got.deliveries) held.insert(delivery.receipt);
  }
  for (const Done& done : cluster.told<Done>()) held.erase(done.delivery.receipt);
  for (const Deleting& deleting : cluster.told<Deleting>()) held.erase(deleting.receipt);
  for (const Changing& changing : cluster.told<Changing>()) {
    if (changing.visibility == sim::Duration{}) held.erase(changing.receipt);
  }
  if (consumer.phase != Phase::receiving || held.empty()) return {};
  return cluster.name(changed) + " asks for more messages, but has neither done nor released message " +
         std::to_string(held.begin()->message);
}

Violation ExtendsInTime::operator()(const Consumers& cluster, sim::NodeId changed) {
  if (!cluster.node(changed).config.extends) return {};
  Seen& seen = seen_[changed];
  const sim::Time now = cluster.steady_clock(changed);
  for (const Done& done : cluster.told<Done>()) {
    if (cluster.node(changed).lease / 2 == sim::Duration{}) return {};  // the batch has come with no time left to extend it
    seen.late = now > seen.until ? seen.late + 1 : 0;
    if (seen.late < kMany) continue;
    return cluster.name(changed) + " has done message " + std::to_string(done.delivery.receipt.message) + " " +
           to_text(now - seen.until) + " after its visibility timeout, and has not extended it in time for " +
           std::to_string(kMany) + " messages in a row";
  }
  std::set<Receipt> extended;
  for (const Changing& changing : cluster.told<Changing>()) {
    if (changing.visibility > sim::Duration{}) extended.insert(changing.receipt);
  }
  for (const Delivery& delivery : cluster.node(changed).batch) {
    if (extended.empty() || extended.contains(delivery.receipt)) continue;
    return cluster.name(changed) + " extends the visibility timeout of other messages, but not that of message " +
           std::to_string(delivery.receipt.message) + ", which it also has";
  }
  for (const Got& got : cluster.told<Got>()) seen.until = now + got.deliveries.front().left;
  for (const Changing& changing : cluster.told<Changing>()) seen.until = now + changing.visibility;
  return {};
}

// If a request or its answer is lost, a consumer waits for wait_time in vain.
bool EverybodyIsServed::judged(const Consumer& consumer) { return consumer.config.wait_time <= 1_s; }

Violation EverybodyIsServed::operator()(const Consumers& cluster, sim::NodeId) {
  if (!std::exchange(begun_, true)) {
    for (const sim::NodeId id : cluster.members()) waiting_[id] = cluster.node(id).answers;
  }
  const auto knows = [&](sim::NodeId server, sim::NodeId consumer) {
    const Node* node = cluster.other<Node>(server);
    return node != nullptr &&
           std::any_of(node->waiting.begin(), node->waiting.end(), [&](const Waiting& w) { return w.command.client == consumer; });
  };
  while (!waiting_.empty()) {
    const auto& [id, answers] = *waiting_.begin();
    const Consumer& consumer = cluster.node(id);
    bool served = !cluster.up(id) || consumer.phase == Phase::working || !judged(consumer) ||
                  (consumer.answers != answers && consumer.phase != Phase::redriving);
    for (const sim::NodeId server : cluster.members(consumer.config.queue)) served = served || knows(server, id);
    served = served || sim::check::is_out_of_reach(cluster, id, cluster.members(consumer.config.queue));
    if (!served) return cluster.name(id) + " has had " + std::to_string(answers) + " answers from the queue, and no more since";
    waiting_.erase(waiting_.begin());
  }
  return {};
}

}  // namespace protocols::queue
