// The options of `simulate shrink`.
#include "tools/shrink/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

void add_shrink(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto arguments = std::make_shared<ShrinkArguments>();
  arguments->program = program;
  arguments->runs = ShrinkOptions{}.runs;
  CLI::App* command = app.add_subcommand("shrink", "Make a failing run as small as possible, and tell its story");
  command->add_option("BUNDLE", arguments->path, "A bundle: a file that `simulate run --bundle` wrote")->required();
  command->add_option("--out", arguments->out, "Where to write the small bundle. Default: bug.min.json for bug.json")
      ->type_name("FILE");
  command->add_option("--runs", arguments->runs, "Maximum number of runs to try")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{INT64_MAX}))
      ->type_name("N")
      ->capture_default_str();
  command->add_option("--time-limit", arguments->time_limit, "Stop after this time, for example 30s, with the smallest run so far")
      ->type_name("TIME");
  command->add_flag("--any-cause", arguments->any_cause,
                    "Accept any violation of the same claim. The run may get smaller, and show another bug");
  command->add_flag("--keep-nodes", arguments->keep_nodes, "Remove no node. With fewer nodes, a correct protocol may fail too");
  command->add_flag("--keep-seed", arguments->keep_seed, "Try no other seed. The run may stay longer");
  command
      ->add_option("-j,--jobs", arguments->jobs, "Number of threads that look for the decisive event. Default: one for each core")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command->add_flag("--json", arguments->json, "Print the result as one JSON object");
  command->footer(
      "\nExit codes:\n  0  done\n  2  bad input, or the bundle has no violation\n"
      "  4  the run differs from the saved one\n\nExample:\n"
      "  simulate run scenarios/mutants/raft-votes-not-voters.json --seed 1 --bundle bug.json\n"
      "  simulate shrink bug.json\n  simulate replay bug.min.json");
  command->callback(
      [&registry, &chosen, arguments] { chosen = [&registry, arguments] { return shrink_bundle(*arguments, registry); }; });
}

}  // namespace sim::cli
