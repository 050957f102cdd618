// A day with a million invocations of 1,000 functions, with all claims and measures, and then ten days: memory must not grow.
#include <fmt/format.h>

#include "measure.hpp"
#include "protocols/platform/serverless/spec.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/run.hpp"

namespace {

bool play(const sim::Registry& registry, const std::string& duration) {
  const auto document = sim::parse_json(R"({"name": "a-day", "duration": ")" + duration + R"(",
    "systems": [{"protocol": "serverless", "nodes": 3, "config": {"function_count": 1000, "duration_distribution": "exponential"}}],
    "clients": [{"workload": "load", "interval": "86.4ms", "keys": 1000, "skew": 1, "in_flight": 1000}]})");
  const sim::Loaded loaded = sim::load_scenario(*document, registry);
  if (!loaded.scenario) return false;
  const double before = bench::cpu_seconds();
  sim::Run run(*loaded.scenario, 1, {.measures = true});
  run.finish();
  for (const sim::MeasureReport& measure : run.measures()) {
    if (measure.name == "serverless.invocations") fmt::print("{}: {}, ", duration, *measure.value.text());
  }
  fmt::print("{:.1f} CPU s, at most {} MiB so far\n", bench::cpu_seconds() - before, bench::peak_kib() / 1024);
  return run.report().violation() == nullptr;
}

}  // namespace

int main(int argc, char** argv) {
  sim::Registry registry;
  registry.add(protocols::serverless::spec());
  if (bench::options(argc, argv).smoke) return play(registry, "60s") ? 0 : 1;
  return play(registry, "24h") && play(registry, "240h") ? 0 : 1;
}
