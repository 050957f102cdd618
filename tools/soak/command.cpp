#include "tools/soak/command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "tools/host/os/heard.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/table.hpp"
#include "tools/soak/soaked.hpp"
#include "tools/soak/varied.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/failure_bundle.hpp"
#include "tools/sweep/sweep.hpp"

namespace sim::cli {

namespace {

constexpr double kMinTurnSeconds = 0.01;
constexpr double kMaxTurnSeconds = 20;
constexpr std::uint64_t kMaxSeedsInTurn = 1'000'000;

/// Keeps a bundle for each cause of failure that is new in this soak, and the next seed. False: a file could not be written.
bool note_turn(Soaked& one, const explore::Tally& tally) {
  if (!make_folder(one.folder)) return false;
  for (const explore::Group& group : tally.groups()) {
    if (!one.causes.insert(group.key()).second) continue;
    const std::string path = fmt::format("{}/seed-{}.json", one.folder, group.cheapest.seed);
    const CheckedBundle bundle = failure_bundle_at(path, one.scenario, group.cheapest, {tally.seeds(), group.seeds});
    if (!write_output(path, bundle.text)) return false;
    complain(fmt::format("{}: seed {} violates {}; kept in {}", one.path, group.cheapest.seed, group.claim, path));
    complain("  " + group.cause);
    if (!bundle.repeats()) complain(path + ": " + bundle.warning());
    one.failures.push_back(fmt::format("seed {}: {}", group.cheapest.seed, group.claim));
  }
  one.next += tally.seeds();
  one.seeds += tally.seeds();
  one.failed += tally.failed();
  one.undecided += tally.undecided();
  return save_next_seed(one);
}

Exit print_soak(const std::vector<Soaked>& all) {
  using enum TableColumn::Kind;
  Table table{.columns = {{"scenario"}, {"seeds", number}, {"violations", number}, {"undecided", number}}};
  std::uint64_t seeds = 0;
  std::uint64_t failed = 0;
  std::uint64_t undecided = 0;
  std::uint64_t scenarios = 0;
  for (const Soaked& one : all) {
    if (one.seeds == 0) continue;
    table.rows.push_back({.cells = {one.path, std::to_string(one.seeds), std::to_string(one.failed), std::to_string(one.undecided)},
                          .note = fmt::format("{}", fmt::join(one.failures, "; "))});
    seeds += one.seeds;
    failed += one.failed;
    undecided += one.undecided;
    ++scenarios;
  }
  print(table.text());
  check::Caveats caveats;
  for (const Soaked& one : all) {
    if (one.seeds == 0) caveats.add_not_checked({.what = one.path, .why = "no seed has ended in time", .asked_for = seeds == 0});
  }
  if (seeds > 0 && undecided == seeds)
    caveats.add_not_checked({.what = "all seeds", .why = "they are undecided", .asked_for = true});
  const verdicts::Remarks remarks = remarks_of_soak(all);
  add_unsimulated(caveats, remarks);
  add_limits_of_tracer(caveats, remarks);
  print(caveats_text(caveats));
  print(fmt::format("{} seeds of {} scenarios, {} violations\n", seeds, scenarios, failed));
  return exit_with(caveats, failed > 0 ? Exit::violated : Exit::ok);
}

/// Runs the next seeds of one scenario. Returns the exit code if the soak ends here.
std::optional<Exit> take_turn(Soaked& one, const std::vector<Soaked>& all, std::uint64_t seeds, double seconds, unsigned jobs) {
  const std::uint64_t last = std::min<std::uint64_t>(one.next + seeds - 1, INT64_MAX);
  if (Interrupt::requested() || one.next > last) return print_soak(all);
  Ranks alone;
  const Swept swept = sweep(one.scenario, {.seeds = {one.next, last}, .seconds = seconds}, jobs, alone);
  verdicts::add_remarks(one.remarks, swept.tally.remarks());
  if (!refusal_in(one.remarks).empty()) return end_refused_soak(all);
  if (!note_turn(one, swept.tally)) return Exit::usage;
  if (swept.ended == Ended::interrupted) return print_soak(all);
  return std::nullopt;
}

}  // namespace

Exit soak_scenarios(const SoakOptions& options, const Registry& registry) {
  const auto seconds = seconds_of_limit(options.time_limit);
  auto all = seconds ? open_soaked(options, registry) : std::nullopt;
  if (!all || !make_folder(options.out)) return Exit::usage;
  if (mpi_processes() > 1) {
    complain("soak runs on one machine; `sweep` works under mpirun");
    return Exit::usage;
  }
  const unsigned jobs = options.jobs == 0 ? default_jobs() : options.jobs;
  if (options.vary) return soak_varied(*all, options, *seconds, jobs);
  const double turn = std::clamp(*seconds / static_cast<double>(all->size()), kMinTurnSeconds, kMaxTurnSeconds);
  const double end = wall_seconds() + *seconds;
  const Interrupt interrupt;
  complain(fmt::format("{} scenarios by turns, {:.2f} s each, for {}", all->size(), turn, options.time_limit));
  // In the first round every scenario has a turn, however long the others took.
  for (bool first = true; first || wall_seconds() < end; first = false) {
    std::stable_sort(all->begin(), all->end(), [](const Soaked& a, const Soaked& b) { return a.next < b.next; });
    for (Soaked& one : *all) {
      if (!first && wall_seconds() >= end) break;
      if (const auto exit = take_turn(one, *all, kMaxSeedsInTurn, turn, jobs)) return *exit;
    }
  }
  // With a short limit, the exit code would otherwise depend on the speed of the machine.
  if (std::ranges::all_of(*all, [](const Soaked& one) { return one.seeds == 0; })) {
    complain(fmt::format("no seed has ended yet; one gets {} s more", kMaxTurnSeconds));
    if (const auto exit = take_turn(all->front(), *all, 1, kMaxTurnSeconds, 1)) return *exit;
  }
  return print_soak(*all);
}

}  // namespace sim::cli
