// The promises of actors.
#pragma once

#include <map>
#include <vector>

#include "protocols/compute/actors/node.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"

namespace protocols::actors {

using Nodes = sim::check::Cluster<Node>;
using sim::check::Violation;

/// What one actor sends to one address is taken in that order. An entity is one receiver, wherever it lives.
class PairOrder {
 public:
  Violation operator()(const Nodes& nodes, NodeId changed);
  /// The number of a later letter of that pair which was taken before this one; 0: none.
  std::uint64_t overtaken_by(const Take& take);

 private:
  struct Before {
    bool operator()(const std::pair<Ref, Ref>& a, const std::pair<Ref, Ref>& b) const;
  };
  std::map<std::pair<Ref, Ref>, std::uint64_t, Before> newest_;  // by receiver and sender
};

/// When an entity starts, any other with its id must end before it does anything more. Its node may be paused, and end it later.
class OneLiveEntity {
 public:
  Violation operator()(const Nodes& nodes, NodeId changed);

 private:
  struct Twin {
    NodeId node{};
    Ref actor;
    EntityStarted other;
    NodeId other_node{};
  };
  std::vector<Twin> twins_;
};

/// The letters that lie in a node: in mailboxes, stashes and buffers, or waiting for the journal.
std::uint64_t waiting(const Node& node);

/// It counts all letters of a large node only now and then, so that a message costs the same in any node.
class Accounted {
 public:
  Violation operator()(const Nodes& nodes, NodeId changed);

 private:
  struct Seen {
    std::uint64_t work = 0;
    Time at{};
  };
  sim::check::PerLife<Seen> seen_;
};

class WithinIntensity {
 public:
  Violation operator()(const Nodes& nodes, NodeId changed);

 private:
  std::map<std::pair<Ref, std::uint32_t>, std::vector<Time>> restarts_;
};

Violation exact_result(const Nodes& nodes, NodeId changed);
Violation program_ends(const Nodes& nodes, NodeId changed);
Violation shards_find_homes(const Nodes& nodes, NodeId changed);

}  // namespace protocols::actors
