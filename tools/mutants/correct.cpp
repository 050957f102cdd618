// simulate mutants --correct: runs scenarios without their mutants, with many seeds. No claim may fail then. Otherwise finding a
// mutant would prove little.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "sim/core/numerals.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/run.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/mutants/command.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/seed_task.hpp"
#include "tools/sweep/sweep_report.hpp"

namespace sim::cli {

namespace {

/// A scenario without its mutant, and the results of its seeds.
struct Correct {
  std::string path;
  std::vector<std::string> sets;  ///< settings that remove the mutant
  Scenario scenario;
  std::vector<explore::ClaimName> claims;
  explore::Tally tally;
};

/// The places of mutants in a scenario: in its systems, and in the versions of its upgrades.
std::vector<std::string> mutants_in(const Value& document) {
  std::vector<std::string> out;
  const auto look = [&](const Value* list, const std::string& path) {
    if (list == nullptr || list->list() == nullptr) return;
    for (std::size_t i = 0; i < list->list()->size(); ++i) {
      const Value* mutant = (*list->list())[i].find("mutant");
      if (mutant != nullptr && *mutant != Value("")) out.push_back(path + "." + std::to_string(i) + ".mutant");
    }
  };
  look(document.find("systems"), "systems");
  look(document.find("faults"), "faults");
  if (const Value* nemesis = document.find("nemesis"); nemesis != nullptr) look(nemesis->find("mix"), "nemesis.mix");
  return out;
}

/// Reads a scenario and removes all mutants. If it cannot be read, reports errors and returns nullptr.
std::unique_ptr<Correct> open_correct(const std::string& path, const Registry& registry) {
  auto planted = open_scenario(path, {}, registry);
  if (!planted) return nullptr;
  std::vector<std::string> sets;
  Value document = planted->source;
  for (const std::string& place : mutants_in(document)) {
    sets.push_back(place + "=");
    if (const auto wrong = set_member(document, sets.back())) {
      complain_all(path, {*wrong});
      return nullptr;
    }
  }
  Loaded loaded = load_scenario(document, registry);
  complain_all(path, loaded.errors);
  if (!loaded.scenario) return nullptr;
  auto claims = explore::claims_of(*loaded.scenario);
  explore::Tally tally(claims);
  return std::make_unique<Correct>(
      Correct{path, std::move(sets), *std::move(loaded.scenario), std::move(claims), std::move(tally)});
}

using CorrectList = std::vector<std::unique_ptr<Correct>>;

/// The seeds of all scenarios are one row of runs, so no thread waits between two scenarios. False: interrupted.
bool run_all(CorrectList& all, explore::SeedRange seeds, unsigned jobs) {
  const Interrupt interrupt;
  std::size_t shown = 0;  // the scenario of the main thread
  const auto run = [&](const Ticket& ticket) {
    const std::size_t scenario = ticket.number / seeds.size();
    if (ticket.main) shown = scenario;
    Correct& of = *all[scenario];
    const Ticket seed{.number = seeds.first + ticket.number % seeds.size(), .wanted = ticket.wanted};
    return tallied(outcome_of_seed(of.scenario, of.claims, seed), of.tally);
  };
  const auto note = [&](std::uint64_t failed) {
    return fmt::format("scenario {} of {}, {}", shown + 1, all.size(), plural(failed, "violation"));
  };
  const std::uint64_t runs = std::min<std::uint64_t>(all.size(), UINT64_MAX / seeds.size()) * seeds.size();
  return spread_runs({.count = runs, .threads = jobs, .run = run, .interruptible = true, .unit = "seeds", .note = note}) ==
         Ended::all_run;
}

struct Totals {
  std::uint64_t seeds = 0;
  std::uint64_t failed = 0;
  std::uint64_t undecided = 0;
  std::uint64_t events = 0;
};

Totals totals_of(const CorrectList& all) {
  Totals out;
  for (const auto& c : all) {
    out.seeds += c->tally.seeds();
    out.failed += c->tally.failed();
    out.undecided += c->tally.undecided();
    out.events += c->tally.events();
  }
  return out;
}

std::string reproduce(const Correct& of, const explore::Group& group, const std::string& program) {
  return run_command({.program = program, .path = of.path, .seed = group.cheapest.seed, .sets = of.sets});
}

std::string violations_text(const Correct& of, const std::string& program) {
  std::string out;
  for (const explore::Group& group : of.tally.groups()) {
    out += fmt::format("\n{}  {} in {}, first {}\n", bold(of.scenario.name), red(group.claim), plural(group.seeds, "seed"),
                       group.first);
    out += "           " + wrapped(group.cheapest.message, 80, 11, 11) + "\n";
    out += "reproduce  " + reproduce(of, group, program) + "\n";
  }
  return out;
}

/// The claims that no seed of a scenario has judged. JSON has the rest.
check::Caveats unjudged_in(const CorrectList& all) {
  check::Caveats out;
  for (const auto& c : all) {
    if (c->tally.failed() > 0 || c->tally.seeds() == 0) continue;
    for (const std::string& claim : c->tally.not_judged())
      out.add_not_checked({.what = claim + " of " + c->scenario.name, .why = "no seed has judged it"});
  }
  return out;
}

std::string correct_text(const CorrectList& all, const MutantsOptions& options, double wall, bool interrupted) {
  using enum TableColumn::Kind;
  Table table{
      .columns = {
          {"scenario, without its bug"}, {"seeds", number}, {"violations", number}, {"undecided", number}, {"events", number}}};
  for (const auto& c : all) {
    const explore::Tally& t = c->tally;
    table.rows.push_back({{c->scenario.name, grouped(t.seeds()), grouped(t.failed()), grouped(t.undecided()),
                           t.seeds() == 0 ? "-" : grouped(t.events())}});
  }
  std::string out = table.text();
  for (const auto& c : all) out += violations_text(*c, options.program);
  const Totals sum = totals_of(all);
  out += fmt::format("\nrun        {} seeds, {} events in {:.1f} s: {} seeds a second\n", grouped(sum.seeds), grouped(sum.events),
                     wall, rate(static_cast<double>(sum.seeds) / std::max(wall, 1e-9)));
  if (interrupted) out += yellow("ended") + "      by an interrupt, with the seeds that the table counts\n";
  out += caveats_text(unjudged_in(all));
  const std::string verdict = sum.failed > 0      ? red("violation") + fmt::format(" in {} of ", grouped(sum.failed))
                              : sum.undecided > 0 ? yellow("undecided") + fmt::format(" in {} of ", grouped(sum.undecided))
                                                  : green("every claim holds") + " in ";
  return out + "verdict    " + verdict + grouped(sum.seeds) + " runs without a planted bug\n";
}

std::string correct_json(const CorrectList& all, const MutantsOptions& options, explore::SeedRange seeds, double wall,
                         bool interrupted) {
  Value::List scenarios;
  for (const auto& c : all) {
    const explore::Tally& t = c->tally;
    Value::List groups;
    for (const explore::Group& group : t.groups()) {
      groups.emplace_back(Value::Map{{"claim", Value(group.claim)},
                                     {"cause", Value(group.cause)},
                                     {"message", Value(group.cheapest.message)},
                                     {"seeds", count(group.seeds)},
                                     {"first", count(group.first)},
                                     {"cheapest", count(group.cheapest.seed)},
                                     {"reproduce", Value(reproduce(*c, group, options.program))}});
    }
    scenarios.emplace_back(caveats_of_seeds(c->scenario, t)
                               .added_to({{"scenario", Value(c->scenario.name)},
                                          {"file", Value(c->path)},
                                          {"seeds", count(t.seeds())},
                                          {"failed", count(t.failed())},
                                          {"undecided", count(t.undecided())},
                                          {"events", count(t.events())},
                                          {"digest", Value(hex(t.digest()))},
                                          {"groups", Value(std::move(groups))}}));
  }
  const Totals sum = totals_of(all);
  return json_report({{"first_seed", count(seeds.first)},
                      {"last_seed", count(seeds.last)},
                      {"seeds", count(sum.seeds)},
                      {"failed", count(sum.failed)},
                      {"undecided", count(sum.undecided)},
                      {"events", count(sum.events)},
                      {"ended", interrupted ? Value("interrupted") : Value()},
                      {"wall_seconds", Value(wall)},
                      {"seeds_per_second", Value(static_cast<double>(sum.seeds) / std::max(wall, 1e-9))},
                      {"scenarios", Value(std::move(scenarios))}});
}

}  // namespace

Exit run_correct(const MutantsOptions& options, const Registry& registry) {
  const auto seeds = seeds_in("--correct", options.correct);
  const auto files = seeds ? scenario_files(options.paths) : std::nullopt;
  if (!files) return Exit::usage;
  CorrectList all;
  for (const std::string& path : *files) {
    if (auto correct = open_correct(path, registry)) all.push_back(std::move(correct));
  }
  if (all.size() != files->size()) return Exit::usage;
  const double begun = wall_seconds();
  const bool interrupted = !run_all(all, *seeds, options.jobs == 0 ? default_jobs() : options.jobs);
  const double wall = wall_seconds() - begun;
  print(options.json ? correct_json(all, options, *seeds, wall, interrupted) : correct_text(all, options, wall, interrupted));
  const Totals sum = totals_of(all);
  if (sum.failed > 0) return Exit::violated;
  return interrupted || sum.undecided > 0 ? Exit::undecided : Exit::ok;
}

}  // namespace sim::cli
