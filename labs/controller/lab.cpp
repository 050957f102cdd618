// The API server, and what its owners expect of a controller. Read it, but change only controller.hpp.
#include <algorithm>

#include "controller.hpp"
#include "sim/check/spec.hpp"
#include "sim/cli/cli.hpp"

struct Surprise {  // timer: a pod dies, or the owners want another number
  SIM_DESCRIBE(Surprise)
};
struct Look {  // timer
  SIM_DESCRIBE(Look)
};

struct Api {
  static constexpr sim::Duration kLastSurprise = 8_s;
  State state{.version = 1, .wanted = 3, .pods = {}};
  sim::Time surprised{};
  sim::Time changed{};
  std::uint64_t lists = 0;  // since the last change
  SIM_DESCRIBE(Api, state, surprised, changed, lists)
  using Inbox = sim::Accepts<List, Create, Delete, Surprise, Look>;

  void start(sim::Ctx& ctx) {
    ctx.set_timer(Surprise{}, 1_s);
    on(ctx, Look{});
  }
  void on(sim::Ctx& ctx, const Surprise&) {
    if (state.pods.empty() || ctx.choose("surprise", 2) == 0) {
      state.wanted = ctx.choose("wanted", 7);
    } else {
      state.pods.erase(state.pods.begin());
    }
    surprised = ctx.now();
    announce(ctx);
    if (ctx.now() < sim::Time{} + kLastSurprise) ctx.set_timer(Surprise{}, ctx.jitter(500_ms, 1_s));
  }
  void on(sim::Ctx& ctx, const Look&) {
    ctx.expect("reacts-at-once", state.pods.size() == state.wanted || ctx.now() - surprised <= 200_ms, [&] { return situation(); });
    ctx.set_timer(Look{}, 100_ms);
  }
  void on(sim::Ctx& ctx, sim::NodeId from, const List&) {
    const auto seconds = static_cast<std::uint64_t>((ctx.now() - changed).ns / sim::Duration(1_s).ns);
    ctx.expect("asks-rarely", ++lists <= 60 + 10 * seconds, [&] { return "it has asked " + std::to_string(lists) + " times since the last change"; });
    ctx.send(from, state);
  }
  void on(sim::Ctx& ctx, sim::NodeId, const Create& create) {
    if (create.if_version != 0 && create.if_version != state.version) return;
    ctx.expect("no-wrong-step", state.pods.size() < state.wanted, [&] { return "a pod is created, though " + situation(); });
    state.pods.push_back("pod-" + std::to_string(state.version));
    announce(ctx);
  }
  void on(sim::Ctx& ctx, sim::NodeId, const Delete& remove) {
    const auto pod = std::find(state.pods.begin(), state.pods.end(), remove.pod);
    if (pod == state.pods.end() || (remove.if_version != 0 && remove.if_version != state.version)) return;
    ctx.expect("no-wrong-step", state.pods.size() > state.wanted, [&] { return remove.pod + " is deleted, though " + situation(); });
    state.pods.erase(pod);
    announce(ctx);
  }

  void announce(sim::Ctx& ctx) {
    ++state.version;
    changed = ctx.now();
    lists = 0;
    for (const sim::NodeId id : ctx.members("controller")) ctx.send(id, Changed{});
  }
  std::string situation() const { return "there are " + std::to_string(state.pods.size()) + " pods, and " + std::to_string(state.wanted) + " are wanted"; }
};

sim::check::Violation converges(const sim::check::Cluster<Api>& cluster, sim::NodeId) {
  const Api& api = cluster.node(cluster.members().front());
  if (api.state.pods.size() == api.state.wanted) return {};
  return api.situation();
}

int main(int argc, char** argv) {
  sim::check::Spec<Api> api("api", "keeps the pods, and how many are wanted");
  api.conformance("reacts-at-once", "the number of pods is right again within 200 ms");
  api.conformance("no-wrong-step", "no pod is created if there are enough, and none is deleted that is needed");
  api.conformance("asks-rarely", "while nothing changes, the controllers ask at most ten times a second");
  api.eventually("converges", "in the end there are as many pods as are wanted", converges, 15_s);
  sim::Registry registry;
  registry.add(api);
  registry.add(sim::check::Spec<Controller>("controller", "creates and deletes pods"));
  return sim::cli::run(argc, argv, registry);
}
