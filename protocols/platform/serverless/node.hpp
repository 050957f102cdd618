// A serverless platform: it starts instances of a function when requests come, and stops them when none do.
//
// The idea. Nobody pays for an idle machine, and in return some requests wait for an instance to start. Lambda decides for each
// request: it takes an idle instance or starts one, and keeps that for a while. Knative decides for each function: an autoscaler
// follows the load, and an activator holds the requests that find no pod.
//
// Why it is safe. An instance is given out only while it has room. The activator is in the path before the last pod stops, and
// until the first is ready. An event is forgotten only after a worker has reported its end.
//
// Left out. Instances do not compete for cores or memory. The front end is one process, where the real ones are replicated.
#pragma once

#include "protocols/platform/serverless/front.hpp"
#include "protocols/platform/serverless/worker.hpp"

namespace protocols::serverless {

/// The first node of a system is its front end, and the others are workers.
struct Node {
  explicit Node(const Config& config, Mutant mutant = Mutant::none)
      : front{.mutant = mutant}, worker{.has_proxies = config.knative(), .mutant = mutant} {
    front.plan.write().read(config);
  }

  bool leads = false;
  Front front;
  Worker worker;
  SIM_DESCRIBE(Node, leads, front, worker)

  using Inbox = sim::Accepts<Invoke, Run, Done, Returns, Alive, Beat, Tick, Start, Initialized, Started, Stop, Expire, Attempt,
                             Hello, Inventory, sim::tcp::Disconnected, Poll, queue::Answer, broker::Answer, broker::AskAgain>;
  void start(sim::Ctx& ctx) {
    leads = ctx.peers().front() == ctx.self();
    if (leads) front.start(ctx);
  }
  void on(sim::Ctx& ctx, sim::NodeId, const sim::tcp::Disconnected& m) { leads ? front.on(ctx, m) : worker.on(ctx, m); }

  void on(sim::Ctx& ctx, sim::NodeId from, const Invoke& m) {
    if (leads) front.on(ctx, from, m);
  }
  void on(sim::Ctx& ctx, sim::NodeId from, const Inventory& m) { front.on(ctx, from, m); }
  void on(sim::Ctx& ctx, sim::NodeId from, const Alive& m) { front.on(ctx, from, m); }
  void on(sim::Ctx& ctx, sim::NodeId, const Started& m) { front.on(ctx, m); }
  void on(sim::Ctx& ctx, sim::NodeId, const Done& m) { front.on(ctx, m); }
  void on(sim::Ctx& ctx, sim::NodeId from, const queue::Answer& m) { front.on(ctx, from, m); }
  void on(sim::Ctx& ctx, sim::NodeId from, const broker::Answer& m) { front.on(ctx, from, m); }
  void on(sim::Ctx& ctx, const Tick& t) { front.on(ctx, t); }
  void on(sim::Ctx& ctx, const Expire& t) { front.on(ctx, t); }
  void on(sim::Ctx& ctx, const Attempt& t) { front.on(ctx, t); }
  void on(sim::Ctx& ctx, const Poll& t) { front.on(ctx, t); }
  void on(sim::Ctx& ctx, const broker::AskAgain& t) { front.on(ctx, t); }

  void on(sim::Ctx& ctx, sim::NodeId, const Hello& m) { worker.on(ctx, m); }
  void on(sim::Ctx& ctx, sim::NodeId, const Start& m) { worker.on(ctx, m); }
  void on(sim::Ctx& ctx, sim::NodeId, const Run& m) { worker.on(ctx, m); }
  void on(sim::Ctx& ctx, sim::NodeId, const Stop& m) { worker.on(ctx, m); }
  void on(sim::Ctx& ctx, const Initialized& t) { worker.on(ctx, t); }
  void on(sim::Ctx& ctx, const Returns& t) { worker.on(ctx, t); }
  void on(sim::Ctx& ctx, const Beat& t) { worker.on(ctx, t); }
};

}  // namespace protocols::serverless
