#include "tools/manifests/compose_trials.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::manifests::compose {

namespace {

constexpr Duration kPowerCut = 10_s;
/// Time for the longest restart delay, twice.
constexpr Duration kRecovery = 120_s;

std::string path_of_protocol(const Value& scenario, std::string_view protocol) {
  const Value::List& systems = tree::items(scenario, "systems");
  for (std::size_t i = 0; i < systems.size(); ++i) {
    if (tree::text(systems[i], "protocol") == protocol) return "systems/" + std::to_string(i);
  }
  return {};
}

bool states_need(const Value& service, const std::string& name) {
  const Value::List& needs = tree::items(service, "stand_in/needs");
  return std::count(needs.begin(), needs.end(), Value(name)) > 0;
}

bool relies_on(const Value& service, const std::string& name) {
  const Value::List& all = tree::items(service, "depends_on");
  return states_need(service, name) ||
         std::any_of(all.begin(), all.end(), [&](const Value& on) { return tree::text(on, "service") == name; });
}

/// Lets a stand-in whose needs are not stated need the servers that it depends on, as far as `counts` picks them.
template <class Counts>
bool assume_needs(Value& service, const Value::List& all, Counts counts) {
  if (tree::has(service, "protocol") || tree::has(service, "stand_in/needs")) return false;
  Value::List needs;
  for (const Value& on : tree::items(service, "depends_on")) {
    const auto is_it = [&](const Value& it) { return tree::at(it, "name") == tree::at(on, "service"); };
    const auto other = std::find_if(all.begin(), all.end(), is_it);
    const bool answers = other != all.end() && !is_job(*other) && tree::integer(*other, "replicas", 1) > 0;
    if (answers && tree::flag(on, "required", true) && counts(on)) needs.push_back(tree::at(on, "service"));
  }
  if (needs.empty()) return false;
  tree::put(service, "stand_in/needs", std::move(needs));
  return true;
}

/// Gives the stand-ins the behaviour that the trial assumes.
void assume_for(std::string_view trial, const std::string& target, Value::List& services) {
  const auto is_target = [&](const Value& on) { return tree::text(on, "service") == target; };
  // A service that does not await its dependency would fail before these trials begin. dependency-late shows that.
  const auto is_awaited = [](const Value& on) { return tree::text(on, "condition") == "healthy"; };
  for (Value& service : services) {
    if (trial == "host-restart") assume_needs(service, services, is_awaited);
    if (trial == "dependency-late") assume_needs(service, services, is_target);
    if (trial == "dependency-late" && tree::text(service, "name") == target)
      tree::put(service, "stand_in/startup", to_text(time_at(service, "stand_in/startup", 1_s) + kLateBy));
    if (trial != "dependency-crash") continue;
    assume_needs(service, services, [&](const Value& on) { return is_target(on) && is_awaited(on); });
    if (states_need(service, target) && !tree::has(service, "stand_in/reconnects"))
      tree::put(service, "stand_in/reconnects", false);
  }
}

std::string wrong_variant(const Value::List& services, const std::string& trial, const std::string& target) {
  const std::vector<std::string> trials(kTrials.begin(), kTrials.end());
  if (std::count(trials.begin(), trials.end(), trial) == 0) return "unknown trial, " + expected_one_of(trial, trials);
  if (trial == "start" || trial == "host-restart") return target.empty() ? "" : "the trial " + trial + " names no service";
  if (target.empty()) return "the trial needs a service, as in " + trial + ":db";
  std::vector<std::string> names;
  names.reserve(services.size());
  for (const Value& service : services) names.push_back(tree::text(service, "name"));
  return std::count(names.begin(), names.end(), target) > 0 ? "" : "there is no such service, " + expected_one_of(target, names);
}

}  // namespace

std::string host_path(const Value& scenario) { return path_of_protocol(scenario, "container"); }

bool is_deployed(const Value& scenario, const Value& service) {
  const Value::List& active = tree::items(scenario, host_path(scenario) + "/config/profiles");
  const Value::List& own = tree::items(service, "profiles");
  const auto enables = [&](const Value& it) { return it == Value("*") || std::count(own.begin(), own.end(), it) > 0; };
  return tree::integer(service, "replicas", 1) > 0 && (own.empty() || std::any_of(active.begin(), active.end(), enables));
}

bool is_job(const Value& service) {
  const bool ends = time_at(service, "stand_in/lifetime", {}) > Duration{} || time_at(service, "stand_in/work", {}) > Duration{};
  return ends && !tree::flag(service, "server");
}

std::vector<std::string> variants_of(const Value& scenario, std::string_view trial) {
  if (trial == "start" || trial == "host-restart") return {std::string(trial)};
  std::vector<const Value*> deployed;
  for (const Value& service : tree::items(scenario, host_path(scenario) + "/config/services")) {
    if (is_deployed(scenario, service)) deployed.push_back(&service);
  }
  std::vector<std::string> out;
  for (const Value* service : deployed) {
    const std::string name = tree::text(*service, "name");
    const bool needed = std::any_of(deployed.begin(), deployed.end(), [&](const Value* it) { return relies_on(*it, name); });
    if (!is_job(*service) && (trial == "restart" || needed)) out.push_back(std::string(trial) + ":" + name);
  }
  return out;
}

Result<Value> with_trial(Value scenario, const std::string& variant) {
  const std::size_t colon = variant.find(':');
  const std::string trial = variant.substr(0, colon);
  const std::string target = colon == std::string::npos ? "" : variant.substr(colon + 1);
  const std::string host = host_path(scenario);
  Value::List services = tree::items(scenario, host + "/config/services");
  if (const std::string what = wrong_variant(services, trial, target); !what.empty()) return Error{"", what};
  assume_for(trial, target, services);
  const std::string registry = path_of_protocol(scenario, "container-registry");
  Duration settled = run_length(schedule_of(services, tree::items(scenario, registry + "/config/images")).settles);
  // Only the user's own duration goes beyond the longest default run.
  if (settled > kLongestRun) settled = std::clamp(time_at(scenario, "duration", {}), settled, kLongestRun * 100);
  Duration grace{};
  for (const Value& service : services) {
    if (tree::text(service, "name") == target) grace = std::min(time_at(service, "stop_grace_period", 10_s), kLongestRun);
  }

  for (const char* field : {"faults", "nemesis", "quiet", "checks", "requires", "expect"}) tree::erase(scenario, field);
  tree::erase(scenario, host + "/config/commands");
  tree::put(scenario, host + "/config/services", std::move(services));
  tree::put(scenario, host + "/config/must_stay_up", true);
  tree::put(scenario, "within/container.services-come-up", "5s");
  const bool only_starts = trial == "start" || trial == "dependency-late";
  tree::put(scenario, "duration", to_text(only_starts ? settled : settled * 2 + grace + kRecovery));
  if (trial == "host-restart") {
    const std::string system = tree::text(scenario, host + "/name", "container");
    tree::append(scenario, "faults", Value::Map{{"at", to_text(settled)}, {"for", to_text(kPowerCut)}, {"crash", system}});
  } else if (!only_starts) {
    const std::string verb = trial == "restart" ? "restart " : "crash ";
    tree::append(scenario, host + "/config/commands", Value::Map{{"at", to_text(settled)}, {"run", verb + target}});
  }
  return scenario;
}

}  // namespace sim::manifests::compose
