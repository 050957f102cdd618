#include "tests/recovery/bare_state.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "protocols/consensus/paxos/node.hpp"
#include "protocols/consensus/raft/node.hpp"
#include "protocols/eventual/crdt/node.hpp"
#include "protocols/eventual/dynamo/node.hpp"
#include "protocols/gossip/rumour/node.hpp"
#include "protocols/gossip/swim/node.hpp"
#include "protocols/services/service/node.hpp"
#include "protocols/transactions/saga/node.hpp"
#include "protocols/transactions/saga/service.hpp"

namespace tests::recovery {

namespace {

using sim::NodeId;
using sim::World;
using Group = std::vector<NodeId>;
namespace dynamo = protocols::dynamo;
namespace paxos = protocols::paxos;
namespace raft = protocols::raft;
namespace saga = protocols::saga;
namespace swim = protocols::swim;

const std::string& name_of(const World& world, NodeId id) { return world.directory().node_names[index(id)]; }
bool runs(const World& world, NodeId id) { return world.up(id) && !world.paused(id); }

/// The members that run, without those that are cut off from all others.
Group working(const World& world, const Group& members) {
  Group out;
  for (const NodeId id : members) {
    const auto is_linked = [&](NodeId other) {
      return other != id && runs(world, other) && !world.network().dead(id, other) && !world.network().dead(other, id);
    };
    if (runs(world, id) && (members.size() == 1 || std::ranges::any_of(members, is_linked))) out.push_back(id);
  }
  return out;
}

template <class N>
std::vector<Group> groups_of(const World& world) {
  std::vector<Group> out;
  for (const auto& system : world.directory().systems) {
    if (!system.members.empty() && world.node_as<N>(system.members.front()) != nullptr) out.push_back(system.members);
  }
  return out;
}

bool can_commit(const raft::Node& node) { return node.role == raft::Role::leader && node.commit_index >= node.noop_index; }
bool can_commit(const paxos::Node& node) { return node.role == paxos::Role::leader && node.commit_index >= node.own.recovered; }

template <class N>
Defect log_is_applied(Samples samples) {
  const World& last = samples.back();
  for (const Group& members : groups_of<N>(last)) {
    std::uint64_t committed = 0;
    for (const NodeId id : members) committed = std::max(committed, samples.front().node_as<N>(id)->commit_index);
    const Group servers = working(last, members);
    for (const NodeId id : servers) {
      const std::uint64_t applied = last.node_as<N>(id)->applied_index;
      if (applied < committed)
        return name_of(last, id) + " has applied " + std::to_string(applied) + " of " + std::to_string(committed);
    }
    const auto is_led = [&](const World& world) {
      return std::ranges::any_of(servers, [&](NodeId id) { return can_commit(*world.node_as<N>(id)); });
    };
    if (std::ranges::none_of(samples, is_led)) return "no leader can commit";
  }
  return {};
}

std::string content_of(const protocols::crdt::Replica& replica) { return replica.state.value_json(); }

std::map<std::uint32_t, std::string> content_of(const protocols::gossip::Node& site) {
  std::map<std::uint32_t, std::string> out;
  for (const protocols::gossip::Entry& entry : site.entries) {
    if (!entry.item().deleted) out[entry.item().key] = entry.item().value;
  }
  return out;
}

template <class N>
Defect full_replicas_are_equal(const World& world) {
  for (const Group& members : groups_of<N>(world)) {
    const Group replicas = working(world, members);
    for (const NodeId id : replicas) {
      if (content_of(*world.node_as<N>(id)) == content_of(*world.node_as<N>(replicas.front()))) continue;
      return name_of(world, id) + " differs from " + name_of(world, replicas.front());
    }
  }
  return {};
}

std::set<std::string> values_of(const dynamo::Node& host, std::uint32_t key) {
  std::set<std::string> out;
  if (!host.rows.contains(key)) return out;
  for (const dynamo::Version& version : host.rows.at(key).row->versions) {
    if (!version.deleted) out.insert(version.value);
  }
  return out;
}

Defect rows_are_equal(const World& world) {
  for (const Group& members : groups_of<dynamo::Node>(world)) {
    const Group hosts = working(world, members);
    for (const NodeId id : hosts) {
      const dynamo::Node& host = *world.node_as<dynamo::Node>(id);
      for (const auto& [key, record] : host.rows) {
        for (const NodeId replica : host.replicas(key)) {
          if (std::ranges::count(hosts, replica) == 0) continue;
          if (values_of(host, key) == values_of(*world.node_as<dynamo::Node>(replica), key)) continue;
          return name_of(world, replica) + " differs from " + name_of(world, id) + " in key " + std::to_string(key);
        }
      }
    }
  }
  return {};
}

/// The orders that a coordinator runs, or for which a service holds something.
std::set<saga::OrderId> open_orders(const World& world) {
  std::set<saga::OrderId> out;
  for (std::uint32_t number = 0; number < world.size(); ++number) {
    const NodeId id{number};
    if (const auto* coordinator = world.node_as<saga::Node>(id)) {
      for (const auto& [order, state] : coordinator->sagas.running()) out.insert(order);
    } else if (const auto* service = world.node_as<saga::Service>(id)) {
      for (const auto& [order, entry] : service->entries) {
        if (entry.standing == saga::Standing::held) out.insert(order);
      }
    }
  }
  return out;
}

}  // namespace

Defect logs_are_applied(Samples samples) {
  if (Defect defect = log_is_applied<raft::Node>(samples)) return defect;
  return log_is_applied<paxos::Node>(samples);
}

Defect sagas_end(Samples samples) {
  const std::set<saga::OrderId> still_open = open_orders(samples.back());
  const auto is_still_open = [&](saga::OrderId order) { return still_open.contains(order); };
  return std::ranges::any_of(open_orders(samples.front()), is_still_open) ? Defect("a saga does not end") : Defect();
}

Defect members_are_known(Samples samples) {
  const World& last = samples.back();
  for (const Group& members : groups_of<swim::Node>(last)) {
    const Group alive = working(last, members);
    for (const NodeId observer : alive) {
      for (std::size_t place = 0; place < members.size(); ++place) {
        const bool is_dead = !runs(last, members[place]);
        if (!is_dead && std::ranges::count(alive, members[place]) == 0) continue;
        const auto is_right = [&](const World& world) {
          return (world.node_as<swim::Node>(observer)->members[place].status == swim::Status::dead) == is_dead;
        };
        if (std::ranges::any_of(samples.last(samples.size() / 2), is_right)) continue;
        return name_of(last, observer) + " takes " + name_of(last, members[place]) + (is_dead ? " for alive" : " for dead");
      }
    }
  }
  return {};
}

Defect replicas_are_equal(Samples samples) {
  for (const World& world : samples) {
    if (Defect defect = full_replicas_are_equal<protocols::crdt::Replica>(world)) return defect;
    if (Defect defect = full_replicas_are_equal<protocols::gossip::Node>(world)) return defect;
    if (Defect defect = rows_are_equal(world)) return defect;
  }
  return {};
}

Defect hints_are_delivered(const World& world) {
  for (const Group& members : groups_of<dynamo::Node>(world)) {
    const Group hosts = working(world, members);
    for (const NodeId id : hosts) {
      for (const auto& [hint, record] : world.node_as<dynamo::Node>(id)->hints) {
        if (std::ranges::count(hosts, hint.owner) > 0)
          return name_of(world, id) + " keeps a hint for " + name_of(world, hint.owner);
      }
    }
  }
  return {};
}

Breakers state_of_breakers(Samples samples) {
  using protocols::resilience::BreakerState;
  using protocols::services::Node;
  Breakers out = Breakers::closed;
  for (const Group& members : groups_of<Node>(samples.back())) {
    for (const NodeId id : members) {
      const auto is_closed = [&](const World& world) {
        return std::ranges::all_of(world.node_as<Node>(id)->dependencies, [](const auto& dependency) {
          return dependency.breaker.state == BreakerState::closed || dependency.breaker.state == BreakerState::disabled;
        });
      };
      const auto has_moved = [&](const World& world) {
        return !std::ranges::equal(world.node_as<Node>(id)->dependencies, samples.back().node_as<Node>(id)->dependencies,
                                   [](const auto& a, const auto& b) { return a.breaker.since == b.breaker.since; });
      };
      if (!runs(samples.back(), id) || std::ranges::all_of(samples, is_closed)) continue;
      if (std::ranges::none_of(samples, has_moved)) return Breakers::open_for_good;
      out = Breakers::flapping;
    }
  }
  return out;
}

}  // namespace tests::recovery
