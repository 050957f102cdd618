// simulate replay: runs a bundle again. look.cpp has the options that inspect the run.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/explain/recording.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "sim/scenario/run.hpp"
#include "sim/scenario/timeline_recorder.hpp"
#include "tools/explain/telling.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/files/bundle_inputs.hpp"
#include "tools/host/files/crash_report.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/files/server_paths.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/os/version.hpp"
#include "tools/host/report/partitions.hpp"
#include "tools/host/report/report.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/services.hpp"
#include "tools/host/report/together.hpp"
#include "tools/replay/command.hpp"
#include "tools/replay/look.hpp"

namespace sim::cli {

namespace {

bool fails_again(const Bundle& bundle, const Report& report) {
  const auto claim = std::ranges::find(report.claims, bundle.claim, &ClaimReport::name);
  return claim != report.claims.end() && claim->status == ClaimStatus::violated;
}

std::string claim_today(const Bundle& bundle, const Report& report) {
  if (bundle.claim.empty()) return "The stored run violated no claim";
  if (fails_again(bundle, report)) return bundle.claim + " fails today too";
  if (report.violation() != nullptr) return bundle.claim + " does not fail today, but " + report.violation()->name + " does";
  return bundle.claim + " does not fail today, with this seed";
}

/// Empty: the bundle holds no violation.
std::string stored_story_text(const Bundle& bundle) {
  const std::optional<StoredStory> stored = story_in_bundle(bundle);
  if (!stored) return {};
  return labelled_lines("stored", "violation of " + bundle.claim) + labelled_lines("", stored->headline) +
         story_rows(stored->story) + "\n";
}

/// What today's run has in common with the stored one.
std::string comparison(const OpenedBundle& opened, const Report& report, bool same) {
  const Bundle& bundle = opened.bundle;
  const std::string violated = report.violation() == nullptr ? "" : report.violation()->name;
  const std::string stored = "the bundle's run " + (bundle.claim.empty() ? "violated no claim" : "violated " + bundle.claim);
  if (!bundle.digest.empty() && !same) return red("not confirmed") + ": today's run is another one. " + claim_today(bundle, report);
  if (violated != bundle.claim && (bundle.digest.empty() || bundle.events))
    return "another result: " + stored + (bundle.claim.empty() ? "" : ". " + claim_today(bundle, report));
  if (!bundle.digest.empty() && !opened.changed_files.empty())
    return yellow("other files") + ": the digest is the bundle's, but it covers no log";
  if (!bundle.digest.empty()) return green("confirmed") + ": the digest is the bundle's";
  return bundle.claim.empty() ? "not compared: the bundle has no digest" : "the claim of the bundle is violated again";
}

/// The line that names both versions. Empty if this program wrote the bundle.
std::string versions_line(const Bundle& bundle) {
  if (bundle.written_by() == this_version()) return {};
  return fmt::format("versions   stored by {}, run by {}\n", bundle.written_by(), this_version());
}

/// The report's JSON with one more member.
std::string with_replay(std::string report, const OpenedBundle& opened, bool same, bool same_claim) {
  const Bundle& bundle = opened.bundle;
  const bool known = !same || !bundle.digest.empty() || bundle.run;
  const Value replay = Value::Map{{"same_run", known ? Value(same) : Value()},
                                  {"same_claim_fails", bundle.claim.empty() ? Value() : Value(same_claim)},
                                  {"stored_by", Value(bundle.written_by())},
                                  {"run_by", Value(this_version())},
                                  {"changed_files", Value::List(opened.changed_files.begin(), opened.changed_files.end())}};
  return report.insert(report.rfind('}'), ",\"replay\":" + replay.to_json());
}

/// Removes the ids of the images, and returns them.
std::vector<std::string> unpin_images(Value& scenario) {
  std::vector<std::string> ids;
  for (Value* config : configs_with_image(scenario)) {
    ids.push_back(tree::text(*config, "image_id"));
    tree::erase(*config, "image_id");
  }
  return ids;
}

std::optional<OpenedBundle> open_with_current_images(const std::string& path, Value document, const Registry& registry) {
  const std::vector<std::string> stored_ids = unpin_images(tree::slot(document, "scenario"));
  if (stored_ids.empty()) complain("--current-images: " + path + " names no image");
  auto opened = open_bundle(path, document.to_json(), registry);
  if (!opened) return std::nullopt;
  const std::vector<Value*> configs = configs_with_image(opened->bundle.scenario);
  assert(configs.size() == stored_ids.size());
  for (std::size_t i = 0; i < configs.size(); ++i) {
    if (tree::text(*configs[i], "image_id") != stored_ids[i])
      opened->changed_files.push_back("the image " + tree::text(*configs[i], "image") + " has changed");
  }
  return opened;
}

/// To look inside a run, a scenario and a seed do as well as a bundle.
std::optional<OpenedBundle> open_run(const ReplayOptions& options, const Registry& registry) {
  const auto text = read_scenario_text(options.path);
  if (!text) return std::nullopt;
  const auto document = parse_lenient_json(*text);
  const bool looks = !options.until.empty() || !options.show.empty() || !options.follow.empty();
  const bool is_scenario = document && (document->find("systems") != nullptr || document->find("manifests") != nullptr);
  if (means_manifests(options.path, *text) || (looks && (is_scenario || taken_with(options.path).size() > 1))) {
    if (options.current_images) {
      complain("--current-images is for a bundle, not for a scenario or manifests");
      return std::nullopt;
    }
    auto scenario = open_scenario(options.path, *text, options.sets, registry);
    if (!scenario) return std::nullopt;
    const Bundle bundle{scenario->source,      {}, options.seed.value_or(1),   {}, {},
                        std::string(kVersion), {}, std::string(built_commit())};
    return OpenedBundle{options.path, bundle, *std::move(scenario), {}};
  }
  if (!options.seed && options.sets.empty() && taken_with(options.path).size() == 1) {
    auto opened = options.current_images && document ? open_with_current_images(options.path, *document, registry)
                                                     : open_bundle(options.path, *text, registry);
    if (opened) name_bundle(*opened);
    return opened;
  }
  complain("--seed, --set and more files are for a scenario or manifests, with --until, --show or --follow");
  return std::nullopt;
}

}  // namespace

Exit replay_bundle(const ReplayOptions& options, const Registry& registry) {
  const auto opened = open_run(options, registry);
  if (!opened) return Exit::usage;
  if (!options.follow.empty()) return follow_event(*opened, options);
  if (!options.until.empty() || !options.show.empty()) return show_nodes(*opened, options);

  const double begun = wall_seconds();
  Run run = prepared([&] { return opened->run(); });
  // A second run of real servers would cost more than to record the first.
  std::optional<TimelineRecorder> recorder;
  if (!options.json && !story::needs_fields(opened->scenario))
    run.world().watch(&recorder.emplace(run.scenario(), TimelineBuilder::Options{}));
  PartitionLog partitions;
  const std::vector<MeasureReport> services = finish_traced(run, partitions);
  run.world().watch(nullptr);
  Report report = run.report();
  report.measures = run.measures();
  report.measures.insert(report.measures.end(), services.begin(), services.end());
  for (MeasureReport& measure : measures_of(opened->scenario, partitions.stores(run, report)))
    report.measures.push_back(std::move(measure));
  const double wall = wall_seconds() - begun;

  const Bundle& bundle = opened->bundle;
  const bool same = bundle.same_events(run.world());
  // The reader came for the stored failure, and one story fills a screen.
  const bool repeats = same && fails_again(bundle, report);
  const std::string stored_story = options.json || repeats ? "" : stored_story_text(bundle);
  print(stored_story);
  std::string story;
  if (!options.json && report.violation() != nullptr && stored_story.empty()) {
    const Timeline timeline =
        recorder ? (*std::move(recorder)).finish(run, report) : story::record_again(opened->scenario, opened->decisions, report);
    story = story_rows(story_for_screen(timeline));
  }
  print(options.json ? with_replay(report_json(opened->scenario, report, wall), *opened, same, fails_again(bundle, report)) + "\n"
        : options.verbose ? report_text(opened->scenario, report, wall) + story
                          : summary_text(opened->scenario, story.empty() ? report : without_quoted_log(report), wall, story));
  if (!options.json) print("replay     " + comparison(*opened, report, same) + "\n" + versions_line(bundle));
  if (!options.json && !opened->changed_files.empty()) print("files      " + first_changes(opened->changed_files) + "\n");
  const bool passes_by_chance = !bundle.first_difference.empty() && !bundle.claim.empty() && report.violation() == nullptr;
  return confirmed(*opened, run.world()) && !passes_by_chance ? exit_of(report) : Exit::nondeterministic;
}

}  // namespace sim::cli
