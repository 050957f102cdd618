// Whatever a sweep finds within the bounds, a search finds too, or it does not call the claim checked.
//
// The protocols are random, and the oracle is the engine in its ordinary mode, with time. The claim notes every pair of values that
// it sees. So one sweep and one search compare all claims of the form "this pair never occurs".
#include <map>

#include "tests/unit/states_bench.hpp"

namespace {

using namespace sim::literals;
using sim::Ctx;
using sim::NodeId;
using states_tests::Trial;

namespace left {
struct Note {
  std::uint64_t bit = 0;
  SIM_DESCRIBE(Note, bit)
};
}  // namespace left
namespace right {
struct Note {
  std::uint64_t bit = 0;
  SIM_DESCRIBE(Note, bit)
};
}  // namespace right
template <int N>
struct Phase {
  SIM_DESCRIBE(Phase)
};
struct Parcel {
  sim::Payload inside;
  SIM_DESCRIBE(Parcel, inside)
};

/// Which Note a payload is, from 1.
std::uint64_t side_of(const sim::Payload& note) {
  if (!note) return 0;
  return note.as<left::Note>() != nullptr ? 1 : 2;
}

/// `table` decides what each input makes of each value. A node reacts twice in one life.
struct Tangle {
  struct Config {
    std::uint64_t table = 0;
    bool clocks = false;
    SIM_DESCRIBE(Config, table, clocks)
  };
  explicit Tangle(const Config& c) : config(c) {}
  Config config;
  std::uint64_t value = 0;
  std::uint64_t reactions = 0;
  sim::Payload kept;
  SIM_DESCRIBE(Tangle, config, value, reactions, kept)

  static constexpr std::uint64_t kValues = 1000;

  using Inbox = sim::Accepts<left::Note, right::Note, Parcel, Phase<1>, Phase<2>>;
  void start(Ctx& ctx) {
    sim::Digest disk(index(ctx.self()));
    disk.add(ctx.saved<left::Note>().bit, ctx.saved<right::Note>().bit);
    const auto log = ctx.log<sim::Payload>("log");
    for (std::uint64_t i = log.first(); i <= log.last(); ++i) disk.add(side_of(log.at(i)));
    disk.add(ctx.disk().read("file", 0, 1024));
    value = disk.value() % kValues;
    ctx.set_timer(Phase<1>{}, ctx.jitter(1_ms, 60_ms));
    if (index(ctx.self()) == 0) ctx.set_timer(Phase<2>{}, ctx.jitter(1_ms, 60_ms));
  }
  void on(Ctx& ctx, const Phase<1>&) { react(ctx, 1); }
  void on(Ctx& ctx, const Phase<2>&) { react(ctx, 2); }
  void on(Ctx& ctx, NodeId, const left::Note&) { react(ctx, 3); }
  void on(Ctx& ctx, NodeId, const right::Note&) { react(ctx, 4); }
  void on(Ctx& ctx, NodeId, const Parcel& parcel) { react(ctx, 4 + side_of(parcel.inside)); }

  void react(Ctx& ctx, std::uint64_t input) {
    if (reactions == 2) return;
    ++reactions;
    sim::Rng rng(sim::Rng::derive(config.table, value, input * 3 + side_of(kept)));
    value = rng.below(kValues);
    for (int i = 0; i < 2; ++i) act(ctx, rng);
  }
  // The two outcomes of a coin differ only in a type.
  static sim::Payload either(Ctx& ctx) { return ctx.choose("side", 2) == 0 ? ctx.share(left::Note{}) : ctx.share(right::Note{}); }
  void act(Ctx& ctx, sim::Rng& rng) {
    const NodeId other{1 - index(ctx.self())};
    switch (rng.below(config.clocks ? 13 : 11)) {
      case 0: return ctx.save(left::Note{value});
      case 1: return ctx.save(right::Note{value});
      case 2: return ctx.log<sim::Payload>("log").append(either(ctx));
      case 3: return ctx.disk().write("file", 511, std::string(2, static_cast<char>('a' + value % 26)));
      case 4: return ctx.send(other, either(ctx));
      case 5: return ctx.send(other, Parcel{either(ctx)});
      case 6: return ctx.send_at_once(other, left::Note{});
      case 7: return ctx.send(ctx.self(), right::Note{});
      case 8: kept = either(ctx); return;
      case 9:
        if (ctx.choose("phase", 2) == 0) return ctx.set_timer(Phase<1>{}, ctx.jitter(1_ms, 30_ms));
        return ctx.set_timer(Phase<2>{}, ctx.jitter(1_ms, 30_ms));
      case 10: return ctx.cancel_timer(Phase<2>{});
      case 11: value += ctx.now() > sim::Time{} + 30_ms ? 1 : 0; return;
      default: value += ctx.jitter(0_ms, 10_ms) > 5_ms ? 1 : 0; return;
    }
  }
};

/// The values of the two nodes. One that is down has its own.
using Pair = std::pair<std::uint64_t, std::uint64_t>;

struct Lookout {
  std::map<Pair, int> seen;
  std::optional<Pair> forbidden;

  sim::check::Spec<Tangle> spec() {
    sim::check::Spec<Tangle> s("case", "a random protocol");
    s.config<Tangle::Config>({{"table", "its rules"}, {"clocks", "whether they depend on the time"}});
    s.always("good", "one pair never occurs", [this](const sim::check::Cluster<Tangle>& c, NodeId) -> sim::check::Violation {
      const auto shown = [&](NodeId id) { return c.up(id) ? c.node(id).value : Tangle::kValues * 2; };
      const Pair pair{shown(NodeId{0}), shown(NodeId{1})};
      ++seen[pair];
      if (pair == forbidden) return "it does";
      return {};
    });
    return s;
  }
};

/// One crash, in a write or between two. Some tables have fifo links or duplicates.
std::string surroundings(std::uint64_t table, std::uint64_t crash) {
  const std::string fifo = table % 4 == 1 ? "true" : "false";
  const std::string duplicate = table % 10 == 2 ? "20%" : "0%";
  return R"(, "network": {"latency": {"uniform": ["1ms", "30ms"]}, "fifo": )" + fifo + R"(, "duplicate": ")" + duplicate +
         R"("}, "faults": [{"crash": {"role": "random"}, "for": "25ms", "at": ")" + std::to_string(10 + crash * 15) +
         R"(ms", "in_save": )" + (crash == 1 ? "true" : "false") + "}]";
}

}  // namespace

TEST_CASE("random protocols: whatever a sweep finds, a search finds or calls not checked", "[states]") {
  constexpr std::uint64_t kTables = 40;
  int checked = 0;
  int found = 0;
  int rightly_unchecked = 0;
  for (std::uint64_t table = 1; table <= kTables; ++table) {
    CAPTURE(table);
    const std::string system = R"(, "fsync": {"uniform": ["1ms", "40ms"]}, "config": {"table": )" + std::to_string(table) +
                               R"(, "clocks": )" + (table % 5 == 0 ? "true" : "false") + "}";
    Lookout lookout;
    for (std::uint64_t crash = 0; crash < 4; ++crash)
      Trial(lookout.spec(), 2, system, surroundings(table, crash)).failing_seeds(200);
    const std::map<Pair, int> swept = std::exchange(lookout.seen, {});

    const Trial trial(lookout.spec(), 2, system, surroundings(table, 0));
    const sim::states::Searched searched = trial.search({.crashes = 1});
    REQUIRE(searched.end == sim::states::Searched::End::complete);
    const auto missed = std::count_if(swept.begin(), swept.end(), [&](const auto& it) { return !lookout.seen.contains(it.first); });
    if (!states_tests::calls_it_checked(searched)) {
      CHECK(searched.caveats.undecided() != nullptr);
      rightly_unchecked += missed > 0 ? 1 : 0;
      continue;
    }
    ++checked;
    CHECK(missed == 0);

    // The rarest pair needs the most of the engine, which must repeat its counterexample.
    lookout.forbidden =
        std::min_element(swept.begin(), swept.end(), [](const auto& a, const auto& b) { return a.second < b.second; })->first;
    const sim::states::Searched aimed = trial.search({.crashes = 1});
    CHECK_FALSE(states_tests::calls_it_checked(aimed));
    found += aimed.counterexample ? 1 : 0;
  }
  CHECK(checked >= 20);
  CHECK(found >= checked - 2);
  CHECK(rightly_unchecked >= 5);
}
