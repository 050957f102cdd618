// A library that breaks one rule of sim::Replayed at a chosen tick, for tests/cli/replayed.sh.
#include <atomic>

#include "sim/check/spec.hpp"
#include "sim/modules/module.hpp"
#include "sim/script/replayed.hpp"

namespace {

using namespace sim::literals;

enum class Flaw : std::uint8_t { none, state, timer, disk, spawn };
SIM_DESCRIBE_ENUM(Flaw, none, state, timer, disk, spawn)

struct Config {
  Flaw flaw{};
  std::uint64_t tick = 3;
  SIM_DESCRIBE(Config, flaw, tick)
};
struct Tick {
  SIM_DESCRIBE(Tick)
};
struct Noise {
  std::uint64_t value = 0;
  SIM_DESCRIBE(Noise, value)
};

class Library {
 public:
  explicit Library(const Config& config) : config_(config) {}
  Library(const Library&) = delete;

  using Inbox = sim::Accepts<Tick>;
  void start(sim::Ctx& ctx) { ctx.set_timer(Tick{}, 100_ms); }
  void on(sim::Ctx& ctx, const Tick&) {
    ctx.set_timer(Tick{}, 100_ms);
    ++ticks_;
    if (ticks_ != config_.tick) return;
    static std::atomic<std::uint32_t> global;
    const std::uint32_t noise = ++global;
    ctx.expect("tick-is-not-reached", false);
    if (config_.flaw == Flaw::state) shown_.value = noise;
    if (config_.flaw == Flaw::timer) ctx.set_timer(Tick{}, sim::Duration{noise});
    if (config_.flaw == Flaw::disk) ctx.save(Noise{noise});
    if (config_.flaw == Flaw::spawn) ctx.spawn("unruly", "");
  }
  Noise state() const { return shown_; }

 private:
  Config config_;
  std::uint64_t ticks_ = 0;
  Noise shown_;
};

using Node = sim::Replayed<Library, Config>;
using Cluster = sim::check::Cluster<Node>;

sim::check::Violation no_noise(const Cluster& cluster, sim::NodeId id) {
  if (cluster.node(id).state().value == 0 && cluster.saved<Noise>(id).value == 0) return {};
  return "a claim has seen a step that does not repeat";
}

bool never(const Cluster&, sim::NodeId) { return false; }

}  // namespace

FAULTLINE_MODULE(catalog) {
  sim::check::Spec<Node> spec("unruly", "depends on a global variable");
  spec.config<Config>({{"flaw", "what depends on it"}, {"tick", "when"}})
      .conformance("tick-is-not-reached", "fails in the step that has the flaw")
      .always("no-noise", "neither the state nor the disk shows the global variable", &no_noise)
      .eventually("never", "makes a copy of the run go on after its end", &never, sim::check::usually(5_s));
  catalog.add(spec);
}
