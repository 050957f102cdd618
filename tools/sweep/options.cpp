// The options of `simulate sweep`.
#include "tools/sweep/command.hpp"

#include <algorithm>
#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

namespace {

/// The options of `sweep` that compare settings.
void add_comparison(CLI::App& command, CompareOptions& options) {
  CLI::Option* vary =
      command
          .add_option(
              "--vary", options.vary,
              "Compare settings: run the same seeds with each of these values. PATH is\nas in --set. A value can be a range: "
              "0ms..100ms/10ms. With several --vary,\nall combinations. scenario=B,C compares SCENARIO with other "
              "scenarios.\nDefault of --seeds: 1..100")
          ->type_name("PATH=A,B,C")
          ->allow_extra_args(false);
  CLI::Option* find = command
                          .add_option("--find", options.find,
                                      "Find the value at which a claim begins or stops failing. Tries\nvalues between LOW and "
                                      "HIGH by bisection. LOW..HIGH/STEP sets how exact\nthe result is; LOW..HIGH/exact: to the "
                                      "last unit")
                          ->type_name("PATH=LOW..HIGH");
  command
      .add_option(
          "--measure", options.measures,
          "With --vary: show this measure, for example clients.p99-ms.\nYou can repeat this option. Default: those that change")
      ->type_name("NAME")
      ->allow_extra_args(false);
  command.add_option("--csv", options.csv, "With --vary: write the measures as a table")->type_name("FILE");
  command.add_option("--svg", options.svg, "With --vary: draw the measures")->type_name("FILE");
  command.add_option("--against", options.against, "With --svg: draw each --measure against this one, for example cost")
      ->type_name("NAME")
      ->needs("--svg")
      ->needs("--measure");
  command.add_flag("--plot", options.plot, "With --vary: also show the measures as bars");
  for (const char* name : {"--measure", "--csv", "--svg", "--plot"}) command.get_option(name)->needs(vary)->excludes(find);
  for (const char* name :
       {"--stop-after", "--out", "--after", "--as-expected", "--verbose", "--junit", "--baseline", "--write-baseline"}) {
    vary->excludes(command.get_option(name));
    find->excludes(command.get_option(name));
  }
}

}  // namespace

void add_sweep(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<SweepOptions>();
  options->program = program;
  CLI::App* command = app.add_subcommand("sweep", "Run many seeds of a scenario, on all cores");
  command->add_option("SCENARIO", options->path, "A scenario file, or - for standard input")->required();
  command->add_option("--seeds", options->seeds, "The seeds from A to B, both included; or one seed")
      ->type_name("A..B")
      ->capture_default_str();
  command->add_option("--jobs,-j", options->jobs, "Number of threads. Default: one for each core.\nThe results do not depend on it")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command->add_option("--set", options->sets, "Change a field of the scenario, for example systems.0.nodes=7")
      ->type_name("PATH=VALUE");
  command->add_flag_callback(
      "--strict", [options] { options->sets.emplace_back("liveness=strict"); }, "Let a claim that is only slow fail too");
  command->add_option("--stop-after", options->stop_after, "Stop at the K-th seed that violates a claim")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{INT64_MAX}))
      ->type_name("K");
  command->add_option("--time-limit", options->time_limit, "Stop after this wall-clock time, for example 30s")
      ->type_name("DURATION");
  command->add_option("--out", options->out, "For each cause of failure, write the shortest run into this folder,\nas a bundle")
      ->type_name("DIR");
  command
      ->add_option("--after", options->after,
                   "Test a fix: say which rate of this bundle's failure the seeds exclude.\nWithout --seeds, it runs at least "
                   "300. The bundle must come from\n`sweep --out`")
      ->type_name("BUNDLE");
  command->add_flag(
      "--as-expected", options->as_expected,
      "Exit with 0 if the scenario's `expect` comes true, and with 1 if not.\nUse it to test that your claims find a known bug");
  command->add_option("--baseline", options->baseline, "Accept the causes of failure that this file lists")->type_name("FILE");
  command->add_option("--write-baseline", options->write_baseline, "Accept all causes of failure, and list them in this file")
      ->type_name("FILE")
      ->excludes("--stop-after", "--after", "--as-expected");
  command->add_flag("--verbose", options->verbose, "Print the full report: every claim, and each cause in full");
  command->add_option("--junit", options->junit, "Also write the report as JUnit XML, with a test for each claim")
      ->type_name("FILE");
  auto comparison = std::make_shared<CompareOptions>();
  add_comparison(*command, *comparison);
  command->add_flag("--json", options->json, "Print the report as one JSON object");
  command->footer(
      "\nIf the scenario has `requires`, some seed must reach each of these claims.\nIf not, the exit code is 1.\n"
      "Ctrl-C stops the sweep and prints the results so far. Under mpirun, all processes share one sweep.\n\nExample:\n"
      "  simulate sweep scenarios/raft/chaos.json --seeds 1..10000 --stop-after 3 --out bugs\n"
      "  simulate sweep scenarios/raft/partition.json --vary systems.0.nodes=3,5,7 --vary network.loss=0%..20%/5%\n"
      "  simulate sweep scenarios/raft/partition.json --vary systems.0.protocol=raft,paxos --measure clients.p99-ms");
  command->callback([&registry, &chosen, options, comparison, command] {
    options->seeds_given = command->count("--seeds") > 0;
    if (!comparison->wanted()) {
      chosen = [&registry, options] { return sweep_seeds(*options, registry); };
      return;
    }
    std::vector<std::string>& measures = comparison->measures;
    if (!comparison->against.empty() && std::find(measures.begin(), measures.end(), comparison->against) == measures.end())
      measures.insert(measures.begin(), comparison->against);
    comparison->program = options->program;
    comparison->path = options->path;
    if (options->seeds_given) comparison->seeds = options->seeds;
    comparison->sets = options->sets;
    comparison->jobs = options->jobs;
    comparison->time_limit = options->time_limit;
    comparison->json = options->json;
    chosen = [&registry, comparison] { return compare_settings(*comparison, registry); };
  });
}

}  // namespace sim::cli
