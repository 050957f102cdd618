// A protocol whose messages answer messages: a storm, or traffic that is only large, as its settings say.
#pragma once

#include <cstdint>

#include "sim/check/spec.hpp"

namespace cave {

using namespace sim;  // NOLINT(google-build-using-namespace)

struct Echo {
  std::uint32_t hops = 0;
  SIM_DESCRIBE(Echo, hops)
};
struct Shout {
  SIM_DESCRIBE(Shout)
};

/// An Echo that waits in a timer.
struct Linger {
  std::uint64_t number = 0;
  SIM_DESCRIBE(Linger, number)
};

struct Acoustics {
  Duration from = 1_s;
  Duration every{};
  std::uint32_t shouts = 1;
  std::uint32_t burst = 1;
  std::uint32_t percent = 100;
  std::uint32_t hops = 0;
  bool rounds = false;
  bool lingers = false;
  SIM_DESCRIBE(Acoustics, from, every, shouts, burst, percent, hops, rounds, lingers)
};

/// A branching process: each Echo is answered by `percent` / 100 others, on average.
struct Cave {
  Cave() = default;
  explicit Cave(const Acoustics& given) : config(given) {}

  Acoustics config;
  std::uint32_t shouted = 0;
  std::uint64_t heard = 0;
  SIM_DESCRIBE(Cave, config, shouted, heard)
  using Inbox = Accepts<Echo, Shout, Linger>;

  void start(Ctx& ctx) {
    if (config.rounds || ctx.self() == ctx.peers().front()) ctx.set_timer(Shout{}, config.from);
  }
  void on(Ctx& ctx, const Shout&) {
    if (config.rounds) return ctx.broadcast(Echo{});
    for (std::uint32_t i = 0; i < config.burst; ++i) ctx.send(other(ctx), Echo{});
    if (++shouted != config.shouts) ctx.set_timer(Shout{}, config.every);
  }
  void on(Ctx& ctx, NodeId, const Echo& echo) {
    if (config.rounds) {
      if (++heard % (ctx.peers().size() - 1) == 0) ctx.broadcast(Echo{});
      return;
    }
    if (config.lingers) return ctx.set_timer(Linger{++heard}, ctx.jitter(1_ms, 5_ms));
    answer(ctx, echo);
  }
  void on(Ctx& ctx, const Linger&) const { answer(ctx, Echo{}); }
  void answer(Ctx& ctx, const Echo& echo) const {
    if (echo.hops + 1 == config.hops) return;
    const std::uint32_t answers = config.percent / 100 + (ctx.choose("answer", 100) < config.percent % 100 ? 1 : 0);
    for (std::uint32_t i = 0; i < answers; ++i) ctx.send(other(ctx), Echo{echo.hops + 1});
  }
  static NodeId other(Ctx& ctx) {
    const std::size_t nodes = ctx.peers().size();
    return ctx.peers()[(index(ctx.self()) + 1 + ctx.choose("other", nodes - 1)) % nodes];
  }
};

inline check::Spec<Cave> spec() {
  check::Spec<Cave> spec("cave", "messages that answer messages");
  spec.config<Acoustics>({{"from", "the first shout"},
                          {"every", "between two shouts"},
                          {"shouts", "how many; 0: no end"},
                          {"burst", "echoes of one shout"},
                          {"percent", "answers to a hundred echoes"},
                          {"hops", "after which an echo dies; 0: never"},
                          {"rounds", "instead, all write to all when they have heard all"},
                          {"lingers", "an echo is answered after a timer"}});
  spec.always("is-there", "nothing", [](const check::Cluster<Cave>&, NodeId) { return check::Violation(); });
  return spec;
}

}  // namespace cave
