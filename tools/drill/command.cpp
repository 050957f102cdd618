// simulate drill: takes manifests through the trials, and reports what goes wrong.
#include "tools/drill/command.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "protocols/platform/kubernetes/config.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"
#include "tools/drill/drill.hpp"
#include "tools/drill/files.hpp"
#include "tools/drill/observation.hpp"
#include "tools/drill/platform.hpp"
#include "tools/drill/report.hpp"
#include "tools/drill/written.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/caveats.hpp"
#include "tools/host/report/report.hpp"
#include "tools/manifests/compose_trials.hpp"
#include "tools/manifests/knative_trials.hpp"
#include "tools/manifests/trials.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/roles.hpp"

namespace sim::cli {

namespace {

/// What kind of system a scenario has, and how it is drilled.
struct DrillSubject {
  std::vector<std::string> trials;
  const drill::Platform* platform = nullptr;  ///< none: Kubernetes
};

std::optional<DrillSubject> drill_subject(const Value& scenario) {
  if (!manifests::control_path(scenario).empty()) return DrillSubject{{manifests::kTrials.begin(), manifests::kTrials.end()}};
  if (!manifests::compose::host_path(scenario).empty())
    return DrillSubject{drill::compose_platform().trials, &drill::compose_platform()};
  if (!manifests::knative::serving_path(scenario).empty())
    return DrillSubject{drill::knative_platform().trials, &drill::knative_platform()};
  return std::nullopt;
}

/// Those that the user has named, in their usual order. Nothing after a mistake, which was reported.
std::optional<std::vector<std::string>> chosen_trials(const std::vector<std::string>& wanted, std::vector<std::string> all) {
  const auto is_called = [](const std::string& trial, const std::string& name) {
    return name == trial || name == manifests::former_name(trial);
  };
  for (const std::string& name : wanted) {
    if (std::any_of(all.begin(), all.end(), [&](const std::string& trial) { return is_called(trial, name); })) continue;
    complain(fmt::format("--trial: found \"{}\", {}", name, expected_one_of(name, all)));
    return std::nullopt;
  }
  std::erase_if(all, [&](const std::string& trial) {
    return !wanted.empty() && std::none_of(wanted.begin(), wanted.end(), [&](const auto& name) { return is_called(trial, name); });
  });
  return all;
}

/// Every finding about preStop rests on this time.
check::Caveat endpoint_lag(const Value& document) {
  const std::string usual = to_text(protocols::kubernetes::Config{}.endpoint_lag);
  const std::string lag = tree::text(document, manifests::control_path(document) + "/config/endpoint_lag", usual);
  return {.what = fmt::format("a change of endpoints reaches the nodes after up to {}, and a deleted pod gets requests until then",
                              lag)};
}

/// What holds for all trials, with the images first.
check::Caveats scenario_caveats(const Value& document, const Scenario& scenario, bool is_kubernetes) {
  check::Caveats out;
  const bool states_images = !scenario.remarks.empty() && scenario.remarks.front().starts_with(manifests::kImagesAreAssumed);
  if (is_kubernetes && !states_images)
    out.add_assumed({.what = "images behave as the scenario's \"images\" say, and otherwise as the defaults of `kubernetes`"});
  out.add(caveats_in(scenario));
  if (is_kubernetes) out.add_assumed(endpoint_lag(document));
  const auto has_actions = [](const Value& system) { return tree::has(system, "config/actions"); };
  const Value::List& systems = tree::items(document, "systems");
  if (tree::has(document, "faults") || tree::has(document, "nemesis") || std::any_of(systems.begin(), systems.end(), has_actions))
    out.add_not_checked({.what = "the scenario's actions and faults", .why = "the trials take their place"});
  return out;
}

/// Nothing after a mistake, which was reported.
std::optional<drill::DrillResult> run_trials(const DrillOptions& options, const Value& document, const Registry& registry,
                                             const drill::Acceptances& acceptances, Ranks& ranks) {
  const Loaded loaded = load_scenario(document, registry);
  complain_all(options.path, loaded.errors);
  if (!loaded.scenario) return std::nullopt;
  const std::optional<DrillSubject> subject = drill_subject(document);
  if (!subject) {
    complain(options.path + ": a drill needs Kubernetes manifests, a compose file or Knative Services");
    return std::nullopt;
  }
  auto trials = chosen_trials(options.trials, subject->trials);
  if (!trials) return std::nullopt;
  Progress progress;
  // Nobody would see the fixes of findings that go straight into a baseline.
  const bool accepts_all = !options.write_baseline.empty() && options.patch.empty();
  const drill::DrillPlan plan{
      .registry = registry,
      .trials = *std::move(trials),
      .asked_for = !options.trials.empty(),
      .runs = options.runs,
      .jobs = options.jobs == 0 ? default_jobs() : options.jobs,
      .progress = [&](const std::string& text) { progress.say(text); },
      .accepted = [&](drill::Rule rule, const drill::DrilledObject& it) { return accepts_all || acceptances.covers(rule, it); },
      .all_runs = options.all_runs,
      .ranks = &ranks};
  const bool is_kubernetes = subject->platform == nullptr;
  auto result = is_kubernetes ? drill::run_drill(document, plan) : drill::drill_platform(*subject->platform, document, plan);
  if (!result) {
    const Error& error = result.error();
    complain(fmt::format("{}{}{}: {}", options.path, error.where.empty() ? "" : ", ", error.where, error.what));
    return std::nullopt;
  }
  check::Caveats caveats = scenario_caveats(document, *loaded.scenario, is_kubernetes);
  caveats.add(result->caveats);
  result->caveats = std::move(caveats);
  return *std::move(result);
}

drill::Acceptances acceptances_of(const std::vector<yaml::Document>& documents, const std::vector<drill::BaselineEntry>& baseline) {
  drill::Acceptances out;
  for (const yaml::Document& it : documents) out.add_annotations(it.value);
  out.add_baseline(baseline);
  return out;
}

void sort_out_accepted(drill::DrillResult result, drill::Acceptances acceptances, drill::DrillReport& report) {
  report.accepted = acceptances.take_from(result);
  report.unused = acceptances.unused();
  report.result = std::move(result);
}

Task drill_task(const Value& description, const Registry& registry) {
  if (tree::has(description, "variants")) return drill::kubernetes_task(description, registry);
  const std::optional<DrillSubject> subject = drill_subject(tree::at(description, "scenario"));
  assert(subject && subject->platform != nullptr);
  return drill::platform_task(*subject->platform, description, registry);
}

Exit lead_drill(const DrillOptions& options, const Registry& registry, Ranks& ranks) {
  const auto baseline = drill::open_baseline(options);
  const auto text = baseline ? read_scenario_text(options.path) : std::nullopt;
  if (!text || !drill::plan_outputs(options)) return Exit::usage;
  const Converted whole = scenario_document(options.path, *text, options.sets, registry);
  complain_of_files(whole.errors);
  if (!whole.errors.empty()) return Exit::usage;
  const std::vector<yaml::Document> documents = drill::written_documents(whole, {options.path, *text});
  const drill::Acceptances acceptances = acceptances_of(documents, baseline->entries);
  const auto result = run_trials(options, whole.scenario, registry, acceptances, ranks);
  if (!result) return Exit::usage;
  if (result->workloads.empty()) {
    complain(options.path + ": there is no workload to drill");
    return Exit::undecided;
  }

  drill::DrillReport report{.name = tree::text(whole.scenario, "name"),
                            .strict = options.strict,
                            .all_trials = options.trials.empty(),
                            .call = static_cast<const RunCall&>(options),
                            .place_of = whole.place_of};
  sort_out_accepted(*result, acceptances, report);
  bool written = options.patch.empty() || drill::write_patch(options, documents, report);
  if (!options.write_baseline.empty()) {
    const auto entries = drill::write_baseline(options, report, *baseline);
    written = written && entries.has_value();
    if (entries) {
      sort_out_accepted(*result, acceptances_of(documents, *entries), report);
      report.files_notes.push_back(fmt::format("Wrote the baseline {}: name it with --baseline.", options.write_baseline));
    }
  }
  if (!drill::prints_a_file(options)) print(options.json ? drill_json(report) : drill_text(report, terminal_columns()));
  if (!drill::write_reports(options, report) || !written) return Exit::usage;
  return exit_with(report.result.caveats, report.fails() ? Exit::violated : Exit::ok);
}

}  // namespace

Exit drill_manifests(const DrillOptions& options, const Registry& registry) {
  return play_role({.lead = [&](Ranks& ranks) { return lead_drill(options, registry, ranks); },
                    .make_task = [&](const Value& description) { return drill_task(description, registry); },
                    .threads = options.jobs,
                    .alone_in_scripts = true});
}

}  // namespace sim::cli
