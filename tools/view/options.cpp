// The options of `simulate view`.
#include "tools/view/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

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
  CLI::Option* diagram =
      command->add_option("--diagram", options->diagram, "Draw the diagram alone into this SVG or PNG file, for a slide or a paper")
          ->type_name("FILE")
          ->excludes("--screenshot");
  CLI::Option* caption =
      command
          ->add_option("--caption", options->caption,
                       "Show the scenario's caption with this number. With --diagram, all\nwrites one numbered file for each")
          ->type_name("N|all");
  command->add_option("--letters", options->letters, "With --diagram: the height of labels. Default: it grows with --size")
      ->check(CLI::Range(8, 80))
      ->type_name("PIXELS")
      ->needs(diagram);
  command->add_option("--size", options->size, "Size of the window or the picture, in pixels")
      ->type_name("WxH")
      ->capture_default_str();
  command->add_option("--at", options->at, "Select a moment: a time, the number of an event, or the word violation")
      ->type_name("WHEN");
  command->add_flag("--past", options->past, "Show everything that happened before that moment");
  command
      ->add_option("--zoom", options->zoom,
                   "The visible part: all, a duration (50ms), a factor (10x), or messages:\nso close that each can be read")
      ->type_name("ZOOM");
  command
      ->add_option("--scale", options->scale,
                   "The horizontal axis. events: each event has a column of equal width.\nA run of under 200 events opens on the "
                   "one that is legible")
      ->check(CLI::IsMember({"time", "events"}))
      ->type_name("SCALE")
      ->capture_default_str();
  command
      ->add_option("--panel", options->panel,
                   "The panel to show. story: what led to the violation. log: a table of messages,\nlog lines and faults. request: "
                   "the waterfall of the selected request, or of the slowest")
      ->check(CLI::IsMember({"event", "state", "history", "claims", "find", "log", "story", "cluster", "hand", "request"}))
      ->type_name("PANEL");
  command
      ->add_option("--curves", options->curves,
                   "The curves below the lanes, with commas between: latency, errors, any\nmeasure, or none. A wrong name lists "
                   "all. Default: the most telling ones")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("NAMES");
  command->add_option("--node", options->node, "Show the state of this node")->type_name("NODE");
  command->add_option("--find", options->find, "Search events, fields of messages and changes of role: term 2, leader")
      ->type_name("TEXT");
  command
      ->add_option(
          "--follow", options->follow,
          "Show one rumour, edit or order alone. n2.5: the fifth of n2. next: that\nof the selected event, or else the next")
      ->type_name("NAME");
  command->add_flag(
      "--why", options->why,
      "For a picture: wait for the risk of the failure even if the run has\nmore than 5,000 events, or a --diagram has "
      "real programs");
  command
      ->add_option("--lanes", options->lanes,
                   "One lane for each of: workloads, machines, systems, hosts, or all\nprocesses; or the name of a replicated log, "
                   "to see only its "
                   "members.\nDefault: what fits")
      ->type_name("LANES");
  command->add_option("--actor", options->actor, "Follow this actor: show its steps and its partners below the run")
      ->type_name("NAME");
  command
      ->add_option("--fork", options->fork,
                   "Change the run at the selected moment: drop, delay 50ms, crash n1,\npartition n1 n2, or reseed 9")
      ->type_name("CHANGE");
  command->add_flag("--stored", options->stored, "If FILE is a bundle: show the events that it holds, and run nothing");
  command->add_flag("--today", options->today, "If FILE is a bundle: show today's run, even if the code has changed")
      ->excludes("--stored");
  command->add_flag("--light", options->light, "Use light colours");
  command->add_flag("--keys", options->keys, "Show the list of keys");
  for (const char* of_window : {"--panel", "--node", "--keys"}) diagram->excludes(of_window);
  for (const char* of_span : {"--at", "--past", "--zoom", "--fork", "--follow", "--actor", "--curves"}) caption->excludes(of_span);
  command->footer(
      "\nIn the window, the key ? shows all keys.\n\n"
      "Exit codes:\n  0  the window was closed, or the picture was written\n  2  bad input, or no display\n\n"
      "Examples:\n  simulate view scenarios/raft/partition.json --seed 7\n"
      "  simulate view scenarios/mutants/raft-votes-not-voters.json --at violation --screenshot split-brain.png\n"
      "  simulate view raft/figure-8 --caption all --light --size 1920x1080 --diagram figure-8.svg");
  command->callback([&registry, &chosen, options, command] {
    options->scale_given = command->count("--scale") > 0;
    chosen = [&registry, options] { return view_run(*options, registry); };
  });
}

}  // namespace sim::cli
