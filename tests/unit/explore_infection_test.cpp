// The event in which a mutant acts, tested with a protocol whose mutants act at a known tick.
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/core/parse_json.hpp"
#include "sim/shrink/infection.hpp"
#include "tests/unit/catch.hpp"

namespace infection_test {

using namespace sim;  // NOLINT(google-build-using-namespace)

enum class Bug : std::uint8_t { none, miscounts, wavers, silent, hasty, harmless, misshapen, generous };
SIM_DESCRIBE_ENUM(Bug, none, miscounts, wavers, silent, hasty, harmless, misshapen, generous)

struct Settings {
  std::uint64_t unused = 0;
  SIM_DESCRIBE(Settings, unused)
};
struct Tick {
  SIM_DESCRIBE(Tick)
};
struct Sum {
  std::uint64_t value = 0;
  SIM_DESCRIBE(Sum, value)
};

/// Ticks every millisecond, and sends its sum to itself at tick 30. Its start is event 1, so tick n is event n + 1 until then.
struct Adder {
  Adder(const Settings&, Bug bug) : mutant(bug), shape(bug == Bug::misshapen ? 1 : 0) {}
  Bug mutant;
  std::uint64_t shape;
  std::uint64_t ticks = 0;
  std::uint64_t sum = 0;
  std::map<std::string, Sum> accounts{{"alice", {}}, {"bob", {}}};
  SIM_DESCRIBE(Adder, mutant, shape, ticks, sum, accounts)
  using Inbox = Accepts<Tick, Sum>;
  void start(Ctx& ctx) { ctx.set_timer(Tick{}, 1_ms); }
  void on(Ctx&, NodeId, const Sum&) {}
  void on(Ctx& ctx, const Tick&) {
    ++ticks;
    if (mutant == Bug::wavers && (ticks == 3 || ticks == 4)) sum = ticks == 3 ? 5 : 0;
    if ((mutant == Bug::miscounts || mutant == Bug::wavers) && ticks == 12) ++sum;
    if (mutant == Bug::generous && ticks == 12) ++accounts["bob"].value;
    if (ticks == 30 && mutant != Bug::silent) ctx.send(ctx.self(), Sum{sum + accounts["bob"].value});
    ctx.set_timer(Tick{}, mutant == Bug::hasty && ticks == 20 ? 1_us : 1_ms);
  }
};

std::optional<explore::Infection> infection_of(const std::string& mutant) {
  static const Registry registry = [] {
    check::Spec<Adder> spec("adder", "Adds");
    spec.config<Settings, Bug>({{"unused", "nothing"}});
    for (const char* name : {"miscounts", "wavers", "silent", "hasty", "harmless", "misshapen", "generous"})
      spec.mutant(name, "a bug", "none");
    Registry all;
    all.add(spec);
    return all;
  }();
  const std::string text =
      R"({"name":"a","duration":"50ms","systems":[{"protocol":"adder","nodes":1,"mutant":")" + mutant + "\"}]}";
  const Loaded loaded = load_scenario(*parse_json(text), registry);
  REQUIRE(loaded.scenario);
  return explore::first_infection({*loaded.scenario, 1, {}});
}

std::int64_t event_of(const std::optional<explore::Infection>& found) { return found ? *found->event.find("event")->integer() : 0; }

TEST_CASE("a mutant acts where the state goes wrong, and not where a message shows it", "[why]") {
  for (const std::string mutant : {"miscounts", "wavers"}) {
    INFO(mutant);
    const auto found = infection_of(mutant);
    REQUIRE(event_of(found) == 13);
    CHECK(found->state == std::vector<Difference>{{"/state/sum", Value(std::int64_t{1}), Value(std::int64_t{0})}});
    CHECK(found->done.empty());
    CHECK(found->left_undone.empty());
  }
}

TEST_CASE("the path of a difference names the key of a map", "[why]") {
  const auto found = infection_of("generous");
  REQUIRE(event_of(found) == 13);
  CHECK(found->state.at(0).path == "/state/accounts/bob/value");
}

TEST_CASE("a mutant acts by a message that it does not send, or by the length of a timer", "[why]") {
  const auto silent = infection_of("silent");
  REQUIRE(event_of(silent) == 31);
  CHECK(silent->done.empty());
  REQUIRE(silent->left_undone.size() == 1);
  CHECK(silent->left_undone[0].type == "Sum");
  CHECK(silent->state.empty());

  const auto hasty = infection_of("hasty");
  REQUIRE(event_of(hasty) == 21);
  CHECK(hasty->done.at(0).after == 1_us);
  CHECK(hasty->left_undone.at(0).after == 1_ms);
}

TEST_CASE("a mutant that only makes the node in another way acts at its start", "[why]") {
  const auto found = infection_of("misshapen");
  REQUIRE(event_of(found) == 1);
  CHECK(found->state.at(0).path == "/state/shape");
}

TEST_CASE("no infection is told without a mutant, of one that does nothing, or of a hidden one", "[why]") {
  CHECK_FALSE(infection_of(""));
  CHECK_FALSE(infection_of("harmless"));
  CHECK_FALSE(infection_of(hidden_mutant("miscounts")));
}

}  // namespace infection_test
