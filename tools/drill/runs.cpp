#include "tools/drill/runs.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/scenario/run.hpp"
#include "tools/drill/observation.hpp"
#include "tools/manifests/trials.hpp"
#include "tools/sweep/in_order.hpp"
#include "tools/sweep/letters.hpp"

namespace sim::drill {

namespace {

/// Of a large cluster, only so many nodes are lost. The loss of each zone covers the others.
constexpr std::size_t kMostVariants = 12;
/// A run has settled when it looks so three times in a row: for longer than a drain waits between two attempts.
constexpr Duration kSettlePeriod{5'000'000'000};
constexpr int kSettledLooks = 3;

std::vector<std::string> sampled(const std::vector<std::string>& all) {
  std::vector<std::string> out(std::min(all.size(), kMostVariants));
  for (std::size_t i = 0; i < out.size(); ++i) out[i] = all[i * all.size() / out.size()];
  return out;
}

/// The measures write an enum by its name.
template <class E>
E enumerator_named(const std::string& name) {
  const std::vector<std::string> names = enum_names<E>();
  const auto found = std::find(names.begin(), names.end(), name);
  assert(found != names.end());
  return static_cast<E>(found - names.begin());
}

template <class E>
std::map<E, std::int64_t> counts_by_enumerator(const Value& row, std::string_view path) {
  std::map<E, std::int64_t> out;
  for (const auto& [name, count] : tree::members(row, path)) out[enumerator_named<E>(name)] = tree::integer(count, "");
  return out;
}

template <class E>
std::int64_t count_or_zero(const std::map<E, std::int64_t>& counts, E key) {
  const auto found = counts.find(key);
  return found == counts.end() ? 0 : found->second;
}

WorkloadOutcome read_workload_row(const Value& row) {
  WorkloadOutcome out;
  out.desired = tree::integer(row, "desired");
  out.ready = tree::integer(row, "ready");
  out.updated = tree::integer(row, "updated");
  out.terminating = tree::integer(row, "terminating");
  out.at_rest = tree::flag(row, "at_rest");
  for (const Value& name : tree::items(row, "obstacles"))
    out.obstacles.insert(enumerator_named<kubernetes::Obstacle>(tree::text(name, "")));
  out.message = tree::text(row, "pending/0", tree::text(row, "waiting/0"));
  out.job_failure = tree::text(row, "failure");
  out.rested = out.at_rest || tree::has(row, "rested_ms");
  out.least_ready = tree::integer(row, "least_ready");
  out.down_ms = tree::integer(row, "down_ms");
  for (const auto& [service, ms] : tree::members(row, "service_down_ms")) out.service_down_ms[service] = tree::integer(ms, "");
  for (const Value& it : tree::items(row, "short_of_pods")) out.short_ms[tree::integer(it, "serving")] = tree::integer(it, "ms");
  out.requests = tree::integer(row, "requests");
  out.failed = tree::integer(row, "failed");
  out.failures = counts_by_enumerator<kubernetes::Fate>(row, "failures");
  out.failures_in_outage = counts_by_enumerator<kubernetes::Fate>(row, "failures_in_outage");
  out.restarts = counts_by_enumerator<kubernetes::RestartCause>(row, "restarts");
  out.evictions_refused = tree::integer(row, "evictions_refused");
  return out;
}

Holdup read_holdup(const Value& entry) {
  Holdup out{.workload = tree::text(entry, "workload"),
             .awaited = tree::flag(entry, "awaited"),
             .blocks = tree::flag(entry, "blocks"),
             .budget = tree::text(entry, "budget"),
             .other = tree::text(entry, "other")};
  if (tree::has(entry, "refusal")) out.refusal = enumerator_named<kubernetes::RefusalCause>(tree::text(entry, "refusal"));
  return out;
}

void read_measure(std::string_view name, const Value& value, Outcome& out) {
  if (name.ends_with(".workloads")) {
    for (const auto& [key, row] : tree::members(value)) out.workloads[key] = read_workload_row(row);
  } else if (name.ends_with(".services")) {
    for (const auto& [host, row] : tree::members(value)) {
      if (tree::integer(row, "failed") > 0) out.failures_by_host[host] = counts_by_enumerator<kubernetes::Fate>(row, "failures");
    }
  } else if (name.ends_with(".drains")) {
    out.drained = tree::items(value, "unfinished").empty();
    for (const Value& entry : tree::items(value, "holdups")) out.holdups.push_back(read_holdup(entry));
  }
}

/// Whether all pods are in place, and no drain is under way but one that is blocked for ever.
bool has_settled(const Outcome& state) {
  const auto rests = [](const auto& it) { return it.second.at_rest && it.second.terminating == 0; };
  const auto is_final = [](const Holdup& it) {
    return it.awaited && it.blocks && it.refusal && *it.refusal != kubernetes::RefusalCause::lacks_pods;
  };
  const bool drain_is_over = state.drained || std::any_of(state.holdups.begin(), state.holdups.end(), is_final);
  return drain_is_over && std::all_of(state.workloads.begin(), state.workloads.end(), rests);
}

/// The time of the last action of a rollout or a drain. Nothing: the run has to go to its end, since something else may happen
/// late, or is judged by all of it.
std::optional<Time> last_disturbance(const Variant& variant) {
  const std::optional<manifests::Trial> trial = manifests::trial_named(variant.name);
  if (trial != manifests::Trial::rollout && trial != manifests::Trial::drain) return std::nullopt;
  if (runs_systems(variant.scenario) || tree::has(variant.scenario, "promises")) return std::nullopt;
  const Value& config = tree::at(variant.scenario, manifests::control_path(variant.scenario) + "/config");
  for (const Value& image : tree::items(config, "images")) {
    if (tree::has(image, "crash_after") || tree::has(image, "run_for")) return std::nullopt;
  }
  Time last{};
  for (const Value& action : tree::items(config, "actions")) {
    const auto at = parse_duration(tree::text(action, "at"));
    if (!at) return std::nullopt;
    last = std::max(last, Time{} + *at);
  }
  return last;
}

/// A trial lasts as long as its slowest course could take. What follows the end of the actual one is only more of the same load.
void run_until_settled(Run& run, Time disturbed) {
  Time next_look = disturbed + kSettlePeriod;
  int settled_looks = 0;
  while (settled_looks < kSettledLooks && run.step()) {
    if (run.world().now() < next_look) continue;
    next_look = run.world().now() + kSettlePeriod;
    Outcome state;
    for (const MeasureReport& measure : run.measures()) read_measure(measure.name, measure.value, state);
    settled_looks = has_settled(state) ? settled_looks + 1 : 0;
  }
}

/// Each thread loads its own scenario: the objects of a cluster are shared without locks.
Value observe(const Variant& variant, std::uint64_t seed, const Registry& registry) {
  const Value& document = variant.scenario;
  const Loaded loaded = load_scenario(document, registry);
  if (!loaded.scenario) return mistake_value(loaded.errors.front());
  const bool claims = runs_systems(document);
  Run run(*loaded.scenario, seed, {.claims = claims, .history = claims, .measures = true});
  if (const std::optional<Time> disturbed = last_disturbance(variant)) {
    run_until_settled(run, *disturbed);
  } else {
    run.finish();
  }
  Value::Map measures;
  for (MeasureReport& measure : run.measures()) measures.emplace_back(measure.name, std::move(measure.value));
  Value out = Value::Map{{"promises", claims_value(run.promises())}};
  tree::put(out, "measures", std::move(measures));
  if (!claims) return out;
  const Report report = run.report();
  const ClaimReport* broken = report.violation();
  if (broken == nullptr || broken->kind == "promise") return out;
  tree::put(out, "cut_short", true);
  // A failed Job has a finding of its own.
  if (!broken->name.ends_with(".jobs-succeed")) tree::put(out, "violation", broken->name + ": " + broken->message);
  return out;
}

Outcome read_observation(const RunOrder& order, const Value& observation) {
  Outcome out{.variant = order.variant->name,
              .seed = order.seed,
              .cut_short = tree::flag(observation, "cut_short"),
              .violation = tree::text(observation, "violation"),
              .promises = claims_at(observation, "promises")};
  for (const auto& [name, value] : tree::members(observation, "measures")) read_measure(name, value, out);
  return out;
}

/// Each variant is there once, however many seeds it has.
Value describe_orders(const std::vector<RunOrder>& orders) {
  Value out;
  std::map<const Variant*, std::size_t> places;
  for (const RunOrder& order : orders) {
    const auto [place, is_new] = places.try_emplace(order.variant, places.size());
    if (is_new) tree::append(out, "variants", Value::Map{{"name", order.variant->name}, {"scenario", order.variant->scenario}});
    tree::append(out, "runs", Value::Map{{"variant", cli::number_value(place->second)}, {"seed", cli::number_value(order.seed)}});
  }
  return out;
}

}  // namespace

std::int64_t WorkloadOutcome::outage_ms() const {
  if (service_down_ms.empty()) return down_ms;
  std::int64_t longest = 0;
  for (const auto& [service, ms] : service_down_ms) longest = std::max(longest, ms);
  return longest;
}

std::int64_t WorkloadOutcome::ms_below(std::int64_t pods) const {
  std::int64_t sum = 0;
  for (const auto& [serving, ms] : short_ms) {
    if (serving < pods) sum += ms;
  }
  return sum;
}

std::int64_t WorkloadOutcome::failed_for(kubernetes::Fate fate) const { return count_or_zero(failures, fate); }

std::int64_t WorkloadOutcome::failed_while_up(kubernetes::Fate fate) const {
  return failed_for(fate) - count_or_zero(failures_in_outage, fate);
}

std::int64_t WorkloadOutcome::restarts_for(kubernetes::RestartCause cause) const { return count_or_zero(restarts, cause); }

std::int64_t WorkloadOutcome::all_restarts() const {
  std::int64_t sum = 0;
  for (const auto& [cause, count] : restarts) sum += count;
  return sum;
}

const WorkloadOutcome& Outcome::of(const std::string& workload) const {
  static const WorkloadOutcome unknown;
  const auto found = workloads.find(workload);
  return found == workloads.end() ? unknown : found->second;
}

bool runs_systems(const Value& scenario) {
  const Value::List& images = tree::items(scenario, manifests::control_path(scenario) + "/config/images");
  return std::any_of(images.begin(), images.end(), [](const Value& it) { return tree::has(it, "protocol"); });
}

Result<std::vector<Variant>> variants_for(const Value& scenario, std::string_view trial, bool asked_for) {
  std::vector<Variant> out;
  for (const std::string& name : sampled(manifests::variants_of(scenario, trial, asked_for))) {
    auto document = manifests::with_trial(scenario, name);
    if (!document) return in_trial(name, document.error());
    out.push_back({name, *std::move(document)});
  }
  return out;
}

Result<std::vector<Outcome>> Runner::run(const std::vector<RunOrder>& orders) const {
  std::vector<Outcome> out;
  std::optional<Error> mistake;
  const auto run = [&](const cli::Ticket& ticket) {
    const RunOrder& order = orders[ticket.number];
    return observe(*order.variant, order.seed, registry);
  };
  const auto read = [&](std::uint64_t number, const Value& observation) {
    mistake = mistake_in(observation, orders[number].variant->name);
    if (mistake) return false;
    out.push_back(read_observation(orders[number], observation));
    if (progress) progress(out.size(), orders.size());
    return true;
  };
  cli::run_in_order({.task = {.run = run}, .describe = [&] { return describe_orders(orders); }}, orders.size(), jobs, ranks, read);
  if (mistake) return *mistake;
  return out;
}

cli::Task kubernetes_task(const Value& description, const Registry& registry) {
  return {.run = [&](const cli::Ticket& ticket) {
    const Value& order = tree::items(description, "runs").at(ticket.number);
    const Value& variant = tree::items(description, "variants").at(cli::number_at(order, "variant"));
    return observe({tree::text(variant, "name"), tree::at(variant, "scenario")}, cli::number_at(order, "seed"), registry);
  }};
}

}  // namespace sim::drill
