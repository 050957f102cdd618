// eventually_always(), converges() and leads_to() against their definitions, on systems whose whole future follows from settings.
#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "sim/check/spec.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/random.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catch.hpp"

namespace {

using namespace sim;  // NOLINT(google-build-using-namespace)

constexpr Duration kBound = 2_s;
constexpr Time kQuiet = Time{} + 5_s;
constexpr Time kEnd = Time{} + 10_s;
constexpr Duration kBetweenRequests = 700_ms;

struct Switch {
  SIM_DESCRIBE(Switch)
};
struct LampConfig {
  Duration on_for = 1_s;
  Duration off_for = 1_s;
  Duration settles_after{};
  SIM_DESCRIBE(LampConfig, on_for, off_for, settles_after)
};

/// It blinks, and stays on when it is next switched on after `settles_after`, unless that is 0.
struct Lamp {
  Lamp() = default;
  explicit Lamp(const LampConfig& settings) : config(settings) {}

  LampConfig config;
  bool is_on = false;
  SIM_DESCRIBE(Lamp, config, is_on)

  using Inbox = Accepts<Switch>;
  void start(Ctx& ctx) const { ctx.set_timer(Switch{}, config.off_for); }
  void on(Ctx& ctx, const Switch& /*timer*/) {
    is_on = !is_on;
    const bool settles = is_on && config.settles_after > Duration{} && ctx.now() >= Time{} + config.settles_after;
    if (!settles) ctx.set_timer(Switch{}, is_on ? config.on_for : config.off_for);
  }
};

struct Ask {
  SIM_DESCRIBE(Ask)
};
struct Answer {
  std::uint32_t request = 0;
  SIM_DESCRIBE(Answer, request)
};
struct DeskConfig {
  Duration takes = 1_s;
  std::uint32_t odd_request = 0;
  Duration odd_takes{};
  SIM_DESCRIBE(DeskConfig, takes, odd_request, odd_takes)
};

/// It gets requests for ever. If `odd_takes` is 0, the odd one is never answered.
struct Desk {
  Desk() = default;
  explicit Desk(const DeskConfig& settings) : config(settings) {}

  DeskConfig config;
  std::uint32_t asked = 0;
  std::set<std::uint32_t> open;
  SIM_DESCRIBE(Desk, config, asked, open)

  using Inbox = Accepts<Ask, Answer>;
  static void start(Ctx& ctx) { ctx.set_timer(Ask{}, kBetweenRequests); }
  void on(Ctx& ctx, const Ask& /*timer*/) {
    open.insert(++asked);
    const Duration takes = asked == config.odd_request ? config.odd_takes : config.takes;
    if (takes > Duration{}) ctx.set_timer(Answer{asked}, takes);
    ctx.set_timer(Ask{}, kBetweenRequests);
  }
  void on(Ctx& /*ctx*/, const Answer& answer) { open.erase(answer.request); }
};

const Registry& registry() {
  static const Registry all = [] {
    const auto is_on = [](const check::Cluster<Lamp>& cluster, NodeId id) { return cluster.node(id).is_on; };
    check::Spec<Lamp> lamp("lamp", "Blinks");
    lamp.config<LampConfig>({{"on_for", "a time"}, {"off_for", "a time"}, {"settles_after", "a time"}});
    lamp.eventually("once", "it is on", is_on, kBound);
    lamp.eventually_always("exact", "it stays on", is_on, kBound);
    lamp.eventually_always("patient", "it stays on", is_on, check::patiently(kBound));
    lamp.converges("at-rest", "it stays on", is_on, check::usually(kBound));

    const auto requested = [](const check::Cluster<Desk>& cluster, NodeId id) { return cluster.node(id).open; };
    const auto is_answered = [](const check::Cluster<Desk>& cluster, std::uint32_t request) {
      return !cluster.node(cluster.members().front()).open.contains(request);
    };
    check::Spec<Desk> desk("desk", "Answers requests");
    desk.config<DeskConfig>({{"takes", "a time"}, {"odd_request", "a number"}, {"odd_takes", "a time"}});
    desk.leads_to("exact", "each request is answered", requested, is_answered, kBound);
    desk.leads_to("patient", "each request is answered", requested, is_answered, check::patiently(kBound));

    Registry out;
    out.add(lamp);
    out.add(desk);
    return out;
  }();
  return all;
}

ClaimReport judged(const std::string& protocol, const Value::Map& config, const std::string& claim) {
  const Value::Map system{{"protocol", protocol}, {"nodes", std::int64_t{1}}, {"config", config}};
  const Value document = Value::Map{
      {"name", "temporal"}, {"systems", Value::List{system}}, {"duration", "10s"}, {"checks", Value::List{protocol + "." + claim}}};
  const Loaded loaded = load_scenario(document, registry());
  REQUIRE(loaded.scenario);
  Run run(loaded.scenario.value(), 1);  // NOLINT(bugprone-unchecked-optional-access)
  run.finish();
  return run.report().claims.at(0);
}

ClaimStatus holds_if(bool holds) { return holds ? ClaimStatus::holds : ClaimStatus::violated; }

}  // namespace

TEST_CASE("a claim that must stay true holds exactly if its system settles, and in time if its bound is exact", "[run]") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    Rng rng(seed);
    const auto phase = [&] { return rng.below(3) == 0 ? 1_ms : rng.between(1_ms, 900_ms); };
    const LampConfig lamp{
        .on_for = phase() + 1_ns, .off_for = phase(), .settles_after = seed % 3 == 0 ? 0_s : rng.between(1_s, 14_s)};
    if (lamp.on_for + lamp.off_for < 20_ms) continue;  // too many events
    const bool settles = lamp.settles_after > Duration{};
    Time on_for_good = Time{} + lamp.off_for;
    while (on_for_good < Time{} + lamp.settles_after) on_for_good = on_for_good + lamp.on_for + lamp.off_for;

    const auto text = [](Duration time) { return std::to_string(time.ns) + "ns"; };
    const Value::Map config{
        {"on_for", text(lamp.on_for)}, {"off_for", text(lamp.off_for)}, {"settles_after", text(lamp.settles_after)}};
    INFO(Value(config).to_json());
    CHECK(judged("lamp", config, "exact").status == holds_if(settles && on_for_good <= kQuiet + kBound));
    const ClaimReport patient = judged("lamp", config, "patient");
    CHECK(patient.status == holds_if(settles));
    if (settles) CHECK((patient.took > Duration{}) == (on_for_good > kQuiet + kBound));
    CHECK(judged("lamp", config, "at-rest").status == holds_if(settles));
    CHECK(judged("lamp", config, "once").status == ClaimStatus::holds);
  }
}

TEST_CASE("each request leads to its answer, however many others do", "[run]") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    Rng rng(seed);
    const DeskConfig desk{.takes = rng.between(1_ms, 2200_ms),
                          .odd_request = static_cast<std::uint32_t>(1 + rng.below(20)),
                          .odd_takes = seed % 3 == 0 ? 0_s : rng.between(1_ms, 8_s)};
    bool is_lost = false;
    bool is_late = false;
    for (std::uint32_t request = 1; Time{} + kBetweenRequests * request <= kEnd; ++request) {
      const Time asked = Time{} + kBetweenRequests * request;
      const Duration takes = request == desk.odd_request ? desk.odd_takes : desk.takes;
      is_lost = is_lost || takes == Duration{};
      is_late = is_late || asked + takes > std::max(asked, kQuiet) + kBound;
    }

    const Value::Map config{{"takes", std::to_string(desk.takes.ns) + "ns"},
                            {"odd_request", std::int64_t{desk.odd_request}},
                            {"odd_takes", std::to_string(desk.odd_takes.ns) + "ns"}};
    INFO(Value(config).to_json());
    CHECK(judged("desk", config, "exact").status == holds_if(!is_lost && !is_late));
    const ClaimReport patient = judged("desk", config, "patient");
    CHECK(patient.status == holds_if(!is_lost));
    if (!is_lost) CHECK((patient.took > Duration{}) == is_late);
  }
}
