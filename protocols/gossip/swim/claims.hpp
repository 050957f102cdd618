// The claims of SWIM, checked by an observer who sees all members.
//
// The safety claims look only at the entries that the last event changed (Learned). The two liveness claims remember one pair of
// members that still contradicts them, and look for another only when that pair agrees.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/gossip/swim/node.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::swim {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;

/// Calls f(place, fresh) for each entry of a member's table that the last event changed. If the member has been started since the
/// last look, it calls f for all entries, with `fresh` true.
class Changes {
 public:
  template <class F>
  Violation each(const Cluster& cluster, sim::NodeId id, F&& f) {
    if (!std::exchange(seen_.of(cluster, id), true)) {
      const auto members = static_cast<std::uint32_t>(cluster.node(id).members.size());
      for (std::uint32_t place = 0; place < members; ++place) {
        if (Violation found = f(place, true)) return found;
      }
      return {};
    }
    for (const Learned& learned : cluster.told<Learned>()) {
      if (Violation found = f(learned.place, false)) return found;
    }
    return {};
  }

 private:
  sim::check::PerLife<bool> seen_;
};

/// Whether the last event's member declared another one dead in that event.
bool declared_a_death(const Cluster& cluster);

/// A running member's state of another only rises in (incarnation, alive < suspect < dead) (SWIM §4.2). It accepts nothing older.
/// A member that it holds dead returns only with a higher incarnation.
class IncarnationOrder {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Changes changes_;
  std::vector<std::vector<std::uint64_t>> held_;  // by member, by place: incarnation * 4 + status
};

/// A member has `probe_timeout` to answer by itself, before others are asked to try (SWIM §3.1). Clocks may run at up to twice the
/// speed.
class AsksDirectlyFirst {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::check::PerNode<sim::Time> began_;  // the last probe
};

/// Nobody knows an incarnation of a member that the member never had (SWIM §4.2: only the member raises it).
class IncarnationsAreOwn {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Changes changes_;
  std::vector<std::uint64_t> highest_;  // by place: the member's own highest incarnation so far, plus 1
};

/// A sync may bring old news. So it makes nobody dead at once: who is dead for the other member is only suspected, and can refute
/// (memberlist: mergeState).
Violation syncs_only_suspect(const Cluster& cluster, sim::NodeId changed);

/// Lifeguard: a member that must refute a suspicion trusts its own health less (§IV.A).
class RefutingIsBadHealth {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::uint32_t health = 0;
    bool probing = false;
  };
  sim::check::PerNode<Seen> seen_;
};

/// Reached when a member's own suspicion times out and it declares another dead that is up.
bool false_positive(const Cluster& cluster, sim::NodeId changed);

/// In the end, every live member holds dead exactly the members that are down. `up`: checks the members that are up; false: the
/// others. A suspicion does not count: on a lossy network somebody is always suspected somewhere.
class EveryoneHolds {
 public:
  explicit EveryoneHolds(bool up) : up_(up) {}
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  bool wrong(const Cluster& cluster, std::size_t pair) const;
  bool up_;
  std::size_t pair_ = 0;      // observer * members + observed: the pair that was wrong at the last look
  std::size_t right_ = 0;     // pairs before it that were right
  bool has_settled_ = false;  // at rest, each pair has been right
};

}  // namespace protocols::swim
