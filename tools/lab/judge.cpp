#include "tools/lab/judge.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <iterator>
#include <random>

#include "sim/check/config.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/run.hpp"
#include "sim/shrink/price.hpp"
#include "sim/shrink/shrink.hpp"
#include "tools/explain/story.hpp"
#include "tools/explore/search.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/files/crash_report.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/commands.hpp"
#include "tools/lab/static_watch.hpp"

namespace sim::cli::lab {

namespace {

constexpr std::uint64_t kEvents = 4'000'000;  // most events of one run
constexpr std::uint64_t kStates = 4'000'000;  // most states of one search
constexpr std::size_t kStoryLines = 20;
constexpr std::size_t kStoryColumns = 100;
constexpr std::size_t kExcerptLines = 18;  // more never fit a screen
constexpr double kShrinkSeconds = 14;      // of processor time, if the nodes are programs
constexpr const char* kRunsToItsEnd = "the program runs to its end";

// ---- the question and the verdict as text -----------------------------------------------------------------------------

template <Described T>
Value value_of(const T& described) {
  std::string json;
  json_into(json, described);
  return *parse_json(json);
}

Value to_value(const Question& question, const std::string& token) {
  Value::List cases;
  for (const Case& it : question.cases) {
    Value::List seeds;
    for (const std::uint64_t seed : it.seeds) seeds.push_back(count(seed));
    cases.emplace_back(Value::Map{
        {"file", it.file}, {"document", it.document}, {"seeds", std::move(seeds)}, {"fails", it.fails}, {"about", it.about}});
  }
  Value::List goals;
  for (const Goal& goal : question.goals) goals.push_back(value_of(goal));
  Value::List statics;
  for (const Static& it : question.statics) statics.push_back(value_of(it));
  return Value::Map{{"token", token},
                    {"statics", std::move(statics)},
                    {"cases", std::move(cases)},
                    {"goals", std::move(goals)},
                    {"story", question.story},
                    {"keep", question.keep},
                    {"excerpts", question.excerpts},
                    {"some_seeds", question.some_seeds}};
}

Value to_value(const Verdict& verdict) {
  return verdict.caveats.added_to({{"solved", verdict.solved},
                                   {"unreached", Value::List(verdict.unreached.begin(), verdict.unreached.end())},
                                   {"runs", count(verdict.runs)},
                                   {"states", count(verdict.states)},
                                   {"failure", value_of(verdict.failure)}});
}

/// A damaged text gives an empty verdict.
Verdict verdict_from(std::string_view text) {
  Verdict out;
  const auto value = parse_json(text);
  const Value* runs = value ? value->find("runs") : nullptr;
  if (runs == nullptr || runs->integer() == nullptr) return out;
  out.solved = *value->find("solved")->boolean();
  out.runs = static_cast<std::uint64_t>(*runs->integer());
  if (const Value* states = value->find("states")) check::detail::read(out.states, *states);
  if (const Value* unreached = value->find("unreached")) check::detail::read(out.unreached, *unreached);
  check::read_config(out.failure, *value->find("failure"), "");
  out.caveats = check::Caveats::from(*value);
  return out;
}

std::string text_in(const Value& map, std::string_view key) {
  const Value* found = map.find(key);
  return found == nullptr || found->text() == nullptr ? "" : *found->text();
}

Question question_from(const Value& value) {
  Question out;
  out.keep = text_in(value, "keep");
  out.story = *value.find("story")->boolean();
  if (const Value* excerpts = value.find("excerpts")) check::detail::read(out.excerpts, *excerpts);
  if (const Value* some_seeds = value.find("some_seeds")) check::detail::read(out.some_seeds, *some_seeds);
  const Value* cases = value.find("cases");
  const Value* goals = value.find("goals");
  for (const Value& it : cases == nullptr ? Value::List() : *cases->list()) {
    Case& added = out.cases.emplace_back(
        Case{text_in(it, "file"), *it.find("document"), {}, *it.find("fails")->boolean(), text_in(it, "about")});
    for (const Value& seed : *it.find("seeds")->list()) added.seeds.push_back(static_cast<std::uint64_t>(*seed.integer()));
  }
  for (const Value& goal : goals == nullptr ? Value::List() : *goals->list())
    check::read_config(out.goals.emplace_back(), goal, "");
  const Value* statics = value.find("statics");
  for (const Value& it : statics == nullptr ? Value::List() : *statics->list())
    check::read_config(out.statics.emplace_back(), it, "");
  return out;
}

/// A word that a student's code cannot know, so that it cannot print a verdict.
std::string new_token() {
  std::random_device source;
  std::string out;
  for (int i = 0; i < 4; ++i) out += fmt::format("{:08x}", source());
  return out;
}

// ---- running -----------------------------------------------------------------------------------------------------------

/// The claim as a sentence about what should be true.
std::string promise_of(const Scenario& scenario, const ClaimReport& claim) {
  for (const auto& [name, info] : scenario.claims()) {
    if (name == claim.name) return info->doc;
  }
  if (claim.kind == "always") return "the program keeps running, and writes only messages to its stdout";  // no spec declares these
  return claim.kind == "history" ? "the answers of the system fit together (" + claim.name + ")" : "each client gets answers";
}

/// A measure with decimals, such as a cost, is a text.
std::optional<double> number_of(const Value& measure) {
  if (measure.integer() != nullptr) return static_cast<double>(*measure.integer());
  if (measure.text() == nullptr || measure.text()->empty()) return std::nullopt;
  char* end = nullptr;
  const double number = std::strtod(measure.text()->c_str(), &end);
  return *end == '\0' ? std::optional(number) : std::nullopt;
}

/// Compares a run with the goals.
std::optional<Failure> missed_goal(const std::vector<Goal>& goals, const Run& run, const Report& report) {
  if (goals.empty()) return std::nullopt;
  std::vector<MeasureReport> measures = run.measures();
  measures.push_back({"clients.ok", "", count(report.clients.ok)});
  measures.push_back({"clients.failed", "", count(report.clients.failed + report.clients.unknown)});
  measures.push_back({"clients.p99-ms", "", Value(report.clients.p99.ns / 1'000'000)});
  for (const Goal& goal : goals) {
    const auto at = std::find_if(measures.begin(), measures.end(), [&](const auto& m) { return m.name == goal.measure; });
    const std::optional<double> number = at == measures.end() ? std::nullopt : number_of(at->value);
    if (number && *number >= static_cast<double>(goal.at_least) && *number <= static_cast<double>(goal.at_most)) continue;
    return Failure{.promise = goal.promise,
                   .happened = fmt::format("{} is {}", goal.measure, number ? fmt::format("{:.15g}", *number) : "unknown")};
  }
  return std::nullopt;
}

/// Runs one seed. Returns the reason why it does not hold, or nothing. It stops early if a static variable changes.
std::optional<Failure> failure_of(const Scenario& scenario, std::uint64_t seed, const std::vector<Goal>& goals,
                                  std::vector<std::string>& reached, StaticWatch& watch, verdicts::Remarks& remarks) {
  Run run(scenario, seed, {.measures = !goals.empty()});
  while (run.step()) {
    if (watch.changed_in_event() != nullptr) return std::nullopt;
    if (run.world().counters().events > kEvents)
      return Failure{
          .promise = "a run ends",
          .happened = fmt::format("after {} events it still goes on: do nodes send messages without end?", grouped(kEvents))};
  }
  const Report report = run.report();
  verdicts::add_remarks(remarks, report.remarks);
  for (const ClaimReport& claim : report.claims) {
    if (claim.status == ClaimStatus::reached) reached.push_back(claim.name);
  }
  if (const ClaimReport* claim = report.violation(); claim != nullptr) {
    return Failure{.promise = promise_of(scenario, *claim),
                   .happened = claim->message,
                   .claim = claim->name,
                   .node = claim->node,
                   .at = to_text(claim->at)};
  }
  // A stage may leave everything to its goals, with one claim whose bound is longer than the run.
  const auto cannot_fail = [](const ClaimReport& it) { return it.status == ClaimStatus::not_judged && !it.message.empty(); };
  const bool left_to_goals = !report.judged() && std::any_of(report.claims.begin(), report.claims.end(), cannot_fail) &&
                             (report.clients.invoked == 0 || report.clients.ok > 0);
  const bool has_worked = report.judged() && (report.clients.invoked == 0 || report.clients.ok > 0);
  if ((report.gave_up() || !report.judged()) && !left_to_goals)
    return Failure{.promise = "the claims can be judged",
                   .happened = has_worked ? "a checker reached its limit" : "no operation of a client succeeded"};
  return missed_goal(goals, run, report);
}

/// False: it cannot be written.
bool keep_run(const std::string& path, const std::string& bundle) {
  std::error_code none;
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), none);
  return write_file(path, bundle).empty();
}

/// Tells a failing run, and returns its violation.
ClaimReport tell_run(Failure& failure, const ShrinkCase& it, const Question& question) {
  Run run(it.scenario, it.seed, {.decisions = it.decisions});
  if (question.excerpts) {
    StoryExcerpts excerpts = story_excerpts(run, kExcerptLines, kScreenColumns);
    failure.excerpts = std::move(excerpts.texts);
    failure.story_lines = excerpts.lines;
  } else {
    failure.story = story_text(run, kStoryLines, kStoryColumns);
  }
  const Report report = run.report();
  const ClaimReport& violation = *report.violation();
  failure.happened = violation.message;
  failure.node = violation.node;
  failure.at = to_text(violation.at);
  failure.missing = violation.kind == "eventually";
  failure.kept = !question.keep.empty() && keep_run(question.keep, bundle_of(it.scenario, report, it.decisions));
  return violation;
}

/// The processor time of this thread, and of the programs that have ended.
double seconds_with_programs() {
  rusage used{};
  getrusage(RUSAGE_CHILDREN, &used);  // it fails only for wrong arguments
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  return processor_seconds() + seconds(used.ru_utime) + seconds(used.ru_stime);
}

/// The budget of work gives the same short run everywhere, but it only guesses what a program costs. This stops a slower one.
class ShrinkDeadline final : public ShrinkWatcher {
 public:
  bool go_on(std::string_view /*stage*/, const RunSize& /*best*/, std::uint64_t /*runs*/) override {
    return seconds_with_programs() < until_;
  }

 private:
  double until_ = seconds_with_programs() + kShrinkSeconds;
};

/// Tells the smallest run that fails in the same way.
void add_story(Failure& failure, const Scenario& scenario, const Registry& registry, const Question& question) {
  const std::uint64_t work = explore::is_dear(scenario) ? 20'000'000 : 4'000'000;
  ShrinkDeadline deadline;
  ShrinkWatcher* const watcher = first_allowed_program().empty() ? nullptr : &deadline;
  const auto shrunk = shrink({scenario, failure.seed, {}}, registry,
                             {.seeds = 300, .work = work, .watcher = watcher, .fair = true, .any_cause = true});
  if (shrunk) tell_run(failure, shrunk->smallest, question);
}

/// Tells the steps of a search that led to a crash. The last ones say most.
void tell_steps(Failure& failure, const std::vector<std::string>& steps, const Question& question) {
  std::string last;
  for (std::size_t i = steps.size(); i-- > 0;) {
    last.insert(0, fmt::format("{:>7}  {}\n", i + 1, steps[i]));
    if (question.excerpts && failure.excerpts.size() < kExcerptLines) failure.excerpts.push_back(last);
  }
  failure.story_lines = steps.size();
  if (!question.excerpts) failure.story = std::move(last);
}

/// A student's settings are the answer, so they excuse nothing: each usual bound that fits into the quiet time is exact.
Loaded load_with_exact_bounds(Value document, const Registry& registry) {
  Loaded loaded = load_scenario(document, registry);
  if (!loaded.scenario || document.find("explore") != nullptr) return loaded;
  const Scenario& scenario = *loaded.scenario;
  const auto make_exact = [&](const std::string& name, Duration usual) {
    if (!scenario.looks_at(name) || scenario.stated_bound(name) || usual > scenario.duration - scenario.faults_stop) return;
    tree::slot(tree::slot(document, "within"), name) = to_text(usual);
  };
  for (const auto& [name, claim] : scenario.claims()) {
    if (claim->kind == check::ClaimKind::eventually && claim->usual) make_exact(name, claim->within);
  }
  // An exact bound is fair to clients that get several attempts within it.
  constexpr std::int64_t kAttempts = 8;
  const auto retries = [&](const ClientPlan& group) {
    return group.kind->repeats && group.workload.retry_after * kAttempts <= scenario.usual_progress();
  };
  if (!scenario.clients.empty() && std::ranges::all_of(scenario.clients, retries))
    make_exact("clients.progress", scenario.usual_progress());
  return document == scenario.source ? std::move(loaded) : load_scenario(document, registry);
}

/// A bridge (labs/bridges) throws ProgramFailure for a program that has failed. Its text is about that program, and not about C++.
std::string crash_text(const CrashedRun& crashed) {
  constexpr std::string_view of_program = "uncaught exception ProgramFailure: ";
  if (crashed.text.starts_with(of_program)) return crashed.text.substr(of_program.size());
  return fmt::format("it crashed: {}; {}", crashed.text, crashed.place);
}

class Judge {
 public:
  Judge(const Question& question, std::string token, const Registry& registry)
      : question_(&question), token_(std::move(token)), registry_(&registry), watch_(question.statics) {}

  Verdict verdict() {
    for (const Case& it : question_->cases) {
      const Loaded loaded = load_with_exact_bounds(it.document, *registry_);
      if (!loaded.scenario) {
        const Error& first = loaded.errors.front();
        return failed(it, {.promise = it.file + " is a scenario", .happened = first.where + ": " + first.what});
      }
      hand_crashes_to([&](const CrashedRun& crashed) { say(failed(it, crash_in(*loaded.scenario, crashed))); });
      if (auto failure = it.document.find("explore") != nullptr ? refuted(it, *loaded.scenario)
                         : it.fails                             ? overlooked(it, *loaded.scenario)
                                                                : broken(it, *loaded.scenario))
        return failed(it, *std::move(failure));
    }
    verdict_.solved = true;
    return with_assumptions();
  }
  /// Writes something for the parent. It knows the token, and ignores all other output.
  void say(const Verdict& verdict) const { std::cout << "\n" << token_ << to_value(verdict).to_json() << "\n" << std::flush; }

 private:
  Verdict failed(const Case& it, Failure failure) {
    failure.file = it.file;
    verdict_.failure = std::move(failure);
    return with_assumptions();
  }
  /// Without ptrace or one of its traps, a seed may not repeat. Student and teacher must know that, whatever the verdict.
  Verdict with_assumptions() {
    for (const std::string& remark : uncontrolled_in(remarks_)) verdict_.caveats.add_assumed({.what = remark});
    add_limits_of_tracer(verdict_.caveats, remarks_);
    return verdict_;
  }
  Failure crash_in(const Scenario& scenario, const CrashedRun& crashed) const {
    Failure out{.seed = seed_, .promise = kRunsToItsEnd, .happened = crash_text(crashed), .crashed = true};
    tell_steps(out, crashed.steps, *question_);
    // A search has an order of its own, and the look for a short run changes the scenario.
    const bool plain = crashed.run.options().decisions.empty() && crashed.run.scenario().source == scenario.source &&
                       crashed.run.world().seed() == seed_;
    if (!plain) out.kept = !question_->keep.empty() && keep_run(question_->keep, crashed.bundle());
    return out;
  }
  void begin(const Case& it, std::uint64_t seed) {
    ++verdict_.runs;
    seed_ = seed;
    Verdict here = verdict_;  // if the program crashes in this run, the parent knows where
    here.failure = {.file = it.file, .seed = seed};
    say(here);
  }

  /// All claims must hold with all seeds.
  std::optional<Failure> broken(const Case& it, const Scenario& scenario) {
    std::vector<std::string> reached;
    for (const std::uint64_t seed : it.seeds) {
      begin(it, seed);
      auto failure = failure_of(scenario, seed, question_->goals, reached, watch_, remarks_);
      if (const Static* changed = watch_.changed()) return shared_state(*changed);
      if (!failure) continue;
      failure->seed = seed;
      if (!it.about.empty()) failure->promise = it.about;
      if (question_->story) add_story(*failure, scenario, *registry_, *question_);
      return failure;
    }
    for (const std::string& name : scenario.required) {
      if (std::find(reached.begin(), reached.end(), name) != reached.end()) continue;
      ClaimReport claim;
      claim.name = name;
      if (!question_->some_seeds) return never_reached(it, promise_of(scenario, claim));
      verdict_.unreached.push_back(name + "\n" + promise_of(scenario, claim));
    }
    return std::nullopt;
  }

  /// All claims must hold in all states within the scenario's bounds.
  std::optional<Failure> refuted(const Case& it, const Scenario& scenario) {
    const auto bounds = states::with_bounds({}, *it.document.find("explore"));
    if (!bounds) return Failure{.promise = it.file + " has bounds", .happened = bounds.error().where + ": " + bounds.error().what};
    begin(it, 1);
    const auto go_on = [](const auto& tally) { return tally.states <= kStates; };
    const auto supervise = [](const std::function<states::Counterexample()>& so_far, const std::function<void()>& work) {
      const auto run = [&] {
        states::Counterexample steps = so_far();
        return SearchedRun{.scenario = std::move(steps.scenario), .seed = 1, .decisions = std::move(steps.decisions)};
      };
      supervise_search(run, work);
    };
    const auto searched = states::search_all(scenario, 1, *bounds, {.go_on = go_on, .supervise = supervise});
    if (const Static* changed = watch_.changed()) return shared_state(*changed);
    if (!searched) return Failure{.seed = 1, .promise = "every order can be tried", .happened = searched.error().what};
    if (searched->end == states::Searched::End::stopped) {
      return Failure{
          .seed = 1,
          .promise = "every order can be tried",
          .happened = fmt::format("there are more than {} states: do nodes send more messages than they need?", grouped(kStates))};
    }
    verdict_.states += searched->tally.states;
    // A right solution may read its clock or draw a number, so it keeps its points.
    for (const check::Caveat& gap : searched->caveats.not_checked) {
      if (gap.asked_for) verdict_.caveats.add_not_checked({.what = gap.what, .why = "a search tries only some of its values"});
    }
    if (!searched->counterexample) return std::nullopt;
    const states::Counterexample& found = *searched->counterexample;
    Failure failure{.seed = 1, .claim = found.claim};
    failure.promise = promise_of(scenario, tell_run(failure, {found.scenario, 1, found.decisions}, *question_));
    return failure;
  }

  /// A claim must fail with at least one seed.
  std::optional<Failure> overlooked(const Case& it, const Scenario& scenario) {
    for (const std::uint64_t seed : it.seeds) {
      begin(it, seed);
      std::vector<std::string> reached;
      const bool found = failure_of(scenario, seed, {}, reached, watch_, remarks_).has_value();
      if (const Static* changed = watch_.changed()) return shared_state(*changed);
      if (found) return std::nullopt;
    }
    return Failure{.seed = it.seeds.front(),
                   .promise = "a claim finds " + it.about,
                   .happened = fmt::format("every claim holds in {} runs", it.seeds.size())};
  }

  const Question* question_;
  std::string token_;
  const Registry* registry_;
  StaticWatch watch_;
  Verdict verdict_;
  verdicts::Remarks remarks_;  // of its runs
  std::uint64_t seed_ = 0;     // that is being run, or whose failure is being shrunk
};

/// The last lines of an output.
std::string last_lines(std::string text, std::size_t most) {
  while (text.ends_with('\n')) text.pop_back();
  std::size_t at = text.size();
  for (std::size_t i = 0; i < most && at != std::string::npos; ++i) at = at == 0 ? std::string::npos : text.rfind('\n', at - 1);
  return at == std::string::npos ? text : text.substr(at + 1);
}

}  // namespace

Verdict wrong(const std::string& file, std::string promise, std::string happened) {
  return {.failure = {.file = file, .promise = std::move(promise), .happened = std::move(happened)}};
}

Failure never_reached(const Case& it, std::string promise) {
  return {.file = it.file,
          .seed = it.seeds.front(),
          .promise = std::move(promise),
          .happened = fmt::format("it did not happen in any of {} runs", it.seeds.size())};
}

Failure shared_state(const Static& variable) {
  return {
      .promise = "a node keeps its state only in its own struct and on its disk",
      .happened = fmt::format("the variable {} {}. All nodes share it, and it survives a crash. Make it a field of your struct",
                              variable.name, variable.per_thread ? "is thread_local" : "is static or global, and it has changed")};
}

Verdict ask(const std::string& program, const std::string& folder, const Question& question, const Limits& limits) {
  const std::string token = new_token();
  Limits of_judge = limits;
  of_judge.loads_modules = true;
  const Ended ended = run_child({program, "lab", "judge"}, folder, to_value(question, token).to_json(), of_judge);
  Verdict out;
  const std::size_t at = ended.out.rfind("\n" + token);
  if (at != std::string::npos) {
    const std::size_t from = at + 1 + token.size();
    out = verdict_from(std::string_view(ended.out).substr(from, ended.out.find('\n', from) - from));
  }
  const bool complete = out.solved || !out.failure.promise.empty();
  if (complete && ended.ok()) {
    out.aborted = out.failure.claim.ends_with("keeps-running") || out.failure.claim.ends_with("can-be-simulated");
    return out;
  }
  out.aborted = !ended.too_long && ended.signal != SIGXCPU;  // the time limits are the student's
  if (out.failure.crashed && ended.code == static_cast<int>(Exit::crashed)) return out;
  out.solved = false;
  out.failure.promise = kRunsToItsEnd;
  out.failure.happened = "it " + ended.words();
  if (const std::string errors = last_lines(ended.errors, 3); !errors.empty()) out.failure.happened += ": " + errors;
  return out;
}

Exit lab_judge(const Registry& registry) {
  const std::string text{std::istreambuf_iterator<char>(std::cin), {}};
  const auto value = parse_json(text);
  if (!value || value->find("token") == nullptr) {
    complain("`lab judge` is for `simulate lab check`");
    return Exit::usage;
  }
  const Question question = question_from(*value);
  Judge judge(question, text_in(*value, "token"), registry);
  judge.say(judge.verdict());
  return Exit::ok;
}

}  // namespace sim::cli::lab
