#include "tools/sweep/compare/grid_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "sim/check/remarks.hpp"
#include "sim/core/csv.hpp"
#include "sim/core/numerals.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/report.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/sweep/bounds.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kMostShown = 6;
constexpr std::size_t kWidth = 80;

/// Whether the means of a figure differ by more than random choices explain, and by more than a twentieth.
bool changes(const GridReport& report, const std::string& figure) {
  const Spread* least = nullptr;
  const Spread* greatest = nullptr;
  for (std::size_t i = 0; i < report.cells.size(); ++i) {
    const Spread* one = report.at(i, figure);
    if (one == nullptr) continue;
    if (least == nullptr || one->mean() < least->mean()) least = one;
    if (greatest == nullptr || one->mean() > greatest->mean()) greatest = one;
  }
  if (least == greatest) return false;
  const auto variance = [](const Spread& s) { return s.deviation() * s.deviation() / static_cast<double>(s.count()); };
  const double apart = greatest->mean() - least->mean();
  const double top = std::max(std::abs(greatest->mean()), std::abs(least->mean()));
  return apart > top / 20 && apart > 3 * std::sqrt(variance(*least) + variance(*greatest));
}

/// "primary-backup.without-service" as several short lines, for a heading.
std::string pieces_of(const std::string& name) {
  constexpr std::size_t most = 12;
  std::string out;
  std::size_t in_line = 0;
  std::size_t begin = 0;
  while (begin < name.size()) {
    const std::size_t end = std::min(name.find_first_of(".-_", begin), name.size() - 1) + 1;
    if (in_line > 0 && in_line + end - begin > most) {
      out += '\n';
      in_line = 0;
    }
    out += name.substr(begin, end - begin);
    in_line += end - begin;
    begin = end;
  }
  return out;
}

void add_figure_column(Table& table, const GridReport& report, const Figure& figure) {
  table.columns.push_back({pieces_of(figure.name), TableColumn::Kind::number});
  std::size_t wide = 0;
  std::vector<std::string> spreads;
  for (std::size_t i = 0; i < report.cells.size(); ++i) {
    const Spread* one = report.at(i, figure.name);
    table.rows[i].cells.push_back(one == nullptr ? "-" : short_number(one->mean()));
    spreads.push_back(one == nullptr || one->deviation() == 0 ? "" : " ±" + short_number(one->deviation()));
    wide = std::max(wide, columns_of(spreads.back()));
  }
  // The means end in one column.
  for (std::size_t i = 0; i < spreads.size(); ++i)
    table.rows[i].cells.back() += spreads[i] + std::string(wide - columns_of(spreads[i]), ' ');
}

std::string tables_text(const GridReport& report) {
  Table table{.keys = std::max<std::size_t>(report.axes.size(), 1)};
  for (const std::string& name : short_names(report.axes)) table.columns.push_back({pieces_of(name)});
  for (const Cell& cell : report.cells) table.rows.push_back({cell.values});
  for (const Figure& figure : report.shown) add_figure_column(table, report, figure);
  table.columns.push_back({"violated", TableColumn::Kind::number});
  for (std::size_t i = 0; i < table.rows.size(); ++i) table.rows[i].cells.push_back(grouped(report.tally.cells[i].violated));
  return table.text();
}

std::string bar_text(double part) {
  constexpr std::array<std::string_view, 8> ends{"", "▏", "▎", "▍", "▌", "▋", "▊", "▉"};
  constexpr double wide = 36;
  const auto eighths = static_cast<std::size_t>(std::lround(std::clamp(part, 0.0, 1.0) * wide * 8));
  std::string out;
  for (std::size_t i = 0; i < eighths / 8; ++i) out += "█";
  return out + std::string(ends[eighths % 8]);
}

std::string bars_text(const GridReport& report) {
  std::string out;
  for (const Figure& figure : report.shown) {
    double top = 0;
    for (std::size_t i = 0; i < report.cells.size(); ++i) {
      const Spread* one = report.at(i, figure.name);
      if (one != nullptr) top = std::max(top, one->mean());
    }
    Table bars{.columns = {{}, {}}, .indent = 2};
    for (std::size_t i = 0; i < report.cells.size(); ++i) {
      const Spread* one = report.at(i, figure.name);
      const std::string bar = one == nullptr || top <= 0 ? "" : bar_text(one->mean() / top) + " ";
      bars.rows.push_back({{cell_name(report, i), bar + (one == nullptr ? "-" : short_number(one->mean()))}});
    }
    out += "\n" + bold(figure.name) + "\n" + bars.text();
  }
  return out;
}

std::string legend_text(const GridReport& report) {
  Table legend{.columns = {{}, {.kind = TableColumn::Kind::prose}}, .indent = 2};
  for (const Figure& figure : report.shown) legend.rows.push_back({{figure.name, figure.doc}});
  const bool spreads = report.tally.seeds > 1 && !report.shown.empty();
  if (spreads) legend.rows.push_back({{"±", "standard deviation over the seeds"}});
  std::string out = legend.text();
  if (report.left_out > 0)
    out += "  " +
           wrapped(fmt::format("{} more change. --csv FILE and --json have all, --measure NAME shows one", report.left_out), kWidth,
                   2, 2) +
           "\n";
  return out.empty() ? out : "\n" + out;
}

std::string command_for(const GridReport& report, std::size_t cell, std::uint64_t seed) {
  RunCall run;
  run.program = report.options.program;
  run.path = report.options.path;
  run.sets = report.options.sets;
  apply_values(report.axes, report.cells[cell].values, run.path, run.sets);
  run.seed = seed;
  return run_command(run);
}

std::string violations_text(const GridReport& report) {
  constexpr std::size_t most = 12;
  std::size_t lines = 0;
  std::string out;
  std::string reproduce;
  for (std::size_t i = 0; i < report.cells.size(); ++i) {
    for (const auto& [claim, hits] : report.tally.cells[i].violations) {
      if (reproduce.empty()) reproduce = "reproduce  " + command_for(report, i, hits.first) + "\n";
      if (lines++ < most)
        out += fmt::format("  {}: {}\n           {}, first {}\n", cell_name(report, i), red(claim), plural(hits.seeds, "seed"),
                           hits.first);
    }
  }
  if (lines > most) out += fmt::format("  ... and {} more (all in --json)\n", lines - most);
  return out.empty() ? out : "violations\n" + out + reproduce;
}

Value spread_json(const Spread& spread) {
  return Value::Map{{"mean", Value(spread.mean())},
                    {"deviation", Value(spread.deviation())},
                    {"least", Value(spread.least())},
                    {"greatest", Value(spread.greatest())},
                    {"seeds", count(spread.count())}};
}

/// The figures for files: those that were asked for, or all that some run had.
std::vector<Figure> written(const GridReport& report) {
  std::vector<Figure> out = report.options.measures.empty() ? report.known : report.shown;
  std::erase_if(out, [&](const Figure& figure) {
    for (std::size_t i = 0; i < report.cells.size(); ++i) {
      if (report.at(i, figure.name) != nullptr) return false;
    }
    return true;
  });
  return out;
}

}  // namespace

const Spread* GridReport::at(std::size_t cell, const std::string& figure) const {
  const auto found = tally.cells[cell].figures.find(figure);
  return found == tally.cells[cell].figures.end() ? nullptr : &found->second;
}

void choose_figures(GridReport& report) {
  report.shown.clear();
  for (const std::string& name : report.options.measures) {
    const auto known = std::find_if(report.known.begin(), report.known.end(), [&](const Figure& f) { return f.name == name; });
    report.shown.push_back(*known);
  }
  if (!report.shown.empty()) return;
  for (const Figure& figure : report.known) {
    if (!changes(report, figure.name)) continue;
    if (figure.usual && report.shown.size() < kMostShown) {
      report.shown.push_back(figure);
    } else {
      ++report.left_out;
    }
  }
}

std::vector<std::string> short_names(const std::vector<Axis>& axes) {
  std::vector<std::string> out;
  for (const Axis& axis : axes) {
    const std::string last = axis.path.substr(axis.path.find_last_of("./") + 1);
    const auto ends_so = [&](const Axis& other) { return other.path.substr(other.path.find_last_of("./") + 1) == last; };
    out.push_back(std::count_if(axes.begin(), axes.end(), ends_so) == 1 ? last : axis.path);
  }
  return out;
}

std::string cell_name(const GridReport& report, std::size_t cell) {
  const std::vector<std::string> names = short_names(report.axes);
  std::string out;
  for (std::size_t i = 0; i < names.size(); ++i) out += (i == 0 ? "" : ", ") + names[i] + "=" + report.cells[cell].values[i];
  return out;
}

std::string short_number(double number) {
  const double size = std::abs(number);
  if (size < 999.5) return fmt::format("{:.3g}", number);
  if (size > 1e15) return fmt::format("{:.3g}", number);
  return (number < 0 ? "-" : "") + grouped(static_cast<std::uint64_t>(std::llround(size)));
}

namespace {

check::Caveats grid_caveats(const GridReport& report) {
  check::Caveats out;
  verdicts::Remarks remarks;
  for (const CellTally& cell : report.tally.cells) verdicts::add_remarks(remarks, cell.remarks);
  for (const Cell& cell : report.cells) out.add(caveats_with_remarks(cell.scenario, remarks));
  for (const CellTally& cell : report.tally.cells) out.add(cell.caveats);
  return out;
}

}  // namespace

std::string grid_text(const GridReport& report) {
  const GridTally& tally = report.tally;
  const explore::SeedRange seeds{*seeds_in("--seeds", report.options.seeds)};
  std::string out = fmt::format("{}  {}, seeds {}..{}\n", bold(report.cells.front().scenario.name),
                                plural(report.cells.size(), "setting"), seeds.first, seeds.last);
  if (tally.ended != Ended::all_run) {
    out += yellow("ended") + fmt::format("      {}, after {}\n",
                                         tally.ended == Ended::interrupted ? "by an interrupt" : "by the time limit",
                                         plural(tally.seeds, "seed"));
  }
  if (tally.seeds == 0) return out;
  out += "\n" + tables_text(report) + legend_text(report);
  if (report.options.plot) out += bars_text(report);
  out += "\n" + violations_text(report) + caveats_text(grid_caveats(report));
  std::uint64_t failed = 0;
  std::uint64_t undecided = 0;
  Unpromised unpromised;
  for (const CellTally& cell : tally.cells) {
    unpromised.add(cell.unpromised);
    failed += cell.violated > 0 ? 1 : 0;
    undecided += cell.undecided;
  }
  const std::uint64_t runs = tally.seeds * report.cells.size();
  out +=
      fmt::format("run        digest {}, {} in {:.3f} seconds of wall clock\n", hex(tally.digest), plural(runs, "run"), tally.wall);
  const std::string settings = plural(report.cells.size(), "setting");
  if (failed > 0) {
    out += fmt::format("verdict    {} with {} of {}\n", red("violation"), failed, settings);
  } else if (undecided > 0) {
    out += fmt::format("verdict    {}: no violation with {}\n", yellow("undecided"), settings);
  } else {
    out += fmt::format("verdict    {} with {}{}\n", green("every claim holds"), settings, failed_share_text(unpromised));
  }
  if (undecided > 0) out += "           " + plural(undecided, "run") + " undecided\n";
  return out;
}

std::string grid_json(const GridReport& report) {
  const explore::SeedRange seeds{*seeds_in("--seeds", report.options.seeds)};
  Value::List cells;
  for (std::size_t i = 0; i < report.cells.size(); ++i) {
    const CellTally& tally = report.tally.cells[i];
    Value::Map settings;
    for (std::size_t axis = 0; axis < report.axes.size(); ++axis)
      settings.emplace_back(report.axes[axis].path, Value(report.cells[i].values[axis]));
    Value::Map violations;
    for (const auto& [claim, hits] : tally.violations)
      violations.emplace_back(claim, Value::Map{{"seeds", count(hits.seeds)},
                                                {"first", count(hits.first)},
                                                {"reproduce", Value(command_for(report, i, hits.first))}});
    Value::Map measures;
    for (const Figure& figure : written(report)) {
      if (const Spread* spread = report.at(i, figure.name)) measures.emplace_back(figure.name, spread_json(*spread));
    }
    cells.emplace_back(Value::Map{{"settings", Value(std::move(settings))},
                                  {"violated", count(tally.violated)},
                                  {"undecided", count(tally.undecided)},
                                  {"violations", Value(std::move(violations))},
                                  {"measures", Value(std::move(measures))}});
  }
  const Ended ended = report.tally.ended;
  return json_report(grid_caveats(report).added_to(
      {{"scenario", Value(report.cells.front().scenario.name)},
       {"first_seed", count(seeds.first)},
       {"last_seed", count(seeds.last)},
       {"seeds", count(report.tally.seeds)},
       {"ended", ended == Ended::all_run ? Value() : Value(ended == Ended::interrupted ? "interrupted" : "time-limit")},
       {"digest", Value(hex(report.tally.digest))},
       {"wall_seconds", Value(report.tally.wall)},
       {"cells", Value(std::move(cells))}}));
}

std::string grid_csv(const GridReport& report) {
  const std::vector<Figure> figures = written(report);
  std::string out;
  for (const Axis& axis : report.axes) out += csv_cell(axis.path) + ",";
  out += "seeds,violated,undecided";
  for (const Figure& figure : figures) {
    for (const char* column : {"", " deviation", " least", " greatest"}) out += "," + csv_cell(figure.name + column);
  }
  out += "\n";
  for (std::size_t i = 0; i < report.cells.size(); ++i) {
    for (const std::string& value : report.cells[i].values) out += csv_cell(value) + ",";
    out += fmt::format("{},{},{}", report.tally.seeds, report.tally.cells[i].violated, report.tally.cells[i].undecided);
    for (const Figure& figure : figures) {
      const Spread* s = report.at(i, figure.name);
      out +=
          s == nullptr ? ",,,," : fmt::format(",{:.9g},{:.6g},{:.9g},{:.9g}", s->mean(), s->deviation(), s->least(), s->greatest());
    }
    out += "\n";
  }
  return out;
}

}  // namespace sim::cli
