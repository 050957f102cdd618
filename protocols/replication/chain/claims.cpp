#include "protocols/replication/chain/claims.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/log/short_log.hpp"

namespace protocols::chain {

namespace {

using Log = sim::CowLog<Update>;

const Log& log_of(const Cluster& cluster, sim::NodeId id) { return cluster.log<Update>(id, Node::kLog); }

std::string text(std::uint64_t n) { return std::to_string(n); }

// The leader of the log, and servers that can all work with each other and with it. A chain needs no fewer links: each member talks
// to its neighbours, and asks all others before it answers a read.
std::vector<sim::NodeId> healthy(const Cluster& cluster) {
  std::vector<sim::NodeId> out;
  for (const sim::NodeId id : cluster.members()) {
    const log::Handle& log = cluster.node(id).log;
    if (cluster.up(id) && log.leads && (out.empty() || log.epoch > cluster.node(out.front()).log.epoch)) out = {id};
  }
  if (out.empty()) return out;
  std::vector<std::pair<std::size_t, sim::NodeId>> others;  // those with the fewest broken links first
  const auto all = cluster.members();
  for (const sim::NodeId id : all) {
    const auto broken = std::count_if(all.begin(), all.end(), [&](sim::NodeId other) { return !cluster.in_touch(other, id); });
    others.emplace_back(broken, id);
  }
  std::sort(others.begin(), others.end());
  for (const auto& next : others) {
    const sim::NodeId id = next.second;
    const auto fits = [&](sim::NodeId other) { return other != id && (next.first == 0 || cluster.in_touch(other, id)); };
    if (std::all_of(out.begin(), out.end(), fits)) out.push_back(id);
  }
  return out;
}

// The history of `before` must begin with that of `behind`. Updates below `first` were compared earlier.
Violation compare(const Cluster& cluster, sim::NodeId before, sim::NodeId behind, std::uint64_t first) {
  const Log& longer = log_of(cluster, before);
  const Log& shorter = log_of(cluster, behind);
  if (shorter.last() > longer.last()) {
    return cluster.name(behind) + " has " + text(shorter.last()) + " updates, but " + cluster.name(before) +
           " before it has only " + text(longer.last());
  }
  for (std::uint64_t i = std::max({first, shorter.first(), longer.first()}); i <= shorter.last(); ++i) {
    if (shorter.at(i).request == longer.at(i).request) continue;
    return cluster.name(before) + " and " + cluster.name(behind) + " have different updates with the number " + text(i);
  }
  return {};
}

}  // namespace

bool Newest::see(const Cluster& cluster, sim::NodeId changed) {
  // A server whose disk is full stops in the event in which it hears of a chain, and claims are not called for that event.
  sim::NodeId witness = changed;
  for (const sim::NodeId id : members_) {
    if (cluster.up(id) || cluster.node(id).master.chain.epoch <= chain_.epoch) continue;
    witness = id;
    break;
  }
  const Chain& known = cluster.node(witness).master.chain;
  if (known.epoch < chain_.epoch || (known.epoch == chain_.epoch && known.joining == chain_.joining)) return false;
  if (known.epoch == chain_.epoch && known.joining) return false;  // it has not heard yet that the member has caught up
  chain_ = known;
  members_ = known.members;
  if (known.joining) std::erase(members_, *known.joining);
  return true;
}

Violation UpdatePropagation::operator()(const Cluster& cluster, sim::NodeId changed) {
  const bool other = newest_.see(cluster, changed);
  const std::uint64_t last = log_of(cluster, changed).last();
  std::uint64_t& seen = seen_[changed];
  if (!other && last == seen) return {};
  const std::uint64_t first = other || last < seen ? 0 : seen + 1;
  seen = last;
  const auto& members = newest_.members();
  const bool star = cluster.node(changed).config.topology == Topology::primary_backup;
  for (std::size_t i = 1; i < members.size(); ++i) {
    const sim::NodeId before = members[star ? 0 : i - 1];
    if (!other && before != changed && members[i] != changed) continue;
    if (auto violation = compare(cluster, before, members[i], first)) return violation;
  }
  return {};
}

std::uint64_t InProcess::done_at(const Node& node) {
  std::uint64_t done = node.receivers.empty() ? 0 : node.receivers.begin()->second.done;
  for (const auto& [unused, receiver] : node.receivers) done = std::min(done, receiver.done);
  return done;
}

Violation InProcess::operator()(const Cluster& cluster, sim::NodeId changed) {
  const bool other = newest_.see(cluster, changed);
  const std::uint64_t done = done_at(cluster.node(changed));
  const bool news = done > done_;
  done_ = std::max(done, done_);
  for (const sim::NodeId id : newest_.members()) {
    if (!other && !news && id != changed) continue;
    if (log_of(cluster, id).last() >= done_) continue;
    return "update " + text(done_) + " was acknowledged along the chain, but " + cluster.name(id) + " has only " +
           text(log_of(cluster, id).last());
  }
  return {};
}

Violation AcknowledgedStays::operator()(const Cluster& cluster, sim::NodeId changed) {
  const bool other = newest_.see(cluster, changed);
  std::uint64_t news = 0;
  for (const Acknowledged& told : cluster.told<Acknowledged>()) {
    known_.emplace(told.number, Known{told.request, changed});
    news = news == 0 ? told.number : std::min(news, told.number);
  }
  std::uint64_t& seen = seen_[changed];
  const std::uint64_t last = log_of(cluster, changed).last();
  const std::uint64_t first = last < seen ? 0 : seen + 1;
  const bool moved = last != seen;
  if (last < seen) forget(changed, last);
  seen = last;
  if (!other && news == 0 && !moved) return {};
  for (const sim::NodeId id : newest_.members()) {
    if (!other && news == 0 && id != changed) continue;
    if (const std::uint64_t now = log_of(cluster, id).last(); now < seen_[id]) forget(id, now);
    if (auto violation = look_at(cluster, id, other ? 0 : news == 0 ? first : std::min(news, first))) return violation;
  }
  return {};
}

// Answers wait for the disk. So those about updates that a crash has taken back were never sent.
void AcknowledgedStays::forget(sim::NodeId crashed, std::uint64_t last) {
  std::erase_if(known_, [&](const auto& k) { return k.first > last && k.second.by == crashed; });
}

Violation AcknowledgedStays::look_at(const Cluster& cluster, sim::NodeId member, std::uint64_t first) const {
  const Log& log = log_of(cluster, member);
  for (auto known = known_.lower_bound(std::max(first, log.first())); known != known_.end(); ++known) {
    const std::uint64_t number = known->first;
    if (number <= log.last() && log.at(number).request == known->second.request) continue;
    return "a client was told that update " + text(number) + " is done, but " + cluster.name(member) +
           (number > log.last() ? " does not have it" : " has another one with this number");
  }
  return {};
}

Violation SameData::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  std::uint64_t& seen = seen_[changed];
  if (node.committed == seen) return {};
  seen = node.committed;
  if (seen % kEach != 0) return {};
  const Data data{sim::digest_of(node.machine), changed, ++compared_};
  if (std::uint64_t& begin = life_begins_.of(cluster, changed); begin == 0) begin = data.order;
  Data& first = known_.emplace(seen, data).first->second;
  if (first.digest == data.digest) return {};
  // A tail applies updates before they are on its disk. A crash can lose them, and nobody has heard of them.
  const std::uint64_t begin = life_begins_.of(cluster, first.server);
  if (!cluster.up(first.server) || begin == 0 || first.order < begin) {
    first = data;
    return {};
  }
  return cluster.name(changed) + " has other data after " + text(seen) + " updates than another server";
}

Violation EnoughMembers::operator()(const Cluster& cluster, sim::NodeId changed) {
  const std::size_t before = newest_.members().size();
  if (!newest_.see(cluster, changed)) return {};
  const std::size_t now = newest_.members().size();
  const std::size_t least = cluster.node(changed).config.least(cluster.members().size());
  if (now >= before || now >= least) return {};
  return "the master has left only " + text(now) + " members with all updates, expected at least " + text(least);
}

Violation MembersStay::operator()(const Cluster& cluster, sim::NodeId changed) {
  calm_.look(cluster);
  if (!newest_.see(cluster, changed)) return {};
  const std::vector<sim::NodeId> before = std::exchange(members_, newest_.members());
  const std::size_t wanted = cluster.node(changed).config.wanted(cluster.members().size());
  const bool calm = calm_.everywhere(cluster);
  if (before.size() > wanted && !calm) return {};  // one too many, since a dead member has come back
  // Without a majority the master could not remove the dead. Once they are back, complaints about them look like broken links.
  const sim::Time complaints_since = cluster.now() - cluster.node(changed).config.dead_after * 4;
  const auto was_down = [&](sim::NodeId id) {
    return !cluster.up(id) || (cluster.incarnation(id) > 0 && cluster.since(id) > complaints_since);
  };
  if (static_cast<std::size_t>(std::ranges::count_if(cluster.members(), was_down)) * 2 >= cluster.members().size()) return {};
  std::size_t healthy = 0;
  // A master that had to be elected first acts on old complaints.
  const sim::Time elections_since = cluster.now() - cluster.node(changed).config.election_timeout_max * 3;
  for (const sim::NodeId id : before) {
    const bool returned_since = cluster.incarnation(id) > 0 && cluster.since(id) > elections_since;
    if (!newest_.chain().has(id) && !returned_since && calm_.at(cluster, id)) ++healthy;
  }
  if (healthy == 0) return {};
  return "the master has removed " + text(healthy) + " members that could work with all others for " + to_text(Calm<Node>::kLong);
}

bool DeadMembersGo::calm(const Cluster& cluster, const Chain& chain) {
  const auto all = cluster.members();
  std::vector<sim::NodeId> live;
  std::copy_if(all.begin(), all.end(), std::back_inserter(live), [&](sim::NodeId id) { return cluster.up(id); });
  const auto fit = [&](sim::NodeId id) {
    return !cluster.node(id).lost && std::all_of(live.begin(), live.end(), [&](sim::NodeId b) { return cluster.in_touch(id, b); });
  };
  const auto left = std::count_if(live.begin(), live.end(), [&](sim::NodeId id) { return chain.has(id); });
  const bool enough = static_cast<std::size_t>(left) >= cluster.node(all.front()).config.least(all.size());
  return enough && !chain.joining && live.size() > all.size() / 2 && std::all_of(live.begin(), live.end(), fit);
}

Violation DeadMembersGo::operator()(const Cluster& cluster, sim::NodeId) {
  std::optional<sim::NodeId> master;
  for (const sim::NodeId id : cluster.members()) {
    const log::Handle& log = cluster.node(id).log;
    if (cluster.up(id) && log.leads && (!master || cluster.node(*master).log.epoch < log.epoch)) master = id;
  }
  const Config& config = cluster.node(cluster.members().front()).config;
  if (!master || config.topology != Topology::chain) {
    since_ = cluster.now();
    return {};
  }
  const Chain& chain = cluster.node(*master).master.chain;
  const auto dead = std::find_if(chain.members.begin(), chain.members.end(), [&](sim::NodeId id) { return !cluster.up(id); });
  const bool same = std::exchange(epoch_, chain.epoch) == chain.epoch;
  if (!same || dead == chain.members.end() || !calm(cluster, chain)) since_ = cluster.now();
  const sim::Duration most = config.dead_after + config.lease + config.election_timeout_max * 3 + kDecides;
  if (dead == chain.members.end() || cluster.now() - std::max(since_, cluster.since(*dead)) <= most) return {};
  return cluster.name(*dead) + " is down since " + to_text(cluster.since(*dead)) + ", and still a member, but dead_after is " +
         to_text(config.dead_after);
}

Violation SavedFirst::operator()(const Cluster& cluster, sim::NodeId changed) {
  newest_.see(cluster, changed);
  const sim::Disk& disk = cluster.disk(changed);
  Seen& seen = seen_[changed];
  const bool restarted = restarts_.noticed(cluster, changed);
  if (disk.written() == seen.written && !restarted) return {};
  seen.written = disk.written();
  const std::uint64_t saved = cluster.saved<Base>(changed).number;
  if (saved != seen.saved || restarted) {
    seen.saved = saved;
    seen.at = restarted ? 0 : disk.written();  // what a crash has left is durable
  }
  const std::uint64_t first = log_of(cluster, changed).first();
  const bool forgets = first > std::exchange(seen.first, first) && !restarted;
  const auto& members = newest_.members();
  if (!forgets || std::find(members.begin(), members.end(), changed) == members.end()) return {};
  if (saved + 1 >= first && disk.synced() >= seen.at) return {};
  return cluster.name(changed) + " forgets the updates before " + text(first) +
         ", but its disk does not have the data with them yet";
}

bool has_forgotten(const Cluster& cluster, sim::NodeId changed) {
  const Log& log = log_of(cluster, changed);
  return log.first() > 1 && !log.empty();
}

Violation updates_are_forgotten(const Cluster& cluster, sim::NodeId) {
  return log_is_short(
      cluster, [&](sim::NodeId id) -> const Log& { return log_of(cluster, id); }, "updates");
}

// ---- liveness -------------------------------------------------------------------------------------------------------

Violation ChainWhole::operator()(const Cluster& cluster, sim::NodeId changed) {
  newest_.see(cluster, changed);
  const Chain& chain = newest_.chain();
  const Config& config = cluster.node(changed).config;
  const auto all = cluster.members();
  const std::vector<sim::NodeId> fit = healthy(cluster);
  if (fit.size() < std::max(config.least(all.size()), all.size() / 2 + 1)) return {};
  for (const sim::NodeId id : chain.members) {
    if (!cluster.up(id)) return cluster.name(id) + " is down, and still a member";
  }
  if (chain.joining) return cluster.name(*chain.joining) + " still joins";
  if (chain.members.size() > config.wanted(all.size()))
    return "the chain has " + text(chain.members.size()) + " members, expected " + text(config.wanted(all.size()));
  if (chain.members.size() == config.wanted(all.size())) return {};
  for (const sim::NodeId id : fit) {
    const auto reaches = [&](sim::NodeId member) { return cluster.in_touch(member, id); };
    if (chain.has(id) || !std::all_of(chain.members.begin(), chain.members.end(), reaches)) continue;
    return "the chain has only " + text(chain.members.size()) + " members, though " + cluster.name(id) + " could join";
  }
  return {};
}

Violation NobodyLeftBehind::operator()(const Cluster& cluster, sim::NodeId changed) {
  newest_.see(cluster, changed);
  if (up_to_ == 0) {
    for (const sim::NodeId id : cluster.members()) up_to_ = std::max(up_to_, cluster.node(id).committed);
  }
  const std::vector<sim::NodeId> fit = healthy(cluster);
  if (fit.size() <= cluster.members().size() / 2) return {};
  for (const sim::NodeId id : fit) {
    const Node& node = cluster.node(id);
    if (node.chain.epoch != newest_.chain().epoch) {
      return cluster.name(id) + " acts in epoch " + text(node.chain.epoch) + ", the newest is " + text(newest_.chain().epoch);
    }
    if (newest_.chain().has(id) && node.committed < up_to_)
      return cluster.name(id) + " has applied " + text(node.committed) + " of " + text(up_to_) + " updates";
  }
  return {};
}

}  // namespace protocols::chain
