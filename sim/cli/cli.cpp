#include "sim/cli/cli.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <functional>
#include <memory>
#include <sstream>

#include "sim/cli/commands.hpp"
#include "sim/cli/compare/options.hpp"
#include "sim/cli/completion.hpp"
#include "sim/cli/ending.hpp"
#include "sim/cli/lab/options.hpp"
#include "sim/cli/lab/program.hpp"
#include "sim/cli/terminal.hpp"
#include "sim/core/words.hpp"
#include "sim/explore/shrink.hpp"

namespace sim::cli {

namespace {

constexpr const char* kFooter = R"(
Examples:
  simulate run scenarios/raft/partition.json --seed 7
  simulate run scenarios/mutants/raft-votes-not-voters.json --seed 1 --bundle bug.json
  simulate replay bug.json
  simulate sweep scenarios/raft/chaos.json --seeds 1..1000
  simulate shrink bug.json
  simulate check history.edn --model cas-register
  simulate describe raft

Exit codes:
  0  every claim holds
  1  a claim is violated
  2  bad input, or a file could not be read or written
  3  undecided: a limit was reached, or there was nothing to judge
  4  two runs of the same seed differ

`simulate COMMAND --help` explains a command.)";

/// The action to run after the arguments are read.
using Action = std::function<Exit()>;

void add_run(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<RunOptions>();
  options->program = program;
  CLI::App* command = app.add_subcommand("run", "Run one seed of a scenario and check its claims");
  command->add_option("SCENARIO", options->path, "A scenario file, or - for standard input")->required();
  command->add_option("--seed", options->seed, "The seed decides all random choices. The same seed gives the same run")
      ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{INT64_MAX}))
      ->type_name("N")
      ->capture_default_str();
  command->add_option("--set", options->sets, "Change a field of the scenario, for example systems.0.nodes=7")
      ->type_name("PATH=VALUE");
  command->add_option("--trace", options->trace, "Write every event as a line of JSON")->type_name("FILE");
  command->add_option("--history", options->history, "Write the operations of the clients, for `simulate check`")
      ->type_name("FILE");
  command->add_option("--bundle", options->bundle, "Write a bundle, which `simulate replay` can run again")->type_name("FILE");
  CLI::Option* json = command->add_flag("--json", options->json, "Print the report as one JSON object");
  CLI::Option* verify =
      command->add_flag("--verify", options->verify, "Run twice, compare event by event, and name the first difference");
  command->add_flag(
      "--as-expected", options->as_expected,
      "Exit with 0 if the scenario's `expect` comes true, and with 1 if not.\nUse it to test that your claims find a known bug");
  for (CLI::Option* other : {json, command->get_option("--as-expected"), command->get_option("--trace"),
                             command->get_option("--history"), command->get_option("--bundle")})
    verify->excludes(other);
  command->footer(
      "\nA file whose name ends in .zst is compressed.\n\nExample:\n"
      "  simulate run scenarios/raft/partition.json --seed 7 --set systems.0.nodes=3 --history h.jsonl");
  command->callback([&registry, &chosen, options] { chosen = [&registry, options] { return run_scenario(*options, registry); }; });
}

/// The options of `sweep` that compare settings.
void add_comparison(CLI::App& command, CompareOptions& options) {
  CLI::Option* vary =
      command
          .add_option(
              "--vary", options.vary,
              "Compare settings: run the same seeds with each of these values. PATH is\nas in --set. A value can be a range: "
              "0ms..100ms/10ms. With several --vary,\nall combinations. Default of --seeds: 1..100")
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
  command.add_option("--csv", options.csv, "With --vary: write all measures as a table")->type_name("FILE");
  command.add_option("--svg", options.svg, "With --vary: draw the measures")->type_name("FILE");
  command.add_flag("--plot", options.plot, "With --vary: also show the measures as bars");
  for (const char* name : {"--measure", "--csv", "--svg", "--plot"}) command.get_option(name)->needs(vary)->excludes(find);
  for (const char* name : {"--stop-after", "--out", "--after", "--as-expected"}) {
    vary->excludes(command.get_option(name));
    find->excludes(command.get_option(name));
  }
}

void add_sweep(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<SweepOptions>();
  options->program = program;
  CLI::App* command = app.add_subcommand("sweep", "Run many seeds of a scenario, on all processors");
  command->add_option("SCENARIO", options->path, "A scenario file, or - for standard input")->required();
  command->add_option("--seeds", options->seeds, "The seeds from A to B, both included; or one seed")
      ->type_name("A..B")
      ->capture_default_str();
  command
      ->add_option("--jobs,-j", options->jobs,
                   "Number of threads. Default: one for each processor.\nThe results do not depend on it")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command->add_option("--set", options->sets, "Change a field of the scenario, for example systems.0.nodes=7")
      ->type_name("PATH=VALUE");
  command->add_option("--stop-after", options->stop_after, "Stop at the K-th seed that violates a claim")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{INT64_MAX}))
      ->type_name("K");
  command->add_option("--time-limit", options->time_limit, "Stop after this time by the wall clock, for example 30s")
      ->type_name("DURATION");
  command->add_option("--out", options->out, "For each cause of failure, write the shortest run into this folder,\nas a bundle")
      ->type_name("DIR");
  command
      ->add_option("--after", options->after,
                   "Check whether the failure of this bundle is gone. Runs enough seeds\nto be 99 % certain. The bundle must come "
                   "from `sweep --out`")
      ->type_name("BUNDLE")
      ->excludes(command->get_option("--seeds"));
  command->add_flag(
      "--as-expected", options->as_expected,
      "Exit with 0 if the scenario's `expect` comes true, and with 1 if not.\nUse it to test that your claims find a known bug");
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
    if (!comparison->wanted()) {
      chosen = [&registry, options] { return sweep_seeds(*options, registry); };
      return;
    }
    comparison->program = options->program;
    comparison->path = options->path;
    if (command->count("--seeds") > 0) comparison->seeds = options->seeds;
    comparison->sets = options->sets;
    comparison->jobs = options->jobs;
    comparison->time_limit = options->time_limit;
    comparison->json = options->json;
    chosen = [&registry, comparison] { return compare_settings(*comparison, registry); };
  });
}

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
  command
      ->add_option("--jobs,-j", options->jobs,
                   "Number of threads. Default: one for each processor.\nThe results do not depend on it")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command->add_option("--table", options->table, "Write the table into this Markdown page, between its two marker lines")
      ->type_name("FILE");
  command->add_flag("--check", options->check,
                    "Only a few hunts. With --table: check that the page names every\nscenario, and do not write it");
  command->add_flag("--shrink", options->shrink, "Also shrink one failing run of each scenario, and show its size");
  command
      ->add_option("--keep", options->keep, "With --shrink: write the smallest run of each scenario into this\nfolder, as a bundle")
      ->type_name("FOLDER")
      ->needs("--shrink");
  command
      ->add_option("--time-limit", options->time_limit,
                   "With --shrink: the longest time for each scenario, for example 30s.\nThen the smallest run so far counts")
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

void add_replay(CLI::App& app, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<ReplayOptions>();
  CLI::App* command = app.add_subcommand("replay", "Repeat a saved run and confirm its digest, or look inside it");
  command->add_option("BUNDLE", options->path, "A bundle: a file that `simulate run --bundle` wrote")->required();
  command
      ->add_option("--until", options->until, "Show the nodes at a moment: a time, the number of an event, or\nthe word violation")
      ->type_name("WHEN");
  command
      ->add_option("--show", options->show,
                   "Show everything about this node, at that moment or at the end.\nYou can repeat this option")
      ->type_name("NODE");
  command
      ->add_option(
          "--follow", options->follow,
          "Show which events led to an event. WHEN is its number, a time (the\nlast event up to then), or the word violation")
      ->type_name("WHEN");
  command->add_option("--hops", options->hops, "With --follow: the maximum number of events to show")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{INT64_MAX}))
      ->type_name("N")
      ->capture_default_str()
      ->needs("--follow");
  command->add_flag("--json", options->json, "Print the result as one JSON object");
  for (const char* other : {"--until", "--show"}) command->get_option("--follow")->excludes(command->get_option(other));
  command->footer(
      "\nExample:\n  simulate run scenarios/mutants/raft-votes-not-voters.json --seed 1 --bundle bug.json\n"
      "  simulate replay bug.json\n  simulate replay bug.json --follow violation\n"
      "  simulate replay bug.json --until 2s --show n4");
  command->callback([&registry, &chosen, options] { chosen = [&registry, options] { return replay_bundle(*options, registry); }; });
}

void add_shrink(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto arguments = std::make_shared<ShrinkArguments>();
  arguments->program = program;
  arguments->runs = ShrinkOptions{}.runs;
  CLI::App* command = app.add_subcommand("shrink", "Make a failing run as small as possible, and list its events");
  command->add_option("BUNDLE", arguments->path, "A bundle: a file that `simulate run --bundle` wrote")->required();
  command->add_option("--out", arguments->out, "Where to write the small bundle. Default: bug.min.json for bug.json")
      ->type_name("FILE");
  command->add_option("--runs", arguments->runs, "Maximum number of runs to try")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{INT64_MAX}))
      ->type_name("N")
      ->capture_default_str();
  command->add_option("--time-limit", arguments->time_limit, "Stop after this time, for example 30s, with the smallest run so far")
      ->type_name("TIME");
  command->add_flag("--json", arguments->json, "Print the result as one JSON object");
  command->footer(
      "\nExit codes:\n  0  done\n  2  bad input, or the bundle has no violation\n"
      "  4  the run differs from the saved one\n\nExample:\n"
      "  simulate run scenarios/mutants/raft-votes-not-voters.json --seed 1 --bundle bug.json\n"
      "  simulate shrink bug.json\n  simulate replay bug.min.json");
  command->callback(
      [&registry, &chosen, arguments] { chosen = [&registry, arguments] { return shrink_bundle(*arguments, registry); }; });
}

void add_why(CLI::App& app, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<WhyOptions>();
  options->events = 60'000'000;
  CLI::App* command = app.add_subcommand("why", "Find the events that made a violation likely");
  command->add_option("BUNDLE", options->path, "A bundle: a file that `simulate run --bundle` wrote")->required();
  command->add_option("--events", options->events, "Maximum number of events in all continuations together")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{INT64_MAX}))
      ->type_name("N")
      ->capture_default_str();
  command
      ->add_option("-j,--jobs", options->jobs,
                   "Number of threads. Default: one for each processor.\nThe result does not depend on it")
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

void add_export(CLI::App& app, const Registry& registry, Action& chosen) {
  auto arguments = std::make_shared<ExportArguments>();
  CLI::App* command = app.add_subcommand("export", "Write a run as a picture, a web page, or a file for another tool");
  command->add_option("FILE", arguments->path, "A scenario, a bundle or a trace, or - for standard input")->required();
  command->add_option("--to", arguments->to, "html, story, svg, mermaid, perfetto, shiviz, csv or jsonl")
      ->required()
      ->type_name("FORMAT");
  command->add_option("--out", arguments->out, "Where to write it. Default: standard output")->type_name("FILE");
  command->add_option("--from", arguments->from, "Start at this time, for example 4.2s. Default: the start of the run")
      ->type_name("TIME");
  command->add_option("--until", arguments->until, "Stop at this time. Default: the end of the run")->type_name("TIME");
  command->add_option("--node", arguments->nodes, "Show only this node. You can repeat this option")->type_name("NODE");
  command->add_option("--most", arguments->most, "Maximum number of events; 0 means no limit.\nThe default depends on the format")
      ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{INT64_MAX}))
      ->type_name("N");
  command->add_flag("--embed", arguments->embed, "With html: for a small frame in another page, the diagram first");
  command->add_option("--seed", arguments->seed, "The seed, if FILE is a scenario. Default: 1")
      ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{INT64_MAX}))
      ->type_name("N");
  command->add_option("--set", arguments->sets, "Change a field of the scenario, for example systems.0.nodes=7")
      ->type_name("PATH=VALUE");
  command->footer(
      "\nFormats:\n"
      "  html      a web page to explore the run\n"
      "  story     the run as short lines of text, for a run of a few dozen events\n"
      "  svg       a diagram: one line for each node, one arrow for each message\n"
      "  mermaid   a sequence diagram for Markdown\n"
      "  perfetto  for ui.perfetto.dev\n"
      "  shiviz    for bestchai.bitbucket.io/shiviz\n"
      "  csv       for spreadsheets and data frames\n"
      "  jsonl     the trace itself, always of the whole run\n\n"
      "Exit codes:\n  0  written, even if the run violates a claim\n  2  bad input\n"
      "  4  the run of a bundle differs from the saved one\n\nExamples:\n"
      "  simulate export scenarios/raft/partition.json --seed 7 --to html --until 2s --out run.html\n"
      "  simulate export bug.json --to perfetto --out bug.perfetto.json");
  command->callback(
      [&registry, &chosen, arguments] { chosen = [&registry, arguments] { return export_run(*arguments, registry); }; });
}

void add_view(CLI::App& app, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<ViewArguments>();
  CLI::App* command = app.add_subcommand("view", "Show a run in a window, or draw it into a picture");
  command->add_option("FILE", options->path,
                      "A scenario, a bundle or a trace; or a folder, to choose a scenario\nfrom it. Default: scenarios");
  command->add_option("--seed", options->seed, "The seed, if FILE is a scenario. Default: 1")
      ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{INT64_MAX}))
      ->type_name("N");
  command->add_option("--set", options->sets, "Change a field of the scenario, for example systems.0.nodes=7")
      ->type_name("PATH=VALUE");
  command
      ->add_option("--beside", options->beside,
                   "Show another run below the first, and select the first event at which\nthey differ. If FILE is a scenario, it "
                   "runs with the same seed")
      ->type_name("FILE");
  command->add_option("--screenshot", options->screenshot, "Draw the window into this PNG file. This needs no display")
      ->type_name("FILE");
  command->add_option("--size", options->size, "Size of the window or the picture, in pixels")
      ->type_name("WxH")
      ->capture_default_str();
  command->add_option("--at", options->at, "Select a moment: a time, the number of an event, or the word violation")
      ->type_name("WHEN");
  command->add_flag("--past", options->past, "Show everything that happened before that moment");
  command->add_option("--zoom", options->zoom, "The visible part: all, a duration (50ms) or a factor (10x)")->type_name("ZOOM");
  command->add_option("--scale", options->scale, "The horizontal axis. events: each event has a column of equal width")
      ->check(CLI::IsMember({"time", "events"}))
      ->type_name("SCALE")
      ->capture_default_str();
  command->add_option("--panel", options->panel, "The panel to show on the right")
      ->check(CLI::IsMember({"event", "state", "history", "claims", "find"}))
      ->type_name("PANEL");
  command->add_option("--node", options->node, "Show the state of this node")->type_name("NODE");
  command->add_option("--find", options->find, "Search for this text")->type_name("TEXT");
  command
      ->add_option("--lanes", options->lanes,
                   "hosts: one lane for each host; all: one for each process; or the name\nof a replicated log, to see only its "
                   "members. Default: what has room")
      ->type_name("LANES");
  command
      ->add_option("--fork", options->fork,
                   "Change the run at the selected moment: drop, delay 50ms, crash n1,\npartition n1 n2, or reseed 9")
      ->type_name("CHANGE");
  command->add_flag("--light", options->light, "Use light colours");
  command->add_flag("--keys", options->keys, "Show the list of keys");
  command->footer(
      "\nIn the window, the key ? shows all keys.\n\n"
      "Exit codes:\n  0  the window was closed, or the picture was written\n  2  bad input, or no display\n\n"
      "Examples:\n  simulate view scenarios/raft/partition.json --seed 7\n"
      "  simulate view scenarios/mutants/raft-votes-not-voters.json --at violation --screenshot split-brain.png");
  command->callback([&registry, &chosen, options] { chosen = [&registry, options] { return view_run(*options, registry); }; });
}

void add_check(CLI::App& app, Action& chosen) {
  auto options = std::make_shared<CheckOptions>();
  CLI::App* command = app.add_subcommand("check", "Check recorded histories, of a simulated or a real system");
  command->add_option("HISTORY", options->paths, "History files, or - for standard input")->required();
  command->add_option("--model", options->model, "What the operations do. Default: recognised by their names")->type_name("MODEL");
  command
      ->add_option("--consistency", options->consistency,
                   "The order that the operations must have. Default: the strongest that\nis usual for the model")
      ->type_name("NAME");
  command->add_option("--format", options->format, formats_help())->type_name("FORMAT");
  command->add_option("--witness", options->witness, "For a valid history: write an order of the operations that explains it")
      ->type_name("FILE");
  command->add_option("--svg", options->svg, "Draw the violation, or the order that explains the history")->type_name("FILE");
  command->add_option("--html", options->html, "Write a web page with the explanation, the diagram and the operations")
      ->type_name("FILE");
  command->add_option("--total", options->total, "For bank: the sum of all accounts. Default: the sum in the first read")
      ->type_name("N");
  command->add_flag("--negative-balances", options->negative_balances, "For bank: allow negative balances");
  command->add_option("--steps", options->steps, "Stop the search after N steps. The result is then undecided")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{INT64_MAX}))
      ->type_name("N");
  command
      ->add_option("--memory", options->memory_mib,
                   "Stop the search if it needs more memory than this. The result is then\nundecided")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 30U))
      ->type_name("MIB");
  command->add_flag("--json", options->json, "Print one JSON object for each file");
  command->footer("\nModels:" + models_help() +
                  "\n\nExit codes:\n  0  every history is valid\n  1  a history is invalid\n  2  bad input\n"
                  "  3  undecided: a limit was reached, or there was nothing to judge\n\nExamples:\n  simulate check history.edn "
                  "--model cas-register\n  simulate check history.edn --model list-append --consistency snapshot-isolation\n"
                  "  simulate check history.jsonl --html why.html");
  command->callback([&chosen, options] { chosen = [options] { return check_histories(*options); }; });
}

void add_list(CLI::App& app, const Registry& registry, Action& chosen) {
  CLI::App* command = app.add_subcommand("list", "List the protocols that a scenario can use");
  command->footer("\nExample:\n  simulate list");
  command->callback([&registry, &chosen] { chosen = [&registry] { return list_systems(registry); }; });
}

void add_describe(CLI::App& app, const Registry& registry, Action& chosen) {
  auto name = std::make_shared<std::string>();
  auto json = std::make_shared<bool>(false);
  CLI::App* command = app.add_subcommand("describe", "Show the settings, claims and mutants of a protocol");
  command->add_option("PROTOCOL", *name, "A name from `simulate list`")->required();
  command->add_flag("--json", *json, "Print the result as one JSON object");
  command->footer("\nExample:\n  simulate describe raft");
  command->callback(
      [&registry, &chosen, name, json] { chosen = [&registry, name, json] { return describe_system(*name, *json, registry); }; });
}

void add_validate(CLI::App& app, const Registry& registry, Action& chosen) {
  auto paths = std::make_shared<std::vector<std::string>>();
  CLI::App* command = app.add_subcommand("validate", "Check scenario files without running them");
  command->add_option("SCENARIO", *paths, "Scenario files")->required();
  command->footer("\nExample:\n  simulate validate scenarios/raft/*.json");
  command->callback([&registry, &chosen, paths] { chosen = [&registry, paths] { return validate_scenarios(*paths, registry); }; });
}

void add_schema(CLI::App& app, const Registry& registry, Action& chosen) {
  CLI::App* command = app.add_subcommand("schema", "Print a JSON Schema of scenario files, for editors");
  command->footer(
      "\nExample:\n  simulate schema > scenario.schema.json\n\nThen add this line to a scenario:\n  \"$schema\": "
      "\"./scenario.schema.json\"");
  command->callback([&registry, &chosen] { chosen = [&registry] { return print_schema(registry); }; });
}

void add_completion(CLI::App& app, const std::string& program, Action& chosen) {
  auto shell = std::make_shared<std::string>();
  CLI::App* command = app.add_subcommand("completion", "Print a script that completes commands and options in your shell");
  command->add_option("SHELL", *shell, "Your shell")->check(CLI::IsMember({"bash", "zsh", "fish"}))->required();
  command->footer(
      "\nExamples:\n  source <(simulate completion bash)       # in ~/.bashrc; for zsh in ~/.zshrc, after compinit\n"
      "  simulate completion fish | source        # in ~/.config/fish/config.fish");
  command->callback([&chosen, shell, program] { chosen = [shell, program] { return print_completion(*shell, program); }; });
}

/// An error message for the first unknown option in `rest`, with the most similar known one.
std::string unknown_option(const CLI::App& app, const std::vector<std::string>& rest) {
  const CLI::App* command = app.get_subcommands().empty() ? &app : app.get_subcommands().front();
  std::vector<std::string> known;
  for (const CLI::Option* option : command->get_options()) {
    for (const std::string& name : option->get_lnames()) known.push_back("--" + name);
  }
  const auto unknown = std::find_if(rest.begin(), rest.end(), [](const std::string& word) { return word.starts_with('-'); });
  if (unknown == rest.end()) return {};
  const std::string meant = nearest(unknown->substr(0, unknown->find('=')), known);
  const std::string help = command == &app ? "`simulate --help`" : "`simulate " + command->get_name() + " --help`";
  return "unknown option " + *unknown + "; " + (meant.empty() ? help + " lists the options" : "did you mean " + meant + "?");
}

/// The first word that is neither an option nor a command.
std::string unknown_command(const std::vector<std::string>& known, int argc, char** argv) {
  for (int i = 1; i < argc; ++i) {
    const std::string word = argv[i];
    if (word == "--color") {
      ++i;
    } else if (!word.starts_with('-')) {
      return std::find(known.begin(), known.end(), word) == known.end() ? word : "";
    }
  }
  return {};
}

/// Reads the arguments and runs the command. `registry` may be empty until `fill` is called. This happens before the registry is
/// used.
int run_arguments(int argc, char** argv, const Registry& registry, const std::function<void()>& fill) {
  prepare_ending();
  CLI::App app{"Faultline simulates distributed systems. The same seed always gives the same run.", "simulate"};
  app.require_subcommand(0, 1);  // with no command, the help is printed
  app.set_version_flag("--version", "simulate " + std::string(kVersion));
  app.footer(kFooter);
  std::string color = "auto";
  app.add_option("--color", color, "Colours in the output. auto: only on a terminal and without NO_COLOR")
      ->check(CLI::IsMember({"auto", "always", "never"}))
      ->type_name("WHEN");
  app.fallthrough();

  Action chosen;
  add_run(app, argc > 0 ? argv[0] : "simulate", registry, chosen);
  add_sweep(app, argc > 0 ? argv[0] : "simulate", registry, chosen);
  add_mutants(app, argc > 0 ? argv[0] : "simulate", registry, chosen);
  add_replay(app, registry, chosen);
  add_shrink(app, argc > 0 ? argv[0] : "simulate", registry, chosen);
  add_why(app, registry, chosen);
  add_diff(app, registry, chosen);
  add_export(app, registry, chosen);
  add_view(app, registry, chosen);
  add_check(app, chosen);
  add_list(app, registry, chosen);
  add_describe(app, registry, chosen);
  add_validate(app, registry, chosen);
  add_schema(app, registry, chosen);
  lab::add_options(app, registry, chosen);
  add_completion(app, argc > 0 ? argv[0] : "simulate", chosen);
  if (argc > 2 && std::string_view(argv[1]) == "completion" && std::string_view(argv[2]) == "--words") {  // called by a shell
    fill();
    for (const std::string& word : completions(app, {argv + 3, argv + argc}, registry)) print(word + "\n");
    return 0;
  }
  std::vector<std::string> known;
  for (const CLI::App* command : app.get_subcommands({})) known.push_back(command->get_name());
  if (const std::string word = unknown_command(known, argc, argv); !word.empty()) {
    complain("unknown command \"" + word + "\", " + expected_one_of(word, known));
    return static_cast<int>(Exit::usage);
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::ExtrasError& problem) {
    const std::string unknown = unknown_option(app, app.remaining(true));
    if (unknown.empty()) return app.exit(problem), static_cast<int>(Exit::usage);
    complain(unknown);
    return static_cast<int>(Exit::usage);
  } catch (const CLI::ParseError& problem) {
    std::ostringstream help;
    std::ostringstream complaint;
    const int status = app.exit(problem, help, complaint);
    print(help.str());
    if (status == 0) return 0;
    complain(complaint.str().substr(0, complaint.str().find_last_not_of('\n') + 1));
    return static_cast<int>(Exit::usage);
  }
  if (!chosen) {
    print(app.help());
    return static_cast<int>(argc > 1 ? Exit::usage : Exit::ok);
  }
  if (!app.got_subcommand("check")) fill();  // only this command needs no protocols
  if (const std::vector<std::string> mistakes = registry.mistakes(); !mistakes.empty()) {
    for (const std::string& mistake : mistakes) complain(mistake);
    return static_cast<int>(Exit::usage);
  }
  set_color(color == "always" ? Color::always : color == "never" ? Color::never : Color::automatic);
  lab::warn_if_old();
  return static_cast<int>(chosen());
}

}  // namespace

int run(int argc, char** argv, const Registry& registry) {
  return run_arguments(argc, argv, registry, [] {});
}

int run(int argc, char** argv, void (*add_systems)(Registry&)) {
  Registry registry;
  return run_arguments(argc, argv, registry, [&] { add_systems(registry); });
}

}  // namespace sim::cli
