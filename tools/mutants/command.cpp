// simulate mutants.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <functional>

#include "sim/scenario/run.hpp"
#include "sim/shrink/hunt.hpp"
#include "sim/shrink/shrink.hpp"
#include "tools/explain/infection_text.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/mutants/command.hpp"
#include "tools/mutants/table.hpp"
#include "tools/shrink/command.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/reasons.hpp"
#include "tools/sweep/spread.hpp"

namespace sim::cli {

namespace {

/// A scenario with a mutant, and the results of its hunts.
struct Mutant {
  std::string path;
  Scenario scenario;
  explore::Hunts hunts;
  std::optional<Shrunk> shrunk;         ///< one shrunk failing run, if it was requested
  std::string decisive;                 ///< the decisive event of one failing run, if it was requested
  std::string infection;                ///< the event in which the mutant acts, if it was requested
  std::optional<std::uint64_t> kept{};  ///< with `--renew`: the events of the run that is kept already, if it still shows the bug

  /// Its smallest run as a bundle. It has no digest, so `replay` accepts it after a change of the protocol.
  std::string bundle() const {
    const ShrinkCase& it = shrunk->smallest;
    Run run(it.scenario, it.seed, {.decisions = it.decisions});
    finish(run);
    return bundle_of(it.scenario, run.report(), it.decisions, {}, false);
  }

  /// Whether at least half of the hunts found it.
  bool found() const { return hunts.seeds_at(50).has_value(); }
};

std::string within(const explore::Hunts& hunts, std::uint64_t percent, std::uint64_t limit) {
  const auto seeds = hunts.seeds_at(percent);
  return seeds ? grouped(*seeds) : "> " + grouped(limit);
}

std::string found_by(const explore::Hunts& hunts) {
  std::string out;
  for (const auto& [claim, times] : hunts.claims()) out += fmt::format("{}{} {}", out.empty() ? "" : ", ", claim, times);
  if (const std::uint64_t missed = hunts.hunts.size() - hunts.found(); missed > 0)
    out += fmt::format("{}nothing {}", out.empty() ? "" : ", ", missed);
  return out;
}

std::string shrunk_text(const Mutant& mutant) {
  if (!mutant.shrunk) return "-";
  const Shrunk& s = *mutant.shrunk;
  return fmt::format("{} -> {} ({})", grouped(s.before.events), grouped(s.after.events), grouped(s.after.delivered));
}

/// The columns of the table, in the terminal and in the page.
struct Column {
  std::string_view title;
  TableColumn::Kind kind;
  std::string (*cell)(const Mutant& mutant, std::uint64_t limit);
  bool (*has)(const Mutant& mutant) = [](const Mutant&) { return true; };  ///< shown if true for any mutant
};
constexpr std::array kTableColumns{
    Column{"scenario", TableColumn::Kind::text, [](const Mutant& m, std::uint64_t) { return m.scenario.name; }},
    Column{"median", TableColumn::Kind::number, [](const Mutant& m, std::uint64_t limit) { return within(m.hunts, 50, limit); }},
    Column{"90%", TableColumn::Kind::number, [](const Mutant& m, std::uint64_t limit) { return within(m.hunts, 90, limit); }},
    Column{"shrunk", TableColumn::Kind::number, [](const Mutant& m, std::uint64_t) { return shrunk_text(m); },
           [](const Mutant& m) { return m.shrunk.has_value(); }},
    Column{"found by", TableColumn::Kind::prose, [](const Mutant& m, std::uint64_t) { return found_by(m.hunts); }},
    Column{"decided by", TableColumn::Kind::prose, [](const Mutant& m, std::uint64_t) { return m.decisive; },
           [](const Mutant& m) { return !m.decisive.empty(); }},
    Column{"the mutant acts in", TableColumn::Kind::prose,
           [](const Mutant& m, std::uint64_t) { return m.infection.empty() ? "-" : m.infection; },
           [](const Mutant& m) { return !m.decisive.empty(); }},
};

/// The columns that the table shows.
std::vector<Column> columns_of(const std::vector<Mutant>& mutants) {
  std::vector<Column> out;
  for (const Column& column : kTableColumns) {
    if (std::any_of(mutants.begin(), mutants.end(), column.has)) out.push_back(column);
  }
  return out;
}

std::string table_text(const std::vector<Mutant>& mutants, std::uint64_t limit) {
  Table table;
  table.rows.resize(mutants.size());
  for (const Column& column : columns_of(mutants)) {
    table.columns.push_back({std::string(column.title), column.kind});
    for (std::size_t i = 0; i < mutants.size(); ++i) table.rows[i].cells.push_back(column.cell(mutants[i], limit));
  }
  return table.text();
}

MutantRows rows_of(const std::vector<Mutant>& mutants, std::uint64_t limit) {
  MutantRows out;
  out.rows.resize(mutants.size());
  for (const Column& column : columns_of(mutants)) {
    out.titles.push_back({std::string(column.title), column.kind == TableColumn::Kind::number});
    for (std::size_t i = 0; i < mutants.size(); ++i) out.rows[i].push_back(column.cell(mutants[i], limit));
  }
  return out;
}

Value shrunk_json(const Mutant& mutant) {
  if (!mutant.shrunk) return {};
  const Shrunk& s = *mutant.shrunk;
  return Value::Map{{"claim", Value(s.claim)},
                    {"before", size_json(s.before)},
                    {"after", size_json(s.after)},
                    {"runs", count(s.runs)},
                    {"complete", Value(s.complete)}};
}

std::string mutants_json(const std::vector<Mutant>& mutants, std::uint64_t ranges, std::uint64_t limit, double wall) {
  const auto seeds = [](std::optional<std::uint64_t> n) { return n ? count(*n) : Value(); };
  Value::List out;
  for (const Mutant& m : mutants) {
    Value::List taken;
    for (const explore::Hunt& h : m.hunts.hunts) taken.push_back(h.found() ? count(h.seeds) : Value());
    Value::Map claims;
    for (const auto& [claim, times] : m.hunts.claims()) claims.emplace_back(claim, count(times));
    out.emplace_back(Value::Map{{"scenario", Value(m.scenario.name)},
                                {"file", Value(m.path)},
                                {"expect", m.scenario.expect ? Value(*m.scenario.expect) : Value()},
                                {"found", count(m.hunts.found())},
                                {"median", seeds(m.hunts.seeds_at(50))},
                                {"p90", seeds(m.hunts.seeds_at(90))},
                                {"seeds", Value(std::move(taken))},
                                {"claims", Value(std::move(claims))},
                                {"shrunk", shrunk_json(m)},
                                {"decided_by", m.decisive.empty() ? Value() : Value(m.decisive)},
                                {"acts_in", m.infection.empty() ? Value() : Value(m.infection)}});
  }
  return json_report(
      {{"ranges", count(ranges)}, {"limit", count(limit)}, {"wall_seconds", Value(wall)}, {"mutants", Value(std::move(out))}});
}

std::optional<std::vector<Mutant>> open_mutants(const MutantsOptions& options, const Registry& registry) {
  const auto files = scenario_files(options.paths);
  if (!files) return std::nullopt;
  std::vector<Mutant> out;
  for (const std::string& path : *files) {
    auto scenario = open_scenario(path, {}, registry);
    if (scenario) out.push_back({path, *std::move(scenario), {}, {}, {}, {}});
  }
  return out.size() == files->size() ? std::optional(std::move(out)) : std::nullopt;
}

/// Does `work` for each number below `count`, in this number of threads. False: interrupted.
bool work_on_all(std::uint64_t count, unsigned jobs, std::string_view unit, const std::function<void(const Ticket&)>& work) {
  const Interrupt interrupt;
  const auto run = [&](const Ticket& ticket) {
    work(ticket);
    return FinishedRun{};
  };
  spread_runs({.count = count, .threads = jobs, .run = run, .interruptible = true, .unit = unit});
  return !Interrupt::requested();
}

bool hunt_all(std::vector<Mutant>& mutants, std::uint64_t ranges, std::uint64_t limit, unsigned jobs) {
  for (Mutant& m : mutants) m.hunts.hunts.resize(ranges);
  return work_on_all(mutants.size() * ranges, jobs, "hunts", [&](const Ticket& ticket) {
    Mutant& m = mutants[ticket.number / ranges];
    const std::uint64_t range = ticket.number % ranges;
    if (auto hunt = explore::hunt(m.scenario, explore::hunting_ground(range, limit), [] { return !Interrupt::requested(); }))
      m.hunts.hunts[range] = *std::move(hunt);
  });
}

/// Continues until Ctrl-C, and for at most so many seconds of CPU time. So other work on the machine does not change the
/// result much.
class ShrinkBudget final : public ShrinkWatcher {
 public:
  ShrinkBudget(double seconds, const Ticket& ticket) : until_(processor_seconds() + seconds), ticket_(ticket) {}
  void next_run() { begun_ = processor_seconds(); }
  bool time_left() const { return processor_seconds() < until_ && ticket_.wanted(); }
  std::uint64_t used() const override { return used_share(processor_seconds(), begun_, until_); }
  bool go_on(std::string_view, const RunSize&, std::uint64_t) override { return time_left(); }

 private:
  double begun_ = 0;
  double until_;
  const Ticket& ticket_;
};

/// The failing seeds. Those that violate the expected claim come first. Within each group, they are in the order of the hunts.
std::vector<std::uint64_t> found_seeds(const Mutant& m, std::uint64_t limit) {
  std::vector<std::uint64_t> out;
  std::vector<std::uint64_t> others;
  for (std::size_t i = 0; i < m.hunts.hunts.size(); ++i) {
    const explore::Hunt& h = m.hunts.hunts[i];
    if (!h.found()) continue;
    const bool expected = !m.scenario.expect || h.claim == *m.scenario.expect;
    (expected ? out : others).push_back(explore::hunting_ground(i, limit).first + h.seeds - 1);
  }
  out.insert(out.end(), others.begin(), others.end());
  return out;
}

/// Shrinks several failing runs, until one is short enough to read. It tries at most kFindsShrunk, and keeps the shortest. The
/// results differ much: some are ten times as long as others.
std::optional<Shrunk> shrink_finds(const Mutant& m, std::uint64_t limit, const Registry& registry, ShrinkBudget& watcher) {
  constexpr std::size_t kFindsShrunk = 5;
  constexpr std::uint64_t kReadable = 100;  // number of events
  std::optional<Shrunk> out;
  std::vector<std::uint64_t> seeds = found_seeds(m, limit);
  seeds.resize(std::min(seeds.size(), kFindsShrunk));
  for (const std::uint64_t seed : seeds) {
    watcher.next_run();
    auto shrunk = shrink({m.scenario, seed, {}}, registry, {.watcher = &watcher, .any_cause = true});
    const auto rank = [](const Shrunk& s) { return std::pair(s.also_without_mutants, s.after.events); };
    if (shrunk && (!out || rank(*shrunk) < rank(*out))) out = *std::move(shrunk);
    if (!watcher.time_left() || (out && out->after.events <= kReadable)) break;
  }
  return out;
}

bool shrink_all(std::vector<Mutant>& mutants, std::uint64_t limit, double seconds, unsigned jobs, const Registry& registry) {
  return work_on_all(mutants.size(), jobs, "finds shrunk", [&](const Ticket& ticket) {
    ShrinkBudget watcher(seconds, ticket);
    mutants[ticket.number].shrunk = shrink_finds(mutants[ticket.number], limit, registry, watcher);
  });
}

/// Explains failing runs as `simulate why` does. The risk is measured in a whole run, as a user first gets it. But the mutant is
/// seen best in the shrunk run, where it hardly ever acts without harm.
void explain(Mutant& m, std::uint64_t limit) {
  const std::vector<std::uint64_t> seeds = found_seeds(m, limit);
  if (seeds.empty()) return;
  const ShrinkCase failing{m.scenario, seeds.front(), {}};
  if (const auto reasons = explore::glance(failing, [] { return !Interrupt::requested(); }))
    m.decisive = decisive_text(failing, *reasons);
  if (const auto found = explore::first_infection(m.shrunk ? m.shrunk->smallest : failing)) m.infection = infection_text(*found);
}

bool explain_all(std::vector<Mutant>& mutants, std::uint64_t limit, unsigned jobs) {
  return work_on_all(mutants.size(), jobs, "finds explained",
                     [&](const Ticket& ticket) { explain(mutants[ticket.number], limit); });
}

/// Writes the smallest run of each mutant as DIR/SCENARIO.json. False: it has reported one that does not need its mutant, or a file
/// that cannot be written.
bool keep_all(const std::vector<Mutant>& mutants, const std::string& folder) {
  bool good = true;
  for (const Mutant& m : mutants) {
    if (!m.shrunk) continue;
    if (m.shrunk->also_without_mutants) {
      complain(fmt::format("{}: {} is violated without the mutant, too, so no run is kept", m.path, m.shrunk->claim));
      good = false;
      continue;
    }
    const std::string path = file_in(folder, m.scenario.name, ".json");
    if (!write_output(path, m.bundle())) return false;
  }
  return good;
}

/// Reports scenarios that are missing in the table. True: none.
bool names_all(const std::string& path, const MutantTable& table, const std::vector<Mutant>& mutants) {
  bool all = true;
  for (const Mutant& m : mutants) {
    if (table.names(m.scenario.name)) continue;
    complain(fmt::format("{}: the table does not name {}; write it anew with --table", path, m.scenario.name));
    all = false;
  }
  return all;
}

/// The events of the run that `--keep` has for a scenario. Nothing if there is none, or if it no longer violates its claim.
std::optional<std::uint64_t> kept_events(const Mutant& m, const std::string& folder, const Registry& registry) {
  const std::string path = folder + "/" + m.scenario.name + ".json";
  if (std::error_code none; m.scenario.name.find('/') != std::string::npos || !std::filesystem::exists(path, none))
    return std::nullopt;
  const auto opened = open_bundle(path, registry);
  if (!opened) return std::nullopt;
  may_replace(path);
  Run run = opened->run();
  run.finish();
  const Report report = run.report();
  if (report.violation() == nullptr || report.violation()->name != opened->bundle.claim) return std::nullopt;
  return report.counters.events;
}

}  // namespace

Exit hunt_mutants(const MutantsOptions& options, const Registry& registry) {
  if (!options.correct.empty()) return run_correct(options, registry);
  auto mutants = open_mutants(options, registry);
  if (!mutants) return Exit::usage;
  std::optional<MutantTable> page;
  if (!options.table.empty() && !(page = MutantTable::read(options.table))) return Exit::usage;
  if (options.renew > 0) {
    for (Mutant& m : *mutants) m.kept = kept_events(m, options.keep, registry);
    std::erase_if(*mutants,
                  [&](const Mutant& m) { return m.kept && *m.kept <= options.renew && (!page || page->names(m.scenario.name)); });
  }
  if (page && !options.check && !all_writable({options.table})) return Exit::usage;
  if (!options.keep.empty() && !make_folder(options.keep)) return Exit::usage;
  const std::uint64_t ranges = options.ranges > 0 ? options.ranges : options.check ? 3 : 20;
  const auto seconds = seconds_of_limit(options.time_limit);
  if (!seconds) return Exit::usage;
  const double begun = wall_seconds();
  const unsigned jobs = options.jobs == 0 ? default_jobs() : options.jobs;
  if (!hunt_all(*mutants, ranges, options.limit, jobs) ||
      (options.shrink && !options.check && !shrink_all(*mutants, options.limit, *seconds, jobs, registry)) ||
      (options.why && !options.check && !explain_all(*mutants, options.limit, jobs))) {
    complain("interrupted: nothing is written");
    return Exit::undecided;
  }
  print(options.json ? mutants_json(*mutants, ranges, options.limit, wall_seconds() - begun) : table_text(*mutants, options.limit));
  std::erase_if(*mutants, [](const Mutant& m) { return m.kept && m.shrunk && m.shrunk->after.events > *m.kept; });
  bool good = options.keep.empty() || keep_all(*mutants, options.keep);
  for (const Mutant& m : *mutants) {
    if (m.found()) continue;
    complain(
        fmt::format("{}: found in {} of {} hunts through {} seeds each", m.path, m.hunts.found(), ranges, grouped(options.limit)));
    good = false;
  }
  if (page && options.check) good = names_all(options.table, *page, *mutants) && good;
  if (page && !options.check && !page->write(rows_of(*mutants, options.limit))) return Exit::usage;
  return good ? Exit::ok : Exit::violated;
}

}  // namespace sim::cli
