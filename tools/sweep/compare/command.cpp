// simulate sweep --vary and --find.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/words.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/command.hpp"
#include "tools/sweep/compare/grid_report.hpp"
#include "tools/sweep/compare/threshold.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/roles.hpp"
#include "tools/sweep/seed_task.hpp"
#include "tools/sweep/sweep_report.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kMostCells = 10'000;

/// The axes of all `--vary`. Reports every mistake.
std::optional<std::vector<Axis>> axes_of(const CompareOptions& options) {
  std::vector<Axis> out;
  bool right = true;
  std::size_t cells = 1;
  for (const std::string& text : options.vary) {
    auto axis = parse_axis(text);
    if (!axis) {
      complain("--vary: " + axis.error().what);
      right = false;
      continue;
    }
    if (std::any_of(out.begin(), out.end(), [&](const Axis& other) { return other.path == axis->path; })) {
      complain(fmt::format("--vary: {} stands there twice: write all its values behind one --vary", axis->path));
      right = false;
    }
    std::vector<std::string>& values = axis->values;
    if (axis->path == kScenarioAxis && std::find(values.begin(), values.end(), options.path) == values.end())
      values.insert(values.begin(), options.path);
    cells *= values.size();
    if (cells > kMostCells) {
      complain(fmt::format("--vary: more than {} combinations of settings", grouped(kMostCells)));
      return std::nullopt;
    }
    out.push_back(*std::move(axis));
  }
  return right ? std::optional(std::move(out)) : std::nullopt;
}

/// All combinations of values. The last axis changes fastest.
std::vector<std::vector<std::string>> combinations(const std::vector<Axis>& axes) {
  std::vector<std::vector<std::string>> out{{}};
  for (const Axis& axis : axes) {
    std::vector<std::vector<std::string>> longer;
    for (const std::vector<std::string>& begun : out) {
      for (const std::string& value : axis.values) {
        longer.push_back(begun);
        longer.back().push_back(value);
      }
    }
    out = std::move(longer);
  }
  return out;
}

/// A scenario file, from which a scenario with other settings can be made again and again.
struct Source {
  const CompareOptions& options;
  const Registry& registry;
  const std::vector<Axis>& axes;
  std::string text;

  /// Reports the mistakes. `more` is a further assignment, or empty.
  std::optional<Scenario> make(const std::vector<std::string>& values, const std::string& more = {}) const {
    std::vector<std::string> sets = options.sets;
    std::string path = options.path;
    apply_values(axes, values, path, sets);
    if (!more.empty()) sets.push_back(more);
    auto out = path == options.path ? open_scenario(path, text, sets, registry) : open_scenario(path, sets, registry);
    if (out) return out;
    std::string which = path == options.path ? "" : " " + path;
    for (std::size_t i = options.sets.size(); i < sets.size(); ++i) which += " " + sets[i];
    if (!which.empty()) complain("this is the mistake with" + which);
    return std::nullopt;
  }
};

/// The figures of all cells. Each name comes once.
std::vector<Figure> all_figures(const std::vector<Cell>& cells) {
  std::vector<Figure> out;
  std::vector<std::string> protocols;
  for (const Cell& cell : cells) {
    std::string these;
    for (const SystemPlan& system : cell.scenario.systems) these += system.name + " " + system.protocol->name + " ";
    for (const ClientPlan& group : cell.scenario.clients) these += group.near + " ";
    if (std::find(protocols.begin(), protocols.end(), these) != protocols.end()) continue;
    protocols.push_back(std::move(these));
    for (Figure& figure : figures_of(cell.scenario)) {
      if (std::none_of(out.begin(), out.end(), [&](const Figure& known) { return known.name == figure.name; }))
        out.push_back(std::move(figure));
    }
  }
  return out;
}

bool knows_measures(const CompareOptions& options, const std::vector<Figure>& known) {
  std::vector<std::string> names;
  names.reserve(known.size());
  for (const Figure& figure : known) names.push_back(figure.name);
  bool all = true;
  for (const std::string& wanted : options.measures) {
    if (std::find(names.begin(), names.end(), wanted) != names.end()) continue;
    const std::string_view option = wanted == options.against ? "--against" : "--measure";
    complain(fmt::format("{}: found \"{}\", {}", option, wanted, expected_one_of(wanted, names)));
    all = false;
  }
  return all;
}

Exit compare(const Source& source, const SweepBounds& bounds, unsigned jobs, Ranks& ranks) {
  const CompareOptions& options = source.options;
  std::vector<Cell> cells;
  for (std::vector<std::string>& values : combinations(source.axes)) {
    auto scenario = source.make(values);
    if (!scenario) return Exit::usage;
    cells.push_back({std::move(values), *std::move(scenario)});
  }
  std::vector<Figure> known = all_figures(cells);
  if (!knows_measures(options, known) || !all_writable({options.csv, options.svg})) return Exit::usage;
  const bool measures = options.measures.empty() || std::any_of(options.measures.begin(), options.measures.end(), needs_measures);
  const bool judged = std::find(options.measures.begin(), options.measures.end(), kLinearizable) != options.measures.end();
  const GridTally tally = run_grid(cells, bounds, jobs, measures, judged, ranks);
  GridReport report{options, source.axes, cells, tally, std::move(known), {}};
  choose_figures(report);
  print(options.json ? grid_json(report) : grid_text(report));
  bool written = true;
  const auto write = [&](const std::string& path, const std::string& text) {
    if (path.empty()) return;
    if (!write_output(path, text)) written = false;
  };
  write(options.csv, grid_csv(report));
  write(options.svg, grid_svg(report));
  if (!written) return Exit::usage;
  std::uint64_t undecided = tally.ended == Ended::interrupted || tally.seeds == 0 ? 1 : 0;
  for (const CellTally& cell : tally.cells) {
    if (cell.violated > 0) return Exit::violated;
    undecided += cell.undecided;
  }
  return undecided > 0 ? Exit::undecided : Exit::ok;
}

/// Runs the seeds until one violates a claim. Empty: Ctrl-C, the time is over, or the seeds are undecided.
std::optional<Tried> first_violation(const Scenario& scenario, SweepBounds bounds, unsigned jobs, Ranks& ranks,
                                     check::Caveats& caveats) {
  bounds.stop_after = 1;
  const Swept swept = sweep(scenario, bounds, jobs, ranks);
  if (swept.tally.failed() > 0) return Tried{0, swept.tally.failures().front().claim, swept.tally.failures().front().seed};
  caveats.add(caveats_of_seeds(scenario, swept.tally));
  if (swept.ended != Ended::all_run || verdict_of(scenario, swept) == "undecided") return std::nullopt;
  return Tried{};
}

Exit find(const Source& source, const SweepBounds& bounds, unsigned jobs, Ranks& ranks) {
  const CompareOptions& options = source.options;
  const auto parts = split_assignment(options.find, "PATH=LOW..HIGH, as in network.latency=1ms..500ms");
  const auto range = parts ? parse_range(parts->second) : Result<Range>(parts.error());
  if (!range) {
    complain("--find: " + range.error().what);
    return Exit::usage;
  }
  std::vector<ThresholdRow> rows;
  check::Caveats caveats;
  bool all = true;
  for (std::vector<std::string>& values : combinations(source.axes)) {
    bool wrong = false;
    const auto make = [&](const std::string& value) {
      auto out = source.make(values, parts->first + "=" + value);
      wrong = !out;
      return out;
    };
    const auto found = find_threshold(
        *range, make, [&](const Scenario& scenario) { return first_violation(scenario, bounds, jobs, ranks, caveats); });
    if (wrong) return Exit::usage;
    if (!found) {
      const check::Caveat* open = caveats.undecided();
      complain(open == nullptr ? "--find: it ended early, without a result" : "--find: undecided, not checked: " + open->text());
      return Exit::undecided;
    }
    all = all && found->found();
    rows.push_back({std::move(values), *found});
  }
  print(options.json ? thresholds_json(options, source.axes, parts->first, *range, rows, caveats)
                     : thresholds_text(options, source.axes, parts->first, *range, rows) + caveats_text(caveats));
  return all ? Exit::ok : Exit::undecided;
}

Exit lead_comparison(const CompareOptions& options, const Registry& registry, Ranks& ranks) {
  const auto seeds = seeds_in("--seeds", options.seeds);
  const auto limit = seconds_of_limit(options.time_limit);
  const auto axes = axes_of(options);
  if (!seeds || !limit || !axes) return Exit::usage;
  const SweepBounds bounds{.seeds = *seeds, .stop_after = 0, .seconds = options.time_limit.empty() ? 0 : *limit};
  auto text = read_scenario_text(options.path);
  if (!text) return Exit::usage;
  const unsigned jobs = options.jobs == 0 ? default_jobs() : options.jobs;
  const Source source{options, registry, *axes, *std::move(text)};
  return options.find.empty() ? compare(source, bounds, jobs, ranks) : find(source, bounds, jobs, ranks);
}

}  // namespace

Exit compare_settings(const CompareOptions& options, const Registry& registry) {
  const TaskMaker of_grid = [&](const Value& description) { return grid_task(description, registry); };
  return play_role({.lead = [&](Ranks& ranks) { return lead_comparison(options, registry, ranks); },
                    .make_task = options.find.empty() ? of_grid : seed_task_maker(registry),
                    .threads = options.jobs});
}

}  // namespace sim::cli
