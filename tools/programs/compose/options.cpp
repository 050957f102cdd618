// The options of `simulate test`.
#include <memory>

#include "tools/host/options.hpp"
#include "tools/programs/compose/command.hpp"

namespace sim::cli {

void add_test(CLI::App& app, const std::string& program, const Registry& registry, Action& chosen) {
  auto options = std::make_shared<TestOptions>();
  SweepOptions& sweep = options->sweep;
  sweep.program = program;
  CLI::App* command = app.add_subcommand("test", "Run a compose file's real servers under faults");
  command->add_option("FILES", options->files, "A compose file, and its overrides. Default: compose.yaml");
  command->add_flag("--pull", options->pull, "Download missing images, including base images");
  command
      ->add_option("--image", options->images,
                   "Take a service's image from this archive or OCI layout.\nYou can repeat this option")
      ->type_name("SERVICE=FILE")
      ->allow_extra_args(false);
  command->add_option("--profile", options->profiles, "Also run the services of this profile.\nYou can repeat this option")
      ->type_name("NAME")
      ->allow_extra_args(false);
  command
      ->add_option("--run", options->run,
                   "Run this shell command for a service, in place of its image.\nYou can repeat this option")
      ->type_name("SERVICE=LINE")
      ->allow_extra_args(false);
  command->add_option("--without", options->without, "Leave this service out. You can repeat this option")
      ->type_name("SERVICE")
      ->allow_extra_args(false);
  command->add_option("--exit-code-from", options->exit_code_from, "This service is a test: it must exit with 0")
      ->type_name("SERVICE");
  command->add_option("--test-at", options->test_at, "When the test starts. Default: 20s after the faults have stopped")
      ->type_name("TIME")
      ->needs("--exit-code-from");
  command
      ->add_option("--request", options->requests,
                   "Send this HTTP request throughout, as web='POST /orders 201'.\nYou can repeat this option")
      ->type_name("SERVICE=REQUEST")
      ->allow_extra_args(false);
  command
      ->add_option("--promise", options->promises, "Bound a measure of the requests, as `web.p99<2s`.\nYou can repeat this option")
      ->type_name("PROMISE")
      ->allow_extra_args(false);
  command->add_flag("--no-traffic", options->no_traffic, "Send no HTTP requests")->excludes("--request", "--promise");
  command->add_flag("--crash-first-start", options->crash_first_start, "Let faults hit the first start of containers too");
  command->add_option("--test-timeout", options->test_timeout, "The virtual time that the test may take")
      ->type_name("DURATION")
      ->capture_default_str()
      ->needs("--exit-code-from");
  command->add_flag("--no-nemesis", options->no_nemesis, "Cause only the faults that the test asks for, and start it after 5s");
  command->add_option("--without-faults", options->without_faults, "Leave out these classes of faults, as power-loss,disk-error")
      ->type_name("CLASSES")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->excludes("--no-nemesis");
  command->add_option("--only-faults", options->only_faults, "Cause only these classes of faults, as kill,partition")
      ->type_name("CLASSES")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->excludes("--no-nemesis", "--without-faults");
  const auto begin_faults = [options](const std::string& time) { options->sweep.sets.push_back("nemesis.at=" + time); };
  command->add_option_function<std::string>("--faults-at", begin_faults, "No fault of the seeds begins before this time")
      ->type_name("TIME")
      ->excludes("--no-nemesis");
  command->add_flag("--no-round", options->no_round, "Leave out the round of plain faults that comes before the seeds");
  command->add_option("--patience", options->patience, "The virtual time in which a service must come back. Default: 6min")
      ->type_name("DURATION");
  command->add_option("--date", options->date, "The day on the clocks of the nodes, for example 2026-12-29. Default: today")
      ->type_name("DAY");
  command
      ->add_option("--env-file", options->env_files, "Read variables from this file, in place of .env.\nYou can repeat this option")
      ->type_name("FILE")
      ->allow_extra_args(false);
  command->add_flag("--shell-env", options->shell_env, "Let the shell's variables override the files, as Compose does");
  command->add_option("--seeds", sweep.seeds, "The seeds from A to B, both included; or one seed")
      ->type_name("A..B")
      ->capture_default_str();
  command->add_option("--jobs,-j", sweep.jobs, "Number of threads. Default: one for each core")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command->add_option("--set", sweep.sets, "Change a field of the scenario, for example duration=120s")
      ->type_name("PATH=VALUE")
      ->allow_extra_args(false);
  command->add_option("--time-limit", sweep.time_limit, "Stop after this wall-clock time, for example 10min")
      ->type_name("DURATION");
  command->add_option("--out", sweep.out, "The folder for the scenario, and for a bundle of each failure")
      ->type_name("DIR")
      ->capture_default_str();
  command->add_flag("--store-packets", options->store_packets,
                    "Let bundles hold the bytes of packets, and not only labels\nsuch as POST /orders or SELECT");
  command->add_option("--baseline", sweep.baseline, "Accept the causes of failure that this file lists")->type_name("FILE");
  command->add_option("--write-baseline", sweep.write_baseline, "Accept all causes of failure, and list them in this file")
      ->type_name("FILE");
  command->add_option("--junit", sweep.junit, "Also write the report as JUnit XML")->type_name("FILE");
  command->add_flag("--verbose", sweep.verbose, "List every claim, also those that hold");
  command->add_flag("--json", sweep.json, "Print the report as one JSON object");
  command->add_flag("--dry-run", options->dry_run, "Write the scenario and show the commands, but build and start nothing")
      ->excludes("--write-baseline");
  command->footer(
      "\nImages come from Docker, Podman or Buildah, which also builds them.\nFAULTLINE_ENGINE chooses one, or none. Where an "
      "image is "
      "missing, a local\nprogram replaces it. The file's commands run with your rights, in no sandbox.\n\n"
      "Example:\n  simulate test --pull\n  simulate test compose.yaml --image web=web.tar --exit-code-from tests");
  command->callback([command, &registry, &chosen, options] {
    options->sweep.seeds_given = command->count("--seeds") > 0;
    chosen = [&registry, options] { return test_compose(*options, registry); };
  });
}

}  // namespace sim::cli
