#include "tools/programs/compose/defaults.hpp"

#include "sim/core/tree.hpp"
#include "sim/scenario/default_nemesis.hpp"

namespace sim::servers::compose {

namespace {

/// Power losses, kills, pauses, slow disks, partitions and bad links.
Value nemesis_of_0_3(const std::vector<std::string>& systems, std::int64_t nodes, Duration begin) {
  const Value lasts = Value::Map{{"uniform", Value::List{"500ms", "6s"}}};
  Value::List mix;
  mix.emplace_back(Value::Map{{"crash", Value::List(systems.begin(), systems.end())}, {"for", lasts}});
  for (const std::string& system : systems) {
    const Value one = Value::Map{{"random", std::int64_t{1}}, {"of", system}};
    for (const char* kind : {"crash", "kill", "pause"}) mix.emplace_back(Value::Map{{kind, one}, {"for", lasts}});
    mix.emplace_back(Value::Map{{"disk", one}, {"effect", "slow"}, {"delay", "100ms"}, {"for", lasts}});
    if (nodes == 1) continue;
    mix.emplace_back(Value::Map{{"partition", one}, {"for", lasts}, {"weight", std::int64_t{2}}});
    mix.emplace_back(Value::Map{{"link", one}, {"loss", "20%"}, {"delay", "50ms"}, {"for", lasts}});
  }
  return Value::Map{{"at", to_text(begin)}, {"every", "2500ms"}, {"mix", std::move(mix)}};
}

Value nemesis_of_0_4(const std::vector<std::string>& systems, std::int64_t /*nodes*/, Duration begin) {
  return reading::nemesis_for_servers(systems, begin);
}

Value nemesis_of_0_5(const std::vector<std::string>& systems, std::int64_t nodes, Duration begin) {
  Value nemesis = nemesis_of_0_4(systems, nodes, begin);
  for (const std::string& system : systems) {
    const Value one = Value::Map{{"random", std::int64_t{1}}, {"of", system}};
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
          .surveys = is_0_5};
}

}  // namespace sim::servers::compose
