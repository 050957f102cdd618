// The claims of the quorum store, checked by an observer who sees all servers and their disks. The clients' history says the rest.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/kv/calm.hpp"
#include "protocols/replication/quorum/node.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"

namespace protocols::quorum {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;

/// The versions that servers have on their disks for certain. Others may have heard of them.
class Safe {
 public:
  /// Call it after every event at `changed`. True for the first call in each life of the server.
  bool look(const Cluster& cluster, sim::NodeId changed);
  /// By key: the newest safe versions of a server.
  const std::map<std::uint32_t, Tag>& of(const Cluster& cluster, sim::NodeId server);

 private:
  struct Write {
    std::uint64_t number = 0;  // the disk's newest write when the version was taken
    std::uint32_t key = 0;
    Tag tag;
  };
  struct Server {
    std::map<std::uint32_t, Tag> tags;
    std::vector<Write> open;  // not yet safe
    bool down = false;
  };

  sim::check::PerNode<Server> servers_;
  sim::check::PerLife<bool> looked_;
};

/// A server never goes back to an older version of a key, also not in a crash.
class TagsRise {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Safe safe_;
};

/// What a client is told is on the disks of W servers.
class AnsweredIsStored {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Safe safe_;
};

/// A request gets no older version than one that a client was told before the request began. A write gets a newer one.
class NeverBack {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::map<std::uint32_t, Tag> told_;    // by key
  std::map<RequestId, Tag> when_began_;  // what a client had been told then
};

/// A tag has one value, at all servers.
class OneValuePerTag {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::map<std::pair<std::uint32_t, Tag>, std::string> values_;
};

/// A write gets one tag, also if its client repeats it. So it takes effect once.
class OneTagPerWrite {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::map<RequestId, std::uint64_t> numbers_;
};

/// A server that coordinators can reach takes part in their writes.
class EveryoneTakesPart {
 public:
  static constexpr std::uint32_t kWrites = 20;
  static constexpr sim::Duration kWithin{2'000'000'000};

  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Server {
    std::uint32_t missed = 0;  // writes of coordinators in touch since it took the last one
    sim::Time since{};
  };
  sim::check::PerNode<Server> servers_;
};

/// A request goes on as soon as enough servers have answered. R have said their version, or for a write at least a majority. Then W
/// have stored one. With `fast_reads`, a read is not stored at all if W servers had its version.
Violation quorums_as_set(const Cluster& cluster, sim::NodeId changed);

/// A coordinator repeats its messages a limited number of times, not before `repeat_after`, and only to servers that have not
/// answered.
class RepeatsEnd {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Waiting {
    RequestId id;
    std::uint32_t repeats = 0;
    std::optional<sim::Time> repeated;  // when it was repeated last, by the coordinator's clock
  };
  struct Seen {
    std::uint64_t messages = 0;
    std::vector<Waiting> waiting;  // in the order of their sessions
  };
  sim::check::PerNode<Seen> seen_;
  std::vector<Waiting> next_;  // a member, so that it keeps its memory
};

/// Messages for each request: 4 for each server, if none is repeated.
std::string messages_per_request(const Cluster& cluster);

}  // namespace protocols::quorum
