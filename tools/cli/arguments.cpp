#include "tools/cli/arguments.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <functional>
#include <memory>
#include <set>
#include <sstream>

#include "sim/core/words.hpp"
#include "tools/cli/drop_in.hpp"
#include "tools/completion/command.hpp"
#include "tools/host/files/program_files.hpp"
#include "tools/host/options.hpp"
#include "tools/host/os/crash.hpp"
#include "tools/host/os/ending.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/os/launcher.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/os/version.hpp"
#include "tools/host/report/together.hpp"
#include "tools/host/report/words.hpp"
#include "tools/parallel/cc/command.hpp"

namespace sim::cli {

namespace {

constexpr const char* kIntroduction = R"(Faultline is a deterministic simulator for distributed systems.
A seed gives the same run of a protocol on every machine, and of your own
program with the same files.

New here? Begin with the tutorial "Break Raft":
  )";

constexpr const char* kFooter = R"(
Examples:
  simulate run raft/partition --seed 7
  simulate run mutants/raft-votes-not-voters --seed 1 --bundle bug.json
  simulate replay bug.json
  simulate sweep raft/chaos --seeds 1..1000
  simulate shrink bug.json
  simulate check history.edn --model cas-register
  simulate drill app.yaml
  simulate describe raft
  simulate list --scenarios

Exit codes:
  0  every claim holds
  1  a claim is violated
  2  bad input, or a file could not be read or written
  3  undecided: a limit was reached, or what was asked for was not checked
  4  two runs of the same seed differ
  5  a protocol crashed

`simulate COMMAND --help` explains a command.)";

/// An error message for the first unknown option in `rest`, with the most similar known one.
std::string unknown_option(const CLI::App& app, const std::vector<std::string>& rest) {
  const CLI::App* command = &app;
  std::string path = "simulate";
  while (!command->get_subcommands().empty()) {
    command = command->get_subcommands().front();
    path += " " + command->get_name();
  }
  std::vector<std::string> known;
  for (const CLI::Option* option : command->get_options()) {
    for (const std::string& name : option->get_lnames()) known.push_back("--" + name);
  }
  const auto unknown = std::find_if(rest.begin(), rest.end(), [](const std::string& word) { return word.starts_with('-'); });
  if (unknown == rest.end()) return {};
  const std::string meant = nearest(unknown->substr(0, unknown->find('=')), known);
  const std::string help = "`" + path + " --help`";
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

/// The files that a command line names are inputs, even before they are opened. So an output that would replace one is refused at
/// once.
void guard_files(const CLI::App& app, const std::vector<std::string>& modules, const std::vector<std::string>& programs) {
  note_input("/proc/self/exe");
  for (const std::string& module : modules) note_input(module);
  for (const std::string& program : programs) note_input(program);
  const CLI::App& command = *app.get_subcommands().front();
  if (command.get_name() == "lab") return;  // a lab reads and renews files of its own, and no argument of it is a file
  guard_every_write();
  std::vector<std::string> paths;
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_positional()) paths.insert(paths.end(), option->results().begin(), option->results().end());
    if (option->get_name() != "ARGUMENTS") continue;
    for (const std::string& word : option->results()) note_program_word(word);
  }
  for (const std::string& path : paths) note_input(path);
  if (command.get_option_no_throw("MORE") != nullptr) take_together(paths);
}

/// Gives a heading to the commands that were added since the last one. Hidden commands stay hidden.
void close_group(CLI::App& app, const std::string& heading) {
  for (CLI::App* command : app.get_subcommands({})) {
    if (command->get_group() == app.get_group()) command->group(heading);
  }
}

/// The table of commands, in the order of the help.
void add_commands(CLI::App& app, int& argc, char** argv, const Registry& registry, Action& chosen) {
  const std::string program = argc > 0 ? argv[0] : "simulate";
  add_list(app, registry, chosen);
  add_describe(app, registry, chosen);
  lab::add_options(app, registry, chosen);
  close_group(app, "If you have nothing yet");

  add_run(app, program, registry, chosen);
  add_sweep(app, program, registry, chosen);
  add_explore(app, program, registry, chosen);
  add_mutants(app, program, registry, chosen);
  add_soak(app, program, registry, chosen);
  add_validate(app, registry, chosen);
  add_schema(app, registry, chosen);
  close_group(app, "If you have a scenario or a protocol");

  add_replay(app, registry, chosen);
  add_shrink(app, program, registry, chosen);
  add_why(app, registry, chosen);
  add_view(app, registry, chosen);
  add_diff(app, registry, chosen);
  add_export(app, registry, chosen);
  close_group(app, "If you have a failure, or another run to look into");

  add_drill(app, program, registry, chosen);
  add_import(app, registry, chosen);
  close_group(app, "If you have manifests, or traces of your services");

  add_maelstrom(app, program, chosen);
  add_cc(app, chosen);
  add_mpirun(app, argc, argv, registry, chosen);
  add_omp(app, program, chosen);
  close_group(app, "If you have a Maelstrom node, or an MPI or OpenMP program");

  add_test(app, program, registry, chosen);
  add_images(app, chosen);
  add_check(app, chosen);
  close_group(app, "If you have real servers, or the history of a real system");

  add_completion(app, program, chosen);
  close_group(app, "For your shell");
}

/// The file of the first tutorial, where this program has the manual.
std::string first_tutorial() {
  const std::filesystem::path page = "docs/start/break-raft.md";
  std::error_code missing;
  const std::filesystem::path installed = std::filesystem::canonical(home_folder() / "share/faultline" / page, missing);
  return (missing ? page : installed).string();
}

/// Under mpirun, a command shares its work, or refuses, or says here that it does neither.
void warn_unless_aware_of_ranks(const CLI::App& app) {
  const std::set<std::string> aware{"sweep", "drill", "maelstrom test", "test", "mpirun", "omp", "soak"};
  const CLI::App* command = app.get_subcommands().front();
  std::string name = command->get_name();
  for (const CLI::App* inner : command->get_subcommands()) name += " " + inner->get_name();
  if (!aware.contains(name)) warn_of_unshared_work("`" + name + "` is not shared between ranks");
}

/// "N (default 8)" for CLI11's "N:UINT in [1 - 4096]=8". The error of a wrong number names the range.
class PlainFormatter final : public CLI::Formatter {
 public:
  std::string make_option_opts(const CLI::Option* option) const override {
    std::string text = CLI::Formatter::make_option_opts(option);
    for (const char* range : {":UINT in [", ":INT in [", ":FLOAT in ["}) {
      if (const std::size_t begin = text.find(range); begin != std::string::npos)
        text.erase(begin, text.find(']', begin) + 1 - begin);
    }
    const std::string usual = option->get_default_str();
    if (const std::size_t begin = usual.empty() ? std::string::npos : text.find("=" + usual); begin != std::string::npos)
      text.replace(begin, usual.size() + 1, " (default " + usual + ")");
    return text;
  }
};

/// Newer versions of CLI11 would wrap descriptions and examples anew, and drop their indentation. The commands share this
/// formatter.
template <class Formatter>
void keep_lines_of_help(Formatter& formatter) {
  if constexpr (requires { formatter.enable_footer_formatting(false); }) {
    formatter.enable_description_formatting(false);
    formatter.enable_footer_formatting(false);
  }
}

}  // namespace

int run_arguments(int argc, char** argv, const Registry& registry, const Program& program) {
  prepare_ending();
  leave_drop_in_folders();
  if (const std::vector<std::string> words(argv, argv + argc); argc > 2 && (words[1] == "cc" || words[1] == "c++")) {
    const bool own = words[2] == "--help" || words[2] == "-h" || words[2] == "--print-path";
    if (!own) {
      warn_of_unshared_work("compiling is not shared between ranks");
      return compile_program(words[1] == "c++" ? kSimulateCxx : kSimulateCc, {words.begin() + 2, words.end()});
    }
  }
  hide_launcher_variables();
  launched_call().words.assign(argv, argv + argc);
  CLI::App app{kIntroduction + first_tutorial() + "\n", "simulate"};
  app.formatter(std::make_shared<PlainFormatter>());
  keep_lines_of_help(*app.get_formatter());
  app.require_subcommand(0, 1);  // with no command, the help is printed
  app.set_version_flag("--version", "simulate " + std::string(kVersion) +
                                        (built_commit().empty() ? "" : " (commit " + std::string(built_commit()) + ")"));
  app.footer(kFooter);
  std::string color = "auto";
  app.add_option("--color", color, "Colours in the output. auto: only on a terminal and without NO_COLOR")
      ->check(CLI::IsMember({"auto", "always", "never"}))
      ->type_name("WHEN");
  app.fallthrough();

  Action chosen;
  add_commands(app, argc, argv, registry, chosen);
  std::vector<std::string> more;
  for (const char* name : {"run", "sweep", "replay", "export", "view", "drill"})
    app.get_subcommand(name)->add_option("MORE", more, "More manifests, which run together");
  std::vector<std::string> modules;
  for (const char* name : {"run", "sweep", "drill", "import", "mutants", "soak", "explore", "replay", "shrink", "why", "diff",
                           "export", "view", "list", "describe", "validate", "schema"}) {
    app.get_subcommand(name)
        ->add_option("--load", modules,
                     "Also offer the protocols of this module, which you have built.\nYou can repeat this option")
        ->type_name("FILE")
        ->allow_extra_args(false);
  }
  std::vector<std::string> programs;
  for (const char* name :
       {"run", "sweep", "drill", "import", "mutants", "soak", "replay", "shrink", "why", "diff", "export", "view"}) {
    app.get_subcommand(name)
        ->add_option("--allow", programs,
                     "Let a scenario or a bundle run this program, with all your rights.\nYou can repeat this option")
        ->type_name("PROGRAM")
        ->allow_extra_args(false);
  }
  CLI::App* judge = app.get_subcommand("lab")->get_subcommand("judge");  // of a lab whose solution is a program
  judge->add_option("--load", modules);
  judge->add_option("--allow", programs);
  if (argc > 2 && std::string_view(argv[1]) == "completion" && std::string_view(argv[2]) == "--words") {  // called by a shell
    program.prepare_completion();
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
    const std::vector<std::string> words = with_plain_dashes(argc, argv);
    app.parse(std::vector<std::string>(words.rbegin(), words.rend() - std::min(argc, 1)));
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
  return run_to_its_end([&] {
    if (!app.got_subcommand("check") && !program.prepare(modules)) return static_cast<int>(Exit::usage);  // it needs no protocols
    repeat_with_modules(modules);
    launched_call().modules = modules;
    warn_unless_aware_of_ranks(app);
    if (app.got_subcommand("validate")) allow_all_programs();
    for (const char* name : {"shrink", "why", "export", "view", "lab"}) {
      if (app.got_subcommand(name)) remember_steps_of_programs();
    }
    for (const std::string& path : programs) {
      allow_program(path);
      repeat_with_program(path);
    }
    guard_files(app, modules, programs);
    if (const std::vector<std::string> mistakes = registry.mistakes(); !mistakes.empty()) {
      for (const std::string& mistake : mistakes) complain(mistake);
      return static_cast<int>(Exit::usage);
    }
    set_color(color == "always" ? Color::always : color == "never" ? Color::never : Color::automatic);
    return static_cast<int>(final_exit(chosen()));
  });
}

}  // namespace sim::cli
