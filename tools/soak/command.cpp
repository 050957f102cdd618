#include "tools/soak/command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>

#include "tools/host/files/bundle.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/table.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/sweep.hpp"

namespace sim::cli {

namespace {

constexpr std::uint64_t kFirstSoakSeed = 10'000'001;  // far from the seeds of tests

/// A scenario, and what its seeds have shown in this soak.
struct Soaked {
  std::string path;
  std::string folder;  ///< of its bundles, and of the file with its next seed
  Scenario scenario;
  std::uint64_t next = kFirstSoakSeed;
  std::uint64_t seeds = 0;
  std::uint64_t failed = 0;
  std::uint64_t undecided = 0;
  std::string first_failure{};
};

/// "scenarios/raft/crashes.json" and "raft/crashes" both give "raft-crashes".
std::string soak_name(std::string path) {
  if (path.ends_with(".json")) path.resize(path.size() - 5);
  if (const std::size_t at = path.rfind("scenarios/"); at != std::string::npos) path.erase(0, at + 10);
  std::replace_if(
      path.begin(), path.end(), [](unsigned char c) { return c < 0x80 && std::isalnum(c) == 0 && c != '_'; }, '-');
  return path;
}

std::optional<std::vector<Soaked>> open_soaked(const SoakOptions& options, const Registry& registry) {
  const bool stock = options.paths.empty();
  auto paths = stock ? stock_scenarios() : scenario_files(options.paths);
  if (!paths) return std::nullopt;
  std::vector<Soaked> out;
  for (const std::string& path : *paths) {
    if (stock && path.starts_with("mutants/")) continue;
    auto scenario = open_scenario(path, {}, registry);
    if (!scenario) return std::nullopt;
    if (stock && scenario->expect) continue;
    Soaked one{.path = path, .folder = options.out + "/" + soak_name(path), .scenario = *std::move(scenario)};
    while (std::any_of(out.begin(), out.end(), [&](const Soaked& other) { return other.folder == one.folder; })) one.folder += '+';
    if (options.from) {
      one.next = *options.from;
    } else if (const auto text = read_file(one.folder + "/next"); text) {
      std::from_chars(text->data(), text->data() + text->size(), one.next);
    }
    out.push_back(std::move(one));
  }
  if (!out.empty()) return out;
  complain("there is no scenario to soak");
  return std::nullopt;
}

bool soak_writes(const std::string& path, const std::string& text) {
  if (path.ends_with("/next")) may_replace(path);  // every turn renews it
  const std::string why = write_file(path, text);
  if (!why.empty()) complain(fmt::format("{}: cannot write it: {}", path, why));
  return why.empty();
}

/// Keeps a bundle for each cause of failure, and the next seed. False: a file could not be written.
bool note_turn(Soaked& one, const explore::Tally& tally) {
  if (!make_folder(one.folder)) return false;
  for (const explore::Group& group : tally.groups()) {
    Run run(one.scenario, group.cheapest.seed);
    run.finish();
    const std::string path = fmt::format("{}/seed-{}.json", one.folder, group.cheapest.seed);
    if (!soak_writes(path, bundle_of(one.scenario, run.report(), {}, explore::Frequency{tally.seeds(), group.seeds}))) return false;
    complain(fmt::format("{}: seed {} violates {}; kept in {}", one.path, group.cheapest.seed, group.claim, path));
    if (one.first_failure.empty()) one.first_failure = fmt::format("seed {}: {}", group.cheapest.seed, group.claim);
  }
  one.next += tally.seeds();
  one.seeds += tally.seeds();
  one.failed += tally.failed();
  one.undecided += tally.undecided();
  return soak_writes(one.folder + "/next", fmt::format("{}\n", one.next));
}

Exit print_soak(const std::vector<Soaked>& all) {
  using enum TableColumn::Kind;
  Table table{.columns = {{"scenario"}, {"seeds", number}, {"violations", number}, {"undecided", number}}};
  std::uint64_t seeds = 0;
  std::uint64_t failed = 0;
  std::uint64_t scenarios = 0;
  for (const Soaked& one : all) {
    if (one.seeds == 0) continue;
    table.rows.push_back({.cells = {one.path, std::to_string(one.seeds), std::to_string(one.failed), std::to_string(one.undecided)},
                          .note = one.first_failure});
    seeds += one.seeds;
    failed += one.failed;
    ++scenarios;
  }
  print(table.text());
  print(fmt::format("{} seeds of {} scenarios, {} violations\n", seeds, scenarios, failed));
  return failed > 0 ? Exit::violated : Exit::ok;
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
  Ranks alone;
  const unsigned jobs = options.jobs == 0 ? default_jobs() : options.jobs;
  const double turn = std::clamp(*seconds / static_cast<double>(all->size()), 0.01, 20.0);
  const double end = wall_seconds() + *seconds;
  const Interrupt interrupt;
  complain(fmt::format("{} scenarios by turns, {:.2f} s each, for {}", all->size(), turn, options.time_limit));
  // In the first round every scenario has a turn, however long the others took.
  for (bool first = true; first || wall_seconds() < end; first = false) {
    std::stable_sort(all->begin(), all->end(), [](const Soaked& a, const Soaked& b) { return a.next < b.next; });
    for (Soaked& one : *all) {
      if (Interrupt::requested() || (!first && wall_seconds() >= end)) return print_soak(*all);
      const std::uint64_t last = std::min<std::uint64_t>(one.next + 999'999, INT64_MAX);
      if (one.next > last) return print_soak(*all);
      const Swept swept = sweep(one.scenario, {.seeds = {one.next, last}, .seconds = turn}, jobs, alone);
      if (!note_turn(one, swept.tally)) return Exit::usage;
      if (swept.ended == Ended::interrupted) return print_soak(*all);
    }
  }
  return print_soak(*all);
}

}  // namespace sim::cli
