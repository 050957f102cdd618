// The options of `simulate why`.
#include "tools/why/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

void add_why(CLI::App& app, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<WhyOptions>();
  options->events = 60'000'000;
  CLI::App* command = app.add_subcommand("why", "Find the events that made a violation likely");
  command->add_option("BUNDLE", options->path, "A bundle: a file that `simulate run --bundle` wrote. With `--seed`, a scenario")
      ->required();
  CLI::Option* seed = command->add_option("--seed", options->seed, "Explain this seed of a scenario, instead of a bundle")
                          ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{INT64_MAX}))
                          ->type_name("N");
  command->add_option("--set", options->sets, "With `--seed`: change a field of the scenario, for example systems.0.nodes=7")
      ->type_name("PATH=VALUE")
      ->allow_extra_args(false)
      ->needs(seed);
  command->add_option("--events", options->events, "Maximum number of events in all continuations together")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{INT64_MAX}))
      ->type_name("N")
      ->capture_default_str();
  command
      ->add_option("-j,--jobs", options->jobs, "Number of threads. Default: one for each core.\nThe result does not depend on it")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command->add_option("--time-limit", options->time_limit, "Stop after this time, for example 30s, with the results so far")
      ->type_name("TIME");
  command->add_flag("--json", options->json, "Print the result as one JSON object");
  command->footer(
      "\nFrom many moments of the run, the simulation continues many times, with other random choices.\n"
      "The risk at a moment is the share of these continuations that violate the claim.\n"
      "An event that raises the risk is decisive. The command also names the fault that matters most.\n\n"
      "Exit codes:\n  0  done\n  2  bad input, or the bundle has no violation\n  4  the run differs from the saved "
      "one\n\nExample:\n"
      "  simulate run scenarios/mutants/raft-commit-old-term.json --seed 149 --bundle bug.json\n  simulate why bug.json");
  command->callback(
      [&registry, &chosen, options] { chosen = [&registry, options] { return explain_failure(*options, registry); }; });
}

}  // namespace sim::cli
