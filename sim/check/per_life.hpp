// PerLife: memory of a claim, with one value for each life of a node.
#pragma once

#include <cstdint>

#include "sim/check/per_node.hpp"

namespace sim::check {

/// Like PerNode, but a restart of the node forgets the value, as it forgets the node's own memory.
template <class T>
class PerLife {
 public:
  /// The value, and whether the node has restarted since the last access. It is a T{} then.
  struct Entry {
    T& value;
    bool restarted;
  };

  template <class Cluster>
  Entry enter(const Cluster& cluster, NodeId id) {
    Kept& kept = kept_[id];
    const std::uint32_t life = cluster.incarnation(id);
    const bool restarted = kept.life != life;
    if (restarted) kept = {life, T{}};
    return {kept.value, restarted};
  }
  /// The value for the node's present life.
  template <class Cluster>
  T& of(const Cluster& cluster, NodeId id) {
    return enter(cluster, id).value;
  }
  /// As PerNode::hash().
  template <class Add>
  void hash(Digest& d, const Add& add) const {
    kept_.hash(d, [&](Digest& into, const Kept& kept) {
      into.add(kept.life);
      add(into, kept.value);
    });
  }
  void hash(Digest& d) const {
    hash(d, [](Digest& into, const T& value) { hash_into(into, value); });
  }

 private:
  struct Kept {
    std::uint32_t life = 0;
    T value{};
  };
  PerNode<Kept> kept_;
};

/// For a claim that keeps its memory over a restart, and must only know of it.
class Restarts {
 public:
  /// Whether the node has restarted since the last call for it.
  template <class Cluster>
  bool noticed(const Cluster& cluster, NodeId id) {
    return lives_.enter(cluster, id).restarted;
  }
  void hash(Digest& d) const { lives_.hash(d); }

 private:
  PerLife<bool> lives_;
};

}  // namespace sim::check
