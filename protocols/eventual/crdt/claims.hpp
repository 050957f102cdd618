// The claims of a replicated data type, checked by an observer who sees all replicas. A claim looks at the replica that changed,
// and at the remembered edits of all users (Ledger). The text has its own claims: text_claims.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "protocols/eventual/crdt/ledger.hpp"
#include "protocols/eventual/crdt/models.hpp"
#include "protocols/eventual/crdt/types/dots.hpp"
#include "sim/check/per_life.hpp"

namespace protocols::crdt {

using sim::check::Violation;

/// Two replicas that know the same edits show the same value (strong eventual consistency; Shapiro et al., Conflict-free Replicated
/// Data Types, SSS 2011).
class StrongConvergence {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Shown {
    std::uint64_t value = 0;
    sim::NodeId by{};
    sim::Time at{};
  };
  ChangeWatch watch_;
  Ledger ledger_;
  std::map<std::uint64_t, Shown> shown_;  // by the digest of the known edits
};

/// A replica's value is the value that the type's model computes from its known edits.
class SpecifiedValue {
 public:
  explicit SpecifiedValue(Model fresh) : fresh_(std::move(fresh)) {}
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Counted {
    VersionVector known;
    Model model;  ///< empty: no edit was counted yet
  };
  Model fresh_;
  ChangeWatch watch_;
  Ledger ledger_;
  PerNode<Counted> counted_;
};

/// While a replica runs, it forgets no edit. It knows an edit of its own user at once, as the next of its own.
class KnownGrows {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  ChangeWatch watch_;
  EditWatch edits_;
  PerNode<VersionVector> known_;
};

/// No two edits have the same id. When a replica numbers an edit, no other replica has heard of that number before.
class UniqueIds {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  ChangeWatch watch_;
  Ledger ledger_;
  VersionVector told_;  // for each replica, the edits that another node knows
};

/// The metadata is bounded by the number of values and replicas. Each live element (key, value) has at most one dot per replica.
/// Nothing is kept about removed elements, and the context is one number per replica.
template <class T>
class BoundedMetadata {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed) {
    if (watch_.look(cluster, changed) == ChangeWatch::Change::none) return {};
    const T& state = cluster.node(changed).state.as<T>();
    for (const auto& [name, dots] : state.entries) {
      if (dots.empty()) return cluster.name(changed) + " keeps an entry of \"" + name + "\", which is removed";
      std::optional<ReplicaId> before;
      for (const auto& entry : dots) {
        const Dot& dot = dot_of(entry);
        if (before == dot.replica) return cluster.name(changed) + " has two dots of one replica for \"" + name + "\"";
        before = dot.replica;
      }
    }
    if (state.seen.cloud.empty()) return {};
    return cluster.name(changed) + " has a gap in its context: " + cluster.text(state.seen);
  }

 private:
  ChangeWatch watch_;
};

/// Liveness: every edit that a running replica knew when faults had stopped is known to all.
class ReplicasAgree {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  bool begun_ = false;
  bool has_last_edits_ = false;  // the target has those until the end of the run
  VersionVector target_;
};

/// Liveness: edits that all replicas have are not stored one by one forever (op: causally stable operations; delta: deltas that
/// all have acknowledged). While users edit, the logs may never be empty together. So the claim waits for the edits that they
/// hold at one moment, and then for those of a later one.
class EveryoneForgets {
 public:
  bool operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct LastDelta {
    ReplicaId id;
    std::uint64_t number = 0;
  };
  void note_kept(const Cluster& cluster);
  bool still_keeps(const Cluster& cluster, sim::NodeId id) const;

  bool waits_ = false;
  VersionVector operations_;
  std::map<sim::NodeId, LastDelta> deltas_;
};

/// A replica sends nothing to one that has confirmed everything. It sends its whole state only if it no longer has the single
/// changes that the other one lacks (Almeida et al. 2018, Algorithm 2).
Violation repairs_needed(const Cluster& cluster, sim::NodeId changed);

/// op: a replica forgets an operation only when all others have had it: when it is causally stable (Baquero et al.: Making
/// Operation-based CRDTs Operation-based, DAIS 2014).
class StableForgotten {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  ChangeWatch watch_;
  PerNode<VersionVector> had_;   // all edits that a node has ever had
  PerNode<VersionVector> base_;  // at the last look
};

/// delta: a replica forgets a change only when all others have joined it, or when it has delta_buffer newer ones (Almeida et al.
/// 2018, Algorithm 2). Otherwise a replica that lacks one change gets the whole state.
class ChangesLast {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    ReplicaId id;
    std::uint64_t forgotten = 0;  // changes up to this one
  };
  sim::check::PerLife<Seen> seen_;
  std::map<ReplicaId, PerNode<std::uint64_t>> joined_;  // by source: the last change that each replica has ever joined
};

/// Reached when a node comes back under another id.
class Reborn {
 public:
  bool operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  PerNode<std::optional<ReplicaId>> ids_;
};

}  // namespace protocols::crdt
