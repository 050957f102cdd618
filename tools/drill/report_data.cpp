// The report of a drill as JSON and as JUnit XML.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/tree.hpp"
#include "tools/drill/report.hpp"
#include "tools/drill/written.hpp"
#include "tools/host/report/junit.hpp"
#include "tools/manifests/trials.hpp"

namespace sim::drill {

namespace {

Value json_seconds(std::int64_t ms) { return static_cast<double>(ms) / 1'000; }

std::string_view json_source(AcceptedBy by) { return by == AcceptedBy::baseline ? "baseline" : "annotation"; }

/// The member `object` has no namespace, as in the first release.
std::string json_object(const DrillResult& result, std::size_t object) {
  return object == kNewObject ? "new" : result.objects[object].kind + " " + result.objects[object].name;
}

Value json_fix(const DrillResult& result, const std::optional<Fix>& fix) {
  if (!fix) return {};
  Value::List changes;
  for (const Change& it : fix->changes) {
    Value change = Value::Map{{"object", json_object(result, it.object)}, {"field", field_text(it.pointer)}, {"value", it.value}};
    if (!it.copy_from.empty()) tree::put(change, "copy_from", field_text(it.copy_from));
    changes.push_back(std::move(change));
  }
  return Value::Map{{"text", fix->text}, {"changes", std::move(changes)}};
}

/// `trial` has the spelling of the first release, and `cure` is its name for `fix`.
Value json_finding(const DrillReport& report, Rule rule, const std::string& what, const Occurrence& it, const Evidence& evidence) {
  const Value harm = Value::Map{{"stuck", evidence.harm.stuck},
                                {"seconds_down", json_seconds(evidence.harm.down_ms)},
                                {"failed", evidence.harm.failed},
                                {"restarts", evidence.harm.restarts}};
  const Value fix = json_fix(report.result, it.fix);
  return Value::Map{{"rule", info_of(rule).id},
                    {"level", level_text(it.is_error())},
                    {"trial", manifests::former_name(evidence.trial)},
                    {"trial_name", evidence.trial},
                    {"workload", report.subject(it)},
                    {"what", what},
                    {"detail", evidence.detail},
                    {"harm", harm},
                    {"rests_on", Value::List(it.rests_on.begin(), it.rests_on.end())},
                    {"object", json_object(report.result, it.object)},
                    {"namespace", tree::at(report.result.objects[it.object].written, "metadata/namespace")},
                    {"field", field_text(it.pointer)},
                    {"place", report.place(it)},
                    {"seed", cli::count(evidence.seed)},
                    {"command", report.command(evidence)},
                    {"fix", fix},
                    {"cure", fix},
                    {"question", it.question.empty() ? Value() : Value(it.question)}};
}

Value::List json_findings(const DrillReport& report) {
  Value::List out;
  std::int64_t number = 0;
  for (const Finding& finding : report.result.findings) {
    ++number;
    for (const Occurrence& it : finding.occurrences) {
      for (const Evidence& evidence : it.evidence)
        tree::put(out.emplace_back(json_finding(report, finding.rule, finding.what, it, evidence)), "number", number);
    }
  }
  return out;
}

Value::List json_accepted(const DrillReport& report) {
  Value::List out;
  for (const AcceptedFinding& it : report.accepted) {
    Value& entry = out.emplace_back(json_finding(report, it.rule, it.what, it.occurrence, it.occurrence.evidence.front()));
    tree::put(entry, "by", json_source(it.by));
    if (!it.reason.empty()) tree::put(entry, "reason", it.reason);
  }
  return out;
}

Value::List json_table(const DrillResult& result) {
  Value::List out;
  for (const TrialResult& trial : result.trials) {
    for (std::size_t i = 0; trial.runs > 0 && i < trial.cells.size(); ++i) {
      const Cell& cell = trial.cells[i];
      out.emplace_back(Value::Map{{"workload", result.workloads[i].key},
                                  {"trial", manifests::former_name(trial.name)},
                                  {"trial_name", trial.name},
                                  {"runs", cli::count(trial.runs)},
                                  {"requests", cell.requests},
                                  {"failed", cell.failed},
                                  {"seconds_down", json_seconds(cell.down_ms)},
                                  {"restarts", cell.restarts},
                                  {"ended", cell.ended},
                                  {"no_requests", cell.no_requests}});
    }
  }
  return out;
}

/// The tests of one trial: one for each workload, and one for each other object that has a finding.
class JunitTrial {
 public:
  using As = cli::JunitCase::Result;

  JunitTrial(const DrillReport& report, const TrialResult& trial) : report_(report), suite_{.name = trial.name} {
    for (const DrilledWorkload& it : report.result.workloads)
      suite_.cases.push_back({.name = it.key, .result = trial.runs == 0 ? As::skipped : As::passed});
  }

  /// JUnit knows no warnings. What does not fail the drill is a skipped test, which says why.
  void add(const std::string& summary, const Occurrence& it, bool fails) {
    const auto in_trial = [&](const Evidence& one) { return one.trial == suite_.name; };
    const auto evidence = std::find_if(it.evidence.begin(), it.evidence.end(), in_trial);
    if (evidence == it.evidence.end()) return;
    cli::JunitCase& test = test_of(report_.subject(it));
    if (test.result != As::failure) test.result = fails ? As::failure : As::skipped;
    test.message += (test.message.empty() ? "" : " ") + summary;
    test.story += fmt::format("{}: {}: {}\n{}\n{}\n", report_.place(it), field_text(it.pointer), evidence->detail, advice_text(it),
                              report_.command(*evidence));
  }

  cli::JunitSuite suite() && { return std::move(suite_); }

 private:
  cli::JunitCase& test_of(const std::string& name) {
    const auto found = std::find_if(suite_.cases.begin(), suite_.cases.end(), [&](const auto& it) { return it.name == name; });
    return found != suite_.cases.end() ? *found : suite_.cases.emplace_back(cli::JunitCase{.name = name});
  }

  const DrillReport& report_;
  cli::JunitSuite suite_;
};

}  // namespace

std::string drill_json(const DrillReport& report) {
  Value::List unused;
  for (const UnusedAcceptance& it : report.unused) {
    const bool known = rule_named(it.rule).has_value();
    unused.emplace_back(Value::Map{{"rule", it.rule}, {"object", it.object}, {"by", json_source(it.by)}, {"is_rule", known}});
  }
  return cli::json_report(report.result.caveats.added_to({{"name", report.name},
                                                          {"errors", cli::count(report.errors())},
                                                          {"warnings", cli::count(report.warnings())},
                                                          {"table", json_table(report.result)},
                                                          {"findings", json_findings(report)},
                                                          {"accepted", json_accepted(report)},
                                                          {"accepted_without_effect", std::move(unused)}}));
}

std::string drill_junit(const DrillReport& report) {
  std::vector<cli::JunitSuite> suites;
  for (const TrialResult& trial : report.result.trials) {
    JunitTrial tests(report, trial);
    for (const Finding& finding : report.result.findings) {
      for (const Occurrence& it : finding.occurrences) {
        const std::string summary = fmt::format("{} {}: {}", level_text(it.is_error()), info_of(finding.rule).id, finding.what);
        tests.add(summary, it, report.fails(it));
      }
    }
    for (const AcceptedFinding& it : report.accepted)
      tests.add(fmt::format("accepted {}: {}", info_of(it.rule).id, it.what), it.occurrence, false);
    suites.push_back(std::move(tests).suite());
  }
  return cli::junit_xml(std::move(suites), report.result.caveats);
}

}  // namespace sim::drill
