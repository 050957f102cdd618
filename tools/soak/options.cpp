// The options of `simulate soak`.
#include "tools/soak/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

void add_soak(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<SoakOptions>();
  options->program = program;
  CLI::App* command = app.add_subcommand("soak", "Run fresh seeds of many scenarios in rotation, for a long time");
  command->add_option("SCENARIO", options->paths, "Scenarios, or folders of them. Default: all stock scenarios that\nmust hold");
  command->add_option("--time-limit", options->time_limit, "Stop after this wall-clock time")
      ->type_name("DURATION")
      ->capture_default_str();
  command->add_option("--out", options->out, "The folder for bundles, and for the next seed of each scenario")
      ->type_name("DIR")
      ->capture_default_str();
  command->add_option("--from", options->from, "The first seed. Default: after those of the last soak in DIR")
      ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{INT64_MAX}))
      ->type_name("SEED");
  CLI::Option* vary =
      command->add_flag("--vary", options->vary, "In each run, halve or double one rate, size, service time or\nduration");
  command->add_option("--runs", options->runs, "With --vary: stop after this number of runs of each scenario")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000'000}))
      ->type_name("N")
      ->needs(vary);
  command->add_option("--jobs,-j", options->jobs, "Number of threads. Default: one for each core")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command->footer(
      "\nCtrl-C ends it early, with the table of what ran.\n\nExit codes:\n  0  every claim holds\n  1  a claim is violated\n"
      "  2  bad input\n  3  no seed was decided\n\nExample:\n  simulate soak raft --time-limit 10min");
  command->callback(
      [&registry, &chosen, options] { chosen = [&registry, options] { return soak_scenarios(*options, registry); }; });
}

}  // namespace sim::cli
