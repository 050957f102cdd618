// Calm: which servers of a system have been able to work with all others for a while. With it, claims say what must not happen
// without a reason: that a healthy server is given up, or that a client waits in vain.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "protocols/parts/kv/client.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"

namespace protocols {

/// Calm, without the type of the servers.
class CalmServers {
 public:
  static constexpr sim::Duration kLong{4'000'000'000};  // what an earlier fault has caused is over by then
  static constexpr std::size_t kMost = 50;              // servers; it looks at each pair, so it says nothing about larger systems

  static constexpr sim::Duration kInterval{20'000'000};  // between two looks

  bool due(sim::Time now) const { return now - looked_ >= kInterval; }
  void look(const sim::View& view, std::span<const sim::NodeId> servers);
  bool at(const sim::View& view, std::span<const sim::NodeId> servers, sim::NodeId id);
  bool everywhere(const sim::View& view, std::span<const sim::NodeId> servers);
  /// For Cluster::report_excuse(): why no server was calm at the last look.
  const char* excuse() const { return excuse_; }

 private:
  const char* excuse_ = nullptr;
  sim::Time looked_{};
  sim::check::PerNode<sim::Time> troubled_;  // when it last could not
};

template <class N>
class Calm {
 public:
  static constexpr sim::Duration kLong = CalmServers::kLong;
  static constexpr std::size_t kMost = CalmServers::kMost;

  /// Call it after every event, or on an occasion that includes every(CalmServers::kInterval). It looks that often.
  void look(const sim::check::Cluster<N>& cluster) {
    if (!servers_.due(cluster.now())) return;
    servers_.look(cluster.view(), cluster.members());
    cluster.report_excuse(servers_.excuse());
  }
  /// Whether this server has run for so long, and could work with all others that ran.
  bool at(const sim::check::Cluster<N>& cluster, sim::NodeId id) { return servers_.at(cluster.view(), cluster.members(), id); }
  bool everywhere(const sim::check::Cluster<N>& cluster) { return servers_.everywhere(cluster.view(), cluster.members()); }

 private:
  CalmServers servers_;
};

/// ClientsServed, without the type of the servers.
class WaitingClients {
 public:
  bool due(sim::Time now) const { return calm_.due(now); }
  /// `needed`: the time that the servers may need for a request, on the fastest network.
  sim::check::Violation look(const sim::View& view, std::span<const sim::NodeId> servers, sim::Duration needed);
  const char* excuse() const { return calm_.excuse(); }

 private:
  struct Seen {
    sim::Time excused{};                     // when the servers last owed it no answer
    std::vector<std::uint64_t> generations;  // by session: a client begins a new one when it gives up
  };

  CalmServers calm_;
  sim::Time looked_{};
  sim::check::PerNode<Seen> clients_;
};

/// A client of a key-value store gets an answer before it gives up, while all servers can work with each other and with the client.
/// It judges a request only if nothing but the servers decides about it, and if the client leaves them time.
template <class N>
class ClientsServed {
 public:
  sim::check::Violation operator()(const sim::check::Cluster<N>& cluster, sim::NodeId) {
    if (!clients_.due(cluster.now()) || cluster.members().empty()) return {};
    const N& server = cluster.node(cluster.members().front());
    bool has_host = false;  // clients call the host of such a log, and not the log
    if constexpr (requires { server.applier.node; }) has_host = server.applier.node.has_value();
    if (has_host && !cluster.exhaustive()) return {};
    sim::check::Violation found = clients_.look(cluster.view(), cluster.members(), needed_by(server));
    if (!has_host) cluster.report_excuse(clients_.excuse());
    return found;
  }

 private:
  /// Time to elect a leader, if the servers do this: the first votes may be split. A leader that may only send a few entries at a
  /// time can have more requests than it can answer.
  static sim::Duration needed_by(const N& server) {
    if constexpr (requires { server.broker.config; }) {
      return needed_with(server.broker.config);
    } else {
      return needed_with(server.config);
    }
  }
  template <class Config>
  static sim::Duration needed_with(const Config& config) {
    constexpr std::uint64_t kFew = 16;
    if constexpr (requires { config.max_in_flight* config.max_entries_per_append; }) {
      if (config.max_in_flight * config.max_entries_per_append < kFew) return Calm<N>::kLong;
    }
    if constexpr (requires { config.election_timeout_max; }) {
      return config.election_timeout_max * 3;
    } else {
      return {};
    }
  }

  WaitingClients clients_;
};

}  // namespace protocols
