// A bug that needs one timer and many steps, for tests/cli/explore_smaller.sh. Each further timer only multiplies the states.
#include "sim/check/spec.hpp"
#include "sim/modules/module.hpp"

namespace {

struct Begin {
  SIM_DESCRIBE(Begin)
};
struct Count {
  std::uint32_t left = 0;
  SIM_DESCRIBE(Count, left)
};

struct Countdown {
  SIM_DESCRIBE(Countdown)

  using Inbox = sim::Accepts<Begin, Count>;
  void start(sim::Ctx& ctx) { ctx.set_timer(Begin{}, {}); }
  void on(sim::Ctx& ctx, const Begin&) { ctx.send(ctx.self(), Count{50}); }
  void on(sim::Ctx& ctx, sim::NodeId, const Count& count) {
    ctx.expect("above-zero", count.left > 0);
    if (count.left > 0) ctx.send(ctx.self(), Count{count.left - 1});
  }
};

}  // namespace

FAULTLINE_MODULE(catalog) {
  sim::check::Spec<Countdown> spec("countdown", "counts down by messages to itself");
  spec.conformance("above-zero", "no count ends");
  catalog.add(spec);
}
