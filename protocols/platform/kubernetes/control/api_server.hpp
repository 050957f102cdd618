// A node of the control plane of Kubernetes: an API server on a replicated log, and, where the log leads, the controllers and the
// scheduler (controllers.hpp).
//
// The idea. Nobody tells anybody what to do. Users write what they want into one store, kubelets write what there is, and each
// controller takes one step from the one towards the other. It looks at the objects, never at the event that woke it, so an event
// may be lost, repeated or merged with others, and a new leader needs only the store.
//
//   a client     Submit -> any API server -> the log's leader -> every Store -> Events to those who watch
//
// Why a watcher misses nothing. Each write has the next revision. A watcher names the last that it has seen, and gets all after it,
// or TooOld, and then a list. A watch begins only when its own batch has come through the log, so no list is older than the moment
// at which it was asked for. The same batches show a client that its server is cut off: they are no longer acknowledged.
//
// Deliberately left out: authorisation, admission beyond priorities, quotas, custom resources, paging, and rate limits.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "protocols/platform/kubernetes/control/controllers.hpp"

namespace protocols::kubernetes {

/// Timer: the lease of the last leader's controllers has run out.
struct TakeOver {
  SIM_DESCRIBE(TakeOver)
};

/// The connection of one client.
struct Stream {
  Connection connection;
  Watch watch;
  bool open = false;  ///< it has got all up to now
  SIM_DESCRIBE(Stream, connection, watch, open)
};

struct ApiServer {
  explicit ApiServer(const Config& settings, Mutant bug = Mutant::none);

  log::Handle log;
  std::uint64_t applied = 0;
  Store store;
  std::vector<Change> history;  ///< the latest changes that somebody may watch
  std::uint64_t forgotten = 0;  ///< those up to this revision are not in it
  std::uint64_t routed = 0;     ///< no Service, endpoint or rule has changed after this revision
  std::map<NodeId, Stream> streams;
  std::map<std::string, NodeId> kubelets;  ///< the clients that watch pods, by node
  std::set<NodeId> proxies;                ///< those that watch Services
  std::vector<Batch> held;                 ///< until there is a leader
  std::optional<Controllers> controllers;
  Frozen<Facts> facts;
  Frozen<Config> config;
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(ApiServer, log, applied, store, history, forgotten, routed, streams, kubelets, proxies, held, controllers, facts,
               config, mutant)

  using Inbox =
      sim::Accepts<log::Committed, Submit, Batch, NextRound, Resync, Samples, log::Leadership, log::SnapshotWanted, log::Snapshot,
                   TakeOver, sim::tcp::Connected, sim::tcp::Disconnected, AskCapacity, DrainNode, MachineGone, mesh::Discover>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const Submit& submit);
  void on(sim::Ctx& ctx, NodeId from, const Batch& batch);
  void on(sim::Ctx&, NodeId, const sim::tcp::Connected&) {}
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Disconnected& news);

  void on(sim::Ctx& ctx, NodeId from, const log::Committed& next);
  void on(sim::Ctx& ctx, NodeId from, const log::Leadership& news);
  void on(sim::Ctx& ctx, NodeId from, const log::SnapshotWanted&);
  void on(sim::Ctx& ctx, NodeId from, const log::Snapshot& snapshot);

  void on(sim::Ctx& ctx, const TakeOver&);
  void on(sim::Ctx& ctx, const NextRound&);
  void on(sim::Ctx& ctx, const Resync& timer);
  void on(sim::Ctx& ctx, NodeId from, const Samples& samples);
  void on(sim::Ctx& ctx, NodeId from, const AskCapacity&);
  void on(sim::Ctx& ctx, NodeId from, const DrainNode& wish);
  void on(sim::Ctx& ctx, NodeId from, const MachineGone& news);
  void on(sim::Ctx& ctx, NodeId from, const mesh::Discover& known) const;

 private:
  using Outbox = std::map<NodeId, Events>;

  void submit(sim::Ctx& ctx, Batch batch);
  void apply(sim::Ctx& ctx, const Batch& batch, Outbox& outbox);
  void publish(const Change& change, Outbox& outbox);
  void acknowledge(sim::Ctx& ctx, const Origin& origin, Outbox& outbox);
  bool watches(const Watch& watch, const Ref& object) const;
  Events list(const Watch& watch) const;
  void forget(NodeId client);
};

}  // namespace protocols::kubernetes
