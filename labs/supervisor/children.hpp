// The plan, and the children that your supervisor looks after. Read it, but change only supervisor.hpp.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "sim/node/node.hpp"

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

// When a child must be started again: always, only after a failure, or never.
enum class Kind : std::uint8_t { permanent, transient, temporary };

enum class Strategy : std::uint8_t { one_for_one, rest_for_one };
SIM_DESCRIBE_ENUM(Strategy, one_for_one, rest_for_one)

// The settings of the scenario. Children are known by their numbers: the oldest is 0.
struct Plan {
  std::vector<std::string> children;
  std::vector<std::string> transient;
  std::vector<std::string> temporary;
  Strategy strategy = Strategy::one_for_one;
  std::uint32_t intensity = 100;
  sim::Duration period = 5_s;
  std::vector<std::string> fragile;
  sim::Duration lifetime = 2_s;
  SIM_DESCRIBE(Plan, children, transient, temporary, strategy, intensity, period, fragile, lifetime)

  bool among(const std::vector<std::string>& names, std::size_t child) const {
    return std::find(names.begin(), names.end(), children.at(child)) != names.end();
  }
  Kind kind(std::size_t child) const {
    return among(transient, child) ? Kind::transient : among(temporary, child) ? Kind::temporary : Kind::permanent;
  }
};

struct End {  // timer
  std::int32_t code = 0;
  SIM_DESCRIBE(End, code)
};

// A fragile child ends by itself after one to one and a half lifetimes: with code 1 it has failed, with code 0 its work is done.
struct Child {
  sim::Duration lifetime{};  // 0: it is not fragile
  bool asked = false;        // to stop
  bool failed = false;
  SIM_DESCRIBE(Child, lifetime, asked, failed)
  using Inbox = sim::Accepts<End, sim::Stopping>;

  void start(sim::Ctx& ctx) const {
    if (lifetime == 0_s || ctx.now() > sim::Time{} + 12_s) return;
    const sim::Duration after = ctx.jitter(lifetime, lifetime + lifetime / 2);
    ctx.set_timer(End{ctx.choose("done", 3) == 0 ? 0 : 1}, after);
  }
  void on(sim::Ctx& ctx, const End& end) {
    failed = end.code != 0;
    ctx.exit(end.code);
  }
  // It needs some time to tidy up.
  void on(sim::Ctx& ctx, sim::NodeId, const sim::Stopping&) {
    asked = true;
    ctx.set_timer(End{0}, ctx.jitter(20_ms, 300_ms));
  }
};

struct Started {
  std::size_t child = 0;
  sim::NodeId process{};
  SIM_DESCRIBE(Started, child, process)
};
struct GaveUp {
  SIM_DESCRIBE(GaveUp)
};

// Starts a process for that child, and returns its address. When it ends, you get a sim::Exited from this address.
inline sim::NodeId start_child(sim::Ctx& ctx, const Plan& plan, std::size_t child) {
  const sim::NodeId process =
      ctx.spawn(Child{plan.among(plan.fragile, child) ? plan.lifetime : 0_s}, {.group = plan.children[child]});
  ctx.tell(Started{child, process});
  return process;
}

// Asks a child to stop, and kills it after a second. It still runs until its sim::Exited arrives.
inline void stop_child(sim::Ctx& ctx, sim::NodeId process) { ctx.stop(process, 1_s); }

// Tells the supervisor's own supervisor that this one cannot help.
inline void give_up(sim::Ctx& ctx) {
  ctx.note("gives up");
  ctx.tell(GaveUp{});
}
