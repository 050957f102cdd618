#include "tools/host/files/crash_report.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <mutex>

#include "sim/core/utf8.hpp"
#include "sim/scenario/arrivals.hpp"
#include "sim/trace/format.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/os/crash.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/os/version.hpp"
#include "tools/host/report/junit.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace {

/// What a report knows of the command. Only the names change after the runs have begun.
struct CrashSettings {
  struct NamedScenario {
    Value document;
    RunCall call;
  };
  struct NamedBundle {
    Value document;
    std::uint64_t seed = 0;
    Value decisions;
    std::string path;
  };
  std::string program = "simulate";
  bool json = false;
  std::string junit;  ///< the file of `--junit`; empty: none
  std::function<void(const CrashedRun&)> take;
  std::mutex mutex;
  std::vector<NamedScenario> scenarios;
  std::vector<NamedBundle> bundles;
};

CrashSettings& crash_settings() {
  static CrashSettings settings;
  return settings;
}

/// Its first bytes are on the stack, so a text of the usual length needs no heap.
using CrashLine = fmt::basic_memory_buffer<char, 1000>;

std::string_view view_of(const CrashLine& line) { return {line.data(), line.size()}; }

/// A line for each step of a run, as it begins.
class StepLines final : public Sink {
 public:
  explicit StepLines(const World& world) : world_(&world) {}

  void write(const Record& record) override {
    const std::string text = words(record);
    if (!text.empty()) lines_.push_back(text);
  }
  const std::vector<std::string>& lines() const { return lines_; }

 private:
  const std::string& name(NodeId node) const { return world_->directory().node_names[index(node)]; }

  std::string payload(const Record& record) const {
    std::string fields;
    record.what->json(fields);
    name_nodes(fields, world_->directory().node_names);
    return std::string(record.what->name()) + (fields == "{}" ? "" : " " + fields);
  }

  std::string words(const Record& record) const {
    switch (record.kind) {
      case RecordKind::start: return name(record.node) + " starts";
      case RecordKind::deliver: return fmt::format("{} gets {} from {}", name(record.node), payload(record), name(record.peer));
      case RecordKind::timer: return fmt::format("timer {} at {}", payload(record), name(record.node));
      case RecordKind::drop: return fmt::format("{} from {} to {} is lost", payload(record), name(record.peer), name(record.node));
      case RecordKind::fault: return std::string(record.text);
      default: return {};
    }
  }

  const World* world_;
  std::vector<std::string> lines_;
};

thread_local const StepLines* t_search_steps = nullptr;  // of the run that repeats the crash of a search

void append_event(CrashLine& out, const World& world) {
  const Step& step = world.last();
  const auto to = std::back_inserter(out);
  fmt::format_to(to, "event {} at {:.6f}s: ", index(step.event), static_cast<double>(world.now().ns) / 1e9);
  if (step.kind == EventKind::fault) {
    fmt::format_to(to, "a fault");
    return;
  }
  const std::vector<std::string>& names = world.directory().node_names;
  const std::string& node = names[index(step.node)];
  const std::string_view type = step.what == nullptr ? "" : step.what->name;
  switch (step.kind) {
    case EventKind::message: fmt::format_to(to, "{} gets {} from {}", node, type, names[index(step.from)]); break;
    case EventKind::timer: fmt::format_to(to, "timer {} at {}", type, node); break;
    case EventKind::start: fmt::format_to(to, "{} starts", node); break;
    default: fmt::format_to(to, "the writes of {} become durable", node); break;
  }
}

/// Some tools run a scenario without its mutants, and leave its document as it is.
bool lacks_its_mutant(const Scenario& scenario, std::size_t system) {
  const Value* systems = scenario.source.find("systems");
  if (systems == nullptr || systems->list() == nullptr || system >= systems->list()->size()) return false;
  const Value* mutant = (*systems->list())[system].find("mutant");
  return scenario.systems[system].mutant.empty() && mutant != nullptr && *mutant != Value("");
}

Value document_of_run(const Run& run) {
  const Scenario& scenario = run.scenario();
  Value document = with_needed_arrivals(scenario);
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    if (lacks_its_mutant(scenario, i)) set_member(document, fmt::format("systems.{}.mutant=\"\"", i));
  }
  return document;
}

/// The command that the user could have typed for this run. Empty: there is none.
std::string named_command(const Run& run) {
  for (std::size_t i = 0; i < run.scenario().systems.size(); ++i) {
    if (lacks_its_mutant(run.scenario(), i)) return {};
  }
  CrashSettings& settings = crash_settings();
  const std::lock_guard lock(settings.mutex);
  const Decisions& decisions = run.options().decisions;
  const Value& document = run.scenario().source;
  for (const CrashSettings::NamedBundle& bundle : settings.bundles) {
    if (bundle.seed == run.world().seed() && bundle.document == document && bundle.decisions == to_value(decisions, run.scenario()))
      return replay_command(settings.program, bundle.path);
  }
  for (const CrashSettings::NamedScenario& scenario : settings.scenarios) {
    if (!decisions.empty() || scenario.document != document) continue;
    RunCall call = scenario.call;
    call.seed = run.world().seed();
    return run_command(call);
  }
  return {};
}

/// Returns the path of a new file that only its owner can read.
Result<std::string> write_temporary(const std::string& text) {
  constexpr std::string_view ending = ".json";
  std::error_code error;
  std::string path = (std::filesystem::temp_directory_path(error) / "faultline-crash-XXXXXX").string().append(ending);
  if (error) return Error{"the folder for temporary files", error.message()};
  const int file = mkstemps(path.data(), static_cast<int>(ending.size()));
  if (file < 0) return Error{path, std::strerror(errno)};
  close(file);
  if (std::string why = write_file(path, text); !why.empty()) return Error{path, std::move(why)};
  return path;
}

/// Empty: a bundle is needed and cannot be written (reported on stderr).
std::string command_that_repeats(const CrashedRun& crashed) {
  if (std::string command = named_command(crashed.run); !command.empty()) return command;
  const auto path = write_temporary(crashed.bundle());
  if (path) return replay_command(crash_settings().program, *path);
  complain(fmt::format("{}: cannot write the bundle that repeats the crash: {}", path.error().where, path.error().what));
  return {};
}

Value text_or_nil(const std::string& text) { return text.empty() ? Value() : Value(exports::valid(text)); }

void print_crash_json(std::string_view text, Value::Map details) {
  details.insert(details.begin(), {"text", text_or_nil(std::string(text))});
  print(json_report({{"verdict", "crash"}, {"crash", Value(std::move(details))}}));
}

/// A CI server must not find the file of an earlier, green run.
void write_crash_junit(const std::string& suite, const std::string& text, const std::string& story) {
  const std::string& path = crash_settings().junit;
  if (path.empty()) return;
  const JunitCase crash{.name = "no crash", .result = JunitCase::Result::error, .message = text, .story = story};
  write_output(path, junit_xml({{.name = suite, .cases = {crash}}}, {}));
}

class RunSite final : public CrashSite {
 public:
  RunSite(const Run& run, Supervisor::Task task) : run_(&run), task_(task), before_(run.world().last().event) {}

  void report(const Crash& crash) const override {
    const CrashLine place = place_text();
    CrashLine where;
    fmt::format_to(std::back_inserter(where), "{}, seed {}, {}", run_->scenario().name, run_->world().seed(), view_of(place));
    say_of_crash("where", view_of(where));
    if (crash.out_of_memory) return;
    const World& world = run_->world();
    const bool at_node = in_event() && world.last().kind != EventKind::fault;
    const CrashedRun crashed{.run = *run_,
                             .text = exports::valid(crash.text),
                             .place = std::string(view_of(place)),
                             .node = at_node ? world.directory().node_names[index(world.last().node)] : "",
                             .steps = t_search_steps == nullptr ? std::vector<std::string>() : t_search_steps->lines()};
    if (crash_settings().take) return crash_settings().take(crashed);
    finish_report(crashed);
  }

 private:
  bool in_event() const { return task_ == Supervisor::Task::event && run_->world().last().event != before_; }

  CrashLine place_text() const {
    CrashLine out;
    const auto to = std::back_inserter(out);
    if (task_ == Supervisor::Task::setup) {
      fmt::format_to(to, "before the first event, while nodes and claims are constructed");
    } else if (in_event()) {
      append_event(out, run_->world());
    } else {
      fmt::format_to(to, "after event {}{}", index(before_), task_ == Supervisor::Task::report ? ", the last of the run" : "");
    }
    if (run_->asking() != nullptr) fmt::format_to(to, "; in the code of {}", run_->asking());
    return out;
  }

  void finish_report(const CrashedRun& crashed) const {
    for (std::size_t i = 0; i < crashed.steps.size(); ++i)
      say_of_crash(i == 0 ? "steps" : "", fmt::format("{:>2}  {}", i + 1, crashed.steps[i]));
    const Run::Options& options = run_->options();
    if (!options.claims || !options.history || !options.only.empty())
      say_of_crash("note", "this run did not check all claims, so the command below may end earlier, at a violation");
    const std::string command = command_that_repeats(crashed);
    if (!command.empty()) say_of_crash("reproduce", command);
    write_crash_junit(run_->scenario().name, crashed.text, crashed.place + "\n" + command);
    if (!crash_settings().json) return;
    const World& world = run_->world();
    Value::List steps;
    for (const std::string& step : crashed.steps) steps.push_back(text_or_nil(step));
    print_crash_json(crashed.text, {{"scenario", Value(run_->scenario().name)},
                                    {"seed", count(world.seed())},
                                    {"event", in_event() ? count(index(world.last().event)) : Value()},
                                    {"t", Value(world.now().ns)},
                                    {"node", text_or_nil(crashed.node)},
                                    {"claim", run_->asking() == nullptr ? Value() : Value(run_->asking())},
                                    {"where", text_or_nil(crashed.place)},
                                    {"steps", Value(std::move(steps))},
                                    {"reproduce", text_or_nil(command)}});
  }

  const Run* run_;
  Supervisor::Task task_;
  EventId before_;  // the last event before the task
};

class CrashReporter final : public Supervisor {
 public:
  void supervise(const Run& run, Task task, Work work) const override { guarded(RunSite(run, task), work); }
};

class SearchSite final : public CrashSite {
 public:
  explicit SearchSite(const std::function<SearchedRun()>& so_far) : so_far_(&so_far) {}

  void report(const Crash& crash) const override {
    if (crash.out_of_memory) return;
    repeat_crash([this] {
      const SearchedRun searched = (*so_far_)();
      if (searched.decisions.moves.empty()) return;  // a run without moves would follow its seed
      Run run(searched.scenario, searched.seed, {.decisions = searched.decisions});
      StepLines steps(run.world());
      run.world().watch(&steps);
      t_search_steps = &steps;
      run.finish();
      t_search_steps = nullptr;
    });
    constexpr const char* where = "in a step of the search. The same steps in a run do not crash, so the command itself repeats it";
    say_of_crash("where", where);
    if (crash_settings().json) print_crash_json(crash.text, {{"where", where}});
  }

 private:
  const std::function<SearchedRun()>* so_far_;
};

}  // namespace

void report_crashes(Registry& registry, int argc, char** argv) {
  static const CrashReporter reporter;
  registry.supervise_with(reporter);
  CrashSettings& settings = crash_settings();
  if (argc > 0) settings.program = argv[0];
  const std::vector<std::string_view> words(argv, argv + argc);
  const auto options_end = std::find(words.begin(), words.end(), "--");
  settings.json = std::find(words.begin(), options_end, "--json") != options_end;
  constexpr std::string_view junit = "--junit=";
  for (auto word = words.begin(); word != options_end; ++word) {
    if (word->starts_with(junit)) settings.junit = word->substr(junit.size());
    if (*word == "--junit" && word + 1 != options_end) settings.junit = word[1];
  }
}

void name_scenario(const Scenario& scenario, const std::string& path, const std::vector<std::string>& sets) {
  CrashSettings& settings = crash_settings();
  const std::lock_guard lock(settings.mutex);
  settings.scenarios.push_back({scenario.source, {.program = settings.program, .path = path, .sets = sets}});
}

void name_bundle(const OpenedBundle& opened) {
  CrashSettings& settings = crash_settings();
  const std::lock_guard lock(settings.mutex);
  settings.bundles.push_back(
      {opened.scenario.source, opened.bundle.seed, to_value(opened.decisions, opened.scenario), opened.path});
}

void supervise_search(const std::function<SearchedRun()>& so_far, const std::function<void()>& work) {
  guarded(SearchSite(so_far), work);
}

// Not bundle_of(), which would repeat the run.
std::string CrashedRun::bundle() const {
  const Value::Map members{{"faultline", Value(kVersion)},
                           {"kind", "bundle"},
                           {"seed", count(run.world().seed())},
                           {"verdict", "crash"},
                           {"decisions", to_value(run.options().decisions, run.scenario())},
                           {"scenario", document_of_run(run)},
                           {"format", Value(kRunFormat)}};
  return Value(members).to_json() + "\n";
}

void hand_crashes_to(std::function<void(const CrashedRun&)> take) { crash_settings().take = std::move(take); }

}  // namespace sim::cli
