// simulate sweep.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/scenario/run.hpp"
#include "tools/explain/telling.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/files/crash_report.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/crash.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/expected.hpp"
#include "tools/host/report/words.hpp"
#include "tools/sweep/baseline/baseline.hpp"
#include "tools/sweep/bounds.hpp"
#include "tools/sweep/command.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/failure_bundle.hpp"
#include "tools/sweep/options.hpp"
#include "tools/sweep/prelude.hpp"
#include "tools/sweep/reasons.hpp"
#include "tools/sweep/roles.hpp"
#include "tools/sweep/seed_task.hpp"
#include "tools/sweep/sweep_report.hpp"

namespace sim::cli {

namespace {

/// The failure in the bundle of `--after`. Empty: there is none (reported on stderr).
std::optional<Earlier> earlier_of(const std::string& path) {
  const auto text = read_file(path);
  if (!text) {
    complain(fmt::format("{}: cannot read it: {}", path, text.error().what));
    return std::nullopt;
  }
  const auto bundle = parse_bundle(*text);
  if (!bundle) {
    complain_all(path, {bundle.error()});
    return std::nullopt;
  }
  if (!bundle->claim.empty() && bundle->frequency) return Earlier{bundle->claim, *bundle->frequency, bundle->seed, bundle->cause};
  complain(fmt::format("--after {}: {}", path,
                       bundle->claim.empty()
                           ? "this run violates no claim"
                           : "it does not say how often the failure came: `simulate sweep --out` writes bundles that do"));
  return std::nullopt;
}

/// With `--after`, it sets `earlier`, and the sweep ends early if the failure still happens.
std::optional<SweepBounds> bounds_of(const SweepOptions& options, std::optional<Earlier>& earlier) {
  auto seeds = seeds_in("--seeds", options.seeds);
  if (!seeds) return std::nullopt;
  SweepBounds out{.seeds = *seeds, .stop_after = options.stop_after, .seconds = 0};
  if (!options.after.empty()) {
    earlier = earlier_of(options.after);
    if (!earlier) return std::nullopt;
    if (!options.seeds_given) out.seeds = seeds_after(*earlier);
    if (out.stop_after == 0) out.stop_after = 1;
  }
  if (options.time_limit.empty()) return out;
  const auto limit = parse_duration(options.time_limit);
  if (!limit || limit->ns == 0) {
    complain("--time-limit: " + (limit ? "found \"" + options.time_limit + "\", expected more than that" : limit.error().what));
    return std::nullopt;
  }
  out.seconds = static_cast<double>(limit->ns) / 1e9;
  return out;
}

bool has_claim(const Scenario& scenario, const std::string& name) {
  const std::vector<explore::ClaimName> claims = explore::claims_of(scenario);
  return std::any_of(claims.begin(), claims.end(), [&](const explore::ClaimName& claim) { return claim.name == name; });
}

/// For real servers, a replay or a shrunk run takes long, and the machine of a CI job may be gone.
void add_story(SweepReport& report, std::uint64_t seed, std::string_view bundle) {
  if (!report.scenario.has(&check::SystemTraits::has_real_files)) return;
  std::optional<StoredStory> stored = story_in_bundle(bundle);
  if (!stored) return;
  report.summaries[seed] = std::move(stored->headline);
  report.stories[seed] = std::move(stored->story);
}

/// Runs the cheapest seed of the group again, saves it as a bundle, and adds that to the report.
Exit keep_bundle(SweepReport& report, const explore::Group& group) {
  const explore::Outcome& cheapest = group.cheapest;
  const explore::Frequency frequency{report.swept.tally.seeds(), violations_of(report.swept.tally, group.claim)};
  const std::string path = failure_bundle_path(report.options.out, group.claim, cheapest.seed);
  const CheckedBundle bundle = failure_bundle_at(path, report.scenario, cheapest, frequency);
  if (!bundle.repeats()) report.first_differences[cheapest.seed] = bundle.first_difference;
  add_story(report, cheapest.seed, bundle.text);
  const bool is_kept = write_output(path, bundle.text);
  report.bundles.push_back(is_kept ? path : "");
  if (!bundle.repeats()) return Exit::nondeterministic;
  return is_kept ? Exit::ok : Exit::usage;
}

/// Saves a bundle of each group, until Ctrl-C. Returns the worst result of keep_bundle().
Exit keep_bundles(SweepReport& report) {
  const Interrupt interrupt;  // Ctrl-C must not stop the report itself
  Exit worst = Exit::ok;
  for (const explore::Group& group : report.groups) {
    if (!Interrupt::requested()) worst = std::max(worst, keep_bundle(report, group));
  }
  report.bundles.resize(report.groups.size());
  return worst;
}

/// Writes `--write-baseline`. Then the failures are known ones.
Exit accept_failures(SweepReport& report, Swept& swept, Baseline& baseline) {
  const Exit exit = write_baseline(baseline, report.options, report.scenario, swept);
  if (!baseline.is_written) return exit;
  for (std::size_t i = 0; i < report.bundles.size(); ++i) baseline.bundles[report.groups[i].key()] = report.bundles[i];
  swept.tally.accept_failures();
  report.groups.clear();
  report.bundles.clear();
  return exit;
}

std::string printed_report(const SweepReport& report) {
  if (prints_baseline(report.options)) return {};
  return report.options.json ? sweep_json(report) : sweep_text(report);
}

/// The events that all searches together can spend unnoticed: about as many as the seeds would have had without a failure. They do
/// not depend on the machine, so neither does the report.
std::uint64_t spare_events(const SweepReport& report) {
  constexpr std::uint64_t kUnnoticed = 30'000;  // they take about as long as the start of the program
  constexpr std::uint64_t kMostTimes = 8;       // the first moments of a run say little about its rate of events
  const explore::Tally& tally = report.swept.tally;
  const auto whole_ns = static_cast<std::uint64_t>(report.scenario.duration.ns);
  const std::uint64_t mean_ns = tally.virtual_ns() / tally.seeds();
  const std::uint64_t times = std::clamp<std::uint64_t>(whole_ns / (mean_ns + 1), 1, kMostTimes);
  return kUnnoticed + times * tally.events();
}

/// Looks for the decisive events in the cheapest seeds of the most frequent failures, until Ctrl-C. Who limits the time of the
/// sweep does not want to wait much longer for each of them.
///
/// The search takes the protocol where no seed has been, also past other violations. So it may crash. Then the program ends with
/// the report so far, and with `exit`.
void find_reasons(SweepReport& report, Exit exit, double time_limit, unsigned jobs) {
  const double seconds = time_limit > 0 ? std::clamp(time_limit, 2.0, 60.0) : 60;
  constexpr std::size_t most = 3;
  if (report.groups.empty() || report.swept.ended == Ended::interrupted) return;
  if (!report.first_differences.empty()) return;  // the search repeats parts of a run
  if (Interrupt::requested()) return;             // during the bundles; the next Interrupt would forget it
  const Interrupt interrupt;
  const std::uint64_t spare = spare_events(report) / std::min(most, report.groups.size());
  // The usual report of a crash would replace the JSON and the JUnit, and name a command that does not repeat it.
  hand_crashes_to([](const CrashedRun&) { say_of_crash("note", "the search for decisive events has varied this seed's run"); });
  for (const explore::Group& group : report.groups) {
    if (report.decisive.size() == most || Interrupt::requested()) break;
    SweepReport after_crash = report;
    after_crash.search_crashed = true;
    const FallbackReport fallback(visible(printed_report(after_crash)), exit);
    const ShrinkCase failing{report.scenario, group.cheapest.seed, {}};
    report.decisive.push_back(decisive_events_within(failing, {.events = 5'000'000, .seconds = seconds, .jobs = jobs}, spare));
  }
  hand_crashes_to({});
}

Exit write_junit(const SweepReport& report) {
  return write_output(report.options.junit, sweep_junit(report)) ? Exit::ok : Exit::usage;
}

Exit exit_of_verdict(const SweepReport& report) {
  const std::string verdict = verdict_in(report);
  const bool fails = verdict == "violation" || verdict == "not-reached";
  const Exit usual = fails ? Exit::violated : verdict == "undecided" ? Exit::undecided : Exit::ok;
  const bool is_undecided_by_earlier = usual == Exit::undecided && verdict_of(report.scenario, report.swept) == "ok";
  if (!report.options.as_expected || is_undecided_by_earlier) return usual;
  std::vector<std::string> violated;
  for (const explore::ClaimTally& claim : report.swept.tally.claims()) {
    if (claim.failed() > 0) violated.push_back(claim.claim.name);
  }
  return exit_as_expected(report.options.path, report.scenario, usual, violated);
}

Exit lead(const Scenario& scenario, const SweepOptions& options, const SweepBounds& bounds, const std::optional<Earlier>& earlier,
          Baseline& baseline, Ranks& ranks, const Prelude& prelude) {
  const unsigned jobs = options.jobs == 0 ? default_jobs() : options.jobs;
  Swept swept = sweep(scenario, bounds, jobs, ranks, earlier ? without_earlier(baseline.known(), *earlier) : baseline.known());
  SweepReport report{scenario, options, bounds.seeds, swept, swept.tally.groups(), {}, earlier};
  report.prelude = &prelude;
  if (!options.baseline.empty() || !options.write_baseline.empty()) report.baseline = &baseline;
  Exit kept = options.out.empty() ? Exit::ok : keep_bundles(report);
  if (!options.write_baseline.empty()) kept = std::max(kept, accept_failures(report, swept, baseline));
  if (!options.junit.empty()) kept = std::max(kept, write_junit(report));
  const Exit exit = kept == Exit::ok ? exit_of_verdict(report) : kept;
  find_reasons(report, exit, bounds.seconds, jobs);
  print(printed_report(report));
  return exit;
}

/// Whether a group that begins during a run may bring the claim of this full name. Some systems start others, and the run decides
/// which.
bool may_have_claim(const Scenario& scenario, const Registry& registry, const std::string& claim) {
  const auto starts_others = [](const SystemPlan& system) { return system.protocol->starts != nullptr; };
  if (std::none_of(scenario.systems.begin(), scenario.systems.end(), starts_others)) return false;
  const std::size_t dot = claim.find('.');
  const check::SystemInfo* protocol = dot == std::string::npos ? nullptr : registry.find(claim.substr(0, dot));
  return protocol != nullptr && std::any_of(protocol->claims.begin(), protocol->claims.end(),
                                            [&](const check::ClaimInfo& it) { return it.name == claim.substr(dot + 1); });
}

}  // namespace

Exit sweep_seeds(const SweepOptions& options, const Registry& registry) {
  return play_role({.lead = [&](Ranks& ranks) { return lead_sweep(options, registry, ranks); },
                    .make_task = seed_task_maker(registry, options.path, options.sets),
                    .threads = options.jobs});
}

Exit lead_sweep(const SweepOptions& options, const Registry& registry, Ranks& ranks) {
  auto baseline = open_baseline(options);
  return baseline ? lead_sweep(options, registry, ranks, *baseline, {}) : Exit::usage;
}

Exit lead_sweep(const SweepOptions& options, const Registry& registry, Ranks& ranks, Baseline& baseline, const Prelude& prelude) {
  std::optional<Earlier> earlier;
  const auto bounds = bounds_of(options, earlier);
  auto scenario = bounds ? open_scenario(options.path, options.sets, registry) : std::nullopt;
  if (scenario && options.as_expected && !says_what_it_expects(options.path, *scenario)) scenario.reset();
  if (scenario && !options.out.empty() && !make_folder(options.out)) scenario.reset();
  if (scenario && !all_writable({options.junit})) scenario.reset();
  if (scenario && earlier && !has_claim(*scenario, earlier->claim) && !may_have_claim(*scenario, registry, earlier->claim)) {
    complain(fmt::format("--after {}: {} has no claim {}", options.after, options.path, earlier->claim));
    scenario.reset();
  }
  return scenario ? lead(*scenario, options, *bounds, earlier, baseline, ranks, prelude) : Exit::usage;
}

}  // namespace sim::cli
