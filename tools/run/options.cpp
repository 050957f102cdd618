// The options of `simulate run`.
#include "tools/run/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

void add_run(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<RunOptions>();
  options->program = program;
  CLI::App* command = app.add_subcommand("run", "Run one seed of a scenario and check its claims");
  command
      ->add_option("SCENARIO", options->path,
                   "A scenario file, Kubernetes manifests (a file or a folder), a compose\nfile, or - for standard input")
      ->required();
  command->add_option("--seed", options->seed, "The seed decides all random choices of the run")
      ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{INT64_MAX}))
      ->type_name("N")
      ->capture_default_str();
  command->add_option("--set", options->sets, "Change a field of the scenario, for example systems.store.nodes=7")
      ->type_name("PATH=VALUE");
  command->add_flag_callback(
      "--strict", [options] { options->sets.emplace_back("liveness=strict"); }, "Let a claim that is only slow fail too");
  command->add_option("--trace", options->trace, "Write every event as a line of JSON")->type_name("FILE");
  command->add_option("--history", options->history, "Write the operations of the clients, for `simulate check`")
      ->type_name("FILE");
  command->add_option("--bundle", options->bundle, "Write a bundle, which `simulate replay` can run again")->type_name("FILE");
  command->add_option("--junit", options->junit, "Also write the report as JUnit XML, with a test for each claim")
      ->type_name("FILE");
  CLI::Option* json = command->add_flag("--json", options->json, "Print the report as one JSON object");
  CLI::Option* verbose = command->add_flag("--verbose", options->verbose, "Print the full report: every fault, measure and claim");
  CLI::Option* verify =
      command->add_flag("--verify", options->verify, "Run twice, compare event by event, and name the first difference");
  command->add_flag(
      "--as-expected", options->as_expected,
      "Exit with 0 if the scenario's `expect` comes true, and with 1 if not.\nUse it to test that your claims find a known bug");
  for (CLI::Option* other : {json, verbose, command->get_option("--as-expected"), command->get_option("--trace"),
                             command->get_option("--history"), command->get_option("--bundle"), command->get_option("--junit")})
    verify->excludes(other);
  command->footer(
      "\nA file whose name ends in .zst is compressed.\n\nExample:\n"
      "  simulate run scenarios/raft/partition.json --seed 7 --set systems.0.nodes=3 --history h.jsonl\n"
      "  helm template ./chart | simulate run -");
  command->callback([&registry, &chosen, options] { chosen = [&registry, options] { return run_scenario(*options, registry); }; });
}

}  // namespace sim::cli
