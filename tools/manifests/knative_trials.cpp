#include "tools/manifests/knative_trials.hpp"

#include <algorithm>
#include <charconv>
#include <sstream>

#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"

namespace sim::manifests::knative {

namespace {

constexpr Duration kPeakLasts = 30_s;
/// Longer than the usual stable window, so that the pods of initial-scale are gone.
constexpr Duration kWarmUp = 90_s;
/// A longer time in the settings counts as this.
constexpr Duration kLongestSetting = 3'600_s * 6;

Function function_in(const std::string& line, const Value& config) {
  std::istringstream words(line);
  Function out;
  words >> out.name;
  Value own;
  for (std::string word; words >> word;) tree::slot(own, word.substr(0, word.find('='))) = word.substr(word.find('=') + 1);
  const auto text = [&](const char* key) {
    const Value& value = tree::at(tree::has(own, key) ? own : config, key);
    return value.is_nil() ? "" : tree::text(value, "", value.to_json());
  };
  const auto count = [&](const char* key, std::int64_t n) {
    const std::string digits = text(key);
    std::from_chars(digits.data(), digits.data() + digits.size(), n);  // the protocol refuses what is no number
    return n;
  };
  const auto time = [&](const char* key, Duration otherwise) {
    const auto given = parse_duration(text(key));
    return given ? std::min(*given, kLongestSetting) : otherwise;
  };
  out.route = text("route").empty() ? out.name : text("route");
  out.percent = count("percent", 100);
  out.concurrency = count("container_concurrency", 0);
  out.min_scale = count("min_scale", 0);
  out.max_scale = count("max_scale", 0);
  out.initial_scale = count("initial_scale", 1);
  out.scales_to_zero = out.min_scale == 0 && text("enable_scale_to_zero") != "false";
  out.init = time("init", 300_ms);
  out.start = time("cold_start", 200_ms) + out.init;
  out.takes = time("duration", 100_ms);
  out.timeout = time("timeout", {}) > Duration{} ? time("timeout", {}) : 300_s;
  out.idles = time("stable_window", 60_s) + time("scale_down_delay", {}) + time("scale_to_zero_grace_period", 30_s) +
              time("scale_to_zero_pod_retention_period", {});
  return out;
}

/// All nodes of the system but the first, which is the front end.
std::vector<std::string> workers_of(const Value& scenario) {
  constexpr std::int64_t kMostLost = 12;
  const Value& system = tree::at(scenario, serving_path(scenario));
  const bool alone = tree::items(scenario, "systems").size() == 1;
  const std::string prefix = alone ? "n" : tree::text(system, "name", "serverless") + "-";
  std::vector<std::string> out;
  for (std::int64_t n = 2; n <= std::min(tree::integer(system, "nodes"), kMostLost + 1); ++n)
    out.push_back(prefix + std::to_string(n));
  const Value::List& names = tree::items(system, "nodes");
  for (std::size_t i = 1; i < names.size(); ++i) out.push_back(tree::text(names[i], ""));
  return out;
}

struct Load {
  Duration from{};
  Duration peak{};  ///< when it begins; 0: never
  Duration until{};
};

Load load_of(std::string_view trial, const std::vector<Function>& functions) {
  Duration start{};
  Duration idles{};
  for (const Function& it : functions) {
    start = std::max(start, it.start + 1_s);
    idles = std::max(idles, it.idles);
  }
  const Duration asleep = start + idles + 30_s;
  if (trial == "cold-start") return {.from = asleep, .until = asleep + start + 10_s};
  // A route turns to a new revision, all at once, when the pods of its initial-scale are ready.
  if (trial == "new-revision") return {.from = start, .peak = start, .until = start + kPeakLasts};
  if (trial == "burst") return {.from = start, .peak = start + kWarmUp, .until = start + kWarmUp + kPeakLasts};
  return {.from = start, .until = start * 2 + kWarmUp + 20_s};
}

}  // namespace

std::string serving_path(const Value& scenario) {
  const Value::List& systems = tree::items(scenario, "systems");
  for (std::size_t i = 0; i < systems.size(); ++i) {
    const bool fits = tree::text(systems[i], "protocol") == "serverless" && tree::text(systems[i], "config/platform") == "knative";
    if (fits && !tree::items(systems[i], "config/functions").empty()) return "systems/" + std::to_string(i);
  }
  return {};
}

std::vector<Function> functions_of(const Value& scenario) {
  const Value& config = tree::at(scenario, serving_path(scenario) + "/config");
  std::vector<Function> out;
  for (const Value& line : tree::items(config, "functions")) out.push_back(function_in(tree::text(line, ""), config));
  return out;
}

std::vector<std::string> routes_of(const std::vector<Function>& functions) {
  std::vector<std::string> out;
  for (const Function& it : functions) {
    if (std::count(out.begin(), out.end(), it.route) == 0) out.push_back(it.route);
  }
  return out;
}

std::vector<std::string> variants_of(const Value& scenario, std::string_view trial) {
  const std::vector<Function> functions = functions_of(scenario);
  const auto sleeps = [](const Function& it) { return it.scales_to_zero && it.percent > 0; };
  if (trial == "cold-start" && std::none_of(functions.begin(), functions.end(), sleeps)) return {};
  if (trial != "instance-loss") return {std::string(trial)};
  std::vector<std::string> out = workers_of(scenario);
  if (out.size() < 2) return {};  // a pod would have nowhere to go
  for (std::string& worker : out) worker.insert(0, "instance-loss:");
  return out;
}

Result<Value> with_trial(Value scenario, const std::string& variant) {
  std::vector<std::string> known{"cold-start", "burst", "new-revision"};
  for (const std::string& worker : workers_of(scenario)) known.push_back("instance-loss:" + worker);
  if (std::count(known.begin(), known.end(), variant) == 0) return Error{"", "unknown trial, " + expected_one_of(variant, known)};
  const std::string trial = variant.substr(0, variant.find(':'));
  const std::vector<Function> functions = functions_of(scenario);
  const auto routes = static_cast<std::int64_t>(routes_of(functions).size());
  const Load load = load_of(trial, functions);
  Duration longest{};
  for (const Function& it : functions) longest = std::max(longest, it.takes);

  Value clients = Value::Map{{"target", tree::text(scenario, serving_path(scenario) + "/name", "serverless")},
                             {"keys", routes},
                             {"interval", to_text(1_s / (kUsualRate * routes))},
                             {"from", to_text(load.from)},
                             {"until", to_text(load.until)},
                             {"in_flight", std::int64_t{100'000}},
                             {"give_up_after", to_text(kPatience + longest)}};
  if (load.peak > Duration{}) tree::put(clients, "rate", Value::Map{{to_text(load.peak), kPeakRate / kUsualRate}});
  for (const char* field : {"faults", "nemesis", "quiet", "checks", "requires", "expect"}) tree::erase(scenario, field);
  // A trial learns of an overshoot from the claim.
  const std::string overshoot_limit = serving_path(scenario) + "/config/overshoot_limit";
  if (tree::integer(scenario, overshoot_limit, -1) == 0) tree::erase(scenario, overshoot_limit);
  tree::put(scenario, "clients", Value::List{std::move(clients)});
  tree::put(scenario, "duration", to_text(load.until + kPatience + longest + 1_s));
  if (trial == "instance-loss") {
    const std::string worker = variant.substr(trial.size() + 1);
    tree::append(scenario, "faults", Value::Map{{"at", to_text(load.from + kWarmUp)}, {"for", "10s"}, {"kill", worker}});
  }
  Value::List& remarks = tree::list_at(scenario, "remarks");
  std::erase(remarks, Value(kDefaultLoad));
  return scenario;
}

}  // namespace sim::manifests::knative
