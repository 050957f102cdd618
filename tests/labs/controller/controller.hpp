// A controller that keeps the wanted number of pods. The messages belong to the API server: do not change them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/node/node.hpp"

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

struct Changed {  // from the API server: a pod has come or gone, or another number is wanted
  SIM_DESCRIBE(Changed)
};
struct List {  // to the API server, which answers with a State
  SIM_DESCRIBE(List)
};
struct State {
  std::uint64_t version = 0;  // it grows with each change
  std::uint64_t wanted = 0;
  std::vector<std::string> pods;
  SIM_DESCRIBE(State, version, wanted, pods)
};
// To the API server. It ignores these two unless `if_version` is its present version, or 0.
struct Create {
  std::uint64_t if_version = 0;
  SIM_DESCRIBE(Create, if_version)
};
struct Delete {
  std::string pod;
  std::uint64_t if_version = 0;
  SIM_DESCRIBE(Delete, pod, if_version)
};

struct Resync {  // timer
  SIM_DESCRIBE(Resync)
};

struct Controller {
  SIM_DESCRIBE(Controller)
  using Inbox = sim::Accepts<Changed, State, Resync>;

  static sim::NodeId api(const sim::Ctx& ctx) { return ctx.members("api").front(); }

  void start(sim::Ctx& ctx) { on(ctx, Resync{}); }
  void on(sim::Ctx& ctx, const Resync&) {
    ctx.send(api(ctx), List{});
    ctx.set_timer(Resync{}, 400_ms);
  }
  void on(sim::Ctx& ctx, sim::NodeId, const Changed&) { ctx.send(api(ctx), List{}); }
  void on(sim::Ctx& ctx, sim::NodeId, const State& state) {
    const std::uint64_t seen = state.version;
    if (state.pods.size() < state.wanted) ctx.send(api(ctx), Create{seen});
    if (state.pods.size() > state.wanted) ctx.send(api(ctx), Delete{state.pods.back(), seen});
  }
};
