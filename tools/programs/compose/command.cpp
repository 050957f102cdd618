// simulate test: makes a scenario of a compose file, gives each service the plain faults, and sweeps it.
#include "tools/programs/compose/command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "sim/core/digest.hpp"
#include "sim/core/scan.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/files/server_paths.hpp"
#include "tools/host/os/credentials.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/report.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/compose/preparation.hpp"
#include "tools/programs/compose/project_files.hpp"
#include "tools/programs/compose/round_report.hpp"
#include "tools/sweep/baseline/baseline.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/command.hpp"
#include "tools/sweep/roles.hpp"
#include "tools/sweep/seed_task.hpp"

namespace sim::cli {

namespace {

using servers::compose::Cell;
using servers::compose::Plan;
using servers::compose::Preparation;
using servers::compose::Rehearsal;
using servers::compose::RoundInput;

bool prints_text(const SweepOptions& sweep) { return !sweep.json && !prints_baseline(sweep); }

std::optional<std::vector<TextFile>> read_files(const std::vector<std::string>& paths) {
  std::vector<TextFile> out;
  for (const std::string& path : paths) {
    auto text = read_file(path);
    if (!text) {
      complain(fmt::format("{}: cannot read it: {}", path, text.error().what));
      return std::nullopt;
    }
    out.push_back({path, *std::move(text)});
  }
  return out;
}

std::string without_dates(std::string text) {
  constexpr std::string_view kMember = R"("date": ")";
  for (std::size_t at = text.find(kMember); at != std::string::npos; at = text.find(kMember, at)) {
    at += kMember.size();
    text.erase(at, text.find('"', at) - at);
  }
  return text;
}

/// Not by read_file(), whose files may not be replaced.
std::string text_in(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

/// What the user has asked for. The day, the images and what runs have shown are no part of it.
std::string recipe_of(const std::vector<TextFile>& files, const TestOptions& options, const servers::compose::Plan& plan) {
  std::string recipe = fmt::format("{} {} {}", options.exit_code_from, options.test_at, fmt::join(options.run, " "));
  for (const TextFile& file : files) recipe += file.text;
  for (const auto& service : plan.services) recipe += " " + service.name;
  return recipe;
}

/// A scenario is replaced only by one of the same recipe, and only if nobody has edited it. A stamp beside it shows both.
std::optional<std::string> keep_scenario(Value scenario, const std::string& recipe, const std::string& folder) {
  if (!make_folder(folder)) return std::nullopt;
  make_paths_relative(scenario, folder);
  const std::string text = tree::pretty(scenario) + "\n";
  const auto stamp_of = [&](const std::string& written) { return hex(digest_of_text(recipe + written)) + "\n"; };
  for (int n = 1;; ++n) {
    const std::string stem = n == 1 ? "scenario" : fmt::format("scenario-{}", n);
    std::string path = std::filesystem::path(folder) / (stem + ".json");
    const std::string stamp = std::filesystem::path(folder) / ("." + stem + ".stamp");
    if (std::error_code none; std::filesystem::exists(path, none)) {
      const std::string known = text_in(path);
      if (without_dates(known) != without_dates(text) && text_in(stamp) != stamp_of(known)) continue;
    }
    std::string why = write_document(path, text);
    if (why.empty()) why = write_file(stamp, stamp_of(text));
    if (!check_write(path, why)) return std::nullopt;
    return path;
  }
}

std::string plan_text(const servers::compose::Plan& plan, const std::string& path) {
  std::string out;
  for (const auto& service : plan.services)
    out += fmt::format("{:<10} {}\n{:<10} {}\n", service.name, service.command, "", faint(service.origin));
  out += servers::compose::requests_text(plan.scenario);
  return out + fmt::format("scenario   {}\n\n", path);
}

/// Shows each row when it is known, and keeps it in the file too. Nothing: a mistake, which is reported.
std::optional<std::vector<Cell>> shown_round(Preparation& prepared, const RoundInput& input) {
  const servers::compose::RoundTable table(prepared.plan);
  const std::string path = input.sweep.out + "/round.txt";
  if (!write_output(path, table.heading())) return std::nullopt;
  std::ofstream file(path, std::ios::app);
  if (prints_text(input.sweep)) print(bold(table.heading()));
  std::string above;
  return play_round(input, std::move(prepared.live), [&](const Cell& cell) {
    file << visible(table.row(cell, above, false)) << std::flush;
    if (prints_text(input.sweep)) print(table.row(cell, above, true));
    above = cell.verdict;
    std::fflush(stdout);
  });
}

/// The seeds would mostly find the same again.
Exit end_after_round(const Prelude& prelude, const SweepOptions& sweep, const Registry& registry) {
  const std::optional<Scenario> scenario = open_scenario(sweep.path, sweep.sets, registry);
  if (!scenario) return Exit::usage;
  check::Caveats caveats = prelude.caveats;
  caveats.add_not_checked({.what = "the seeds", .why = "they follow a round without a violation, or --seeds"});
  caveats.add(caveats_in(*scenario));
  print(caveats_text(caveats) + fmt::format("verdict    {} {}\n", red("violation"), prelude.violation));
  const bool has_junit = sweep.junit.empty() || write_output(sweep.junit, junit_xml(prelude.suites, caveats));
  return has_junit ? Exit::violated : Exit::usage;
}

bool wants_faults(const TestOptions& options) {
  return !options.no_nemesis && std::ranges::count(options.sweep.sets, "nemesis=none") == 0;
}

Exit round_and_seeds(Preparation& prepared, const TestOptions& options, SweepOptions sweep, Baseline& baseline,
                     const Registry& registry, Ranks& ranks) {
  Prelude prelude{.caveats = prepared.plan.traffic.undecided};
  const bool has_round = wants_faults(options) && !baseline.of_rehearsal;
  if (has_round && options.no_round) prelude.caveats.add_not_checked({.what = "the round of plain faults (--no-round)"});
  if (has_round && !options.no_round) {
    const std::optional<double> limit = seconds_of_limit(sweep.time_limit);
    if (!limit) return Exit::usage;
    const double begun = wall_seconds();
    const auto cells = shown_round(prepared, {.plan = prepared.plan,
                                              .sweep = options.sweep,
                                              .registry = registry,
                                              .seed = seeds_in("--seeds", sweep.seeds)->first,
                                              .known = baseline.known(),
                                              .accepts_all = !sweep.write_baseline.empty(),
                                              .seconds = *limit / 2});
    if (!cells) return Exit::usage;
    if (!sweep.time_limit.empty())
      sweep.time_limit = fmt::format("{:.0f}ms", std::max(*limit / 2, *limit - (wall_seconds() - begun)) * 1000 + 1);
    for (const Cell& cell : *cells) {
      if (cell.cause) baseline.of_round.push_back(*cell.cause);
    }
    add_cells(prelude, *cells, sweep.program);
    if (prints_text(sweep)) print("\n" + causes_text(*cells, sweep.program));
  }
  prepared.live.reset();
  const bool wants_seeds = sweep.seeds_given || sweep.json || !sweep.baseline.empty();
  if (!prelude.violation.empty() && !wants_seeds) return end_after_round(prelude, sweep, registry);
  return lead_sweep(sweep, registry, ranks, baseline, prelude);
}

/// A scenario needs the values that the compose file spells out, and each bundle has its scenario.
void warn_of_spelt_credentials(const Value& scenario) {
  std::set<std::string> names;
  for (const Value& system : tree::items(scenario, "systems")) {
    for (const Value& entry : tree::items(system, "config/env")) {
      const std::string_view name = scan::before(*entry.text(), "=");
      std::string spelt;
      for (std::string_view rest = scan::after(*entry.text(), "="); !rest.empty();) {
        spelt += scan::take(rest, rest.find("${"));
        scan::take(rest, scan::before(rest, "}").size() + 1);
      }
      if (!credentials::in_variable(name, spelt).empty()) names.emplace(name);
    }
  }
  if (!names.empty())
    complain(fmt::format("bundles have the value of {}, as the compose file does. .env keeps a value out", fmt::join(names, ", ")));
}

Exit lead_test(const TestOptions& given, const Registry& registry, Ranks& ranks) {
  const TestOptions options = servers::compose::with_project_files(given);
  const auto seeds = seeds_in("--seeds", options.sweep.seeds);
  const auto files = read_files(options.files);
  auto baseline = seeds && files ? open_baseline(options.sweep) : std::nullopt;
  if (!baseline) return Exit::usage;
  allow_program("/bin/sh");  // to name the file in this command is to allow it
  std::optional<Preparation> prepared = servers::compose::prepare(*files, options, seeds->first, registry);
  if (!prepared) return Exit::usage;
  const Plan& plan = prepared->plan;
  const std::optional<Rehearsal>& rehearsal = prepared->rehearsal;
  const auto path = keep_scenario(plan.scenario, recipe_of(*files, options, plan), options.sweep.out);
  if (!path) return Exit::usage;

  SweepOptions sweep = options.sweep;
  sweep.path = *path;
  repeat_with_program("/bin/sh");
  const bool has_all_images = std::ranges::none_of(plan.services, &servers::compose::PlannedService::is_unbuilt);
  if (has_all_images && !open_scenario(sweep.path, sweep.sets, registry)) return Exit::usage;
  const bool is_refused = rehearsal && !refusal_in(rehearsal->report.remarks).empty();
  if (const auto outside = rehearsal ? suspected_name(plan, *rehearsal) : std::nullopt)
    (prints_text(sweep) ? print : complain)(outside->advice());
  if (prints_text(sweep) && !is_refused) print(plan_text(plan, *path));
  if (options.dry_run) {
    if (sweep.json) print(json_report({{"scenario", Value(*path)}}));
    return Exit::ok;
  }
  const Exit calm = rehearsal ? judge_rehearsal(plan, *rehearsal, sweep, *baseline, registry) : Exit::ok;
  if (calm != Exit::ok && !sweep.write_baseline.empty()) complain(sweep.write_baseline + ": not written: no seeds were swept");
  const Exit exit = calm == Exit::ok ? round_and_seeds(*prepared, options, sweep, *baseline, registry, ranks) : calm;
  if (exit == Exit::violated) warn_of_spelt_credentials(plan.scenario);
  return exit;
}

}  // namespace

Exit test_compose(const TestOptions& options, const Registry& registry) {
  return play_role({.lead = [&](Ranks& ranks) { return lead_test(options, registry, ranks); },
                    .make_task = seed_task_maker(registry),
                    .threads = options.sweep.jobs});
}

}  // namespace sim::cli
