#include "protocols/basics/election/claims.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

namespace protocols::election {

Violation OneLeader::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (cluster.node(changed).config.algorithm == Algorithm::bully) return {};
  for (const Won& won : cluster.told<Won>()) {
    const sim::NodeId first = leaders_.emplace(won.epoch, changed).first->second;
    if (first == changed) continue;
    return cluster.name(first) + " and " + cluster.name(changed) + " were both elected leader of epoch " +
           std::to_string(won.epoch);
  }
  for (const Followed& heard : cluster.told<Followed>()) {
    const sim::NodeId first = leaders_.emplace(heard.epoch, heard.leader).first->second;
    if (first == heard.leader) continue;
    return cluster.name(changed) + " has heard that " + cluster.name(heard.leader) + " leads epoch " + std::to_string(heard.epoch) +
           ", but its leader is " + cluster.name(first);
  }
  return {};
}

Violation asks_larger(const Cluster& cluster, sim::NodeId changed) {
  if (cluster.node(changed).config.algorithm != Algorithm::bully) return {};
  for (const Sent& sent : cluster.told<Sent>()) {
    if (sent.kind == Kind::election && sent.to <= changed)
      return cluster.name(changed) + " asks " + cluster.name(sent.to) + " whether it lives, though that one is not larger";
  }
  return {};
}

Violation largest_wins(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  if (config.algorithm != Algorithm::bully) return {};
  for ([[maybe_unused]] const Won& won : cluster.told<Won>()) {
    for (const sim::NodeId member : cluster.members()) {
      if (member <= changed || !cluster.up(member) || cluster.now() - cluster.since(member) < config.answer_time()) continue;
      return cluster.name(changed) + " became the leader, but " + cluster.name(member) + " is larger and alive since " +
             to_text(cluster.since(member));
    }
  }
  return {};
}

Violation OneHolder::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Worked& worked : cluster.told<Worked>()) {
    if (worked.epoch < epoch_) {
      return cluster.name(changed) + " worked as the leader of epoch " + std::to_string(worked.epoch) + " after " +
             cluster.name(leader_) + " had worked as the leader of epoch " + std::to_string(epoch_);
    }
    epoch_ = worked.epoch;
    leader_ = changed;
  }
  return {};
}

Violation EpochsRise::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Followed& heard : cluster.told<Followed>()) {
    const std::uint64_t known = std::exchange(heard_.of(cluster, changed), heard.epoch);
    if (heard.epoch >= known) continue;
    return cluster.name(changed) + " has heard that " + cluster.name(heard.leader) + " leads epoch " + std::to_string(heard.epoch) +
           ", but knew epoch " + std::to_string(known);
  }
  return {};
}

namespace {

std::uint64_t restarts(const Cluster& cluster) {
  std::uint64_t out = 0;
  for (const sim::NodeId id : cluster.members()) out += cluster.incarnation(id);
  return out;
}

}  // namespace

Violation FewMessages::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Algorithm algorithm = cluster.node(changed).config.algorithm;
  if (algorithm != Algorithm::chang_roberts && algorithm != Algorithm::hirschberg_sinclair) return {};
  const std::uint64_t n = cluster.members().size();
  const auto most = [&](std::uint32_t phase) {
    if (algorithm == Algorithm::chang_roberts) return n * (n + 1) / 2;
    const std::uint64_t candidates = phase == 0 ? n : n / ((std::uint64_t{1} << (phase - 1)) + 1);
    return std::max<std::uint64_t>(candidates, 1) * 4 << phase;
  };
  for (const Sent& sent : cluster.told<Sent>()) {
    if (sent.kind == Kind::announcement || sent.epoch < epoch_) continue;
    if (sent.epoch > epoch_) {
      sent_.clear();
      restarts_ = restarts(cluster);
    }
    epoch_ = sent.epoch;
    if (sent_.size() <= sent.phase) sent_.resize(sent.phase + 1);
    auto& in_phase = sent_[sent.phase];
    in_phase.emplace(changed, sent.digest);
    // The number of a process that has restarted may go once around, both ways and back. Without its old number, others go further.
    if (in_phase.size() <= most(sent.phase) + 8 * n * (restarts(cluster) - restarts_)) continue;
    return "the election of epoch " + std::to_string(sent.epoch) + " has taken more than " + std::to_string(most(sent.phase)) +
           " messages" + (algorithm == Algorithm::chang_roberts ? "" : " in phase " + std::to_string(sent.phase));
  }
  return {};
}

Violation OneAtATime::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (node.config.algorithm != Algorithm::bully) return {};
  bool asks = false;
  for (const Sent& sent : cluster.told<Sent>()) asks = asks || sent.kind == Kind::election;
  const Held now{asks || node.phase != Phase::idle, cluster.now()};
  Held& held = held_.of(cluster, changed);
  const bool again = asks && held.open;
  if (again && (now.since - held.since) * 2 < node.config.answer_time())
    return cluster.name(changed) + " holds an election, and begins another one after " + to_text(now.since - held.since) +
           ", before anybody can have answered";
  if (asks || !now.open) held = now;
  return {};
}

Violation FewCandidates::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (node.config.algorithm != Algorithm::hirschberg_sinclair) return {};
  const std::pair<std::uint64_t, std::uint32_t> now{node.epoch, static_cast<std::uint32_t>(node.ring.phase)};
  if (std::exchange(seen_[changed], now) == now || now.second == 0) return {};
  const auto ring = cluster.members();
  const auto place = static_cast<std::size_t>(std::find(ring.begin(), ring.end(), changed) - ring.begin());
  const std::size_t reach = std::min<std::size_t>(std::size_t{1} << (now.second - 1), ring.size() - 1);
  for (std::size_t i = 1; i <= reach; ++i) {
    for (const sim::NodeId other : {ring[(place + i) % ring.size()], ring[(place + ring.size() - i) % ring.size()]}) {
      if (cluster.incarnation(other) > 0 || cluster.node(other).ring.id <= node.ring.id) continue;
      return cluster.name(changed) + " is in phase " + std::to_string(now.second) + " of epoch " + std::to_string(now.first) +
             ", but " + cluster.name(other) + " has a larger number and is only " + std::to_string(i) + " away";
    }
  }
  return {};
}

std::string LeaderExists::wrong(const Cluster& cluster, sim::NodeId leader, sim::NodeId member) {
  const auto& writer = cluster.node(leader).log.leader;  // stored-lease: everybody hears of the lease from there
  if (!cluster.in_touch(member, leader) || (writer && !cluster.in_touch(member, *writer))) return {};
  const Node& node = cluster.node(member);
  if (node.leader != leader) {
    return cluster.name(leader) + " leads, but " + cluster.name(member) + " follows " +
           (node.leader ? cluster.name(*node.leader) : std::string("nobody"));
  }
  if (node.config.algorithm == Algorithm::bully && member > leader) {
    return cluster.name(leader) + " leads, but " + cluster.name(member) + " is larger";
  }
  return {};
}

Violation LeaderExists::operator()(const Cluster& cluster, sim::NodeId) {
  const auto members = cluster.members();
  const auto leads = [&](sim::NodeId id) { return cluster.in_touch(id, id) && cluster.node(id).leads; };
  for (std::size_t looked = 0; !leads(members[leader_ % members.size()]); ++looked, ++leader_) {
    if (looked == members.size()) return "nobody leads";
  }
  const sim::NodeId leader = members[leader_ % members.size()];
  for (std::size_t looked = 0; looked < members.size(); ++looked, ++place_) {
    if (std::string found = wrong(cluster, leader, members[place_ % members.size()]); !found.empty()) return found;
  }
  return {};
}

void LeaderStays::see(const Cluster& cluster, sim::NodeId changed) {
  for ([[maybe_unused]] const Won& won : cluster.told<Won>()) {
    // A message that took longer than `delay` is a reason for an election.
    const Config& config = cluster.node(changed).config;
    const bool needed = cluster.held_back(config.heartbeat_interval + config.answer_time() * 2).longest > config.delay;
    if (!needed && cluster.in_touch(changed, changed)) last_ = {changed, cluster.now()};
  }
}

// A process that only some messages reach may ask for a new leader again and again.
Violation LeaderStays::operator()(const Cluster& cluster, sim::NodeId changed) const {
  const auto members = cluster.members();
  if (!std::all_of(members.begin(), members.end(), [&](sim::NodeId id) { return cluster.in_touch(id, changed); })) return {};
  if (!last_ || cluster.now() - last_->second > cluster.node(changed).config.lease * 3) return {};
  return cluster.name(last_->first) + " has become the leader at " + to_text(last_->second);
}

Violation EpochStays::operator()(const Cluster& cluster, sim::NodeId changed) {
  const std::uint64_t now = cluster.node(changed).epoch;
  const std::uint64_t before = std::exchange(seen_.of(cluster, changed), now);
  if (now >= before) return {};
  return cluster.name(changed) + " was in epoch " + std::to_string(before) + ", and is now in epoch " + std::to_string(now);
}

Violation WorksAsElected::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Won& won : cluster.told<Won>()) won_[changed] = won.epoch;
  for (const Worked& worked : cluster.told<Worked>()) {
    if (worked.epoch == won_[changed]) continue;
    return cluster.name(changed) + " works as the leader of epoch " + std::to_string(worked.epoch) +
           ", but it was elected in epoch " + std::to_string(won_[changed]);
  }
  return {};
}

Violation FewRenewals::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (!node.config.has_lease() || !node.leads) return {};
  bool asks = false;
  for (const Sent& sent : cluster.told<Sent>()) asks = asks || sent.kind == Kind::election;
  if (!asks) return {};
  std::vector<sim::Time>& asked = asked_[changed];
  std::erase_if(asked, [&](sim::Time at) { return cluster.now() - at >= node.config.lease; });
  asked.push_back(cluster.now());
  if (asked.size() <= kMost) return {};
  return cluster.name(changed) + " has asked for its lease " + std::to_string(asked.size()) + " times within " +
         to_text(asked.back() - asked.front()) + ", but the lease is " + to_text(node.config.lease) + " long";
}

Violation WorksInTime::operator()(const Cluster& cluster, sim::NodeId changed) {
  Last& last = last_[changed];
  for ([[maybe_unused]] const Won& won : cluster.told<Won>()) last = {};
  for ([[maybe_unused]] const Worked& worked : cluster.told<Worked>()) {
    const sim::Time now = cluster.steady_clock(changed);
    const auto before = std::exchange(last.at, now);
    if (!before) continue;
    const sim::Duration interval = cluster.node(changed).config.heartbeat_interval;
    const sim::Duration passed = now - *before;
    last.late = passed > interval * 2 ? last.late + 1 : 0;
    if (passed >= interval * 4 / 5 && last.late < kMany) continue;
    return cluster.name(changed) + " works as the leader " + to_text(passed) + " after the last time, but heartbeat_interval is " +
           to_text(interval);
  }
  return {};
}

std::uint64_t id_of(const Node& node) { return node.ring.id; }

Violation ids_as_set(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (node.ring.id == 0 || node.config.ids == Ids::random) return {};
  for (const sim::NodeId id : cluster.members()) {
    const std::uint64_t other = cluster.node(id).ring.id;
    const bool rises = (other < node.ring.id) == (id < changed);
    if (id == changed || other == 0 || rises == (node.config.ids == Ids::ascending)) continue;
    return cluster.name(changed) + " has number " + std::to_string(node.ring.id) + " and " + cluster.name(id) + " has number " +
           std::to_string(other) + ", but ids is " + std::string(sim::enum_name(node.config.ids));
  }
  return {};
}

// Without a leader there may be no event for a whole lease. So a crash of the leader counts from its own time.
Violation LeaseGoesOn::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  if (!config.has_lease() || cluster.now() - looked_ < sim::Duration{50'000'000}) return {};
  looked_ = cluster.now();
  const auto members = cluster.members();
  std::vector<sim::NodeId> live;
  std::copy_if(members.begin(), members.end(), std::back_inserter(live), [&](sim::NodeId id) { return cluster.up(id); });
  const auto leader = std::find_if(live.begin(), live.end(), [&](sim::NodeId id) { return cluster.node(id).leads; });
  const bool calm = std::all_of(live.begin(), live.end(), [&](sim::NodeId a) {
    return std::all_of(live.begin(), live.end(), [&](sim::NodeId b) { return cluster.in_touch(a, b); });
  });
  const auto before = std::exchange(leader_, leader == live.end() ? std::nullopt : std::optional(*leader));
  if (before) since_ = cluster.up(*before) ? looked_ : cluster.since(*before);
  if (leader_ || !calm || live.size() <= members.size() / 2) since_ = looked_;
  for (const sim::NodeId id : live) since_ = std::max(since_, cluster.since(id));  // who restarts grants nothing for a lease
  if (looked_ - since_ <= config.lease * 2 + kElection) return {};
  return "nobody has led since " + to_text(since_) + ", though all live processes can work with each other, and a lease is " +
         to_text(config.lease) + " long";
}

void ElectionEnds::see(const Cluster& cluster, sim::NodeId changed) {
  for ([[maybe_unused]] const Sent& sent : cluster.told<Sent>()) last_ = {changed, cluster.now()};
}

// While a process is down, its ring is open, and the others try again and again.
Violation ElectionEnds::operator()(const Cluster& cluster, sim::NodeId changed) const {
  const Algorithm algorithm = cluster.node(changed).config.algorithm;
  if (algorithm != Algorithm::chang_roberts && algorithm != Algorithm::hirschberg_sinclair) return {};
  const auto members = cluster.members();
  if (!std::all_of(members.begin(), members.end(), [&](sim::NodeId id) { return cluster.in_touch(id, changed); })) return {};
  if (!last_ || cluster.now() - last_->second > kSilence) return {};
  return cluster.name(last_->first) + " has sent a message at " + to_text(last_->second);
}

void Count::operator()(const Cluster& cluster, sim::NodeId) {
  for (const Sent& sent : cluster.told<Sent>()) sent_ += sent.kind == kind_ ? 1 : 0;
}

void Elections::operator()(const Cluster& cluster, sim::NodeId) {
  for ([[maybe_unused]] const Won& won : cluster.told<Won>()) ++won_;
}

bool LeaderReplaced::operator()(const Cluster& cluster, sim::NodeId changed) {
  for ([[maybe_unused]] const Won& won : cluster.told<Won>()) {
    const auto before = std::exchange(leader_, changed);
    if (before && *before != changed) return true;
  }
  return false;
}

}  // namespace protocols::election
