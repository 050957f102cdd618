#include "tools/programs/compose/defaults.hpp"

#include "sim/core/tree.hpp"

namespace sim::servers::compose {

namespace {

using reading::Edition;
using reading::Servers;

/// Power losses, kills, pauses, slow disks, partitions and bad links.
Value nemesis_of_0_3(std::span<const Servers> systems, std::int64_t nodes, Duration begin, Edition /*edition*/) {
  const Value lasts = Value::Map{{"uniform", Value::List{"500ms", "6s"}}};
  Value::List mix;
  Value::List all;
  for (const Servers& system : systems) all.emplace_back(system.name);
  mix.emplace_back(Value::Map{{"crash", std::move(all)}, {"for", lasts}});
  for (const Servers& system : systems) {
    const Value one = Value::Map{{"random", std::int64_t{1}}, {"of", system.name}};
    for (const char* kind : {"crash", "kill", "pause"}) mix.emplace_back(Value::Map{{kind, one}, {"for", lasts}});
    mix.emplace_back(Value::Map{{"disk", one}, {"effect", "slow"}, {"delay", "100ms"}, {"for", lasts}});
    if (nodes == 1) continue;
    mix.emplace_back(Value::Map{{"partition", one}, {"for", lasts}, {"weight", std::int64_t{2}}});
    mix.emplace_back(Value::Map{{"link", one}, {"loss", "20%"}, {"delay", "50ms"}, {"for", lasts}});
  }
  return Value::Map{{"at", to_text(begin)}, {"every", "2500ms"}, {"mix", std::move(mix)}};
}

Value nemesis_of_0_4(std::span<const Servers> systems, std::int64_t /*nodes*/, Duration begin, Edition edition) {
  return reading::nemesis_for_servers(systems, {.begin = begin}, edition);
}

Value nemesis_of_0_5(std::span<const Servers> systems, std::int64_t nodes, Duration begin, Edition edition) {
  Value nemesis = nemesis_of_0_4(systems, nodes, begin, edition);
  for (const Servers& system : systems) {
    const Value one = Value::Map{{"random", std::int64_t{1}}, {"of", system.name}};
    const Value lasts = Value::Map{{"uniform", Value::List{"500ms", "6s"}}};
    tree::append(nemesis, "mix", Value::Map{{"kill", one}, {"for", lasts}, {"new_address", true}});
  }
  return nemesis;
}

}  // namespace

Defaults defaults_of(const cli::TestOptions& options) {
  if (options.defaults == "0.3") return {.nemesis = nemesis_of_0_3};
  const bool is_0_5 = options.defaults == "0.5";
  return {.nemesis = is_0_5 ? nemesis_of_0_5 : nemesis_of_0_4,
          .uses_engine = true,
          .observes_start = true,
          .can_crash_first_start = true,
          .probes_ports = true,
          .has_todays_date = true,
          .reuses_disks = true,
          .retries_jobs = true,
          .reads_assertions = true,
          .is_docker = is_0_5,
          .surveys = is_0_5,
          .stores_only_labels = is_0_5};
}

}  // namespace sim::servers::compose
