// The options of `simulate validate`.
#include <memory>

#include "tools/host/options.hpp"
#include "tools/validate/command.hpp"

namespace sim::cli {

void add_validate(CLI::App& app, const Registry& registry, Action& chosen) {
  auto paths = std::make_shared<std::vector<std::string>>();
  CLI::App* command = app.add_subcommand("validate", "Check scenario files without running them");
  command->add_option("SCENARIO", *paths, "Scenario files")->required();
  command->footer("\nExample:\n  simulate validate scenarios/raft/*.json");
  command->callback([&registry, &chosen, paths] { chosen = [&registry, paths] { return validate_scenarios(*paths, registry); }; });
}

}  // namespace sim::cli
