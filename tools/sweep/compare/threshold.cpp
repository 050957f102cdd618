#include "tools/sweep/compare/threshold.hpp"

#include <fmt/format.h>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/sweep/compare/grid_report.hpp"

namespace sim::cli {

namespace {

std::string last_word(const std::string& path) { return path.substr(path.find_last_of("./") + 1); }

std::string settings_text(const std::vector<Axis>& axes, const ThresholdRow& row) {
  const std::vector<std::string> names = short_names(axes);
  std::string out;
  for (std::size_t i = 0; i < names.size(); ++i) out += (i == 0 ? "" : ", ") + names[i] + "=" + row.values[i];
  return out;
}

std::string tried_text(const std::string& name, const Range& range, const Tried& tried) {
  return fmt::format("  {}={}: {}\n", name, range.text(tried.number),
                     tried.claim.empty() ? green("every claim holds")
                                         : red("violation of") + " " + tried.claim + fmt::format(", first in seed {}", tried.seed));
}

std::string command_for(const CompareOptions& options, const std::vector<Axis>& axes, const std::string& assignment,
                        const ThresholdRow& row, std::uint64_t seed) {
  RunCall run;
  run.program = options.program;
  run.path = options.path;
  run.sets = options.sets;
  run.seed = seed;
  apply_values(axes, row.values, run.path, run.sets);
  run.sets.push_back(assignment);
  return run_command(run);
}

Value tried_json(const Range& range, const Tried& tried) {
  return Value::Map{{"value", Value(range.text(tried.number))},
                    {"violation", tried.claim.empty() ? Value() : Value(tried.claim)},
                    {"seed", tried.claim.empty() ? Value() : count(tried.seed)}};
}

}  // namespace

std::string thresholds_text(const CompareOptions& options, const std::vector<Axis>& axes, const std::string& path,
                            const Range& range, const std::vector<ThresholdRow>& rows) {
  const std::string name = last_word(path);
  std::string out;
  for (const ThresholdRow& row : rows) {
    const Threshold& t = row.threshold;
    out += (out.empty() ? "" : "\n") + (axes.empty() ? "" : bold(settings_text(axes, row)) + "\n");
    out += tried_text(name, range, t.below) + tried_text(name, range, t.above);
    if (!t.found()) {
      out += "  " + yellow("no threshold") + " between these values\n";
      continue;
    }
    const Tried& failing = t.below.claim.empty() ? t.above : t.below;
    out += "  reproduce  " + command_for(options, axes, path + "=" + range.text(failing.number), row, failing.seed) + "\n";
  }
  return out;
}

std::string thresholds_json(const CompareOptions& options, const std::vector<Axis>& axes, const std::string& path,
                            const Range& range, const std::vector<ThresholdRow>& rows, const check::Caveats& caveats) {
  Value::List found;
  for (const ThresholdRow& row : rows) {
    Value::Map settings;
    for (std::size_t i = 0; i < axes.size(); ++i) settings.emplace_back(axes[i].path, Value(row.values[i]));
    found.emplace_back(Value::Map{{"settings", Value(std::move(settings))},
                                  {"found", Value(row.threshold.found())},
                                  {"below", tried_json(range, row.threshold.below)},
                                  {"above", tried_json(range, row.threshold.above)},
                                  {"tried", count(row.threshold.values)}});
  }
  return json_report(
      caveats.added_to({{"find", Value(path)}, {"seeds", Value(options.seeds)}, {"thresholds", Value(std::move(found))}}));
}

}  // namespace sim::cli
