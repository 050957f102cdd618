// What clients lose at a takeover, and how long they wait: the measures of any store with the stock clients.
#include <optional>

#include "protocols/parts/kv/measures.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/registry.hpp"
#include "sim/scenario/run.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/unit/catch.hpp"

namespace {

using namespace sim;  // NOLINT(google-build-using-namespace)
namespace kv = protocols::kv;

struct Change {
  kv::Request request;
  SIM_DESCRIBE(Change, request)
};
struct Moment {
  SIM_DESCRIBE(Moment)
};

constexpr Time kCopiesUntil{900'000'000};
constexpr Time kServesUntil{1'000'000'000};
constexpr Duration kTakesOver = 1300_ms;

/// The first of two servers answers until 1 s, and copies each change until 0.9 s. The second one takes over at 1.3 s.
struct Server {
  kv::Machine machine;
  std::uint64_t changes = 0;
  bool serves = false;
  SIM_DESCRIBE(Server, machine, changes, serves)

  using Inbox = Accepts<kv::Request, Change, Moment>;
  void start(Ctx& ctx) {
    if (ctx.self() == ctx.peers().front()) return on(ctx, Moment{});
    ctx.set_timer(Moment{}, kTakesOver);
  }
  void on(Ctx& ctx, const Moment&) {
    serves = true;
    ctx.tell(kv::TookOver{ctx.now() == Time{} ? 1U : 2U});
  }
  void on(Ctx& ctx, NodeId, const Change& change) {
    if (!serves) apply(ctx, change.request);
  }
  void on(Ctx& ctx, NodeId from, const kv::Request& request) {
    const bool first = ctx.self() == ctx.peers().front();
    if (!serves || (first && ctx.now() >= kServesUntil)) return;
    const auto answer = apply(ctx, request);
    if (first && ctx.now() < kCopiesUntil) ctx.send(ctx.peers().back(), Change{request});
    ctx.send(from, kv::Reply{request.session.slot, request.sequence, kv::Status::ok, {}, answer->found, answer->value});
  }
  std::optional<kv::Answer> apply(Ctx&, const kv::Request& request) {
    ++changes;
    return machine.apply(request);
  }
};

std::optional<kv::Progress> progress_of(const Server& server) { return kv::Progress{0, server.changes}; }

const Registry& registry() {
  static const Registry all = [] {
    check::Spec<Server> spec("pair", "Two servers, of which the second takes over");
    spec.clients<kv::Client>();
    kv::add_measures<&Server::machine, &progress_of>(spec);
    Registry r;
    r.add(spec);
    return r;
  }();
  return all;
}

Value measure(const Run& run, std::string_view name) {
  for (const MeasureReport& m : run.measures()) {
    if (m.name == name) return m.value;
  }
  return {};
}

}  // namespace

TEST_CASE("kv measures: lost writes, time without service and lag of a store whose server is replaced", "[kv]") {
  // One client writes every 10 ms: 1 ms to the server, 1 ms back, 8 ms pause.
  const auto document = parse_json(R"({"name": "x", "systems": [{"protocol": "pair", "nodes": 2, "fsync": "0s"}],
    "network": {"latency": "1ms"}, "duration": "2s", "quiet": "0s",
    "clients": [{"think": "8ms", "reads": 0, "cas": false, "deletes": false, "retry_after": "100ms"}]})");
  REQUIRE(document.ok());
  const Loaded loaded = load_scenario(*document, registry());
  for (const Error& error : loaded.errors) UNSCOPED_INFO(error.where << ": " << error.what);
  REQUIRE(loaded.scenario);
  Run run(*loaded.scenario, 1, Run::Options{.measures = true});
  run.finish();
  // Between 0.9 s and 1 s, ten writes were answered and not copied.
  CHECK(measure(run, "pair.lost-writes") == Value(std::int64_t{10}));
  CHECK(measure(run, "pair.lost-writes-over-time") == Value(Value::List{std::int64_t{0}, std::int64_t{10}}));
  // The client asks again every 100 ms, and the first request after 1.3 s is answered.
  const std::int64_t longest = *measure(run, "pair.without-service").integer();
  CHECK(longest >= 300);
  CHECK(longest <= 420);
  CHECK(measure(run, "pair.without-service-total") == Value(longest));
  CHECK(measure(run, "pair.without-service-over-time") == Value(Value::List{std::int64_t{0}, longest}));
  CHECK(*measure(run, "pair.lag-longest").integer() >= 1000);
}
