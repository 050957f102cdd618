#include "protocols/basics/clocks/claims.hpp"

#include <algorithm>
#include <bit>
#include <cassert>
#include <optional>
#include <utility>

namespace protocols::clocks {

namespace {

using Slots = CausalFutures::Slots;

/// Those of these slots for whose number `test` is true.
template <class Test>
Slots filter(Slots slots, const Test& test) {
  Slots out = 0;
  for (; slots != 0; slots &= slots - 1) {
    const auto slot = static_cast<std::size_t>(std::countr_zero(slots));
    out |= static_cast<Slots>(test(slot)) << slot;
  }
  return out;
}

bool in_total_order(const std::vector<LamportStamp>& lines) {
  // No early exit: ties are too frequent for the branch predictor.
  std::size_t inversions = 0;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const auto loses_tie = static_cast<std::uint64_t>(lines[i].node < lines[i - 1].node);
    inversions += static_cast<std::size_t>(lines[i].time < lines[i - 1].time + loses_tie);
  }
  return inversions == 0;
}

/// What the node of the last event did with its clocks in it.
std::optional<Act> act_of(const Cluster& cluster) {
  for (const Acted& told : cluster.told<Acted>()) return told.act;
  return std::nullopt;
}

bool clocks_moved(const Cluster& cluster) {
  const std::optional<Act> act = act_of(cluster);
  return act && *act != Act::refused;
}

}  // namespace

// ---- causes ---------------------------------------------------------------------------------------------------------

void CausalFutures::follow(std::size_t slot, sim::EventId event, sim::NodeId node) {
  assert(slot < kSlots && index(node) < nodes_.size());
  const Slots bit = Slots{1} << slot;
  for (Knowledge& other : nodes_) {
    other.past.maybe &= ~bit;
    other.past.surely &= ~bit;
    other.told &= ~bit;
  }
  Knowledge& own = nodes_[index(node)];
  own.past.maybe |= bit;
  own.past.surely |= bit;
  own.maybe_since[slot] = event;
  own.surely_since[slot] = event;
}

CausalFutures::Past CausalFutures::see(const sim::Happening& last, sim::NodeId changed, std::uint32_t incarnation, bool taken) {
  if (index(changed) >= nodes_.size()) nodes_.resize(index(changed) + 1);
  Knowledge& node = nodes_[index(changed)];
  if (node.incarnation != incarnation) node.past.surely &= node.told;
  node.incarnation = incarnation;
  if (!taken || last.from == changed || index(last.from) >= nodes_.size()) return node.past;
  Knowledge& sender = nodes_[index(last.from)];
  Past sent;
  const Slots no_news = node.past.surely & sender.told;
  for (Slots open = sender.past.maybe & ~no_news; open != 0; open &= open - 1) {
    const auto slot = static_cast<std::size_t>(std::countr_zero(open));
    sent.maybe |= static_cast<Slots>(sender.maybe_since[slot] <= last.cause) << slot;
    sent.surely |= static_cast<Slots>(sender.surely_since[slot] <= last.cause) << slot;
  }
  sent.surely &= sender.past.surely;
  sender.told |= sent.surely;
  for (Slots news = sent.maybe & ~node.past.surely; news != 0; news &= news - 1) {
    const auto slot = static_cast<std::size_t>(std::countr_zero(news));
    if ((node.past.maybe >> slot & 1U) == 0) node.maybe_since[slot] = last.event;
    node.surely_since[slot] = last.event;
  }
  node.past.maybe |= sent.maybe;
  node.past.surely |= sent.surely;
  return node.past;
}

inline void CausalOrder::copy_stamp(const Node& node, Line& into) const {
  into.lamport.time = node.lamport.time;
  into.hybrid = node.hybrid.last;
  if (clock_ == Clock::vector) into.vector = node.vector;
}

inline bool CausalOrder::is_below(const Line& then, const Node& node) const {
  if (clock_ == Clock::lamport) return then.lamport.time < node.lamport.time;
  if (clock_ == Clock::hybrid) return then.hybrid < node.hybrid.last;
  return happened_before(then.vector, node.vector);
}

// If the clocks are right, the counts of the two nodes themselves prove it.
inline bool CausalOrder::is_concurrent(const Followed& earlier, const Node& node) {
  const std::vector<std::uint64_t>& then = earlier.stamps.vector.counts;
  const std::vector<std::uint64_t>& now = node.vector.counts;
  const bool has_both = then.size() == now.size() && earlier.place < now.size() && node.place < now.size();
  if (has_both && then[earlier.place] > now[earlier.place] && now[node.place] > then[node.place]) return true;
  return !covered(earlier.stamps.vector, node.vector) && !covered(node.vector, earlier.stamps.vector);
}

Violation CausalOrder::operator()(const Cluster& cluster, sim::NodeId changed) {
  const std::optional<Act> act = act_of(cluster);
  const CausalFutures::Past past = futures_.see(cluster.happening(), changed, cluster.incarnation(changed), act != Act::refused);
  if (!act || *act == Act::refused) return {};
  const Node& node = cluster.node(changed);
  // The order is transitive: while a node's clock rises, it stays above the causes of its earlier events.
  if (index(changed) >= compared_.size()) compared_.resize(index(changed) + 1);
  Compared& compared = compared_[index(changed)];
  if (cluster.exhaustive() || !is_below(compared.stamps, node)) compared.causes = 0;
  Slots wrong = filter(past.surely & ~compared.causes, [&](std::size_t slot) { return !is_below(followed_[slot].stamps, node); });
  if (clock_ == Clock::vector) {
    const auto used = static_cast<Slots>((std::uint64_t{1} << followed_.size()) - 1);
    wrong |= filter(used & ~past.maybe, [&](std::size_t slot) { return !is_concurrent(followed_[slot], node); });
  }
  if (wrong != 0) {
    const auto slot = static_cast<std::size_t>(std::countr_zero(wrong));
    return message(cluster, followed_[slot], changed, (past.surely >> slot & 1U) != 0);
  }
  compared.causes = past.surely;
  copy_stamp(node, compared.stamps);
  const std::uint64_t stride = 1 + cluster.members().size() / 4;
  if (events_++ % stride != 0) return {};
  follow(cluster, changed, followed_.size() < CausalFutures::kSlots ? followed_.size() : events_ / stride % CausalFutures::kSlots);
  return {};
}

void CausalOrder::follow(const Cluster& cluster, sim::NodeId changed, std::size_t slot) {
  if (slot == followed_.size()) followed_.emplace_back();
  const Node& node = cluster.node(changed);
  Followed& followed = followed_[slot];
  followed.at = cluster.now();
  followed.place = node.place;
  followed.stamps.lamport.node = changed;
  copy_stamp(node, followed.stamps);
  futures_.follow(slot, cluster.happening().event, changed);
  for (Compared& compared : compared_) compared.causes &= ~(Slots{1} << slot);
}

std::string CausalOrder::message(const Cluster& cluster, const Followed& earlier, sim::NodeId changed, bool caused) const {
  const Line& then = earlier.stamps;
  const Node& now = cluster.node(changed);
  std::string stamps;
  if (clock_ == Clock::lamport) {
    stamps = "Lamport times are " + std::to_string(then.lamport.time) + " and " + std::to_string(now.lamport.time);
  } else if (clock_ == Clock::hybrid) {
    stamps = "hybrid stamps are " + cluster.text(then.hybrid) + " and " + cluster.text(now.hybrid.last);
  } else {
    stamps = "vectors are " + cluster.text(then.vector.counts) + " and " + cluster.text(now.vector.counts);
  }
  return "the event at " + to_text(earlier.at) + " of " + cluster.name(then.lamport.node) +
         (caused ? " happened before" : " did not happen before") + " this one of " + cluster.name(changed) + ", but their " +
         stamps;
}

// ---- hybrid clocks --------------------------------------------------------------------------------------------------

Violation HybridNearTime::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const std::int64_t physical = node.ticks(cluster.clock(changed));
  const std::int64_t ahead = node.hybrid.limits.max_ahead;
  std::int64_t& latest = latest_[changed];
  latest = std::max(latest, physical + ahead);
  if (restarts_.noticed(cluster, changed)) latest += node.config.reserve.ns / node.config.tick.ns;
  if (!clocks_moved(cluster)) return {};
  ++events_;
  const std::int64_t time = node.hybrid.last.time;
  if (time < physical)
    return "the hybrid clock of " + cluster.name(changed) + " shows " + std::to_string(time) + ", its host's clock " +
           std::to_string(physical);
  // A full counter moves the clock on by one tick.
  const auto full = static_cast<std::int64_t>(events_ / (std::uint64_t{node.hybrid.limits.max_counter} + 1));
  if (ahead == 0 || time <= latest + full) return {};
  return "the hybrid clock of " + cluster.name(changed) + " shows " + std::to_string(time) + ", but its host's clock shows " +
         std::to_string(physical) + ", and max_offset is " + std::to_string(ahead) + " ticks";
}

Violation CounterCounts::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (!clocks_moved(cluster)) return {};
  ++events_;
  const HybridStamp& last = cluster.node(changed).hybrid.last;
  if (first_.size() == kTimes && last.time < first_.begin()->first) return {};
  const std::uint64_t first = first_.try_emplace(first_.end(), last.time, events_)->second;
  if (first_.size() > kTimes) first_.erase(first_.begin());
  const std::uint64_t most = events_ - first + 1;
  if (last.counter <= most) return {};
  return "the hybrid clock of " + cluster.name(changed) + " shows " + cluster.text(last) + ", but there were only " +
         std::to_string(most) + " events with this time";
}

Violation RefusedChangesNothing::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  sim::Digest digest;
  hash_into(digest, node.lamport);
  hash_into(digest, node.vector);
  hash_into(digest, node.hybrid.last);
  const std::uint64_t before = std::exchange(clocks_[changed], digest.value());
  if (act_of(cluster) != Act::refused || before == digest.value()) return {};
  return cluster.name(changed) + " refused a line of " + cluster.name(cluster.happening().from) + ", but its clocks have changed";
}

// ---- the chat -------------------------------------------------------------------------------------------------------

// The sender of the last line has seen about the same as its receiver.
Violation one_order(const Cluster& cluster, sim::NodeId changed) {
  const sim::NodeId other = cluster.happening().from;
  if (other == changed || !cluster.up(other) || act_of(cluster) != Act::received) return {};
  const std::vector<LamportStamp>& mine = cluster.node(changed).shown;
  const std::vector<LamportStamp>& theirs = cluster.node(other).shown;
  if (in_total_order(mine) && in_total_order(theirs)) return {};
  auto last = theirs.begin();
  for (const LamportStamp& line : mine) {
    const auto at = std::find(theirs.begin(), theirs.end(), line);
    if (at == theirs.end()) continue;
    if (at < last)
      return cluster.name(changed) + " shows " + cluster.text(line) + " after " + cluster.text(*last) + ", " + cluster.name(other) +
             " the other way round";
    last = at;
  }
  return {};
}

Violation last_lines(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const std::vector<LamportStamp>& shown = node.shown;
  for (const Acted& acted : cluster.told<Acted>()) {
    if (const auto twice = std::adjacent_find(shown.begin(), shown.end()); twice != shown.end())
      return cluster.name(changed) + " shows " + cluster.text(*twice) + " twice";
    if (shown.size() > std::max(node.config.shown, 1U))
      return cluster.name(changed) + " shows " + std::to_string(shown.size()) + " lines, and \"shown\" is " +
             std::to_string(node.config.shown);
    if (node.config.shown == 0 || acted.act == Act::refused) continue;
    if (acted.act == Act::sent && (shown.empty() || shown.back() != acted.line))
      return cluster.name(changed) + " does not show its own new line as the last one";
    const bool full = shown.size() == node.config.shown && acted.line < shown.front();
    if (!full && std::find(shown.rbegin(), shown.rend(), acted.line) == shown.rend())
      return cluster.name(changed) + " has got the line " + cluster.text(acted.line) + ", and does not show it";
  }
  return {};
}

// What it sends waits for the disk.
Violation stamps_reserved(const Cluster& cluster, sim::NodeId changed) {
  if (act_of(cluster) != Act::sent) return {};
  const std::int64_t time = cluster.node(changed).hybrid.last.time;
  const std::int64_t until = cluster.saved<Reserved>(changed).until;
  if (time < until) return {};
  return cluster.name(changed) + " sends a hybrid stamp with the time " + std::to_string(time) +
         ", but after a restart it may begin at " + std::to_string(until);
}

void EverybodyHears::see(const Cluster& cluster, sim::NodeId changed) {
  if (act_of(cluster) == Act::received) heard_[changed] = cluster.now();
}

Violation EverybodyHears::operator()(const Cluster& cluster, sim::NodeId) {
  const auto members = cluster.members();
  for (const sim::NodeId id : members) {
    if (cluster.now() - heard_[id] <= cluster.node(id).config.pause * 100) continue;
    const auto reaches = [&](sim::NodeId other) { return other != id && cluster.in_touch(id, other); };
    if (std::any_of(members.begin(), members.end(), reaches))
      return cluster.name(id) + " has heard nothing since " + to_text(heard_[id]);
  }
  return {};
}

// ---- measures -------------------------------------------------------------------------------------------------------

namespace {

sim::Duration error(const Cluster& cluster, sim::NodeId id) {
  const Node& node = cluster.node(id);
  const sim::Duration off = sim::Time{node.hybrid.last.time * node.config.tick.ns} - cluster.now();
  return std::max(off, sim::Duration{-off.ns});
}

}  // namespace

void HybridError::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (clocks_moved(cluster)) worst_ = std::max(worst_, error(cluster, changed));
}

std::int64_t far_off(const Cluster& cluster) {
  const auto members = cluster.members();
  return std::count_if(members.begin(), members.end(), [&](sim::NodeId id) { return error(cluster, id) > 1000_ms; });
}

void HighestCounter::operator()(const Cluster& cluster, sim::NodeId changed) {
  highest_ = std::max(highest_, cluster.node(changed).hybrid.last.counter);
}

}  // namespace protocols::clocks
