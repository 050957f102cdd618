// The options of `simulate describe`.
#include <memory>

#include "tools/describe/command.hpp"
#include "tools/host/options.hpp"

namespace sim::cli {

void add_describe(CLI::App& app, const Registry& registry, Action& chosen) {
  auto name = std::make_shared<std::string>();
  auto json = std::make_shared<bool>(false);
  auto verbose = std::make_shared<bool>(false);
  CLI::App* command = app.add_subcommand("describe", "Show the settings, claims and mutants of a protocol");
  command->add_option("PROTOCOL", *name, "A name from `simulate list`")->required();
  command->add_flag("--verbose", *verbose, "Explain each setting, claim, message, workload, measure and mutant");
  command->add_flag("--json", *json, "Print the result as one JSON object");
  command->footer("\nExample:\n  simulate describe raft");
  command->callback([&registry, &chosen, name, json, verbose] {
    chosen = [&registry, name, json, verbose] {
      return *json || *verbose ? describe_system(*name, *json, registry) : introduce_system(*name, registry);
    };
  });
}

}  // namespace sim::cli
