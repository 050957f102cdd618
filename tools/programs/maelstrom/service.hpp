// Service: the stores that Maelstrom offers to nodes. The name of the node says which one it is.
//
//   lin-kv   linearizable: one map
//   seq-kv   sequentially consistent: a request that changes nothing may see any of the last 32 states, but none before the one
//            that its sender saw last
//   lww-kv   two replicas that take requests independently. Now and then they merge a key, and the greater timestamp wins
//   lin-tso  a counter
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/node/node.hpp"
#include "tools/programs/maelstrom/messages.hpp"

namespace sim::maelstrom {

inline constexpr std::array<std::string_view, 4> kServices{"lin-kv", "seq-kv", "lww-kv", "lin-tso"};

struct ServiceConfig {
  bool lww_creates = false;
  SIM_DESCRIBE(ServiceConfig, lww_creates)
};

struct Service {
  Service() = default;
  explicit Service(const ServiceConfig& config) : lww_creates(config.lww_creates) {}

  /// Keys and values are JSON.
  struct Version {
    std::string value;
    std::uint64_t stamp = 0;
    SIM_DESCRIBE(Version, value, stamp)
  };
  struct Replica {
    std::map<std::string, Version> keys;
    std::uint64_t clock = 0;  ///< a Lamport clock; with one replica, the number of its changes
    SIM_DESCRIBE(Replica, keys, clock)
  };
  struct Undo {
    std::string key;
    std::optional<std::string> before;
    SIM_DESCRIBE(Undo, key, before)
  };

  std::array<Replica, 2> replicas;
  std::vector<Undo> undo;                     ///< seq-kv: of the last changes, the oldest first
  std::map<std::string, std::uint64_t> seen;  ///< seq-kv: by sender, the number of changes in the state that it saw last
  bool lww_creates = false;
  SIM_DESCRIBE(Service, replicas, undo, seen, lww_creates)
  using Inbox = Accepts<Message>;

  void start(Ctx& ctx);
  void on(Ctx& ctx, NodeId from, const Message& request);
};

}  // namespace sim::maelstrom
