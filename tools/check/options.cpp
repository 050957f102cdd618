// The options of `simulate check`.
#include "tools/check/command.hpp"

#include <fmt/format.h>

#include <memory>

#include "sim/consistency/consistency.hpp"
#include "sim/consistency/elle.hpp"
#include "sim/consistency/format.hpp"
#include "sim/consistency/models.hpp"
#include "tools/host/options.hpp"

namespace sim::cli {

namespace {

std::string models_help() {
  std::string out;
  for (const check::ModelInfo& m : check::all_models()) out += fmt::format("\n  {:<16}{}", m.text, m.summary);
  out +=
      "\n\nWorkloads of Maelstrom, beside kafka and unique-ids:"
      "\n  echo            every request is answered with its own value"
      "\n  broadcast       set-full, with broadcast for add"
      "\n  g-set           set-full"
      "\n  g-counter       adds, and reads; the final reads are the sum"
      "\n  pn-counter      the same, also with negative adds"
      "\n  lin-kv          cas-register"
      "\n  txn-list-append list-append"
      "\n  txn-rw-register rw-register"
      "\n\nConsistency, from weak to strong. Transactions accept all but the last two, register accepts all,\n"
      "and other objects only the last two. The models from bank to comments have rules of their own:";
  for (const check::ConsistencyInfo& c : check::all_consistencies()) out += fmt::format("\n  {:<35}{}", c.text, c.summary);
  out += "\n\nFurther models of Elle, for transactions and register:";
  for (const check::ElleModel& m : check::elle_models()) out += fmt::format("\n  {:<35}{}", m.text, m.summary);
  return out;
}

std::string formats_help() {
  std::string out;
  for (const check::Format format : check::all_formats()) {
    if (!out.empty()) out += ", ";
    out += check::to_text(format);
  }
  return out + ".\nDefault: recognised by the content";
}

}  // namespace

void add_check(CLI::App& app, Action& chosen) {
  auto options = std::make_shared<CheckOptions>();
  CLI::App* command = app.add_subcommand("check", "Check recorded histories, of a simulated or a real system");
  command->add_option("HISTORY", options->paths, "History files, or - for standard input")->required();
  command
      ->add_option("--model", options->model,
                   "What the operations do. Default: recognised by their functions and\nthe shapes of their values")
      ->type_name("MODEL");
  command
      ->add_option("--consistency", options->consistency,
                   "The order that the operations must have. Default: the strongest that\nis usual for the model")
      ->type_name("NAME");
  command->add_option("--format", options->format, formats_help())->type_name("FORMAT");
  command->add_option("--initial", options->initial, "The first value of every register, as JSON or EDN. Default: nil")
      ->type_name("VALUE");
  command
      ->add_option("--nil-reads", options->nil_reads,
                   "What a read of nil means: nil (there was no value, the default), or\nany (the value is unknown, as in Knossos)")
      ->type_name("nil|any");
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
                  "  3  undecided: a limit was reached, the model is uncertain, or there was nothing to judge\n\nExamples:\n  "
                  "simulate check history.edn "
                  "--model cas-register\n  simulate check history.edn --model list-append --consistency snapshot-isolation\n"
                  "  simulate check history.jsonl --html why.html");
  command->callback([&chosen, options] { chosen = [options] { return check_histories(*options); }; });
}

}  // namespace sim::cli
