// The options of `simulate export`.
#include "tools/export/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

void add_export(CLI::App& app, const Registry& registry, Action& chosen) {
  auto arguments = std::make_shared<ExportArguments>();
  CLI::App* command = app.add_subcommand("export", "Write a run as a picture, a web page, or a file for another tool");
  command->add_option("FILE", arguments->path, "A scenario, a bundle or a trace, or - for standard input")->required();
  command->add_option("--to", arguments->to, "html, story, svg, mermaid, perfetto, shiviz, csv, pcap, otlp or jsonl")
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
  command->add_flag("--stored", arguments->stored, "If FILE is a bundle: take the events that it holds, and run nothing");
  command->add_flag("--today", arguments->today, "If FILE is a bundle: take today's run, even if the code has changed")
      ->excludes("--stored");
  command->footer(
      "\nFormats:\n"
      "  html      a web page to explore the run\n"
      "  story     the run as lines of text: the 400 that bear most on its violation\n"
      "  svg       a diagram: one line for each node, one arrow for each message\n"
      "  mermaid   a sequence diagram for Markdown\n"
      "  perfetto  for ui.perfetto.dev\n"
      "  shiviz    for bestchai.bitbucket.io/shiviz\n"
      "  csv       for spreadsheets and data frames\n"
      "  pcap      the packets of real servers, for Wireshark and tshark\n"
      "  otlp      the requests of services as OpenTelemetry traces\n"
      "  jsonl     the trace itself, always of the whole run\n\n"
      "Exit codes:\n  0  written, even if the run violates a claim\n  2  bad input\n"
      "  4  written, but it is today's run: the bundle holds no events, and had another\n\nExamples:\n"
      "  simulate export scenarios/raft/partition.json --seed 7 --to html --until 2s --out run.html\n"
      "  simulate export bug.json --to perfetto --out bug.perfetto.json");
  command->callback(
      [&registry, &chosen, arguments] { chosen = [&registry, arguments] { return export_run(*arguments, registry); }; });
}

}  // namespace sim::cli
