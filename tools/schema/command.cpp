#include "tools/schema/command.hpp"

#include "sim/scenario/scenario.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

Exit print_schema(const Registry& registry) {
  print(scenario_schema(registry) + "\n");
  return Exit::ok;
}

}  // namespace sim::cli
