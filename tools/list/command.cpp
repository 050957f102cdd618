#include "tools/list/command.hpp"

#include <fmt/format.h>

#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

Exit list_systems(const Registry& registry) {
  std::string family;
  for (const Listing& system : registry.listing()) {
    if (system.family != family) print((family.empty() ? "" : "\n") + bold(system.family) + "\n");
    family = system.family;
    print(fmt::format("{:<18}{}\n", system.name, wrapped(system.summary, 62, 18)));
  }
  return Exit::ok;
}

Exit list_scenarios() {
  const std::vector<std::string> names = stock_scenarios();
  if (names.empty()) {
    complain("this program has no stock scenarios: there is no folder share/faultline/scenarios beside its folder bin");
    return Exit::usage;
  }
  for (const std::string& name : names) print(name + "\n");
  return Exit::ok;
}

}  // namespace sim::cli
