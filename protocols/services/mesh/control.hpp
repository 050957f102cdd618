// The control plane of a mesh. It turns its settings into resources, pushes them to each sidecar, and signs certificates.
//
// It keeps nothing on its disk: a version is a digest of the resources, so every replica and every restart arrives at the same one.
// A scenario changes the mesh by an `upgrade` of this system with other settings. With a `source`, clusters, endpoints and routes
// come from there. Until that has answered it pushes nothing, since an empty configuration would stop all traffic.
//
// Make before break. A sidecar gets one kind of resource at a time, and the next only after it has acknowledged that: clusters,
// their endpoints, the listener, routes, and last the removal of clusters. So no route ever names a cluster that is missing. After
// a NACK the old routes and clusters stay, and endpoints and the listener still follow.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>

#include "protocols/services/mesh/bugs.hpp"
#include "protocols/services/mesh/config.hpp"
#include "sim/node/node.hpp"

namespace protocols::mesh {

/// Timer: look for new endpoints.
struct Refresh {
  SIM_DESCRIBE(Refresh)
};

/// A sidecar, and how far it has come.
struct Stream {
  Connection connection;
  std::string identity;
  std::uint32_t version = 0;  ///< that is being pushed, or was
  std::uint32_t step = 0;     ///< the place of the next kind in the order
  std::uint64_t nonce = 0;    ///< of the push that has no answer yet; 0: none
  bool rejected = false;
  SIM_DESCRIBE(Stream, connection, identity, version, step, nonce, rejected)
};

struct Control {
  explicit Control(ControlConfig settings, Mutant bug = Mutant::none) : config(std::move(settings)), mutant(bug) {}

  std::uint64_t revision = 0;                  ///< of its source
  std::uint32_t version = 0;                   ///< 0: it has nothing to push yet
  std::array<sim::Payload, kKinds> resources;  ///< by Kind
  std::map<NodeId, Stream> streams;
  std::uint64_t nonces = 0;
  ControlConfig config;
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Control, revision, version, resources, streams, nonces, config, mutant)

  using Inbox = sim::Accepts<Subscribe, Ack, Ping, Sign, Declared, sim::tcp::Disconnected, Refresh>;
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const Subscribe& subscribe);
  void on(sim::Ctx& ctx, NodeId from, const Ack& ack);
  void on(sim::Ctx& ctx, NodeId from, const Ping& ping);
  void on(sim::Ctx& ctx, NodeId from, const Sign&);
  void on(sim::Ctx& ctx, NodeId from, const Declared& declared);
  void on(sim::Ctx& ctx, NodeId from, const sim::tcp::Disconnected& news);
  void on(sim::Ctx& ctx, const Refresh& timer);

 private:
  sim::Payload& resource(Kind kind) { return resources[static_cast<std::size_t>(kind)]; }
  void set_routes(sim::Ctx& ctx, const std::map<std::string, balancer::Config>& settings, const Routes& routes);
  void publish(sim::Ctx& ctx, Endpoints endpoints);
  void push_next(sim::Ctx& ctx, Stream& stream);
};

}  // namespace protocols::mesh
