#include "protocols/sharding/ranges/claims.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/check/out_of_reach.hpp"

namespace protocols::ranges {
namespace {

std::string text(std::uint64_t n) { return std::to_string(n); }

std::string keys_text(const Keys& keys) { return text(keys.first) + " to " + text(keys.last); }

}  // namespace

const Directory* newest_directory(const Cluster& cluster) {
  const Directory* out = nullptr;
  for (const sim::NodeId id : cluster.members()) {
    const Directory& held = cluster.node(id).directory;
    if (held.version > 0 && (out == nullptr || held.applied > out->applied)) out = &held;
  }
  return out;
}

bool calm(const Cluster& cluster) {
  const auto members = cluster.members();
  const auto guides = members.first(std::min<std::size_t>(cluster.node(members.front()).config.directory, members.size()));
  const auto center = std::find_if(guides.begin(), guides.end(), [&](sim::NodeId id) { return cluster.up(id); });
  if (center == guides.end()) return false;
  const auto reached = [&](sim::NodeId id) { return id == *center || cluster.in_touch(id, *center); };
  if (static_cast<std::size_t>(std::count_if(guides.begin(), guides.end(), reached)) <= guides.size() / 2) return false;
  return std::all_of(members.begin(), members.end(), [&](sim::NodeId id) { return !cluster.up(id) || reached(id); });
}

// ---- safety -----------------------------------------------------------------------------------------------------------

Violation KeysCovered::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Directory& directory = cluster.node(changed).directory;
  if (directory.version <= seen_) return {};
  seen_ = directory.version;
  std::uint64_t next = 0;
  for (const auto& [first, shard] : directory.shards) {
    if (shard.keys.first == next && shard.keys.last >= shard.keys.first) {
      next = std::uint64_t{shard.keys.last} + 1;
      continue;
    }
    return "in version " + text(seen_) + " of the directory, shard " + shard.name() + " has the keys " + keys_text(shard.keys) +
           ", but the shards before it end at " + text(next);
  }
  if (next == std::uint64_t{Keys{}.last} + 1) return {};
  return "in version " + text(seen_) + " of the directory, nobody has the keys from " + text(next);
}

Violation OneOwner::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Ready& ready : cluster.told<Ready>()) {
    const Shard& shard = ready.shard;
    if (!ready_.emplace(shard.generation, Generation{shard, 0}).second) continue;
    auto from = owners_.upper_bound(shard.keys.first);
    if (from != owners_.begin() && ready_.at(std::prev(from)->second).shard.keys.last >= shard.keys.first) --from;
    owners_.erase(from, owners_.upper_bound(shard.keys.last));
    owners_[shard.keys.first] = shard.generation;
  }
  for (const Took& took : cluster.told<Took>()) {
    const auto at = ready_.find(took.generation);
    const auto what = [&] {
      return cluster.name(changed) + " lets a request for key " + text(took.key) + " take effect in generation " +
             text(took.generation) + ", ";
    };
    if (at == ready_.end()) return what() + "which does not have its whole state yet";
    Generation& own = at->second;
    if (!own.shard.keys.has(took.key)) return what() + "which has the keys " + keys_text(own.shard.keys);
    if (took.entry <= own.tip) continue;  // a member that is behind repeats what has happened
    own.tip = took.entry;
    const auto after = owners_.upper_bound(took.key);
    if (after == owners_.begin()) continue;
    const Generation& owner = ready_.at(std::prev(after)->second);
    if (owner.shard.generation > took.generation && owner.shard.keys.has(took.key))
      return what() + "but generation " + text(owner.shard.generation) + " has this key by now";
  }
  return {};
}

Violation NothingLost::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Took& took : cluster.told<Took>()) {
    Held& held = keys_[took.key];
    const Place place{took.generation, took.entry};
    if (place <= held.last) continue;  // a member that is behind repeats what has happened
    const Held before = std::exchange(held, {place, took.left});
    if (before.value == took.found) continue;
    return "entry " + text(took.entry) + " of generation " + text(took.generation) + " finds another value for key " +
           text(took.key) + " than entry " + text(before.last.entry) + " of generation " + text(before.last.generation) +
           " left there";
  }
  for (const Ready& ready : cluster.told<Ready>()) {
    const Shard& shard = ready.shard;
    if (!ready_.emplace(shard.generation, true).second) continue;
    const auto copy = cluster.node(changed).copies.find(shard.generation);
    if (copy == cluster.node(changed).copies.end()) continue;
    for (auto at = keys_.lower_bound(shard.keys.first); at != keys_.end() && at->first <= shard.keys.last; ++at) {
      const kv::Answer now = copy->second.state.machine.read(at->first);
      sim::Digest d;
      d.add(now.value);
      if ((now.found ? d.value() : 0) == at->second.value) continue;
      return "shard " + shard.name() + " begins at " + cluster.name(changed) + " with " +
             (now.found ? "the value \"" + now.value + "\"" : "no value") + " for key " + text(at->first) +
             ", which is not what entry " + text(at->second.last.entry) + " of generation " + text(at->second.last.generation) +
             " left there";
    }
  }
  return {};
}

Violation NothingTwice::operator()(const Cluster& cluster, sim::NodeId) {
  for (const Took& took : cluster.told<Took>()) {
    std::vector<Effect>& effects = last_[took.session];
    const auto same = std::find_if(effects.begin(), effects.end(), [&](const Effect& e) { return e.sequence == took.sequence; });
    const Place place{took.generation, took.entry};
    if (same == effects.end()) {
      if (effects.size() == kRemembered) effects.erase(effects.begin());
      effects.push_back({took.sequence, place});
    } else if (same->place != place) {
      return "request " + text(took.sequence) + " of " + cluster.name(took.session.client) + " took effect twice: in generation " +
             text(same->place.generation) + " as entry " + text(same->place.entry) + ", and in generation " +
             text(place.generation) + " as entry " + text(place.entry);
    }
  }
  return {};
}

Violation AloneIsCurrent::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Took& took : cluster.told<Took>()) {
    if (!took.answered || took.found == took.left) continue;
    Place& last = told_[took.key];
    last = std::max(last, {took.generation, took.entry});
  }
  for (const ReadAlone& read : cluster.told<ReadAlone>()) {
    const auto last = told_.find(read.key);
    if (last == told_.end() || last->second <= Place{read.generation, read.entry}) continue;
    return cluster.name(changed) + " reads key " + text(read.key) + " as it was after entry " + text(read.entry) +
           " of generation " + text(read.generation) + ", but a client has already been told of entry " + text(last->second.entry) +
           " of generation " + text(last->second.generation);
  }
  return {};
}

// It may take ten rounds until a store believes it, and one more until it looks.
Violation WrongClockStops::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  if (config.clock_check <= sim::Duration{}) return {};
  Clock& clock = clocks_.of(cluster, changed);
  for (const Compared& it : cluster.told<Compared>()) clock.others[it.other] = {cluster.now(), it.least > config.max_offset};
  std::size_t far = 0;
  std::size_t known = 0;
  for (const auto& [other, it] : clock.others) {
    if (cluster.now() - it.first > config.clock_check * 3) continue;
    ++known;
    far += it.second ? 1 : 0;
  }
  if (far * 2 <= known) clock.wrong.reset();
  if (far * 2 > known && !clock.wrong) clock.wrong = cluster.now();
  if (!clock.wrong || cluster.now() - *clock.wrong <= config.clock_check * 13 + config.beat * 2) return {};
  return cluster.name(changed) + " still runs, though its clock has been too far from most others since " + to_text(*clock.wrong);
}

Violation LeadersReplaced::operator()(const Cluster& cluster, sim::NodeId) {
  constexpr sim::Duration kStep{200'000'000};
  if (cluster.now() - looked_ < kStep) return {};
  looked_ = cluster.now();
  const auto members = cluster.members();
  const bool all_up = std::all_of(members.begin(), members.end(), [&](sim::NodeId id) { return cluster.up(id); });
  if (all_up || !calm(cluster)) {
    led_.clear();
    return {};
  }
  const Directory* directory = newest_directory(cluster);
  if (directory == nullptr) return {};
  const sim::Duration within = std::max(kWithin, cluster.node(members.front()).config.election_timeout_max * 10);
  for (const auto& entry : directory->shards) {
    const Shard& shard = entry.second;
    const auto leads = [&](sim::NodeId id) {
      const auto copy = cluster.node(id).copies.find(shard.generation);
      return cluster.up(id) && copy != cluster.node(id).copies.end() && copy->second.log.leads;
    };
    const auto running = std::count_if(shard.members.begin(), shard.members.end(), [&](sim::NodeId id) {
      return cluster.up(id) && std::all_of(shard.members.begin(), shard.members.end(), [&](sim::NodeId other) {
               return id == other || !cluster.up(other) || cluster.in_touch(id, other);
             });
    });
    sim::Time& led = led_.try_emplace(shard.generation, looked_).first->second;
    const bool hopeless = static_cast<std::size_t>(running) <= shard.members.size() / 2;  // or it has none yet
    if (hopeless || std::any_of(shard.members.begin(), shard.members.end(), leads)) led = looked_;
    if (looked_ - led <= within) continue;
    return "shard " + shard.name() + " has had no leader that runs since " + to_text(led) + ", though " +
           text(static_cast<std::uint64_t>(running)) + " of its " + text(shard.members.size()) + " stores run undisturbed";
  }
  return {};
}

// ---- liveness -----------------------------------------------------------------------------------------------------------

Violation ServesAgain::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const HandsOver& it : cluster.told<HandsOver>()) begun_[{changed, it.generation}] = {cluster.now(), it.to};
  for (const HeldBack& it : cluster.told<HeldBack>()) {
    const auto [since, next] = begun_[{changed, it.generation}];
    const sim::Duration passed = cluster.now() - since;
    if (passed <= cluster.node(changed).config.election_timeout_max * 5 / 4) continue;  // clocks differ a little
    return cluster.name(changed) + " lets a request wait for " + cluster.name(next) + ", which should have led its shard for " +
           to_text(passed);
  }
  return {};
}

// After half of that time, the old leader may soon go on, with a new lease.
Violation LeaseGivenUp::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const HandsOver& it : cluster.told<HandsOver>()) open_[it.generation] = {changed, it.to, cluster.now()};
  for (const TakesOver& it : cluster.told<TakesOver>()) {
    const auto at = open_.find(it.generation);
    if (at != open_.end() && at->second.to == changed) at->second.heard = true;
  }
  for (auto at = open_.begin(); at != open_.end();) {
    const auto& [from, to, since, heard] = at->second;
    const auto& copies = cluster.node(to).copies;
    const auto copy = copies.find(at->first);
    const bool leads = changed == to && copy != copies.end() && copy->second.log.leads;
    const bool late = cluster.now() - since > cluster.node(to).config.election_timeout_max / 2;
    if (!leads && !late) {
      ++at;
      continue;
    }
    const std::optional<Lease> lease = late || !heard ? std::nullopt : copy->second.state.lease;
    if (lease && lease->holder == from && lease->end > cluster.clock(to))
      return cluster.name(from) + " has handed generation " + text(at->first) + " over to " + cluster.name(to) +
             ", but keeps its lease until " + to_text(lease->end);
    at = open_.erase(at);
  }
  return {};
}

Violation OldLeaseUnused::operator()(const Cluster& cluster, sim::NodeId changed) {
  const auto lease_of = [&](std::uint64_t generation) { return cluster.node(changed).copies.at(generation).state.lease; };
  const auto gives_up = [&](std::uint64_t generation) {
    const std::optional<Lease> held = lease_of(generation);
    if (held && held->holder == changed) given_up_[{changed, generation}] = *held;
  };
  for (const HandsOver& it : cluster.told<HandsOver>()) gives_up(it.generation);
  for (const EndsShard& it : cluster.told<EndsShard>()) gives_up(it.generation);
  if (given_up_.empty()) return {};
  for (const ReadAlone& read : cluster.told<ReadAlone>()) {
    const auto old = given_up_.find({changed, read.generation});
    if (old == given_up_.end() || lease_of(read.generation) != old->second) continue;
    return cluster.name(changed) + " reads key " + text(read.key) + " by the lease of generation " + text(read.generation) +
           " that it has given up";
  }
  return {};
}

Violation ChangesEnd::operator()(const Cluster& cluster, sim::NodeId) {
  const Directory* directory = newest_directory(cluster);
  if (directory == nullptr) return "there is no directory yet";
  if (waiting_.empty()) {
    for (const Underway& it : directory->changes) waiting_.push_back(it.change.to.front().generation);
  }
  while (!waiting_.empty() && directory->change_of(waiting_.back()) == nullptr) waiting_.pop_back();
  if (waiting_.empty()) return {};
  return "the change to generation " + text(waiting_.back()) + " is still under way";
}

Violation CopiesComplete::operator()(const Cluster& cluster, sim::NodeId) {
  const Directory* directory = newest_directory(cluster);
  if (directory == nullptr) return "there is no directory yet";
  const auto applied = [&](sim::NodeId id, std::uint64_t generation) {
    const auto& copies = cluster.node(id).copies;
    const auto copy = copies.find(generation);
    return copy == copies.end() ? 0 : copy->second.state.applied;
  };
  if (waiting_.empty()) {
    for (const auto& [first, shard] : directory->shards) {
      std::uint64_t most = 1;
      for (const sim::NodeId id : shard.members) most = std::max(most, applied(id, shard.generation));
      for (const sim::NodeId id : shard.members) waiting_.push_back({id, shard.generation, most});
    }
  }
  while (!waiting_.empty()) {
    const Due& due = waiting_.back();
    const auto current = [&](const auto& it) { return it.second.generation == due.generation; };
    const std::uint64_t has = applied(due.store, due.generation);
    const bool is_owed =
        has < due.entry && cluster.up(due.store) && !sim::check::is_out_of_reach(cluster, due.store, cluster.members());
    if (is_owed && std::any_of(directory->shards.begin(), directory->shards.end(), current))
      return cluster.name(due.store) + " has applied " + text(has) + " entries of generation " + text(due.generation) +
             ", but not entry " + text(due.entry);
    waiting_.pop_back();
  }
  return {};
}

void EveryKeyServed::see(const Cluster& cluster, sim::NodeId) {
  for (const Asked& asked : cluster.told<Asked>()) {
    const auto newest = newest_.find(asked.session);
    if (newest != newest_.end() && asked.sequence <= newest->second) continue;  // a late copy
    waits_.try_emplace(asked.key, Wait{cluster.now(), {}}).first->second.last = cluster.now();
  }
  for (const Took& took : cluster.told<Took>()) {
    waits_.erase(took.key);
    std::uint64_t& newest = newest_[took.session];
    newest = std::max(newest, took.sequence);
  }
  for (const ReadAlone& read : cluster.told<ReadAlone>()) waits_.erase(read.key);
}

Violation EveryKeyServed::operator()(const Cluster& cluster, sim::NodeId) {
  constexpr sim::Duration kLongest{2'000'000'000};
  if (!quiet_) quiet_ = cluster.now();
  for (const auto& [key, wait] : waits_) {
    if (wait.last >= *quiet_ && wait.last - wait.first > kLongest)
      return "clients asked for key " + text(key) + " from " + to_text(wait.first) + " to " + to_text(wait.last) +
             ", and nothing came of it";
  }
  return {};
}

}  // namespace protocols::ranges
