// The options of `simulate maelstrom`.
#include "tools/programs/maelstrom/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

namespace {

void add_flags_of_maelstrom(CLI::App& test, MaelstromOptions& o) {
  const auto add = [&](const char* name, auto& value, const char* type, const char* what) {
    return test.add_option(name, value, what)->type_name(type)->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  };
  const auto list = [&](const char* name, std::vector<std::string>& values, const char* type, const char* what) {
    return test.add_option(name, values, what)->type_name(type)->delimiter(',')->allow_extra_args(false);
  };
  const CLI::Validator count = CLI::Range(1U, 1'000'000U).description("");
  add("--bin", o.bin, "FILE", "The program of a node")->required();
  test.add_option("ARGUMENT", o.args, "Its arguments. Put -- before them if one begins with a dash");
  add("-w,--workload", o.workload, "NAME",
      "echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv, kafka,\ntxn-list-append or txn-rw-register")
      ->capture_default_str();
  add("--node-count", o.node_count, "N", "Run the nodes n0, n1 and so on. Default: n1 to n5")
      ->check(CLI::Range(1U, 1000U).description(""));
  list("-n,--node,--nodes", o.nodes, "NAMES", "Run nodes with these names");
  add("--time-limit", o.time_limit, "SECONDS", "How long clients make requests, in virtual time")->capture_default_str();
  add("--rate", o.rate, "N", "Requests a second, of all clients together")->capture_default_str();
  add("--concurrency", o.concurrency, "N", "Number of clients. 4n: four for each node")->capture_default_str();
  add("--latency", o.latency, "MS", "Mean latency between nodes")->capture_default_str();
  add("--latency-dist", o.latency_dist, "NAME", "constant, uniform or exponential")->capture_default_str();
  list("--nemesis", o.nemesis, "FAULTS",
       "partition, loss, duplicate, delay, clog, pause, clock, crash or kill.\nSeparate several by commas");
  add("--nemesis-interval", o.nemesis_interval, "SECONDS", "Mean length of a fault, and of the time between two")
      ->capture_default_str();
  add("--topology", o.topology, "NAME", "For broadcast: grid, line, tree2, tree3, tree4 or total")->capture_default_str();
  add("--availability", o.availability, "SHARE", "The share of requests that must succeed: 0 to 1, or total");
  list("--consistency-models", o.consistency_models, "NAMES", "For transactions. Default: strict-serializable");
  add("--key-count", o.key_count, "N", "Number of keys in use at the same time")->check(count);
  add("--max-txn-length", o.max_txn_length, "N", "Most steps of a transaction")->check(count)->capture_default_str();
  add("--max-writes-per-key", o.max_writes_per_key, "N", "For transactions and kafka")->check(count)->capture_default_str();
  add("--test-count", o.test_count, "N", "Run this number of seeds, from --seed on")->check(count);
  test.add_flag("--log-stderr", o.log_stderr, "Print the nodes' logs on stderr");
  test.add_flag("--log-net-send", o.log_net_send, "Print each message on stderr when it is sent");
  test.add_flag("--log-net-recv", o.log_net_recv, "Print each message on stderr when it arrives");
}

void add_own_flags(CLI::App& test, MaelstromOptions& o) {
  CLI::Option* seed = test.add_option("--seed", o.seed, "In virtual time, a seed repeats its run with the same files and variables")
                          ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{INT64_MAX} / 2).description(""))
                          ->type_name("N")
                          ->capture_default_str();
  test.add_option("--seeds", o.seeds, "Run these seeds, and report the invalid one with the fewest events")
      ->type_name("A..B")
      ->excludes(seed)
      ->excludes("--test-count");
  test.add_option("--jobs,-j", o.jobs, "Number of threads for several seeds. Default: one for each core")
      ->check(CLI::Range(1U, 4096U).description(""))
      ->type_name("N");
  test.add_option("--set", o.sets, "Change a field of the scenario, for example network.loss=5%")
      ->type_name("PATH=VALUE")
      ->allow_extra_args(false);
  test.add_option("--env", o.env, "Pass this environment variable on to the nodes")->type_name("NAME")->allow_extra_args(false);
  test.add_option("--without", o.without,
                  "Leave out what is stricter than Maelstrom: preemption, split-reads,\njoined-reads, complete-final-reads or "
                  "exact-elements")
      ->type_name("NAMES")
      ->delimiter(',')
      ->allow_extra_args(false);
  test.add_option("--initial", o.initial, "For txn-rw-register: what an unwritten key may read besides null, as JSON")
      ->type_name("VALUE");
  test.add_flag("--own-files", o.own_files, "Give each node its own files, which a crash deletes. In Maelstrom all share them");
  test.add_flag("--real-time", o.real_time, "Run the nodes through pipes in real time, as where ptrace is missing");
  test.add_option("--out", o.out, "The folder for the results. Default: store/WORKLOAD/NUMBER")->type_name("DIR");
  test.add_flag("--json", o.json, "Print the report as one JSON object");
}

}  // namespace

void add_maelstrom(CLI::App& app, const std::string& program, Action& chosen) {
  auto options = std::make_shared<MaelstromOptions>();
  options->program = program;
  const std::string example =
      "\nExample:\n  simulate maelstrom test -w broadcast --bin ./node --node-count 5 --time-limit 20 --rate 10 --nemesis "
      "partition";
  CLI::App* command = app.add_subcommand("maelstrom", "Test a node in any language, with the command line of Maelstrom");
  command->require_subcommand(1);
  command->footer(example);
  CLI::App* test = command->add_subcommand("test", "Run a workload against a program, in virtual time and with a seed");
  add_flags_of_maelstrom(*test, *options);
  add_own_flags(*test, *options);
  test->footer(
      "\nThe program runs with all your rights: this is no sandbox.\n\nExit codes:\n  0  valid\n  1  invalid\n"
      "  2  bad input, or a program that cannot be run\n  3  undecided\n" +
      example);
  test->callback([&chosen, options] { chosen = [options] { return maelstrom_test(*options); }; });
  command->add_subcommand("serve", "List the tests in store/, and how to look at each. It needs no server")
      ->callback([&chosen, program] { chosen = [program] { return maelstrom_serve(program); }; });
}

std::vector<std::string> with_plain_dashes(int argc, char** argv) {
  constexpr std::string_view typeset = "\xE2\x80\x93-";
  std::vector<std::string> words(argv, argv + argc);
  if (argc < 2 || words[1] != "maelstrom") return words;
  for (auto word = words.begin(); word != words.end() && *word != "--"; ++word) {
    if (word->starts_with(typeset)) word->replace(0, typeset.size(), "--");
  }
  return words;
}

}  // namespace sim::cli
