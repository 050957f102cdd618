// simulate drill: takes manifests through the trials, and reports what goes wrong.
#include "tools/drill/command.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/words.hpp"
#include "tools/drill/report.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/report.hpp"
#include "tools/manifests/trials.hpp"
#include "tools/sweep/crew.hpp"

namespace sim::cli {

namespace {

/// In their usual order. Empty after a mistake, which was reported.
std::vector<std::string> chosen_trials(const std::vector<std::string>& wanted) {
  std::vector<std::string> all(manifests::kTrials.begin(), manifests::kTrials.end());
  for (const std::string& name : wanted) {
    if (std::count(all.begin(), all.end(), name) > 0) continue;
    complain(fmt::format("--trial: found \"{}\", {}", name, expected_one_of(name, all)));
    return {};
  }
  std::erase_if(all,
                [&](const std::string& name) { return !wanted.empty() && std::count(wanted.begin(), wanted.end(), name) == 0; });
  return all;
}

/// What the trials' scenarios remark, with the images first. Nothing after a mistake, which was reported.
std::optional<check::Caveats> assumptions(const DrillOptions& options, const Value& document, const Registry& registry) {
  Loaded loaded = load_scenario(document, registry);
  complain_all(options.path, loaded.errors);
  if (!loaded.scenario) return std::nullopt;
  const auto burst = manifests::with_trial(document, "burst");
  if (!burst) {
    complain_all(options.path, {burst.error()});
    return std::nullopt;
  }
  const std::vector<std::string>& remarks = loaded.scenario->remarks;
  check::Caveats out;
  if (remarks.empty() || !remarks.front().starts_with(manifests::kImagesAreAssumed)) {
    out.add_assumed({.what = "images behave as the scenario's \"images\" say, and otherwise as the defaults of `kubernetes`"});
  } else {
    out.add_assumed({.what = remarks.front()});
  }
  if (tree::items(*burst, "remarks").size() > tree::items(document, "remarks").size())
    out.add_assumed({.what = std::string(manifests::kBurstAssumption)});
  out.add(caveats_in(*loaded.scenario));
  if (tree::has(document, "faults") || tree::has(document, "nemesis") ||
      tree::has(document, manifests::control_path(document) + "/config/actions"))
    out.add_not_checked({.what = "the scenario's actions and faults", .why = "the trials take their place"});
  return out;
}

/// False after a mistake, which was reported.
bool run_trials(const DrillOptions& options, const Value& document, const std::vector<std::string>& trials,
                const Registry& registry, drill::DrillReport& report) {
  Progress progress;
  drill::Runner runner{registry, options.runs, options.jobs == 0 ? default_jobs() : options.jobs, {}};
  // A workload that does not even start would have the same finding in every trial.
  std::vector<bool> excused(report.app.workloads.size());
  for (const std::string& trial : trials) {
    std::size_t rounds = 0;
    std::size_t before = ~std::size_t{0};
    runner.progress = [&](std::size_t done, std::size_t all) {
      rounds += std::exchange(before, done) >= done ? 1 : 0;
      progress.say(fmt::format("trial {} of {}, {}{}: {} of {} runs", report.trials.size() + 1, trials.size(), trial,
                               rounds > 1 ? " with cures" : "", done, all));
    };
    auto result = drill::run_trial(document, report.app, trial, runner, excused);
    if (!result) {
      complain_all(options.path + ", in the trial " + trial, {result.error()});
      return false;
    }
    for (const drill::Finding& finding : result->findings)
      excused[finding.workload] = excused[finding.workload] || trial == "start";
    report.caveats.add(result->caveats);
    // Who names a trial asks for it.
    if (result->runs == 0)
      report.caveats.add_not_checked(
          {"the trial " + trial, "nothing in the manifests gives it a meaning", !options.trials.empty()});
    report.trials.push_back(*std::move(result));
  }
  return true;
}

}  // namespace

Exit drill_manifests(const DrillOptions& options, const Registry& registry) {
  const std::vector<std::string> trials = chosen_trials(options.trials);
  const auto text = trials.empty() ? std::nullopt : read_scenario_text(options.path);
  if (!text || !all_writable({options.junit})) return Exit::usage;
  if (options.json && options.junit == "-") {
    complain("--json and --junit - both write to standard output");
    return Exit::usage;
  }
  Converted whole = scenario_document(options.path, *text, options.sets, registry);
  complain_of_files(whole.errors);
  auto assumed = whole.errors.empty() ? assumptions(options, whole.scenario, registry) : std::nullopt;
  if (!assumed) return Exit::usage;
  const std::string objects = manifests::control_path(whole.scenario) + "/config/objects";
  const manifests::App app(manifests::keep_independent(tree::list_at(whole.scenario, objects)));
  if (app.workloads.empty()) {
    complain(options.path + ": there is no workload to drill");
    return Exit::undecided;
  }
  drill::DrillReport report{tree::text(whole.scenario, "name"), *std::move(assumed), app, {}, options, whole.place_of};
  if (!report.place_of)
    report.place_of = [&](std::size_t object, std::string_view) { return fmt::format("{}, object {}", options.path, object); };
  if (!run_trials(options, whole.scenario, trials, registry, report)) return Exit::usage;
  if (options.junit != "-") print(options.json ? drill_json(report) : drill_text(report));
  if (const std::string why = options.junit.empty() ? "" : write_file(options.junit, drill_junit(report)); !why.empty()) {
    complain(fmt::format("{}: cannot write it: {}", options.junit, why));
    return Exit::usage;
  }
  return exit_with(report.caveats, report.findings() > 0 ? Exit::violated : Exit::ok);
}

}  // namespace sim::cli
