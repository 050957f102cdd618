// Finds out which published ports answer HTTP, and how. These runs check no claim and are thrown away, so a server of another
// protocol is never blamed for what it does with a request.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/scenario/json.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/report/running.hpp"
#include "tools/programs/compose/defaults.hpp"
#include "tools/programs/compose/traffic.hpp"

namespace sim::servers::compose {

namespace {

constexpr Duration kBaselinePeriod = 20_s;
constexpr Duration kMaxProbedQuiet = 60_s;

/// What a request gets without faults, once the services have had their time to start.
struct Baseline {
  std::set<int> statuses{};
  std::string error{};       ///< what came in place of an answer, the last time
  bool speaks_http = false;  ///< at any time of the run
  bool has_timed_out = false;
  Time answered_at{};

  bool is_reliable() const { return !statuses.empty() && error.empty(); }
};
/// By the input of the operation: "web:8000/".
using Baselines = std::map<std::string, Baseline>;

std::string url_of(const PlannedRequest& planned) { return planned.system + planned.request.target(); }

Baselines baselines_in(const Run& run) {
  Baselines baselines;
  std::map<std::uint64_t, std::string> urls;  // by process
  const CowLog<Observation>& seen = run.world().observations();
  for (std::uint64_t i = seen.first(); i <= seen.last(); ++i) {
    const auto* called = seen.at(i).what.as<check::Called>();
    if (called != nullptr && called->function == "GET") urls[called->process] = tree::text(*parse_json(called->input), "");
    const auto* answered = seen.at(i).what.as<check::Answered>();
    if (answered == nullptr || !urls.contains(answered->process)) continue;
    Baseline& baseline = baselines[urls.at(answered->process)];
    const Value output = *parse_json(answered->output);
    const std::int64_t* status = output.integer();
    if (status != nullptr) baseline.speaks_http = true;
    if (answered->outcome == check::Outcome::info) baseline.has_timed_out = true;
    // An early answer counts only if no other follows.
    if (baseline.answered_at + kBaselinePeriod < run.scenario().duration) {
      baseline.statuses.clear();
      baseline.error.clear();
    }
    baseline.answered_at = seen.at(i).at;
    if (status != nullptr) baseline.statuses.insert(static_cast<int>(*status));
    if (status == nullptr) baseline.error = tree::text(output, "");
  }
  return baselines;
}

std::optional<Baselines> probe(Value document, const cli::TestOptions& options, std::uint64_t seed, const Registry& registry) {
  // The user's test could cause faults, so it never starts.
  for (Value& system : tree::list_at(document, "systems")) {
    if (tree::text(system, "name") == manifests::compose::group_name(options.exit_code_from))
      tree::put(system, "config/start_at", to_text(manifests::compose::kLongestRun));
  }
  std::vector<std::string> sets = options.sweep.sets;
  // These are meant for the final scenario, which may have other clients.
  std::erase_if(sets, [](const std::string& set) { return set.starts_with("clients.") || set.starts_with("promises."); });
  if (tree::has(document, "nemesis")) sets.emplace_back("nemesis.until=0s");
  if (!cli::make_folder(options.sweep.out)) return std::nullopt;  // paths may be relative to it
  auto scenario = cli::open_scenario(options.sweep.out + "/scenario.json", document.to_json(), sets, registry);
  if (!scenario) return std::nullopt;
  // The baseline is taken just before the end, which need not wait for a test that never starts.
  scenario->ends_when_decided = false;
  scenario->duration = std::min(scenario->duration, scenario->faults_stop + kMaxProbedQuiet);
  Run run(*scenario, seed, {.claims = false, .history = false});
  cli::finish(run);
  return baselines_in(run);
}

/// Removes the probes for which `why` gives a reason. Returns their number.
template <class Why>
std::size_t drop_probes(Traffic& traffic, const Why& why) {
  return std::erase_if(traffic.requests, [&](const PlannedRequest& planned) {
    const std::string reason = planned.is_named ? "" : why(url_of(planned));
    if (!reason.empty()) traffic.leave_out(fmt::format("{}:{}", planned.system, planned.request.port), reason);
    return !reason.empty();
  });
}

std::string why_unreliable(const Baseline& baseline) {
  if (baseline.is_reliable()) return {};
  return baseline.error.empty() ? "it was not ready without faults" : "without faults, GET / gets " + baseline.error;
}

void accept_usual_statuses(Traffic& traffic, const Baselines& baselines) {
  for (PlannedRequest& planned : traffic.requests) {
    if (planned.is_named) continue;
    for (const int status : baselines.at(url_of(planned)).statuses) {
      if (!planned.request.accepts(status)) planned.request.statuses.push_back(std::to_string(status));
      if (status < 500) continue;
      traffic.not_checked.push_back(
          fmt::format("status {} of {}: it also comes without faults, so it counts as a success. Name a request (--request)",
                      status, url_of(planned)));
    }
  }
}

}  // namespace

std::optional<Value> with_named_traffic(const Value& scenario, Traffic traffic, const std::string& why) {
  if (drop_probes(traffic, [&](const std::string&) { return why; }) == 0) return std::nullopt;
  return with_traffic(scenario, traffic);
}

std::optional<Value> with_probed_traffic(const Value& scenario, Traffic traffic, const cli::TestOptions& options,
                                         std::uint64_t seed, const Registry& registry) {
  if (!defaults_of(options).probes_ports)
    drop_probes(traffic, [&](const std::string&) { return "--defaults " + options.defaults + " probes no port"; });
  if (options.dry_run) drop_probes(traffic, [](const std::string&) { return "--dry-run probes no port"; });
  if (std::ranges::all_of(traffic.requests, &PlannedRequest::is_named)) return with_traffic(scenario, traffic);
  std::optional<Baselines> baselines = probe(with_traffic(scenario, traffic), options, seed, registry);
  if (!baselines) return std::nullopt;
  // A silent port may only wait for a server that another probe has harmed, so it is tried alone.
  const auto is_foreign = [&](const PlannedRequest& planned) {
    return !planned.is_named && !(*baselines)[url_of(planned)].speaks_http;
  };
  for (const PlannedRequest& planned : traffic.requests) {
    Baseline& baseline = (*baselines)[url_of(planned)];
    if (!is_foreign(planned) || !baseline.has_timed_out || std::ranges::count_if(traffic.requests, is_foreign) == 1) continue;
    std::optional<Baselines> alone = probe(with_traffic(scenario, {.requests = {planned}}), options, seed, registry);
    if (!alone) return std::nullopt;
    baseline = (*alone)[url_of(planned)];
  }
  const auto trouble = [&](const std::string& url) { return why_unreliable((*baselines)[url]); };
  const std::size_t foreign =
      drop_probes(traffic, [&](const std::string& url) { return (*baselines)[url].speaks_http ? "" : trouble(url); });
  // The probe may have harmed a server of another protocol, and with it those that need that server.
  const auto may_be_harmed = [&](const PlannedRequest& planned) {
    const Baseline& baseline = (*baselines)[url_of(planned)];
    return !planned.is_named && (!baseline.is_reliable() || *baseline.statuses.rbegin() >= 500);
  };
  if (foreign > 0 && std::ranges::any_of(traffic.requests, may_be_harmed))
    baselines = probe(with_traffic(scenario, traffic), options, seed, registry);
  if (!baselines) return std::nullopt;
  drop_probes(traffic, trouble);
  accept_usual_statuses(traffic, *baselines);
  return with_traffic(scenario, traffic);
}

}  // namespace sim::servers::compose
