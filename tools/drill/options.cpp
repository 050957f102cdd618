// The options of `simulate drill`.
#include "tools/drill/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

void add_drill(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<DrillOptions>();
  options->program = program;
  CLI::App* command = app.add_subcommand("drill", "Take manifests or a compose file through rollouts and outages");
  command->add_option("MANIFESTS", options->path, "A file, a folder, - for standard input, or a scenario that has them")
      ->required();
  command
      ->add_option("--trial", options->trials,
                   "Only this trial, such as start, rollout, drain, node-loss or zone-loss. You can repeat this option")
      ->type_name("NAME")
      ->allow_extra_args(false);
  const CLI::Option* runs =
      command->add_option("--runs", options->runs, "Runs of each trial, with the seeds from 1. Default: up to 6")
          ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{100'000}))
          ->type_name("N");
  command->add_option("--set", options->sets, "Change a field of the scenario, for example nodes=5 or load=50")
      ->type_name("PATH=VALUE");
  command->add_option("--jobs,-j", options->jobs, "Number of threads. Default: one for each core")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command->add_flag("--strict", options->strict, "Let warnings fail the drill too");
  command->add_option("--baseline", options->baseline, "Accept the findings that this file lists")->type_name("FILE");
  command->add_option("--write-baseline", options->write_baseline, "Accept all findings, and list them in this file")
      ->type_name("FILE");
  command->add_option("--patch", options->patch, "Write the fixes as a patch for kustomize, or as an override for compose")
      ->type_name("FILE");
  command->add_flag("--json", options->json, "Print the report as one JSON object");
  command->add_option("--junit", options->junit, "Write JUnit XML, with a test for each workload and trial")->type_name("FILE");
  command->add_option("--sarif", options->sarif, "Write SARIF 2.1.0, with the file and line of each finding")->type_name("FILE");
  command->footer(
      "\nEach finding has the field that causes it, and a command that shows the run.\n"
      "One that rests on an assumption is a warning. A fix is named only if it held in\nall trials. "
      "The annotation faultline.dev/accept: RULE,... accepts a finding.\n\n"
      "Exit codes:\n  0  no errors\n  1  errors, or warnings with --strict\n  2  bad input\n"
      "  3  there is no workload, or a trial or promise could not be judged\n\nExample:\n"
      "  simulate drill app.yaml --patch fixes.yaml\n"
      "  helm template ./chart | simulate drill - --baseline known.json");
  command->callback([&registry, &chosen, options, runs] {
    options->all_runs = runs->count() > 0;
    chosen = [&registry, options] { return drill_manifests(*options, registry); };
  });
}

}  // namespace sim::cli
