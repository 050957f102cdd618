// What mutual exclusion promises, as an observer who sees all processes checks it. The rules are those of Lamport 1978: one at a
// time, in the order of the requests, and everybody in the end.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/basics/mutex/node.hpp"
#include "sim/check/memory.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"

namespace protocols::mutex {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;

/// At most one process is inside.
class OneInside {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const { hash_all(d, inside_); }

 private:
  std::optional<sim::NodeId> inside_;
};

/// Lamport, Ricart-Agrawala: entries are in the order of the requests' logical times.
class InOrder {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const { hash_all(d, last_); }

 private:
  Stamp last_;
};

/// Requests cost no more messages than the papers say.
class FewMessages {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    hash_all(d, sent_, requests_);
    seen_.hash(d);
  }

 private:
  std::optional<std::uint64_t> most_;  // 0: there is no limit
  std::uint64_t sent_ = 0;
  std::uint64_t requests_ = 0;
  sim::check::PerNode<std::uint64_t> seen_;  // of each process: its requests
};

/// The most messages that a request can cost on average, in a system of so many processes; nothing: there is no limit.
std::optional<std::uint64_t> most_messages(const Config& config, std::size_t nodes);

/// A process stays inside for as long as `inside` says. A pause can make a single stay longer, but not many in a row.
class StaysInside {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 8;
  struct Stay {
    std::optional<sim::Time> since;
    std::uint32_t too_long = 0;  // in a row
  };
  sim::check::PerNode<Stay> stays_;
  sim::check::Restarts restarts_;
};

/// Token ring: the other token was seen less than so many hops ago, or was made again.
class FoundInTime {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const { hash_all(d, without_ping_, without_pong_); }

 private:
  std::uint64_t without_ping_ = 0;  // hops of the pong since the ping was seen
  std::uint64_t without_pong_ = 0;
};

/// Token ring: who does not want to enter passes the token on.
Violation token_moves_on(const Cluster& cluster, sim::NodeId changed);

/// Token ring: there is one ping and one pong. A token that was declared lost does not come back.
class LostIsLost {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const { hash_all(d, highest_); }

 private:
  std::array<std::int64_t, 2> highest_{};  // of the ping and of the pong
};

/// Raymond: who has asked a process first gets the token from it first. REQUEST_Q is a queue.
class FirstComeFirstServed {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const { queues_.hash(d); }

 private:
  sim::check::PerNode<std::vector<sim::NodeId>> queues_;
};

/// Maekawa: a request has a later time than all requests that its process has heard of (Lamport 1978, IR2). Otherwise a process
/// that seldom enters goes before all others.
class LaterThanKnown {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);
  void hash(sim::Digest& d) const {
    seen_.hash(d, [](sim::Digest& into, const Seen& it) { hash_all(into, it.own, it.heard); });
  }

 private:
  struct Seen {
    std::uint64_t own = 0;
    std::uint64_t heard = 0;  // the latest time of others' requests
  };
  sim::check::PerNode<Seen> seen_;
};

/// Liveness: no request waits forever. False while one of those waits that it saw last.
class EverybodyEnters {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::vector<std::pair<sim::NodeId, std::uint64_t>> waiting_;  // process and request
};

/// Counts what the processes tell.
struct Tally {
  std::uint64_t entries = 0;
  std::uint64_t messages = 0;
  sim::Duration longest{};

  void add(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Wait {
    std::uint64_t request = 0;
    sim::Time since{};
  };
  sim::check::PerNode<Wait> waits_;
};

}  // namespace protocols::mutex
