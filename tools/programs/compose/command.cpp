// simulate test: makes a scenario of a compose file, tries it without faults, and sweeps it.
#include "tools/programs/compose/command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "sim/core/digest.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/files/server_paths.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/compose/defaults.hpp"
#include "tools/programs/compose/image_finder.hpp"
#include "tools/programs/compose/plan.hpp"
#include "tools/programs/compose/rehearsal.hpp"
#include "tools/sweep/baseline/baseline.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/command.hpp"
#include "tools/sweep/roles.hpp"
#include "tools/sweep/seed_task.hpp"

namespace sim::cli {

namespace {

using servers::compose::Plan;
using servers::compose::Rehearsal;

/// Those that Compose takes if none is named.
std::vector<std::string> usual_files() {
  std::error_code none;
  for (const std::string stem : {"compose", "docker-compose"}) {
    for (const char* ending : {".yaml", ".yml"}) {
      std::vector<std::string> out{stem + ending, stem + ".override" + ending};
      if (!std::filesystem::exists(out.back(), none)) out.pop_back();
      if (std::filesystem::exists(out.front(), none)) return out;
    }
  }
  return {"compose.yaml"};
}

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
  if (options.defaults != TestOptions().defaults) recipe += options.defaults;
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
    if (why.empty()) return path;
    complain(fmt::format("{}: cannot write it: {}", path, why));
    return std::nullopt;
  }
}

std::string plan_text(const servers::compose::Plan& plan, const std::string& path) {
  std::string out;
  for (const auto& service : plan.services)
    out += fmt::format("{:<10} {}\n{:<10} {}\n", service.name, service.command, "", faint(service.origin));
  out += servers::compose::requests_text(plan.scenario);
  return out + fmt::format("scenario   {}\n\n", path);
}

/// Its scenario has no requests yet. Nothing: a mistake, which is reported.
std::optional<servers::compose::Plan> fitted_plan(const std::vector<TextFile>& files, const TestOptions& options,
                                                  std::uint64_t seed, const Registry& registry) {
  const servers::compose::Defaults defaults = servers::compose::defaults_of(options);
  const bool uses_engine = defaults.uses_engine || options.pull;
  servers::compose::ImageFinder finder({.pull = options.pull ? images::Pull::missing : images::Pull::never,
                                        .builds = !options.dry_run,
                                        .why_no_engine = uses_engine ? "" : "--defaults " + options.defaults});
  servers::compose::Plan plan = plan_of(files, options, &finder);
  for (const std::string& warning : plan.warnings) complain(warning);
  if (plan.errors.empty() && !options.dry_run && defaults.observes_start) {
    const auto observed = observe_start(plan, options.sweep, seed, registry);
    if (!observed) return std::nullopt;
    plan = plan_of(files, options, &finder, *observed);
  }
  complain_of_files(plan.errors);
  if (!plan.errors.empty()) return std::nullopt;
  if (options.no_nemesis) tree::erase(plan.scenario, "nemesis");
  return plan;
}

/// Adds the requests to the plan's scenario, and unless this is a dry run, rehearses it. False: a mistake, which is reported.
bool add_requests(Plan& plan, std::optional<Rehearsal>& rehearsal, const TestOptions& options, std::uint64_t seed,
                  const Registry& registry) {
  const auto unprobed = with_named_traffic(plan.scenario, plan.traffic, "the test passes only without them");
  const auto probed = with_probed_traffic(plan.scenario, plan.traffic, options, seed, registry);
  if (!probed) return false;
  plan.scenario = *probed;
  if (options.dry_run) return true;
  rehearsal = rehearse(plan, options.sweep, seed, registry);
  if (!rehearsal) return false;
  const bool has_probes = unprobed && servers::compose::requests_text(*unprobed) != servers::compose::requests_text(*probed);
  if (!has_probes || !has_failed_test(plan, *rehearsal)) return true;
  Plan quiet_plan = plan;
  quiet_plan.scenario = *unprobed;
  std::optional<Rehearsal> quiet = rehearse(quiet_plan, options.sweep, seed, registry);
  if (!quiet || quiet->report.verdict() != "ok") return quiet.has_value();
  complain(
      "the test fails beside Faultline's own `GET /` requests and passes without them, so they are left out. If the service should "
      "bear them, it has a bug: --request SERVICE=/ keeps them");
  plan = std::move(quiet_plan);
  rehearsal = std::move(quiet);
  return true;
}

Exit lead_test(const TestOptions& options, const Registry& registry, Ranks& ranks) {
  const auto seeds = seeds_in("--seeds", options.sweep.seeds);
  const auto files = read_files(options.files.empty() ? usual_files() : options.files);
  auto baseline = seeds && files ? open_baseline(options.sweep) : std::nullopt;
  if (!baseline) return Exit::usage;
  allow_program("/bin/sh");  // to name the file in this command is to allow it
  auto plan = fitted_plan(*files, options, seeds->first, registry);
  std::optional<Rehearsal> rehearsal;
  if (!plan || !add_requests(*plan, rehearsal, options, seeds->first, registry)) return Exit::usage;
  const auto path = keep_scenario(plan->scenario, recipe_of(*files, options, *plan), options.sweep.out);
  if (!path) return Exit::usage;

  SweepOptions sweep = options.sweep;
  sweep.path = *path;
  repeat_with_program("/bin/sh");
  const bool has_all_images = std::ranges::none_of(plan->services, &servers::compose::PlannedService::is_unbuilt);
  if (has_all_images && !open_scenario(sweep.path, sweep.sets, registry)) return Exit::usage;
  const bool is_refused = rehearsal && !refusal_in(rehearsal->report.remarks).empty();
  if (!sweep.json && !prints_baseline(sweep) && !is_refused) print(plan_text(*plan, *path));
  if (options.dry_run) {
    if (sweep.json) print(json_report({{"scenario", Value(*path)}}));
    return Exit::ok;
  }
  const Exit calm = judge_rehearsal(*plan, *rehearsal, sweep, *baseline, registry);
  if (calm == Exit::ok) return lead_sweep(sweep, registry, ranks, *baseline);
  if (!sweep.write_baseline.empty()) complain(sweep.write_baseline + ": not written: no seeds were swept");
  return calm;
}

}  // namespace

Exit test_compose(const TestOptions& options, const Registry& registry) {
  return play_role({.lead = [&](Ranks& ranks) { return lead_test(options, registry, ranks); },
                    .make_task = seed_task_maker(registry),
                    .threads = options.sweep.jobs});
}

}  // namespace sim::cli
