// The options of `simulate schema`.
#include "tools/host/options.hpp"
#include "tools/schema/command.hpp"

namespace sim::cli {

void add_schema(CLI::App& app, const Registry& registry, Action& chosen) {
  CLI::App* command = app.add_subcommand("schema", "Print a JSON Schema of scenario files, for editors");
  command->footer(
      "\nExample:\n  simulate schema > scenario.schema.json\n\nThen add this line to a scenario:\n  \"$schema\": "
      "\"./scenario.schema.json\"");
  command->callback([&registry, &chosen] { chosen = [&registry] { return print_schema(registry); }; });
}

}  // namespace sim::cli
