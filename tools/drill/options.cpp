// The options of `simulate drill`.
#include "tools/drill/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

void add_drill(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<DrillOptions>();
  options->program = program;
  CLI::App* command = app.add_subcommand("drill", "Take Kubernetes manifests through rollouts, drains and outages");
  command->add_option("MANIFESTS", options->path, "A file, a folder, - for standard input, or a scenario that has them")
      ->required();
  command
      ->add_option("--trial", options->trials,
                   "Only this trial: start, roll-out, bad-version, drain, machine-loss,\nzone-loss, burst or control-outage. You "
                   "can repeat this option")
      ->type_name("NAME")
      ->allow_extra_args(false);
  command->add_option("--runs", options->runs, "Runs of each trial, with the seeds from 1")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{100'000}))
      ->type_name("N")
      ->capture_default_str();
  command->add_option("--set", options->sets, "Change a field of the scenario, for example machines=5 or load=50")
      ->type_name("PATH=VALUE");
  command->add_option("--jobs,-j", options->jobs, "Number of threads. Default: one for each processor")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command->add_flag("--json", options->json, "Print the report as one JSON object");
  command->add_option("--junit", options->junit, "Write JUnit XML, with a test for each workload and trial")->type_name("FILE");
  command->footer(
      "\nEach finding has the field that causes it, and a command that shows the run.\nA cure is named only if the same runs held "
      "with it.\n\n"
      "Exit codes:\n  0  no findings\n  1  findings\n  2  bad input\n  3  there is no workload\n\nExample:\n"
      "  simulate drill app.yaml\n  helm template ./chart | simulate drill - --junit drill.xml");
  command->callback(
      [&registry, &chosen, options] { chosen = [&registry, options] { return drill_manifests(*options, registry); }; });
}

}  // namespace sim::cli
