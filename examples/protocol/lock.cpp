// A protocol as a module for `simulate --load`: a lock server and its members. It has a bug that needs a duplicated message.
// docs/start/first-protocol.md explains this code.
#include <string>

#include "sim/check/spec.hpp"
#include "sim/modules/module.hpp"

namespace {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

// Messages
struct Ask {
  SIM_DESCRIBE(Ask)
};
struct Grant {
  SIM_DESCRIBE(Grant)
};
struct GiveBack {
  SIM_DESCRIBE(GiveBack)
};

// Timers
struct Try {
  SIM_DESCRIBE(Try)
};
struct Done {
  SIM_DESCRIBE(Done)
};

/// The first node is the server. The others ask for the lock, work for 50 ms, and give it back.
struct Member {
  bool taken = false;  ///< the server: some member has the lock
  bool holds = false;  ///< a member: I have the lock
  SIM_DESCRIBE(Member, taken, holds)
  using Inbox = sim::Accepts<Ask, Grant, GiveBack, Try, Done>;

  static sim::NodeId server(const sim::Ctx& ctx) { return ctx.peers().front(); }

  static void start(sim::Ctx& ctx) {
    if (ctx.self() != server(ctx)) ctx.set_timer(Try{}, ctx.jitter(0_ms, 20_ms));
  }
  void on(sim::Ctx& ctx, const Try&) const {
    if (!holds) ctx.send(server(ctx), Ask{});
    ctx.set_timer(Try{}, ctx.jitter(10_ms, 30_ms));
  }
  void on(sim::Ctx& ctx, sim::NodeId from, const Ask&) {
    if (taken) return;
    taken = true;
    ctx.send(from, Grant{});
  }
  void on(sim::Ctx& ctx, sim::NodeId, const Grant&) {
    holds = true;
    ctx.set_timer(Done{}, 50_ms);
  }
  void on(sim::Ctx& ctx, const Done&) {
    holds = false;
    ctx.send(server(ctx), GiveBack{});
  }
  void on(sim::Ctx&, sim::NodeId, const GiveBack&) { taken = false; }
};

sim::check::Violation one_holder(const sim::check::Cluster<Member>& cluster, sim::NodeId) {
  std::string holder;
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id) || !cluster.node(id).holds) continue;
    if (!holder.empty()) return holder + " and " + cluster.name(id) + " both hold the lock";
    holder = cluster.name(id);
  }
  return {};
}

}  // namespace

FAULTLINE_MODULE(catalog) {
  sim::check::Spec<Member> lock("lock", "a server that grants a lock to one member at a time");
  lock.always("one-holder", "no two members hold the lock", one_holder);
  catalog.add(lock);
}
