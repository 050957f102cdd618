// The options of `simulate lab`.
#include <memory>

#include "tools/host/options.hpp"
#include "tools/lab/commands.hpp"
#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

namespace {

using Shared = std::shared_ptr<Arguments>;

void add_labs_option(CLI::App& command, std::string& labs) {
  command.add_option("--labs", labs, "Another folder of labs, for example your own")->type_name("FOLDER");
}

CLI::App* add(CLI::App& to, const std::string& name, const std::string& what, const Shared& arguments) {
  CLI::App* command = to.add_subcommand(name, what);
  add_labs_option(*command, arguments->labs);
  return command;
}

void add_start(CLI::App& lab, const Shared& arguments, Action& chosen) {
  CLI::App* command = add(lab, "start", "Write the files of a lab into a new folder", arguments);
  command->add_option("NAME", arguments->name, "The lab: a name or a number from `simulate lab`")->required();
  command->add_option("FOLDER", arguments->folder, "The new folder. Default: the name of the lab");
  CLI::Option* language =
      command->add_option("--language", arguments->language, "For some labs: c++, python, go or any. Default: the lab's first one")
          ->type_name("NAME");
  command
      ->add_option("--from", arguments->from,
                   "For a later part of a project: your folder of the part before. Default: the one here")
      ->type_name("FOLDER")
      ->excludes(language);
  command->footer(
      "\nExamples:\n  simulate lab start ask-twice\n  simulate lab start rumours --language python\n"
      "  simulate lab start project-log --from project-election");
  command->callback([&chosen, arguments] { chosen = [arguments] { return lab_start(*arguments); }; });
}

void add_check(CLI::App& lab, const Shared& arguments, const Registry& registry, Action& chosen) {
  CLI::App* command = add(lab, "check", "Test your work, stage by stage, up to the first one that fails", arguments);
  command->add_option("STAGE", arguments->stage, "Stop after this stage: a number or a name");
  command->footer(
      "\nUse it in the folder of a lab. The same work always gives the same result.\n\n"
      "Exit codes:\n  0  the stages are solved\n  1  a stage is not solved yet\n  2  there is no lab here\n\n"
      "Examples:\n  simulate lab check\n  simulate lab check 2");
  command->callback(
      [&chosen, &registry, arguments] { chosen = [&registry, arguments] { return lab_check(*arguments, registry); }; });
}

void add_hint(CLI::App& lab, const Shared& arguments, Action& chosen) {
  CLI::App* command = add(lab, "hint", "Show one more hint for a stage", arguments);
  command->add_option("STAGE", arguments->stage, "A number or a name. Default: the first stage that is not solved");
  command->footer("\nExample:\n  simulate lab hint");
  command->callback([&chosen, arguments] { chosen = [arguments] { return lab_hint(*arguments); }; });
}

void add_answer(CLI::App& lab, const Shared& arguments, const Registry& registry, Action& chosen) {
  CLI::App* command = add(lab, "answer", "Answer a hunt: which event decided the run, and which rule is missing", arguments);
  command->add_option("EVENT", arguments->event, "The number of the event");
  command->add_option("RULE", arguments->rule, "The number of the rule. Without it, the command lists the rules");
  command->add_option("--stage", arguments->stage, "A number or a name. Default: the first stage that is not solved")
      ->type_name("STAGE");
  command->footer(
      "\nThe run is repeated without the event. The event is right if no claim is violated then, and if it is no\n"
      "earlier than the one that made the violation likely, or is the fault that prepared it. The event of the\nviolation itself "
      "does not count.\n\nExample:\n  simulate lab answer 412 3");
  command->callback(
      [&chosen, &registry, arguments] { chosen = [&registry, arguments] { return lab_answer(*arguments, registry); }; });
}

void add_grade(CLI::App& lab, const Shared& common, const Registry& registry, Action& chosen) {
  auto arguments = std::make_shared<GradeArguments>();
  CLI::App* command = lab.add_subcommand("grade", "For teachers: mark the work of many students");
  add_labs_option(*command, common->labs);
  command->add_option("FOLDER", arguments->submissions, "The folders of the students")->required();
  command->add_option("--lab", arguments->lab, "The lab. Default: the one that a folder was started with")->type_name("NAME");
  command->add_option("--edition", arguments->edition, "The edition of the lab. Default: the newest, whatever a folder says")
      ->check(CLI::Range(std::uint64_t{1}, kMaxEdition))
      ->type_name("N");
  CLI::Option* key = command->add_option("--key", arguments->key, "A secret word. It adds seeds that the students do not know")
                         ->type_name("SECRET");
  command->add_option("--key-file", arguments->key_file, "Read that word from a file. With -, from standard input")
      ->type_name("FILE")
      ->excludes(key);
  command->add_flag("--strict", arguments->strict, "With --edition: still judge each answer to a hunt as a new one");
  command->add_flag("--allow-programs", arguments->allow_programs,
                    "Also run solutions in other languages than C++. They have all your rights");
  command->add_option("--json", arguments->json, "Write the results as JSON")->type_name("FILE");
  command->add_option("--junit", arguments->junit, "Write the results as JUnit XML")->type_name("FILE");
  command->add_option("--gradescope", arguments->gradescope, "Write the results of one folder as Gradescope's results.json")
      ->type_name("FILE");
  const CLI::Option* time_limit =
      command
          ->add_option("--time-limit", arguments->time_limit,
                       "Maximum time for each stage. Default: 60s, or 5min for a program, and twice that with a key")
          ->type_name("TIME");
  command->add_option("--memory", arguments->memory_mib, "Maximum memory of each program; languages other than C++ get 64 GiB more")
      ->check(CLI::Range(64U, 1U << 26U))
      ->type_name("MIB")
      ->capture_default_str();
  command->add_option("--jobs,-j", arguments->jobs, "Number of folders at the same time. Default: one for each core")
      ->check(CLI::Range(1U, 4096U))
      ->type_name("N");
  command->footer(
      "\nOnly the files that students may change are taken from their folders. Each stage runs in a process\nof its own.\n\n"
      "Exit codes:\n  0  every folder was marked, with any result\n  2  bad input, or a folder that could not be graded\n\n"
      "Example:\n  simulate lab grade submissions/* --key autumn --json marks.json");
  command->callback([&chosen, &registry, common, arguments, time_limit] {
    arguments->scale_time_limit = time_limit->count() == 0;
    arguments->labs = common->labs;
    chosen = [&registry, arguments] { return lab_grade(*arguments, registry); };
  });
}

void add_hand_out(CLI::App& lab, const Shared& common, Action& chosen) {
  auto arguments = std::make_shared<HandOutArguments>();
  CLI::App* command =
      lab.add_subcommand("hand-out", "For teachers: write a Faultline for students, with labs that have no answers");
  add_labs_option(*command, common->labs);
  command->add_option("FOLDER", arguments->folder, "The new folder")->required();
  command->add_option("LAB", arguments->names, "Names or numbers of labs. Default: all");
  command->add_option("--hints", arguments->hints, "Number of hints that each stage keeps. The last ones tell the answer")
      ->check(CLI::Range(0U, 100U))
      ->type_name("N")
      ->capture_default_str();
  command->footer(
      "\nGrade with your own Faultline, which has the answers.\n\nExample:\n  simulate lab hand-out course ask-twice two-leaders");
  command->callback([&chosen, common, arguments] {
    arguments->labs = common->labs;
    chosen = [arguments] { return lab_hand_out(*arguments); };
  });
}

}  // namespace

void add_options(CLI::App& app, const Registry& registry, Action& chosen) {
  auto arguments = std::make_shared<Arguments>();
  CLI::App* lab = app.add_subcommand("lab", "Learn distributed systems: list the labs, begin one, test your work");
  add_labs_option(*lab, arguments->labs);
  lab->require_subcommand(0, 1);
  lab->footer("\nExamples:\n  simulate lab\n  simulate lab start ask-twice\n  cd ask-twice\n  simulate lab check");
  lab->callback([&chosen, arguments] {
    if (!chosen) chosen = [arguments] { return lab_list(*arguments); };
  });
  add_start(*lab, arguments, chosen);
  add_check(*lab, arguments, registry, chosen);
  add_hint(*lab, arguments, chosen);
  add_answer(*lab, arguments, registry, chosen);
  add_grade(*lab, arguments, registry, chosen);
  add_hand_out(*lab, arguments, chosen);
  CLI::App* child = lab->add_subcommand("judge", "Run the trials of a stage, for the other commands")->group("");
  child->callback([&chosen, &registry] { chosen = [&registry] { return lab_judge(registry); }; });
}

}  // namespace sim::cli::lab
