// Runs a job with one seed or many. Standard output is the program's alone, and the report goes to standard error.
#include "tools/parallel/mpi/mpirun/command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <mutex>

#include "protocols/compute/mpi/node.hpp"
#include "sim/check/spec.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/blind_spots.hpp"
#include "sim/scenario/run.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/report.hpp"
#include "tools/host/report/words.hpp"
#include "tools/parallel/mpi/binary.hpp"
#include "tools/parallel/mpi/mpirun/job.hpp"
#include "tools/parallel/mpi/mpirun/trial.hpp"
#include "tools/parallel/openmp/omp/outputs.hpp"
#include "tools/parallel/openmp/omp/race_rules.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/in_order.hpp"
#include "tools/sweep/letters.hpp"
#include "tools/sweep/roles.hpp"
#include "tools/sweep/seed_task.hpp"

namespace sim::cli {

namespace {

using mpi::Trial;
using protocols::mpi::Chose;
using protocols::mpi::Printed;

constexpr const char* kHowToCount = "build with `simulate cc --instrument`, and run with --compute-time";

/// How the runtimes begin a caveat about parallel regions that have run without instrumentation. Those leave the verdict undecided.
constexpr std::string_view kUnseenRegions = "the parallel regions ";

/// As shell_quoted(), also for bytes that the terminal would not get unchanged.
std::string quoted_bytes(const std::string& word) {
  std::string quoted = shell_quoted(word);
  if (visible(word) == word) return quoted;
  std::string out;
  for (const char c : quoted) {
    const auto byte = static_cast<unsigned char>(c);
    const bool printable = c == '\n' || (byte >= 0x20U && byte < 0x7FU);
    out += printable ? std::string(1, c) : fmt::format(R"sh('"$(printf '\{:03o}')"')sh", byte);
  }
  return out;
}

class Launcher {
 public:
  Launcher(const MpirunOptions& options, const Registry& registry, const Scenario& scenario, explore::SeedRange seeds)
      : options_(options),
        registry_(registry),
        scenario_(scenario),
        seeds_(seeds),
        ranks_(scenario.systems.front().members.size()) {}

  Exit run(Ranks& machines) {
    const Trial first = try_seed(scenario_, seeds_.first, !options_.json, true);
    if (first.exit != Exit::ok || seeds_.size() == 1) return conclude(first);
    const std::optional<Trial> failed = first_failure_after(first, machines);
    tried_ = (failed ? failed->report.seed : seeds_.last) - seeds_.first + 1;
    return conclude(failed ? *failed : first);
  }

  /// The task for the seeds after the first, which has printed `first_output`.
  Task later_seeds(std::vector<std::string> first_output) {
    first_output_ = std::move(first_output);
    const auto control = [this] {
      const Trial trial = try_seed(scenario_, seeds_.first, false, false);
      return digest_of(std::pair(trial.report.digest, compares_outputs() ? trial.output : std::vector<std::string>()));
    };
    return {
        .run = [this](const Ticket& ticket) { return try_later_seed(ticket); },
        .control = control,
        .max_threads = static_cast<unsigned>(std::clamp<std::uint64_t>(protocols::mpi::kMostRanks / ranks_, 1, seeds_.size() - 1))};
  }

 private:
  bool any_program(bool mpi::Binary::*trait) const {
    const auto has_it = [&](const MpirunPart& part) { return mpi::examine(part.program).*trait; };
    return has_it({.program = options_.program}) || std::any_of(options_.parts.begin(), options_.parts.end(), has_it);
  }

  bool compares_outputs() const {
    return std::find(options_.ignored.begin(), options_.ignored.end(), mpi::kOutputClaim) == options_.ignored.end();
  }

  std::uint64_t later_seed(std::uint64_t number) const { return seeds_.first + 1 + number; }

  /// A trial that fails stays in `failures_`.
  Value try_later_seed(const Ticket& ticket) {
    Trial trial = try_seed(scenario_, later_seed(ticket.number), false, ticket.main);
    const bool differs = trial.exit == Exit::ok && compares_outputs() && trial.output != first_output_;
    if (differs) compare(trial, ticket.main);
    const bool failed = trial.exit != Exit::ok;
    Value::Map out{{kEndsJob, failed},
                   {"output_differs", differs},
                   {"caveats", caveats_value(trial.program_caveats)},
                   {"claim", trial.claim},
                   {"message", trial.message}};
    const std::lock_guard lock(mutex_);
    if (failed) failures_.emplace(ticket.number, std::move(trial));
    return out;
  }

  /// That of the lowest seed, however many run at a time.
  std::optional<Trial> first_failure_after(const Trial& first, Ranks& machines) {
    const auto describe = [&] {
      return Value::Map{{"scenario", scenario_.source},
                        {"first_seed", number_value(seeds_.first)},
                        {"last_seed", number_value(seeds_.last)},
                        {"first_output", texts_value(first.output)}};
    };
    const Job job{.task = later_seeds(first.output), .describe = describe};
    const unsigned threads = std::min(options_.jobs > 0 ? options_.jobs : default_jobs(), job.task.max_threads);
    // Files are real, so two runs of a program that writes one would meet there.
    for_files_ = (threads > 1 || machines.size() > 1) && options_.jobs == 0 && any_program(&mpi::Binary::opens_files);
    if (for_files_) warn_of_idle_workers(machines);
    std::optional<std::pair<std::uint64_t, Value>> failed;
    const auto read = [&](std::uint64_t number, const Value& result) {
      programs::openmp::add_seed_caveats(program_caveats_, caveats_at(result, "caveats"));
      outputs_differ_ = outputs_differ_ || tree::flag(result, "output_differs");
      if (tree::flag(result, kEndsJob)) failed.emplace(number, result);
      return !failed;
    };
    run_in_order(job, seeds_.size() - 1, for_files_ ? 1 : threads, for_files_ ? nullptr : &machines, read);
    if (!failed) return std::nullopt;
    return failed_trial(failed->first, failed->second);
  }

  /// If a worker has found it, it runs again here, for the report and the bundle.
  Trial failed_trial(std::uint64_t number, const Value& result) {
    if (!failures_.contains(number)) try_later_seed({.number = number, .main = true});
    if (failures_.contains(number)) return failures_.at(number);
    Trial trial = try_seed(scenario_, later_seed(number), false, true);
    trial.exit = Exit::nondeterministic;
    trial.claim = tree::text(result, "claim");
    trial.message = "this seed fails only in another process of the sweep; " + tree::text(result, "message");
    return trial;
  }

  /// `main`: in the thread that may use the terminal.
  Trial try_seed(const Scenario& scenario, std::uint64_t seed, bool shown, bool main) {
    Trial trial{.output = std::vector<std::string>(ranks_), .choices = std::vector<std::vector<Chose>>(ranks_)};
    Run run(scenario, seed);
    while (run.step()) {
      listen(run, trial, shown);
      trial.last_event = run.world().now();
      if (main && progress_ && run.world().counters().events % 16 == 0)
        progress_->say(fmt::format("seed {}, at {} of virtual time", seed, brief(run.world().now() - Time{})));
    }
    trial.report = run.report();
    trial.report.measures = run.measures();
    // judge() sees that without a quiet time.
    std::erase_if(trial.report.caveats.not_checked, [](const check::Caveat& it) { return it.what.ends_with(".finishes"); });
    mpi::judge(run, trial);
    // Often all ranks give up at once, and only one of them says why.
    if (trial.claim.ends_with(".ranks-succeed")) {
      run.forget_claims();
      for (const Time end = run.world().now() + 1_us; run.step() && run.world().now() <= end;) listen(run, trial, shown);
    }
    return trial;
  }

  void listen(const Run& run, Trial& trial, bool shown) {
    constexpr std::size_t kChoices = 1000;
    const bool kept = seeds_.size() > 1 || options_.json;
    for (const Payload& told : run.world().told()) {
      if (const auto* chose = told.as<Chose>();
          chose != nullptr && kept && chose->rank < ranks_ && trial.choices[chose->rank].size() < kChoices)
        trial.choices[chose->rank].push_back(*chose);
      if (const auto* unchecked = told.as<protocols::mpi::Unchecked>())
        trial.program_caveats.add_not_checked(
            {.what = unchecked->what, .why = unchecked->why, .asked_for = unchecked->what.starts_with(kUnseenRegions)});
      if (const auto* found = told.as<protocols::mpi::Found>()) mpi::note_race(*found, trial);
      if (told.as<protocols::mpi::Looped>() != nullptr) trial.has_looped = true;
      const auto* printed = told.as<Printed>();
      if (printed == nullptr || printed->rank >= ranks_) continue;
      if (kept && printed->descriptor == 1) trial.output[printed->rank] += printed->text;
      if (shown) show(*printed);
    }
  }

  void show(const Printed& printed) {
    progress_.emplace();
    std::FILE* stream = printed.descriptor == 1 ? stdout : stderr;
    for (std::string_view rest = printed.text; !rest.empty();) {
      const std::string_view part = options_.tag_output ? rest.substr(0, std::min(rest.find('\n'), rest.size() - 1) + 1) : rest;
      if (options_.tag_output) std::fprintf(stream, "[%u] ", printed.rank);
      unwritten_ = std::fwrite(part.data(), 1, part.size(), stream) != part.size() || unwritten_;
      rest.remove_prefix(part.size());
    }
    unwritten_ = std::fflush(stream) != 0 || unwritten_;
    in_line_ = !printed.text.ends_with('\n');
  }

  // Times differ between seeds, and programs print them. So both seeds run again with a clock that only counts.
  void compare(Trial& trial, bool main) {
    std::call_once(baseline_made_, [&] {
      counted_ = mpi::with_counted_clock(scenario_, registry_);
      if (counted_) baseline_ = try_seed(*counted_, seeds_.first, false, main);
    });
    if (!counted_) return void(trial.exit = Exit::usage);
    const Trial other = try_seed(*counted_, trial.report.seed, false, main);
    if (other.output == baseline_->output) return;
    if (mpi::outputs_agree(other.output, baseline_->output)) {
      for (std::size_t rank = 0; rank < other.output.size(); ++rank) {
        if (const auto rounding = programs::openmp::assumed_rounding(baseline_->output[rank], other.output[rank]))
          programs::openmp::add_seed_caveats(trial.program_caveats, {.assumed = {*rounding}});
      }
      return;
    }
    const Trial again = try_seed(*counted_, seeds_.first, false, main);
    trial.claim = fmt::format("mpi.{}", mpi::kOutputClaim);
    if (!mpi::outputs_agree(again.output, baseline_->output)) {
      trial.exit = Exit::nondeterministic;
      trial.message =
          "one seed gives two outputs, so the program depends on something outside the run: " + mpi::difference(*baseline_, again);
    } else {
      trial.exit = Exit::violated;
      trial.message = "the output depends on the seed: " + mpi::difference(*baseline_, other) + mpi::cause(*baseline_, other);
    }
  }

  std::string repetition(const Trial& trial) const {
    std::string out = shell_quoted(options_.simulate) + " mpirun ";
    const bool two_seeds = trial.claim.ends_with(mpi::kOutputClaim);
    out += two_seeds ? fmt::format("--seeds {}..{}", seeds_.first, trial.report.seed) : fmt::format("--seed {}", trial.report.seed);
    for (const std::string& word : options_.words) out.append(" ").append(quoted_bytes(word));
    return out;
  }

  std::string measure(const Trial& trial, std::string_view name) const {
    for (const MeasureReport& it : trial.report.measures) {
      if (!it.name.ends_with(name) || it.value.is_nil()) continue;
      return it.value.text() != nullptr ? "; " + *it.value.text() : grouped(static_cast<std::uint64_t>(*it.value.integer()));
    }
    return {};
  }

  /// Whether the program may time what it computes, and would be misled.
  bool times_nothing() const { return !mpi::counts_computing(scenario_) && any_program(&mpi::Binary::reads_clock); }

  check::Caveats caveats_of(const Trial& trial) const {
    check::Caveats out = trial.report.caveats;
    std::erase_if(out.not_checked, [&](const check::Caveat& it) { return it.why == kNotInChecks && options_.scenario.empty(); });
    for (const std::string& claim : options_.ignored) out.add_not_checked({.what = "mpi." + claim, .why = "--ignore names it"});
    out.add(trial.program_caveats);
    out.add(program_caveats_);
    if (times_nothing()) out.add_assumed({.what = "computing takes no time", .why = kHowToCount});
    if (trial.exit == Exit::undecided) out.add_not_checked({.what = trial.claim, .why = trial.message, .asked_for = true});
    return out;
  }

  void say(const Trial& trial) const {
    if (in_line_) complain("");
    if (options_.verbose)
      std::fputs(visible(report_without_verdict(scenario_, trial.report, wall_seconds() - begun_)).c_str(), stderr);
    if (trial.exit == Exit::ok) {
      complain(fmt::format("job        {} ranks, seed {}: {} us, {} messages, {} bytes{}", ranks_, trial.report.seed,
                           measure(trial, ".time-us"), measure(trial, ".messages"), measure(trial, ".bytes"),
                           measure(trial, ".algorithms")));
      std::fputs(visible(caveats_text(caveats_of(trial))).c_str(), stderr);
      const std::string seeds =
          tried_ == 1 ? "; --seeds 1..100 tries other schedules" : fmt::format(" with {} seeds", grouped(tried_));
      const bool only_times = outputs_differ_ && program_caveats_.assumed.empty();  // or else the rounding too
      return complain("verdict    every claim holds" + seeds + (only_times ? "; only the times in the output differ" : "") +
                      (for_files_ ? "; one at a time, since the program opens files (see --jobs)" : ""));
    }
    const char* label = trial.exit == Exit::violated ? "violation " : trial.exit == Exit::usage ? "refused   " : "undecided ";
    complain(fmt::format("{} {}, seed {}", label, trial.claim, trial.report.seed));
    for (std::string_view rest = trial.message; !rest.empty();) {
      const std::size_t end = std::min(rest.find("; "), rest.starts_with("deadlock") ? rest.find(": ") : rest.size());
      complain(fmt::format("           {}", rest.substr(0, end)));
      rest.remove_prefix(std::min(rest.size(), std::min(end, rest.size()) + 2));
    }
    if (trial.has_looped && times_nothing())
      complain(fmt::format("           computing takes no time, so a loop until it has taken some never ends: {}", kHowToCount));
    for (std::size_t i = 1; i < trial.races.size(); ++i) complain("also       " + trial.races[i].text);
    if (!trial.races.empty()) std::fputs(visible(caveats_text(trial.program_caveats)).c_str(), stderr);
    complain("reproduce  " + repetition(trial));
  }

  std::string json_of(const Trial& trial) const {
    Value::Map measures;
    for (const MeasureReport& it : trial.report.measures) measures.emplace_back(it.name, it.value);
    Value::List races;
    for (const protocols::mpi::Found& race : trial.races) races.emplace_back(race.text);
    const bool ok = trial.exit == Exit::ok;
    return json_report(caveats_of(trial).added_to({{"verdict", ok                             ? "ok"
                                                               : trial.exit == Exit::violated ? "violation"
                                                                                              : "undecided"},
                                                   {"ranks", count(ranks_)},
                                                   {"seeds", count(tried_)},
                                                   {"seed", count(trial.report.seed)},
                                                   {"digest", hex(trial.report.digest)},
                                                   {"claim", ok ? Value() : Value(trial.claim)},
                                                   {"message", ok ? Value() : Value(trial.message)},
                                                   {"races", std::move(races)},
                                                   {"measures", std::move(measures)},
                                                   {"output", Value::List(trial.output.begin(), trial.output.end())}}));
  }

  // A job may take years, but a viewer should show only the time that it has taken. A violation ends its run anyway.
  std::string bundle_text(const Trial& trial) {
    const bool open_ended = options_.scenario.empty() && options_.sets.empty() && trial.report.violation() == nullptr;
    const std::string duration = "duration=" + to_text(trial.last_event - Time{} + 1_us);
    const auto cut = open_ended ? open_scenario("mpirun", scenario_.source.to_json(), {duration}, registry_) : std::nullopt;
    return cut ? bundle_of(*cut, try_seed(*cut, trial.report.seed, false, true).report) : bundle_of(scenario_, trial.report);
  }

  /// A violation ends its run, so the seed runs again without that claim. The others still end a job that hangs.
  void add_later_races(Trial& trial) {
    const auto lenient = mpi::past_violation(scenario_, trial.report, registry_);
    if (!lenient) return;
    const Trial whole = try_seed(*lenient, trial.report.seed, false, true);
    for (const protocols::mpi::Found& race : whole.races) mpi::note_race(race, trial);
    trial.program_caveats.add(whole.program_caveats);
    if (whole.exit != Exit::ok)
      trial.program_caveats.add_not_checked({.what = "races after " + whole.claim + " ends the run", .why = whole.message});
  }

  Exit conclude(Trial trial) {
    if (trial.claim.ends_with(".race-free")) {
      add_later_races(trial);
    } else {
      trial.races.clear();
    }
    progress_.reset();
    // Only now, so that the other seeds could still find a violation.
    const check::Caveats caveats = caveats_of(trial);
    if (const check::Caveat* open = caveats.undecided(); open != nullptr && trial.exit == Exit::ok) {
      trial.exit = Exit::undecided;
      trial.claim = "mpi.race-free";
      trial.message = "not checked: " + open->text();
    }
    programs::openmp::note_unused_suppressions(options_.suppress, caveats);
    options_.json ? print(json_of(trial)) : say(trial);
    if (unwritten_) return complain("the program's output could not be written"), Exit::usage;
    if (options_.bundle.empty()) return trial.exit;
    if (!write_output(options_.bundle, bundle_text(trial))) return Exit::usage;
    std::string view = fmt::format("{} view {} --allow {}", shell_quoted(options_.simulate), shell_path(options_.bundle),
                                   shell_path(options_.program));
    for (const MpirunPart& part : options_.parts) view += " --allow " + shell_path(part.program);
    if (!options_.json) complain("see it     " + view);
    return trial.exit;
  }

  const MpirunOptions& options_;
  const Registry& registry_;
  const Scenario& scenario_;
  explore::SeedRange seeds_;
  std::size_t ranks_;
  std::uint64_t tried_ = 1;
  double begun_ = wall_seconds();
  std::optional<Progress> progress_{std::in_place};
  std::optional<Scenario> counted_;
  std::optional<Trial> baseline_;  // the first seed of `counted_`
  std::once_flag baseline_made_;
  std::vector<std::string> first_output_;
  std::mutex mutex_;
  std::map<std::uint64_t, Trial> failures_;  // by the number of a ticket
  bool outputs_differ_ = false;
  check::Caveats program_caveats_;  // of the seeds after the first
  bool for_files_ = false;          // the seeds have run one at a time
  bool in_line_ = false;
  bool unwritten_ = false;
};

Result<Task> mpi_task(const MpirunOptions& options, const Registry& registry, const Value& description) {
  const auto scenario = scenario_from_lead(tree::at(description, "scenario"), registry);
  if (!scenario) return scenario.error();
  const explore::SeedRange seeds{.first = number_at(description, "first_seed"), .last = number_at(description, "last_seed")};
  const auto launcher = std::make_shared<Launcher>(options, registry, **scenario, seeds);
  Task task = launcher->later_seeds(texts_at(description, "first_output"));
  task.owned = {*scenario, launcher};
  return task;
}

/// `machines` are the ranks of a real mpirun, and not those of the simulated job.
Exit lead_mpi_program(const MpirunOptions& options, const Registry& registry, Ranks& machines) {
  const auto seeds = options.seeds.empty() ? explore::SeedRange{options.seed, options.seed} : seeds_in("--seeds", options.seeds);
  const auto scenario = seeds ? mpi::scenario_of(options, registry) : std::nullopt;
  if (!scenario || !all_writable({options.bundle, options.out})) return Exit::usage;
  const std::string why = options.out.empty() ? "" : write_document(options.out, scenario->source.to_json() + "\n");
  if (!check_write(options.out, why)) return Exit::usage;
  return Launcher(options, registry, *scenario, *seeds).run(machines);
}

}  // namespace

Exit run_mpi_program(const MpirunOptions& options, const Registry& registry) {
  return play_role({.lead = [&](Ranks& machines) { return lead_mpi_program(options, registry, machines); },
                    .make_task = [&](const Value& description) { return mpi_task(options, registry, description); },
                    .threads = options.jobs,
                    .sweeps = !options.seeds.empty(),
                    .alone_in_scripts = true});
}

}  // namespace sim::cli
