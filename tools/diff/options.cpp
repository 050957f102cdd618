// The options of `simulate diff`.
#include "tools/diff/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

void add_diff(CLI::App& app, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<DiffOptions>();
  CLI::App* command = app.add_subcommand("diff", "Find the first event at which two runs differ");
  command->add_option("LEFT", options->left, "A bundle or a trace, or - for standard input")->required();
  command->add_option("RIGHT", options->right, "Another file of the same kind")->required();
  command->add_flag("--json", options->json, "Print the result as one JSON object");
  command->footer(
      "\nExit codes:\n  0  the runs are equal\n  1  the runs differ\n  2  bad input\n"
      "  4  the run of a bundle differs from the saved one\n\nExample:\n"
      "  simulate run scenarios/raft/partition.json --bundle a.json\n"
      "  simulate run scenarios/raft/partition.json --set faults.0.at=4s --bundle b.json\n  simulate diff a.json b.json");
  command->callback([&registry, &chosen, options] { chosen = [&registry, options] { return diff_runs(*options, registry); }; });
}

}  // namespace sim::cli
