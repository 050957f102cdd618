// Local messages of actors: between two, among a hundred, and in a ring of a million. All claims are checked.
#include <fmt/format.h>

#include "measure.hpp"
#include "protocols/compute/actors/spec.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/run.hpp"

namespace {

bool play(const sim::Registry& registry, const std::string& program, std::uint32_t actors, std::uint32_t size) {
  const std::string config = fmt::format(R"("program": "{}", "actors": {}, "size": {})", program, actors, size);
  const auto document = sim::parse_json(R"({"name": "actors", "duration": "60s", "quiet": "0s",
    "systems": [{"protocol": "actors", "nodes": 1, "config": {"batch": 1000, "trace": false, )" +
                                        config + "}}]}");
  const sim::Loaded loaded = sim::load_scenario(*document, registry);
  if (!loaded.scenario) return false;
  const double before = bench::cpu_seconds();
  sim::Run run(*loaded.scenario, 1);
  run.finish();
  const double took = bench::cpu_seconds() - before;
  const auto& node = *run.world().node_as<protocols::actors::Node>(sim::NodeId{0});
  fmt::print("{}: {} actors, {} messages, {:.1f} million a CPU second, at most {} MiB so far\n", program, node.counts.spawned,
             node.counts.processed, static_cast<double>(node.counts.processed) / took / 1e6, bench::peak_kib() / 1024);
  return node.result && run.report().violation() == nullptr;
}

}  // namespace

int main(int argc, char** argv) {
  sim::Registry registry;
  registry.add(protocols::actors::spec());
  const std::uint32_t million = bench::options(argc, argv).smoke ? 1000 : 1'000'000;
  const bool right = play(registry, "ping-pong", 0, 3 * million) && play(registry, "thread-ring", 100, 5 * million) &&
                     play(registry, "chameneos", 100, million) && play(registry, "thread-ring", million, 5 * million);
  return right ? 0 : 1;
}
