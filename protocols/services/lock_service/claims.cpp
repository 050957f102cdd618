#include "protocols/services/lock_service/claims.hpp"

#include <algorithm>
#include <string>

namespace protocols::lock_service {

namespace {

std::string text(std::uint64_t n) { return std::to_string(n); }

}  // namespace

Violation TokensAreUnique::operator()(const sim::check::Cluster<Node>& cluster, sim::NodeId changed) {
  for (const Granted& granted : cluster.told<Granted>()) {
    const Granted& first = known_.try_emplace(granted.token, granted).first->second;
    if (first == granted) continue;
    return cluster.name(changed) + " grants token " + text(granted.token) + " to " + cluster.name(granted.user) + ", but " +
           cluster.name(first.user) + " has had it";
  }
  return {};
}

Violation GrantedOnce::operator()(const sim::check::Cluster<Node>& cluster, sim::NodeId changed) {
  for (const Granted& granted : cluster.told<Granted>()) {
    const std::uint64_t first = tokens_.try_emplace(std::pair(granted.user, granted.number), granted.token).first->second;
    if (first == granted.token) continue;
    return cluster.name(changed) + " grants lock " + text(granted.lock) + " to " + cluster.name(granted.user) + " with token " +
           text(granted.token) + ", but had granted the same wish with token " + text(first);
  }
  return {};
}

Violation RefusedIsTaken::operator()(const sim::check::Cluster<Node>& cluster, sim::NodeId changed) {
  for (const Granted& granted : cluster.told<Granted>()) known_.try_emplace(granted.token, granted);
  for (const Refused& refused : cluster.told<Refused>()) {
    const auto holder = known_.find(refused.holder);
    if (holder != known_.end() && holder->second.lock == refused.lock && holder->second.user != refused.user) continue;
    return cluster.name(changed) + " refuses lock " + text(refused.lock) + " to " + cluster.name(refused.user) +
           ", but no other user has it";
  }
  return {};
}

Violation LeasesEnd::operator()(const sim::check::Cluster<Node>& cluster, sim::NodeId) {
  if (cluster.now() - looked_ < sim::Duration{50'000'000}) return {};
  // Without an event for so long, all servers stood still.
  const sim::Duration beat = cluster.node(cluster.members().front()).config.heartbeat_interval;
  if (cluster.now() - std::exchange(looked_, cluster.now()) > std::max(sim::Duration{100'000'000}, beat * 2)) held_.clear();
  const auto leader = leader_of(cluster);
  const std::uint64_t epoch = leader ? cluster.node(*leader).log.epoch : 0;
  if (std::exchange(epoch_, epoch) != epoch || !leader) held_.clear();
  if (!leader) return {};
  const Node& node = cluster.node(*leader);
  std::erase_if(held_, [&](const auto& known) { return !node.machine.held.contains(known.first); });
  for (const auto& [lock, token] : node.machine.held) {
    Held& held = held_[lock];
    const sim::Time own = cluster.steady_clock(*leader);
    if (held.token != token) held = {token, looked_, own};
    if (own - held.own > node.config.lease + kAtOnce && !proposes_end(node, lock, token)) {
      return cluster.name(*leader) + " has not ended the lease of token " + text(token) + " for lock " + text(lock) + " after " +
             to_text(own - held.own) + ", but it was " + to_text(node.config.lease);
    }
    if (looked_ - held.since <= node.config.lease + kSoon) continue;
    return "lock " + text(lock) + " is still held with token " + text(token) + " after " + to_text(looked_ - held.since) +
           ", but its lease was " + to_text(node.config.lease) + ", and " + cluster.name(*leader) + " has led all the time";
  }
  return {};
}

bool LeasesEnd::proposes_end(const Node& leader, std::uint32_t lock, std::uint64_t token) {
  return std::any_of(leader.log.proposed.begin(), leader.log.proposed.end(), [&](const sim::Payload& proposed) {
    const auto* expire = proposed.as<Expire>();
    return expire != nullptr && expire->lock == lock && expire->token == token;
  });
}

// The leader of the newest epoch, if it can work with a majority.
std::optional<sim::NodeId> LeasesEnd::leader_of(const sim::check::Cluster<Node>& cluster) {
  std::optional<sim::NodeId> leader;
  const auto members = cluster.members();
  for (const sim::NodeId id : members) {
    const Node& node = cluster.node(id);
    if (cluster.up(id) && node.log.leads && (!leader || cluster.node(*leader).log.epoch < node.log.epoch)) leader = id;
  }
  if (!leader) return {};
  const auto reached = std::count_if(members.begin(), members.end(), [&](sim::NodeId id) { return cluster.in_touch(id, *leader); });
  return static_cast<std::size_t>(reached) > members.size() / 2 ? leader : std::nullopt;
}

Violation OneHolder::operator()(const Users& cluster, sim::NodeId changed) {
  for (const Got& got : cluster.told<Got>()) {
    const sim::NodeId before = last_.try_emplace(got.lock, changed).first->second;
    last_[got.lock] = changed;
    if (before == changed || !cluster.up(before)) continue;
    const User& other = cluster.node(before);
    if (!other.holds() || other.file != got.lock || other.until <= cluster.now()) continue;
    return cluster.name(changed) + " has lock " + text(got.lock) + ", and so has " + cluster.name(before) + " until " +
           to_text(other.until);
  }
  return {};
}

Violation TokensRise::operator()(const Users& cluster, sim::NodeId changed) {
  const User& user = cluster.node(changed);
  Asked& asked = asked_[changed];
  if (user.phase == Phase::asking && asked.number != user.number) asked = {user.number, largest_[user.file]};
  for (const Got& got : cluster.told<Got>()) {
    std::uint64_t& largest = largest_[got.lock];
    largest = std::max(largest, got.token);
    if (got.token > asked.before) continue;
    return cluster.name(changed) + " has got lock " + text(got.lock) + " with token " + text(got.token) +
           ", but somebody had got it with token " + text(asked.before) + " before it asked";
  }
  return {};
}

Violation WorksInLease::operator()(const Users& cluster, sim::NodeId changed) {
  const User& user = cluster.node(changed);
  Asked& asked = asked_[changed];
  if (user.phase == Phase::asking && asked.number != user.number) asked = {user.number, cluster.steady_clock(changed)};
  for (const Works& works : cluster.told<Works>()) {
    const Node* service = cluster.other<Node>(cluster.members(user.config.locks).front());
    const sim::Duration since = cluster.steady_clock(changed) - asked.at;
    if (service == nullptr || since < service->config.lease) continue;
    return cluster.name(changed) + " begins to work on file " + text(works.file) + " " + to_text(since) +
           " after it has asked for the lock, but its lease is " + to_text(service->config.lease);
  }
  return {};
}

Violation NoLostUpdate::operator()(const Users& cluster, sim::NodeId changed) {
  for (const Updated& updated : cluster.told<Updated>()) {
    auto& written = written_[updated.file];
    if (written.size() <= updated.value) written.resize(updated.value + 1);
    const auto before = std::exchange(written[updated.value], changed);
    if (!before) continue;
    return cluster.name(changed) + " and " + cluster.name(*before) + " were both told that they wrote " + text(updated.value) +
           " to file " + text(updated.file) + ": one update is lost";
  }
  return {};
}

Violation EverybodyUpdates::operator()(const Users& cluster, sim::NodeId) {
  if (waiting_.empty()) {
    for (const sim::NodeId id : cluster.members()) waiting_.emplace_back(id, cluster.node(id).updates);
  }
  while (!waiting_.empty()) {
    const auto [id, updates] = waiting_.back();
    if (cluster.up(id) && cluster.node(id).updates == updates)
      return cluster.name(id) + " has done " + text(updates) + " updates, and no more since";
    waiting_.pop_back();
  }
  return {};
}

Violation TokensRemembered::operator()(const Users& cluster, sim::NodeId changed) {
  const User& user = cluster.node(changed);
  for (const Works& works : cluster.told<Works>()) {
    std::uint64_t& told = told_[works.file];
    told = std::max(told, user.token);
  }
  const sim::NodeId id = cluster.members(user.config.storage).front();
  const auto* storage = cluster.up(id) ? cluster.other<Storage>(id) : nullptr;
  if (storage == nullptr || !storage->config.fencing) return {};
  for (const auto& [number, token] : told_) {
    const auto file = storage->files.by_number.find(number);
    const std::uint64_t known = file == storage->files.by_number.end() ? 0 : file->second.token;
    if (known >= token) continue;
    return "a user with token " + text(token) + " was told what file " + text(number) + " contains, but " + cluster.name(id) +
           " only remembers token " + text(known);
  }
  return {};
}

Violation OldTokensRefused::operator()(const sim::check::Cluster<Storage>& cluster, sim::NodeId changed) {
  if (!cluster.node(changed).config.fencing) return {};
  Seen& seen = seen_[changed];
  if (restarts_.noticed(cluster, changed)) {
    seen.largest = seen.safe;
    for (const auto& [number, file] : cluster.saved<Files>(changed).by_number)
      seen.largest[number] = std::max(seen.largest[number], file.token);
    seen.fresh.clear();
  }
  const sim::Disk& disk = cluster.disk(changed);
  std::erase_if(seen.fresh, [&](const Fresh& it) {
    if (disk.synced() < it.written) return false;
    std::uint64_t& safe = seen.safe[it.accepted.file];
    safe = std::max(safe, it.accepted.token);
    return true;
  });
  for (const Accepted& accepted : cluster.told<Accepted>()) {
    std::uint64_t& largest = seen.largest[accepted.file];
    if (accepted.token < largest) {
      return cluster.name(changed) + " accepts token " + text(accepted.token) + " for file " + text(accepted.file) +
             ", but has seen " + text(largest);
    }
    largest = accepted.token;
    seen.fresh.push_back({accepted, disk.written()});
  }
  return {};
}

}  // namespace protocols::lock_service
