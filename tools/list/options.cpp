// The options of `simulate list`.
#include <memory>

#include "tools/host/options.hpp"
#include "tools/list/command.hpp"

namespace sim::cli {

void add_list(CLI::App& app, const Registry& registry, Action& chosen) {
  CLI::App* command = app.add_subcommand("list", "List the protocols that a scenario can use");
  auto scenarios = std::make_shared<bool>(false);
  command->add_flag("--scenarios", *scenarios, "List the stock scenarios. A command takes such a name in place of a file");
  command->footer("\nExamples:\n  simulate list\n  simulate list --scenarios");
  command->callback([&registry, &chosen, scenarios] {
    chosen = [&registry, scenarios] { return *scenarios ? list_scenarios() : list_systems(registry); };
  });
}

}  // namespace sim::cli
