// The options of `simulate mutants`.

#include <memory>

#include "tools/host/options.hpp"
#include "tools/mutants/command.hpp"

namespace sim::cli {

void add_mutants(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<MutantsOptions>();
  options->program = program;
  CLI::App* command = app.add_subcommand("mutants", "Measure how many seeds it takes to find known bugs (mutants)");
  command->add_option("SCENARIO", options->paths, "Scenario files with a mutant, or folders of such files")->required();
  command
      ->add_option("--ranges", options->ranges,
                   "Number of hunts for each scenario, each with other seeds.\nDefault: 20, or 3 with --check")
      ->check(CLI::Range(1U, 1000U))
      ->type_name("N");
  command->add_option("--limit", options->limit, "Maximum number of seeds in a hunt")
      ->check(CLI::Range(1U, 1'000'000U))
      ->type_name("N")
      ->capture_default_str();
  command->add_option("--jobs,-j", options->jobs, "Number of threads. Default: one for each core.\nThe results do not depend on it")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command
      ->add_option("--table", options->table,
                   "Write the rows into this .tsv file, or the table into this Markdown\npage, between its two marker lines")
      ->type_name("FILE");
  command->add_flag("--check", options->check,
                    "Only a few hunts. With --table: check that the page names every\nscenario, and do not write it");
  command->add_flag("--shrink", options->shrink, "Also shrink one failing run of each scenario, and show its size");
  command
      ->add_option("--keep", options->keep, "With --shrink: write the smallest run of each scenario into this\nfolder, as a bundle")
      ->type_name("FOLDER")
      ->needs("--shrink");
  command
      ->add_option("--renew", options->renew,
                   "With --keep: leave out each scenario whose kept run still shows its\nbug within this many events")
      ->check(CLI::Range(1U, 1'000'000'000U))
      ->type_name("EVENTS")
      ->needs("--keep");
  command
      ->add_option("--time-limit", options->time_limit,
                   "With --shrink: the CPU time limit for each scenario, for example 30s.\nThen the smallest run so far counts")
      ->type_name("TIME")
      ->needs("--shrink");
  command->add_flag(
      "--why", options->why,
      "Also name the decisive event in one failing run of each scenario,\nand where its mutant acts, as `simulate why` does");
  command
      ->add_option("--correct", options->correct,
                   "No hunts: run these seeds of each scenario without its mutant.\nNo claim may be violated")
      ->type_name("A..B");
  for (const char* other : {"--ranges", "--limit", "--table", "--check", "--shrink", "--keep", "--why"})
    command->get_option("--correct")->excludes(command->get_option(other));
  command->add_flag("--json", options->json, "Print the result as one JSON object");
  command->footer(
      "\nA hunt runs one seed after another until a claim is violated.\n\n"
      "Exit codes:\n  0  every mutant was found in at least half of its hunts\n  1  at least one was not\n"
      "With --correct:\n  0  every claim holds\n  1  a claim is violated\n\nExample:\n"
      "  simulate mutants scenarios/mutants --ranges 5\n"
      "  simulate mutants scenarios/mutants --correct 1..1000");
  command->callback([&registry, &chosen, options] { chosen = [&registry, options] { return hunt_mutants(*options, registry); }; });
}

}  // namespace sim::cli
