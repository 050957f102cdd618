// The journal: one node with a disk, which stands for a database. It has the events of all entities, and the table of shards.
#pragma once

#include <map>
#include <vector>

#include "protocols/compute/actors/messages.hpp"

namespace protocols::actors {

struct JournalConfig {
  SIM_DESCRIBE(JournalConfig)
  std::string wrong(std::size_t nodes) const { return nodes > 1 ? "a journal has one node" : ""; }
};

struct History {
  std::uint64_t length = 0;
  Behaviour snapshot;
  std::vector<Payload> events;  ///< after the snapshot
  NodeId writer{};              ///< of the last append, so that a repeated one is accepted again
  std::uint64_t ticket = 0;
  SIM_DESCRIBE(History, length, snapshot, events, writer, ticket)
};

struct Journal {
  std::map<Ref, History> histories;
  Table table;
  SIM_DESCRIBE(Journal, histories, table)
  using Inbox = sim::Accepts<Append, Recover, Swap>;

  explicit Journal(const JournalConfig&) {}
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const Append& append);
  void on(sim::Ctx& ctx, NodeId from, const Recover& recover);
  void on(sim::Ctx& ctx, NodeId from, const Swap& swap);
  void add(const Append& append);
};

}  // namespace protocols::actors
