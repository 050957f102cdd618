#include "tools/drill/report.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/junit.hpp"
#include "tools/host/report/table.hpp"

namespace sim::drill {

namespace {

/// "spec.containers[0].image"
std::string field_text(std::string_view pointer) {
  std::string out;
  while (!pointer.empty()) {
    const std::string_view step = pointer.substr(1, pointer.find('/', 1) - 1);
    const bool index = step.find_first_not_of("0123456789") == std::string_view::npos;
    out += index ? fmt::format("[{}]", step) : fmt::format("{}{}", out.empty() ? "" : ".", step);
    pointer.remove_prefix(step.size() + 1);
  }
  return out;
}

std::string object_text(const DrillReport& report, std::size_t object) {
  if (object >= report.app.objects.size()) return "new";
  return report.app.objects[object].simulated + " " + tree::text(report.app.objects[object].object, "metadata/name");
}

std::string cure_text(const Finding& finding) {
  std::string out = finding.cure.empty() ? "" : finding.cure.front().text;
  for (std::size_t i = 1; i < finding.cure.size(); ++i) out += (i == 1 ? ", together with " : " and ") + finding.cure[i].text;
  return out;
}

std::string command_of(const DrillReport& report, const Finding& finding) {
  cli::RunCall call = report.call;
  call.seed = finding.seed;
  call.sets.push_back("trial=" + finding.variant);
  return finding.cause.in_pods ? cli::run_command(call, "replay") + " --show pods" : cli::run_command(call);
}

std::string cell_text(const TrialResult& trial, std::size_t workload) {
  if (trial.runs == 0) return "-";
  const Cell& cell = trial.cells[workload];
  const bool found =
      std::any_of(trial.findings.begin(), trial.findings.end(), [&](const Finding& it) { return it.workload == workload; });
  return fmt::format("{} {}s{}{}", cell.failed, (cell.down_ms + 999) / 1'000, cell.ended ? "" : " stuck", found ? " !" : "");
}

std::string table_text(const DrillReport& report) {
  cli::Table table{.columns = {{"workload"}}};
  for (const manifests::Workload& it : report.app.workloads) table.rows.push_back({{it.key}});
  for (const TrialResult& trial : report.trials) {
    table.columns.push_back({trial.name});
    for (std::size_t i = 0; i < table.rows.size(); ++i) {
      const std::string cell = cell_text(trial, i);
      table.rows[i].cells.push_back(cell.ends_with('!') ? cli::red(cell) : cell);
    }
  }
  return table.text() + "Each cell has the failed requests and the seconds without service in the worst run. !: a finding.\n" +
         "stuck: it did not end, which is right for a bad version. Some requests always fail in a loss or a burst.\n";
}

/// Findings with the same cause. A workload is listed once, with the first trial that showed it.
struct Group {
  std::vector<std::string> trials;
  std::vector<std::pair<const TrialResult*, const Finding*>> members;
};

std::vector<Group> groups_of(const DrillReport& report) {
  std::vector<Group> out;
  for (const TrialResult& trial : report.trials) {
    for (const Finding& finding : trial.findings) {
      const auto same = [&](const Group& it) {
        const Cause& cause = it.members.front().second->cause;
        return cause.pointer == finding.cause.pointer && cause.what == finding.cause.what;
      };
      const auto found = std::find_if(out.begin(), out.end(), same);
      Group& group = found == out.end() ? out.emplace_back() : *found;
      if (std::none_of(group.members.begin(), group.members.end(),
                       [&](const auto& it) { return it.second->workload == finding.workload; }))
        group.members.emplace_back(&trial, &finding);
      if (group.trials.empty() || group.trials.back() != trial.name) group.trials.push_back(trial.name);
    }
  }
  return out;
}

std::string verdict_on_cure(const TrialResult& trial, const Finding& finding) {
  if (finding.cure.empty()) return finding.cause.cures.empty() ? "none is known" : "none that was tried held";
  return fmt::format("{} (held in the same {} runs of {})", cure_text(finding), trial.runs, trial.name);
}

std::string group_text(const DrillReport& report, const Group& group) {
  const auto line = [](std::string_view label, const std::string& text) { return fmt::format("   {:<7}{}\n", label, text); };
  const Finding& first = *group.members.front().second;
  std::vector<std::pair<std::string, std::string>> by_cure;
  for (const auto& [trial, finding] : group.members) {
    const std::string cure = verdict_on_cure(*trial, *finding);
    const auto found = std::find_if(by_cure.begin(), by_cure.end(), [&](const auto& it) { return it.first == cure; });
    std::string& lines = (found == by_cure.end() ? by_cure.emplace_back(cure, "") : *found).second;
    const Cause& cause = finding->cause;
    lines += line(lines.empty() ? "of" : "", fmt::format("{} ({}): {}", object_text(report, cause.object),
                                                         report.place_of(cause.object, cause.pointer), cause.detail));
  }
  std::string out = cli::bold(first.cause.what) + "\n" + line("trials", manifests::listed(group.trials, 8)) +
                    line("field", field_text(first.cause.pointer));
  for (const auto& [cure, lines] : by_cure) out += lines + line("cure", cli::wrapped(cure, 120, 10, 10));
  return out + line("see", command_of(report, first));
}

Value finding_value(const DrillReport& report, const TrialResult& trial, const Finding& finding) {
  Value::List changes;
  for (const Cure& cure : finding.cure) {
    for (const Change& it : cure.changes)
      changes.emplace_back(
          Value::Map{{"object", object_text(report, it.object)}, {"field", field_text(it.pointer)}, {"value", it.value}});
  }
  const Cause& cause = finding.cause;
  return Value::Map{{"trial", trial.name},
                    {"workload", report.app.workloads[finding.workload].key},
                    {"what", cause.what},
                    {"detail", cause.detail},
                    {"object", object_text(report, cause.object)},
                    {"field", field_text(cause.pointer)},
                    {"place", report.place_of(cause.object, cause.pointer)},
                    {"seed", cli::count(finding.seed)},
                    {"command", command_of(report, finding)},
                    {"cure", changes.empty() ? Value() : Value::Map{{"text", cure_text(finding)}, {"changes", changes}}}};
}

}  // namespace

std::size_t DrillReport::findings() const {
  std::size_t out = 0;
  for (const TrialResult& trial : trials) out += trial.findings.size();
  return out;
}

std::string drill_text(const DrillReport& report) {
  std::string out = cli::caveats_text(report.caveats) + "\n" + table_text(report);
  const std::vector<Group> groups = groups_of(report);
  for (std::size_t i = 0; i < groups.size(); ++i) out += fmt::format("\n{}. {}", i + 1, group_text(report, groups[i]));
  std::size_t runs = 0;
  for (const TrialResult& trial : report.trials) runs += trial.runs;
  std::string verdict =
      report.caveats.undecided() == nullptr ? cli::green("no findings") : cli::yellow("undecided") + ", no findings";
  if (!groups.empty()) verdict = cli::red(fmt::format("{} finding{}", groups.size(), groups.size() == 1 ? "" : "s"));
  return out + fmt::format("\n{}: {} in {} runs\n", report.name, verdict, runs);
}

std::string drill_json(const DrillReport& report) {
  Value::List table;
  Value::List findings;
  for (const TrialResult& trial : report.trials) {
    for (std::size_t i = 0; trial.runs > 0 && i < trial.cells.size(); ++i) {
      const Cell& cell = trial.cells[i];
      table.emplace_back(Value::Map{{"workload", report.app.workloads[i].key},
                                    {"trial", trial.name},
                                    {"runs", cli::count(trial.runs)},
                                    {"requests", cell.requests},
                                    {"failed", cell.failed},
                                    {"seconds_down", static_cast<double>(cell.down_ms) / 1'000},
                                    {"restarts", cell.restarts},
                                    {"ended", cell.ended}});
    }
    for (const Finding& finding : trial.findings) findings.push_back(finding_value(report, trial, finding));
  }
  return cli::json_report(
      report.caveats.added_to({{"name", report.name}, {"table", std::move(table)}, {"findings", std::move(findings)}}));
}

std::string drill_junit(const DrillReport& report) {
  using Result = cli::JunitCase::Result;
  std::vector<cli::JunitSuite> suites;
  for (const TrialResult& trial : report.trials) {
    std::vector<cli::JunitCase> cases;
    for (const manifests::Workload& it : report.app.workloads)
      cases.push_back({.name = it.key, .result = trial.runs == 0 ? Result::skipped : Result::passed});
    for (const Finding& it : trial.findings) {
      cli::JunitCase& failed = cases[it.workload];
      failed.result = Result::failure;
      failed.message += (failed.message.empty() ? "" : " ") + it.cause.what;
      failed.story += fmt::format("{}: {}: {}\ncure: {}\n{}\n", report.place_of(it.cause.object, it.cause.pointer),
                                  field_text(it.cause.pointer), it.cause.detail, it.cure.empty() ? "none" : cure_text(it),
                                  command_of(report, it));
    }
    suites.push_back({trial.name, std::move(cases)});
  }
  return cli::junit_xml(std::move(suites), report.caveats);
}

}  // namespace sim::drill
