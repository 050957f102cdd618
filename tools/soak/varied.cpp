#include "tools/soak/varied.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cstdio>
#include <span>

#include "sim/core/random.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/unrepeatable.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/soak/limits.hpp"
#include "tools/soak/variations.hpp"
#include "tools/sweep/spread.hpp"

namespace sim::cli {

namespace {

/// A scenario with its variations, and what they have shown.
struct Varied {
  Soaked* soaked;
  std::string text;                   ///< of its file
  std::vector<Variation> variations;  ///< shuffled, so that a few seeds try quantities of every kind
  std::uint64_t refused = 0;          ///< variations that are no valid scenario
  std::uint64_t beyond = 0;           ///< runs whose violation has passed a limit
  double seconds = 0;                 ///< that its runs have taken
};

/// One seed of one variation.
struct Trial {
  Varied* of;
  const Variation* variation;
  std::uint64_t seed;
  std::optional<Scenario> scenario{};  ///< empty: it was refused
  std::optional<Report> report{};      ///< empty: the soak ended first
  std::string limit{};
  explore::GroupKey cause{};  ///< of a violation
};

std::vector<Variation> shuffled(std::vector<Variation> variations, const std::string& name) {
  Rng rng(0, name, 0);
  for (std::size_t i = variations.size(); i > 1; --i) std::swap(variations[i - 1], variations[rng.below(i)]);
  return variations;
}

// It takes the way of `run --set`, so that the printed command is the same run.
Trial next_trial(Varied& one) {
  const Soaked& soaked = *one.soaked;
  assert(!one.variations.empty());  // every scenario has a duration
  Trial out{.of = &one, .variation = &one.variations[soaked.next % one.variations.size()], .seed = soaked.next};
  const Registry& registry = *soaked.scenario.registry;
  const Converted document = scenario_document(soaked.path, one.text, {out.variation->set}, registry);
  if (document.errors.empty()) out.scenario = load_scenario(document.scenario, registry).scenario;
  return out;
}

void run_trial(Trial& trial, const PromiseLimits& limits, double end) {
  constexpr std::uint64_t kPiece = 4096;  // events between two looks at the clock
  if (!trial.scenario) return;
  Run run(*trial.scenario, trial.seed);
  for (std::uint64_t steps = 1; run.step(); ++steps) {
    if (steps % kPiece == 0 && (Interrupt::requested() || wall_seconds() >= end)) return;
  }
  trial.report = run.report();
  const ClaimReport* violation = trial.report->violation();
  if (violation == nullptr) return;
  trial.cause = explore::group_key(explore::outcome_of(run, explore::claims_of(*trial.scenario)));
  trial.limit = limits.passed(trial.of->soaked->scenario, *trial.variation, *trial.scenario, trial.seed, *violation);
}

/// Prints a violation, and keeps its bundle if its cause is new. False: a file could not be written.
bool note_violation(const Trial& trial, const ClaimReport& violation, const std::string& program) {
  Soaked& soaked = *trial.of->soaked;
  const std::string kind = trial.limit.empty() ? "violation" : "past a limit (" + trial.limit + ")";
  const std::string command =
      run_command({.program = program, .path = soaked.path, .seed = trial.seed, .sets = {trial.variation->set}});
  print(fmt::format("{}: {}: {}\n  {}\n", kind, violation.name, violation.message, command));
  static_cast<void>(std::fflush(stdout));  // for a log that is read meanwhile; a failure shows when the program ends
  if (!trial.limit.empty()) {
    ++trial.of->beyond;
    return true;
  }
  ++soaked.failed;
  if (!soaked.causes.insert(trial.cause).second) return true;
  const std::string path = fmt::format("{}/varied-{}.json", soaked.folder, trial.seed);
  const CheckedBundle bundle = checked_bundle_at(path, *trial.scenario, *trial.report, std::nullopt);
  if (!bundle.repeats()) complain(path + ": " + bundle.warning());
  return write_output(path, bundle.text);
}

/// False: a file could not be written.
bool note_trial(const Trial& trial, const std::string& program) {
  Soaked& soaked = *trial.of->soaked;
  if (trial.scenario && !trial.report) return true;
  if (!make_folder(soaked.folder)) return false;
  ++soaked.next;
  if (!trial.report) {
    ++trial.of->refused;
    return true;
  }
  ++soaked.seeds;
  verdicts::add_remarks(soaked.remarks, trial.report->remarks);
  if (const ClaimReport* violation = trial.report->violation()) return note_violation(trial, *violation, program);
  if (trial.report->verdict() == "undecided") ++soaked.undecided;
  return true;
}

/// One trial of each of these scenarios. False: a file could not be written.
bool run_batch(std::span<Varied* const> batch, const SoakOptions& options, const PromiseLimits& limits, double end, unsigned jobs) {
  std::vector<Trial> trials;
  for (Varied* one : batch) trials.push_back(next_trial(*one));
  const auto run = [&](const Ticket& ticket) {
    Trial& trial = trials[ticket.number];
    const double began = wall_seconds();
    run_trial(trial, limits, end);
    trial.of->seconds += wall_seconds() - began;
    return FinishedRun{};
  };
  spread_runs({.count = trials.size(), .threads = jobs, .run = run});
  return std::all_of(trials.begin(), trials.end(), [&](const Trial& trial) { return note_trial(trial, options.program); });
}

/// The scenarios that have a run in this round. Unless the runs are counted, those with long ones sit some rounds out.
std::vector<Varied*> players_in(std::uint64_t round, std::vector<Varied>& all, const SoakOptions& options) {
  constexpr double kSecondsForEachRound = 0.2;
  std::vector<Varied*> out;
  for (Varied& one : all) {
    if (options.runs || one.seconds <= static_cast<double>(round) * kSecondsForEachRound) out.push_back(&one);
  }
  return out;
}

Exit print_varied(const std::vector<Varied>& all, const verdicts::Remarks& remarks) {
  using enum TableColumn::Kind;
  Table table{.columns = {{"scenario"},
                          {"variations", number},
                          {"runs", number},
                          {"violations", number},
                          {"past a limit", number},
                          {"undecided", number},
                          {"refused", number}}};
  std::uint64_t runs = 0;
  std::uint64_t failed = 0;
  std::uint64_t beyond = 0;
  std::uint64_t variations = 0;
  std::uint64_t untried = 0;
  std::uint64_t scenarios = 0;
  for (const Varied& one : all) {
    const Soaked& soaked = *one.soaked;
    const std::uint64_t tried = soaked.seeds + one.refused;
    variations += one.variations.size();
    untried += one.variations.size() - std::min<std::uint64_t>(tried, one.variations.size());
    if (tried == 0) continue;
    Table::Row row{.cells = {soaked.path}};
    for (const std::uint64_t n : {one.variations.size(), soaked.seeds, soaked.failed, one.beyond, soaked.undecided, one.refused})
      row.cells.push_back(std::to_string(n));
    table.rows.push_back(std::move(row));
    runs += soaked.seeds;
    failed += soaked.failed;
    beyond += one.beyond;
    ++scenarios;
  }
  check::Caveats caveats;
  if (untried > 0) {
    caveats.add_not_checked({.what = fmt::format("{} of {} variations", untried, variations),
                             .why = "the soak ended before their turn",
                             .asked_for = runs == 0});
  }
  if (beyond > 0) caveats.add_assumed({.what = "a violation past a limit shows no bug"});
  add_limits_of_tracer(caveats, remarks);
  print(table.text());
  print(caveats_text(caveats));
  print(fmt::format("{} runs of {} scenarios, {} violations, {} past a limit\n", runs, scenarios, failed, beyond));
  return exit_with(caveats, failed > 0 ? Exit::violated : Exit::ok);
}

}  // namespace

Exit soak_varied(std::vector<Soaked>& all, const SoakOptions& options, double seconds, unsigned jobs) {
  // Those that the last soak did not get to come first.
  std::stable_sort(all.begin(), all.end(), [](const Soaked& a, const Soaked& b) { return a.next < b.next; });
  std::vector<Varied> varied;
  PromiseLimits limits;
  limits.learn_from_stock(*all.front().scenario.registry);
  for (Soaked& one : all) {
    limits.learn_from(one.scenario);
    auto text = read_scenario_text(one.path);
    if (!text) return Exit::usage;
    varied.push_back(
        {.soaked = &one, .text = *std::move(text), .variations = shuffled(variations_of(one.scenario), one.scenario.name)});
  }
  const double end = wall_seconds() + seconds;
  const Interrupt interrupt;
  const auto is_refused = [&] { return !refusal_in(remarks_of_soak(all)).empty(); };
  const auto over = [&] { return Interrupt::requested() || wall_seconds() >= end || is_refused(); };
  complain(fmt::format("{} scenarios in rotation, one variation in each run, for at most {}", all.size(), options.time_limit));
  const std::size_t batch = jobs == 1 ? 1 : std::size_t{jobs} * 8;  // the threads wait for each other at its end
  const std::uint64_t rounds = std::min(options.runs.value_or(UINT64_MAX), std::uint64_t{INT64_MAX} - all.back().next + 1);
  bool written = true;
  for (std::uint64_t round = 0; round < rounds && written && !over(); ++round) {
    const std::vector<Varied*> players = players_in(round, varied, options);
    for (std::size_t i = 0; i < players.size() && written && !over(); i += batch)
      written = run_batch(std::span(players).subspan(i, std::min(batch, players.size() - i)), options, limits, end, jobs);
  }
  if (is_refused()) return end_refused_soak(all);
  const auto saved = [](const Soaked& one) { return make_folder(one.folder) && save_next_seed(one); };
  if (!written || !std::all_of(all.begin(), all.end(), saved)) return Exit::usage;
  return print_varied(varied, remarks_of_soak(all));
}

}  // namespace sim::cli
