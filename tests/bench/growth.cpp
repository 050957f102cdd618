// How the cost of a run grows with its length: one scenario of every system, as it is and at ten times its duration, with all its
// claims. In proportion, the processor time is ten times as much, and that of an event stays the same. Give paths below
// scenarios/, without ".json", to measure others.
#include <cstdint>
#include <fstream>
#include <iterator>
#include <optional>

#include "measure.hpp"
#include "protocols/catalog.hpp"
#include "sim/scenario/json.hpp"
#include "sim/scenario/run.hpp"

namespace bench {
namespace {

constexpr std::int64_t kTimes = 10;
constexpr std::uint64_t kSmokeEvents = 200;

constexpr std::string_view kScenarios[] = {"clocks/chat",
                                           "failure-detector/nemesis",
                                           "election/lease",
                                           "mutex/nemesis",
                                           "snapshot/bank",
                                           "termination/nemesis",
                                           "flake/clocks",
                                           "raft/nemesis",
                                           "paxos/nemesis",
                                           "synod/duel-back-off",
                                           "primary-backup/nemesis",
                                           "chain/nemesis",
                                           "quorum/nemesis",
                                           "isr/nemesis",
                                           "placement/two-disks",
                                           "ranges/nemesis",
                                           "hash-ring/nemesis",
                                           "crdt/all-types",
                                           "crdt/text",
                                           "dynamo/sessions",
                                           "gossip/nemesis",
                                           "swim/churn",
                                           "saga/orders",
                                           "choreography/orders",
                                           "two-phase-commit/chaos",
                                           "occ-store/append",
                                           "broker/exactly-once",
                                           "queue/fifo",
                                           "services/duplicates-with-keys",
                                           "storefront/store-away",
                                           "storefront/three-regions",
                                           "lock-service/tokens",
                                           "balancer/nemesis",
                                           "mesh/nemesis",
                                           "kubernetes/nemesis",
                                           "container/raft",
                                           "actors/nemesis",
                                           "serverless/nemesis"};

std::optional<sim::Scenario> load(const sim::Registry& registry, const std::string& name, std::optional<sim::Time> duration) {
  std::ifstream file(FAULTLINE_SOURCE_DIR "/scenarios/" + name + ".json");
  auto document = sim::parse_json(std::string{std::istreambuf_iterator<char>(file), {}});
  if (!document || (duration && sim::set_member(*document, "duration=" + to_text(*duration)))) {
    fmt::print(stderr, "cannot read scenarios/{}.json\n", name);
    return {};
  }
  sim::Loaded loaded = sim::load_scenario(*document, registry);
  for (const sim::Error& error : loaded.errors) fmt::print(stderr, "{}: {}: {}\n", name, error.where, error.what);
  return std::move(loaded.scenario);
}

struct Cost {
  double seconds = 0;
  double events = 0;
  bool violated = false;  // then the run has ended early
};

Cost cost_of(const sim::Scenario& scenario, const Options& options) {
  Cost out;
  out.seconds = median(options.runs, [&] {
    const double begun = cpu_seconds();
    sim::Run run(scenario, 1);
    while (run.step()) {
      if (options.smoke && run.world().counters().events >= kSmokeEvents) break;
    }
    out.violated = run.report().violation() != nullptr;
    out.events = static_cast<double>(run.world().counters().events);
    return std::max(cpu_seconds() - begun, 1e-6);
  });
  return out;
}

void print_row(const std::string& name, const Cost& once, const Cost& longer, bool json) {
  const double ratio = longer.seconds / once.seconds;
  const double events = longer.events / once.events;
  const bool violated = once.violated || longer.violated;
  if (json) {
    fmt::print(R"({{"scenario":"{}","seconds":{:.6f},"seconds_longer":{:.6f},"ratio":{:.1f},"events_ratio":{:.1f},)"
               R"("ratio_per_event":{:.2f},"violated":{}}})"
               "\n",
               name, once.seconds, longer.seconds, ratio, events, ratio / events, violated);
    return;
  }
  fmt::print("{:<32} {:>8.3f}s {:>9.3f}s {:>8.1f} {:>8.1f} {:>10.2f}{}\n", name, once.seconds, longer.seconds, ratio, events,
             ratio / events, violated ? "  ended by a violation" : "");
}

int bench_main(const Options& options, std::vector<std::string> names) {
  sim::Registry registry;
  protocols::add_all(registry);
  if (names.empty()) names.assign(std::begin(kScenarios), std::end(kScenarios));
  if (!options.json)
    fmt::print("{:<32} {:>9} {:>10} {:>8} {:>8} {:>10}\n", "scenario", "as it is", "ten times", "ratio", "events", "per event");
  for (const std::string& name : names) {
    const auto once = load(registry, name, {});
    const auto longer = once ? load(registry, name, sim::Time{once->duration.ns * kTimes}) : std::nullopt;
    if (!longer) return 1;
    print_row(name, cost_of(*once, options), cost_of(*longer, options), options.json);
  }
  return 0;
}

}  // namespace
}  // namespace bench

int main(int argc, char** argv) {
  std::vector<std::string> names;
  for (const std::string_view word : std::vector<std::string_view>(argv + 1, argv + argc)) {
    if (word.find('/') != std::string_view::npos) names.emplace_back(word);
  }
  return bench::bench_main(bench::options(argc, argv), std::move(names));
}
