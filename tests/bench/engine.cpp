// The engine's speed: nanoseconds of processor time per event, beside a hand-written loop of the same workload in the same run.
// Messages are typed and described, links have latencies and faults to check, and the trace digest is on. Claims are off, except
// if a line says so.
#include "measure.hpp"
#include "protocols/catalog.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/engine/world.hpp"
#include "sim/scenario/run.hpp"
#include "workloads.hpp"

namespace bench {
namespace {

// ---- Raft ------------------------------------------------------------------------------------------------------------

std::string raft_scenario(int clients) {
  return fmt::format(R"({{"name":"raft5","systems":[{{"name":"store","protocol":"raft","nodes":5,"fsync":"0s",
    "config":{{"election_timeout_min":"1s","election_timeout_max":"2s","heartbeat_interval":"100ms"}}}}],
    "network":{{"latency":{{"uniform":["1ms","1.1ms"]}}}},"clients":[{{"count":{},"workload":"kv","reads":0}}],"duration":"1h","quiet":"0s"}})",
                     clients);
}

double raft_ns(const sim::Registry& registry, int clients, bool claims, std::uint64_t events) {
  const auto document = sim::parse_json(raft_scenario(clients));
  const sim::Loaded loaded = sim::load_scenario(*document, registry);
  sim::Run run(*loaded.scenario, 1, {.claims = claims, .history = false});
  for (std::uint64_t i = 0; i < events / 4; ++i) run.step();
  const double begun = cpu_seconds();
  for (std::uint64_t i = 0; i < events; ++i) run.step();
  return (cpu_seconds() - begun) * 1e9 / static_cast<double>(events);
}

// ---- the table -------------------------------------------------------------------------------------------------------

struct Row {
  std::string name;
  double ns = 0;
  double floor = 0;  // 0: there is none
  double reach = 0;
};

void print_rows(const std::vector<Row>& rows, bool json) {
  if (json) {
    for (const Row& r : rows)
      fmt::print("{{\"workload\":\"{}\",\"ns_per_event\":{:.1f},\"floor_ns\":{:.1f},\"reach_ns\":{:.0f}}}\n", r.name, r.ns, r.floor,
                 r.reach);
    return;
  }
  fmt::print("{:<24}{:>10}{:>10}{:>8}{:>10}{:>14}\n", "workload", "ns/event", "floor", "ratio", "to reach", "events/s");
  for (const Row& r : rows) {
    fmt::print("{:<24}{:>10.1f}{:>10}{:>8}{:>10.0f}{:>14.0f}\n", r.name, r.ns, r.floor > 0 ? fmt::format("{:.1f}", r.floor) : "-",
               r.floor > 0 ? fmt::format("{:.2f}", r.ns / r.floor) : "-", r.reach, 1e9 / r.ns);
  }
}

/// A world of the demo's scenario, mid-run: the time to copy it, and its memory.
void print_copy(const sim::Registry& registry, bool smoke) {
  const auto document = sim::parse_json(raft_scenario(16));
  const sim::Loaded loaded = sim::load_scenario(*document, registry);
  const long before = peak_kib();
  sim::World world = sim::Run(*loaded.scenario, 1, {.claims = false, .history = false}).world();
  for (int i = 0; i < (smoke ? 2'000 : 100'000); ++i) world.step();
  const long grown = peak_kib() - before;
  const int copies = smoke ? 10 : 2'000;
  std::uint64_t kept = 0;
  const double begun = cpu_seconds();
  for (int i = 0; i < copies; ++i) {
    const sim::World copy = world;
    kept += copy.pending();
  }
  const double us = (cpu_seconds() - begun) * 1e6 / copies;
  fmt::print(
      "copy of a 5-node Raft world after {} events: {:.1f} us (to reach: 50); memory grown by {} KiB (to reach: 2048); {} "
      "pending\n",
      smoke ? 2'000 : 100'000, us, grown, kept / static_cast<std::uint64_t>(copies));
}

/// Ten thousand processes that wait: the time to start them and to copy their world.
void print_quiet() {
  const double begun = cpu_seconds();
  sim::World world(1);
  for (int i = 0; i < 10'000; ++i) world.add(sim::NodeBox(Quiet{}), {.system = "bench", .name = "process-" + std::to_string(i)});
  world.start({});
  while (world.step(sim::Time{} + 1_s)) {
  }
  const double started = cpu_seconds();
  std::uint64_t kept = 0;
  for (int i = 0; i < 100; ++i) {
    sim::World copy = world;
    copy.step();
    kept += copy.pending();
  }
  fmt::print(
      "10,000 quiet processes: started in {:.1f} ms (to reach: 50), a copy that handles an event {:.2f} ms (to reach: 2); {} "
      "pending\n",
      (started - begun) * 1e3, (cpu_seconds() - started) * 10, kept / 100);
}

/// `only`: the name of the one row to measure. Empty: all.
int bench_main(const Options& options, std::string_view only) {
  sim::Registry registry;
  protocols::add_all(registry);
  const std::uint64_t n = options.smoke ? 20'000 : 2'000'000;
  const Latency exponential{.kind = sim::LatencyKind::exponential, .mean = 1_ms};
  const Latency slow{.kind = sim::LatencyKind::exponential, .mean = 50_ms};
  std::vector<Row> rows;
  const auto add_row = [&](std::string name, double reach, auto&& ours, auto&& floor) {
    if (!only.empty() && name != only) return;
    // Interleaved, so that a noisy neighbour hits both.
    std::vector<double> a;
    std::vector<double> b;
    for (int i = 0; i < options.runs; ++i) {
      a.push_back(ours());
      b.push_back(floor());
    }
    rows.push_back({std::move(name), median(options.runs, [&, i = 0]() mutable { return a[static_cast<std::size_t>(i++)]; }),
                    median(options.runs, [&, i = 0]() mutable { return b[static_cast<std::size_t>(i++)]; }), reach});
  };
  if (!options.smoke && only.empty()) {
    print_copy(registry, false);
    print_quiet();
  }
  add_row(
      "pingpong", 100, [&] { return world_ns(2, PingPong{}, Latency::fixed(1_ms), n); }, [&] { return floor_pingpong(n); });
  struct Size {
    std::uint32_t nodes;
    std::uint32_t population;
    double reach;
  };
  for (const Size size : {Size{64, 1, 180}, Size{1024, 1, 220}, Size{1024, 16, 350}, Size{65536, 1, 650}, Size{65536, 16, 900}}) {
    if (options.smoke && size.nodes > 1024) continue;
    add_row(
        fmt::format("phold {}x{}", size.nodes, size.population), size.reach,
        [&] { return world_ns(size.nodes, Phold{size.population}, exponential, n); },
        [&] { return floor_phold(size.nodes, size.population, false, n); });
  }
  add_row(
      "timers", 350, [&] { return world_ns(1024, Timers{}, slow, n); }, [&] { return floor_phold(1024, 1, true, n); });
  for (const int clients : {1, 16}) {
    const auto none = [] { return 0.0; };
    add_row(
        fmt::format("raft5, {} clients", clients), 500, [&] { return raft_ns(registry, clients, false, n / 4); }, none);
    add_row(
        fmt::format("raft5, {} clients, claims", clients), 1000, [&] { return raft_ns(registry, clients, true, n / 4); }, none);
  }
  if (rows.empty()) {
    fmt::print(stderr, "--only: there is no workload \"{}\"\n", only);
    return 2;
  }
  print_rows(rows, options.json);
  return 0;
}

}  // namespace
}  // namespace bench

int main(int argc, char** argv) {
  std::string_view only;
  for (int i = 1; i + 1 < argc; ++i) {
    if (std::string_view(argv[i]) == "--only") only = argv[i + 1];
  }
  return bench::bench_main(bench::options(argc, argv), only);
}
