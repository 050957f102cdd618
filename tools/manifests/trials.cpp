#include "tools/manifests/trials.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/words.hpp"
#include "tools/manifests/draft.hpp"
#include "tools/manifests/pace.hpp"

namespace sim::manifests {

namespace {

constexpr std::int64_t kLead = 5;            // seconds of load before anything happens
constexpr std::int64_t kLossSeconds = 380;   // 50 s until the node is unreachable, and 300 s until its pods are evicted
constexpr std::int64_t kShortestBurst = 35;  // three probes at the default period
constexpr std::int64_t kOutageSeconds = 90;  // longer than a node may be silent

std::string in_seconds(std::int64_t n) { return fmt::format("{}s", n); }

std::string name_of_system(const Value& system) { return tree::text(system, "name", tree::text(system, "protocol")); }

std::vector<std::string> machines_in(const Value& scenario) {
  std::vector<std::string> out;
  for (const Value& system : tree::items(scenario, "systems")) {
    if (tree::text(system, "protocol") != "kubelet") continue;
    for (const Value& node : tree::items(system, "nodes")) out.push_back(tree::text(node, ""));
    for (std::int64_t i = 1; i <= std::min<std::int64_t>(tree::integer(system, "nodes"), 100'000); ++i)
      out.push_back(fmt::format("{}-{}", name_of_system(system), i));
  }
  return out;
}

class Trial {
 public:
  explicit Trial(Value scenario)
      : scenario_(std::move(scenario)),
        config_(control_path(scenario_) + "/config"),
        app_(keep_independent(tree::list_at(scenario_, config_ + "/objects"))),
        machines_(static_cast<std::int64_t>(machines_in(scenario_).size())),
        pace_(app_, tree::items(scenario_, config_ + "/images"), machines_),
        begin_(pace_.start + kLead) {
    tree::erase(scenario_, config_ + "/actions");
    for (const char* field : {"faults", "nemesis", "expect", "requires", "within"}) tree::erase(scenario_, field);
    tree::put(scenario_, "quiet", "0s");
  }

  Value make(std::string_view trial, const std::string& target) && {
    if (trial == "start") last("The workloads start, and get load.", 15, 0);
    if (trial == "roll-out") roll_out();
    if (trial == "bad-version") bad_version();
    if (trial == "drain") drain();
    if (trial.ends_with("-loss")) lose(target);
    if (trial == "burst") burst();
    if (trial == "control-outage") {
      crash(control(), kOutageSeconds);
      if (tree::flag(scenario_, config_ + "/mesh")) crash("mesh-control", kOutageSeconds);
      last(fmt::format("The control plane is down for {}s.", kOutageSeconds), kOutageSeconds + 30, 15);
    }
    const std::int64_t phase = trial == "roll-out" ? pace_.roll_out : trial == "drain" ? pace_.drain : 0;
    const Value::List& left_out = tree::items(scenario_, "not_simulated");
    const bool told = std::find(left_out.begin(), left_out.end(), Value(Pace::kCut)) != left_out.end();
    if (std::max(phase, pace_.start) == Pace::kLongestPhase && !told) tree::append(scenario_, "not_simulated", Value(Pace::kCut));
    return std::move(scenario_);
  }

 private:
  std::string control() const { return name_of_system(tree::at(scenario_, control_path(scenario_))); }

  void act(Value::Map action) {
    action.insert(action.begin(), {"at", in_seconds(begin_)});
    tree::append(scenario_, config_ + "/actions", std::move(action));
  }

  void crash(const std::string& target, std::int64_t seconds) {
    tree::append(scenario_, "faults", Value::Map{{"at", in_seconds(begin_)}, {"for", in_seconds(seconds)}, {"crash", target}});
  }

  /// From the beginning of the trouble, there are so many seconds with load, and then so many without.
  void last(const std::string& description, std::int64_t loaded, std::int64_t idle) {
    tree::put(scenario_, "description", fmt::format("Trial, at {}s: {}", begin_, description));
    tree::put(scenario_, "duration", in_seconds(begin_ + loaded + idle));
    for (Value& system : tree::list_at(scenario_, "systems")) {
      if (tree::text(system, "protocol") != "kubernetes-load") continue;
      tree::put(system, "config/from", in_seconds(pace_.start));
      tree::put(system, "config/until", in_seconds(begin_ + loaded));
    }
  }

  void roll_out() {
    act({{"restart", "all"}});
    last("every workload is rolled out anew.", pace_.roll_out, 5);
  }

  void bad_version() {
    tree::append(scenario_, config_ + "/images", Value::Map{{"image", "*:never-ready"}, {"ready", false}});
    act({{"set", "all"}, {"image", ":never-ready"}});
    last("every workload gets a version that never becomes ready.", std::min<std::int64_t>(pace_.roll_out, 60), 5);
  }

  void drain() {
    act({{"drain", "all"}, {"for", "5s"}});
    last("each machine is drained in turn, and is back 5s after it is empty.", machines_ * (pace_.drain + 5), pace_.start);
  }

  void lose(const std::string& target) {
    crash(target, kLossSeconds);
    last(fmt::format("{} is lost for {}s. The load lasts for the first 60s of them.", target, kLossSeconds), 60,
         kLossSeconds - 60 + pace_.start + 30);
  }

  bool has_figures(const Workload& workload) const {
    const Value::List& images = tree::items(scenario_, config_ + "/images");
    return std::any_of(images.begin(), images.end(), [&](const Value& rule) {
      const bool states = tree::has(rule, "cost") || (tree::has(rule, "workers") && !tree::has(rule, "calls")) ||
                          tree::has(rule, "queue") || tree::has(rule, "settings");
      return states && rule != assumed_image() && applies(rule, workload);
    });
  }

  /// Nobody knows what an unknown image can take. So it is given a small capacity, and three times as much load.
  void overload(const Service& service, Value::List& loads) {
    // A full queue sheds requests, and not probes: these fail only by their timeout.
    const Value request = Value::Map{{"name", "request"}, {"priority", std::int64_t{1}}};
    const Value settings = Value::Map{{"shedding", "priority"}, {"endpoints", Value::List{request}}};
    std::int64_t pods = 0;
    for (const std::size_t place : service.workloads) {
      const Workload& it = app_.workloads[place];
      const Value& server = tree::items(it.pod, "spec/containers")[it.server()];
      const std::int64_t limit = admission::milli(tree::at(server, "resources/limits/cpu")).value_or(0);
      const Duration cost{100'000 * (limit == 0 ? 1'000 : std::min<std::int64_t>(limit, 1'000))};
      tree::append(scenario_, config_ + "/images",
                   Value::Map{{"workload", it.key},
                              {"cost", to_text(cost)},
                              {"workers", std::int64_t{1}},
                              {"queue", std::int64_t{30}},
                              {"calls", Value::List()},
                              {"settings", settings}});
      pods += it.kind == "DaemonSet" ? machines_ : it.replicas;
    }
    loads.push_back(load_system(control(), service.key, 3 * static_cast<double>(pods), pace_.start));
  }

  /// Long enough for the readiness probes to notice.
  std::int64_t burst_seconds(const Service* service) const {
    std::int64_t out = kShortestBurst;
    for (const std::size_t place : service == nullptr ? std::vector<std::size_t>() : service->workloads) {
      const Workload& it = app_.workloads[place];
      const Value& probe = tree::at(tree::items(it.pod, "spec/containers")[it.server()], "readinessProbe");
      const std::int64_t window = tree::integer(probe, "periodSeconds") * tree::integer(probe, "failureThreshold");
      if (tree::has(probe, "httpGet") || tree::has(probe, "grpc")) out = std::max(out, std::min<std::int64_t>(window + 5, 180));
    }
    return out;
  }

  void burst() {
    std::int64_t longest = kShortestBurst;
    Value::List loads;
    std::vector<const Service*> unknown;
    for (const Service* service : front_services(app_, tree::items(scenario_, config_ + "/images"))) {
      const auto known = [&](std::size_t place) { return has_figures(app_.workloads[place]); };
      if (std::none_of(service->workloads.begin(), service->workloads.end(), known)) unknown.push_back(service);
    }
    for (const Service* service : unknown) overload(*service, loads);
    Value::List& systems = tree::list_at(scenario_, "systems");
    for (Value& load : loads) {
      const auto same = [&](const Value& it) {
        return app_.service(tree::text(it, "config/service")) == app_.service(tree::text(load, "config/service"));
      };
      const auto own = std::find_if(systems.begin(), systems.end(), same);
      if (own == systems.end()) {
        systems.push_back(std::move(load));
      } else {
        tree::put(*own, "config/interval", tree::at(load, "config/interval"));
      }
    }
    for (Value& system : systems) {
      if (tree::text(system, "protocol") != "kubernetes-load") continue;
      const std::int64_t seconds = burst_seconds(app_.service(tree::text(system, "config/service")));
      longest = std::max(longest, seconds);
      tree::put(system, "config/rate",
                Value::Map{{in_seconds(begin_), std::int64_t{10}}, {in_seconds(begin_ + seconds), std::int64_t{1}}});
    }
    if (!unknown.empty()) tree::append(scenario_, "remarks", std::string(kBurstAssumption));
    last(fmt::format("ten times the load comes for up to {}s.", longest), longest + 10, pace_.start + 60);
  }

  Value scenario_;
  std::string config_;
  App app_;
  std::int64_t machines_;
  Pace pace_;
  std::int64_t begin_;
};

}  // namespace

std::string control_path(const Value& scenario) {
  const Value::List& systems = tree::items(scenario, "systems");
  const auto found =
      std::find_if(systems.begin(), systems.end(), [](const Value& it) { return tree::text(it, "protocol") == "kubernetes"; });
  return found == systems.end() ? "" : fmt::format("systems/{}", found - systems.begin());
}

std::vector<std::string> variants_of(const Value& scenario, std::string_view trial) {
  if (!trial.ends_with("-loss")) return {std::string(trial)};
  std::vector<std::string> out;
  if (trial == "machine-loss") out = machines_in(scenario);
  for (const auto& zone : trial == "zone-loss" ? tree::members(scenario, "zones") : Value::Map()) out.push_back(zone.first);
  for (std::string& target : out) target = fmt::format("{}:{}", trial, target);
  if (out.size() == 1) out.clear();  // nothing would be left
  return out;
}

Result<Value> with_trial(Value scenario, const std::string& variant) {
  if (control_path(scenario).empty())
    return Error{"",
                 "a trial needs Kubernetes manifests (Istio's may be among them), or a system of the protocol kubernetes. "
                 "Compose and Knative files have no trials: use run or sweep for them"};
  for (const Value& object : tree::items(scenario, control_path(scenario) + "/config/objects")) {
    if (!admission::admit(object).errors.empty()) return scenario;  // its loader reports them
  }
  const std::string trial = variant.substr(0, variant.find(':'));
  if (std::find(kTrials.begin(), kTrials.end(), trial) == kTrials.end())
    return Error{"",
                 "found \"" + trial + "\", " + expected_one_of(trial, std::vector<std::string>(kTrials.begin(), kTrials.end()))};
  const std::vector<std::string> variants = variants_of(scenario, trial);
  if (variants.empty()) return Error{"", trial + " needs more than one machine or zone"};
  if (variant != trial && std::find(variants.begin(), variants.end(), variant) == variants.end())
    return Error{"", "found \"" + variant + "\", " + expected_one_of(variant, variants)};
  const std::string& chosen = variant == trial ? variants.front() : variant;
  return Trial(std::move(scenario)).make(trial, chosen.substr(chosen.find(':') + 1));
}

}  // namespace sim::manifests
