#include "tools/drill/causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <utility>

namespace sim::drill {

namespace {

using manifests::App;
using manifests::Workload;

constexpr std::string_view kRequiredTerms = "requiredDuringSchedulingIgnoredDuringExecution";

Value whole(std::int64_t n) { return n; }

/// Budgets also refuse evictions for a while, when all is well. The one that blocks refuses most.
bool blocks_drain(const Outcome& outcome, const std::string& workload) {
  std::int64_t most = 1;
  for (const auto& [name, row] : tree::members(outcome.workloads)) most = std::max(most, tree::integer(row, "evictions_refused"));
  return !outcome.drained && 2 * tree::integer(outcome.of(workload), "evictions_refused") > most;
}

class Examination {
 public:
  Examination(std::string_view trial, const App& app, const Workload& workload, const std::vector<Outcome>& outcomes)
      : trial_(trial),
        app_(app),
        it_(workload),
        outcomes_(outcomes),
        pod_(workload.pointer + "/spec"),
        server_(fmt::format("{}/containers/{}", pod_, workload.server())) {}

  std::vector<Cause> causes() && {
    if (trial_ != "bad-version" || it_.finishes()) restarts();
    if (trial_ == "burst") return std::move(found_);
    if (found_.empty()) standstill();
    if (!found_.empty() && trial_ == "start") return std::move(found_);
    if (!it_.services.empty()) outage();
    if (!trial_.ends_with("-loss")) failures();
    return std::move(found_);
  }

 private:
  const Value& at(const std::string& pointer) const { return tree::at(app_.objects[it_.object].object, pointer.substr(1)); }
  bool has(const std::string& pointer) const { return !at(pointer).is_nil(); }
  Cure set(std::string text, const std::string& pointer, Value value) const {
    return {std::move(text), {{it_.object, pointer, std::move(value)}}};
  }

  /// Adds the cause if the sum of these counters is above 0 in some run.
  void blame(std::initializer_list<std::string_view> counters, std::string_view unit, Cause cause) {
    std::int64_t worst = 0;
    for (std::size_t i = 0; i < outcomes_.size(); ++i) {
      std::int64_t sum = 0;
      for (const std::string_view counter : counters) sum += tree::integer(outcomes_[i].of(it_.key), counter);
      if (sum > worst) cause.run = i;
      worst = std::max(worst, sum);
    }
    if (worst == 0) return;
    cause.in_pods = unit == "restarts";
    const std::string_view counted = unit.substr(0, unit.size() - (worst == 1 ? 1 : 0));
    cause.detail = unit.starts_with("s ") ? fmt::format("{:.1f}{}", static_cast<double>(worst) / 1'000, unit)
                                          : fmt::format("{} {}", worst, counted);
    found_.push_back(std::move(cause));
  }

  /// The server's container if it has that field, otherwise the first one that has.
  std::string container_with(const std::string& field) const {
    for (std::size_t i = 0; !has(server_ + field) && i < tree::items(it_.pod, "spec/containers").size(); ++i) {
      if (std::string other = fmt::format("{}/containers/{}", pod_, i); has(other + field)) return other;
    }
    return server_;
  }

  // ---- restarts

  Cause impatient_liveness() const {
    const std::string container = container_with("/livenessProbe");
    const std::string probe = container + "/livenessProbe";
    if (trial_ == "start" && !has(container + "/startupProbe")) {
      Value startup = at(probe);
      tree::erase(startup, "terminationGracePeriodSeconds");
      tree::merge(startup, Value::Map{{"periodSeconds", whole(5)}, {"failureThreshold", whole(120)}});
      return {"The liveness probe kills the container before it has started.",
              it_.object,
              probe,
              {set("a startupProbe with periodSeconds: 5 and failureThreshold: 120", container + "/startupProbe", startup)}};
    }
    Cause out{"The liveness probe kills a container that is only busy, and its load goes to the others.", it_.object, probe};
    const auto window = [&](const std::string& of) {
      return tree::integer(at(of), "failureThreshold") * tree::integer(at(of), "periodSeconds");
    };
    const std::int64_t period = std::max<std::int64_t>(tree::integer(at(probe), "periodSeconds"), 1);
    const std::int64_t wanted = std::max<std::int64_t>(window(container + "/readinessProbe"), 30) + 30;
    const std::int64_t threshold = std::min<std::int64_t>((wanted + period - 1) / period, 1'000'000);
    if (has(container + "/readinessProbe") && threshold > tree::integer(at(probe), "failureThreshold"))
      out.cures.push_back(
          set(fmt::format("livenessProbe.failureThreshold: {}", threshold), probe + "/failureThreshold", threshold));
    out.cures.push_back(set("livenessProbe.timeoutSeconds: 10", probe + "/timeoutSeconds", whole(10)));
    return out;
  }

  void restarts() {
    blame({"restarts/liveness"}, "restarts", impatient_liveness());
    const std::string startup = container_with("/startupProbe") + "/startupProbe/failureThreshold";
    Cause slow{"The startup probe gives up before the container has started.", it_.object, startup};
    const std::string limit = container_with("/resources/limits/memory") + "/resources/limits/memory";
    Cause small{"The container is killed for its memory.", it_.object, limit};
    for (const std::int64_t factor : {4, 16}) {
      const std::int64_t threshold = std::min<std::int64_t>(factor * tree::integer(at(startup), ""), 1'000'000);
      slow.cures.push_back(set(fmt::format("startupProbe.failureThreshold: {}", threshold), startup, threshold));
      const std::string more =
          fmt::format("{}Mi", factor * std::max<std::int64_t>(manifests::admission::units(at(limit)).value_or(0) >> 20, 16));
      if (has(limit)) small.cures.push_back(set("resources.limits.memory: " + more, limit, more));
    }
    blame({"restarts/startup"}, "restarts", std::move(slow));
    blame({"restarts/oom"}, "restarts", std::move(small));
    if (!it_.finishes())
      blame({"restarts/exit"}, "restarts", {"The container exits again and again.", it_.object, server_ + "/image"});
  }

  // ---- what does not end

  Cure preferred_apart() const {
    const std::string field = pod_ + "/affinity/podAntiAffinity";
    Value::List terms = tree::items(at(field), "preferredDuringSchedulingIgnoredDuringExecution");
    for (const Value& term : tree::items(at(field), kRequiredTerms))
      terms.emplace_back(Value::Map{{"weight", whole(100)}, {"podAffinityTerm", term}});
    return set("podAntiAffinity preferred in place of required", field,
               Value::Map{{"preferredDuringSchedulingIgnoredDuringExecution", terms}});
  }

  Cure loose_spread() const {
    Value constraints = at(pod_ + "/topologySpreadConstraints");
    for (Value& it : tree::list_at(constraints)) {
      tree::put(it, "whenUnsatisfiable", "ScheduleAnyway");
      tree::erase(it, "minDomains");
    }
    return set("whenUnsatisfiable: ScheduleAnyway", pod_ + "/topologySpreadConstraints", constraints);
  }

  /// By the words of the scheduler.
  Cause unschedulable(const std::string& reason) const {
    const auto says = [&](std::string_view words) { return reason.find(words) < reason.find("preemption"); };
    const bool surges = trial_ == "roll-out" && it_.kind == "Deployment" && it_.unavailable(it_.replicas) == 0;
    Cause out{surges ? "The roll-out has no machine for its first pod, and no old pod may leave." : "A pod finds no machine.",
              it_.object, pod_};
    if (surges)
      out.cures.push_back(set("strategy.rollingUpdate.maxUnavailable: 1", "/spec/strategy/rollingUpdate/maxUnavailable", whole(1)));
    if (says("anti-affinity")) {
      out.pointer += "/affinity/podAntiAffinity/" + std::string(kRequiredTerms);
      out.cures.push_back(preferred_apart());
    } else if (says("topology spread")) {
      out.pointer += "/topologySpreadConstraints";
      out.cures.push_back(loose_spread());
    } else if (says("Insufficient")) {
      out.pointer = server_ + "/resources/requests";
    } else if (says("free ports")) {
      out.pointer = server_ + "/ports";
    } else if (says("affinity")) {
      out.pointer += has(pod_ + "/affinity") ? "/affinity" : "/nodeSelector";
    } else {
      out.pointer += says("taint") ? "/tolerations" : "/volumes";
    }
    return out;
  }

  Cause tight_budget(const std::vector<std::size_t>& budgets) const {
    const bool least = tree::has(app_.objects[budgets.front()].object, "spec/minAvailable");
    const std::string field = least ? "/spec/minAvailable" : "/spec/maxUnavailable";
    if (budgets.size() > 1) return {"Two budgets select the pod, so every eviction fails.", budgets.back(), "/spec/selector"};
    Cause out{"The budget allows no eviction, so the drain never ends.", budgets.front(), field};
    out.cures.push_back({least ? "maxUnavailable: 1 in place of minAvailable" : "maxUnavailable: 1 in the budget",
                         {{budgets.front(), "/spec/minAvailable", {}}, {budgets.front(), "/spec/maxUnavailable", whole(1)}}});
    return out;
  }

  void standstill() {
    const auto run = std::find_if(outcomes_.begin(), outcomes_.end(), [&](const Outcome& it) { return !has_ended(it, it_); });
    const bool held_back = tree::flag(it_.spec, "paused") || tree::text(it_.spec, "updateStrategy/type") == "OnDelete";
    if (run == outcomes_.end() || trial_ == "bad-version" || (trial_ == "roll-out" && held_back)) return;
    const Value& row = run->of(it_.key);
    const std::string reason = tree::text(row, "pending/0");
    const std::vector<std::size_t> budgets = app_.budgets_of(it_);
    const bool blocks = blocks_drain(*run, it_.key) && !budgets.empty();
    // A drain that another workload holds up leaves its machine cordoned.
    if (!blocks && !run->drained) return;
    Cause cause = blocks            ? tight_budget(budgets)
                  : !reason.empty() ? unschedulable(reason)
                                    : Cause{"Its pods do not become ready, or do not finish.", it_.object, server_ + "/image"};
    cause.run = static_cast<std::size_t>(run - outcomes_.begin());
    cause.detail =
        blocks ? fmt::format("{} evictions refused", tree::integer(row, "evictions_refused"))
               : fmt::format("{} of {} ready and {} updated{}{}", tree::integer(row, "ready"), tree::integer(row, "desired"),
                             tree::integer(row, "updated"), reason.empty() ? "" : "; ", reason.substr(0, reason.find(". ")));
    cause.in_pods = true;
    found_.push_back(std::move(cause));
  }

  // ---- time without service

  Cause too_few(std::string what) const {
    const std::int64_t more = 2 * it_.replicas;
    if (it_.autoscaler) {
      return {std::move(what),
              *it_.autoscaler,
              "/spec/minReplicas",
              {{fmt::format("minReplicas: {}", more),
                {{*it_.autoscaler, "/spec/minReplicas", more}, {*it_.autoscaler, "/spec/maxReplicas", std::max(more, it_.most)}}}}};
    }
    if (!tree::has(it_.spec, "replicas")) return {std::move(what), it_.object, "/kind"};
    return {std::move(what), it_.object, "/spec/replicas", {set(fmt::format("replicas: {}", more), "/spec/replicas", more)}};
  }

  Value own_selector() const { return Value::Map{{"matchLabels", tree::at(it_.pod, "metadata/labels")}}; }

  Cause unprotected() const {
    const std::vector<std::size_t> budgets = app_.budgets_of(it_);
    const std::string what = "A drain evicts its last ready pod.";
    if (!budgets.empty()) {
      Cause out = tight_budget({budgets.front()});
      out.what = what;
      return out;
    }
    const Value budget = Value::Map{{"apiVersion", "policy/v1"},
                                    {"kind", "PodDisruptionBudget"},
                                    {"metadata", Value::Map{{"name", it_.name}, {"namespace", it_.space}}},
                                    {"spec", Value::Map{{"maxUnavailable", whole(1)}, {"selector", own_selector()}}}};
    return {what + " No PodDisruptionBudget selects it.",
            it_.object,
            it_.pointer + "/metadata/labels",
            {{"a PodDisruptionBudget with maxUnavailable: 1", {{kNewObject, "", budget}}}}};
  }

  Cause huddled() const {
    const std::string field = pod_ + "/topologySpreadConstraints";
    const Value spread = Value::Map{{"maxSkew", whole(1)},
                                    {"topologyKey", "topology.kubernetes.io/zone"},
                                    {"whenUnsatisfiable", "DoNotSchedule"},
                                    {"labelSelector", own_selector()}};
    return {"All of its pods are in the machine or zone that is lost.",
            it_.object,
            field,
            {set("a topology spread constraint over zones, with maxSkew: 1 and DoNotSchedule", field, Value::List{spread})}};
  }

  Cause hasty_strategy() const {
    const Value careful =
        Value::Map{{"type", "RollingUpdate"}, {"rollingUpdate", Value::Map{{"maxUnavailable", whole(0)}, {"maxSurge", whole(1)}}}};
    const std::string field = it_.kind == "Deployment" ? "/spec/strategy" : "/spec/updateStrategy";
    return {"The roll-out stops all old pods before a new one is ready.",
            it_.object,
            field + (tree::text(at(field), "type") == "Recreate" ? "/type" : "/rollingUpdate/maxUnavailable"),
            {set("a RollingUpdate with maxUnavailable: 0 and maxSurge: 1", field, careful)}};
  }

  Cause blind() const {
    const Value port = tree::integer(at(server_), "ports/0/containerPort", 8'080);
    return {"Without a readiness probe, a pod counts as ready before it can answer, or if it never can.",
            it_.object,
            server_ + "/readinessProbe",
            {set("a readinessProbe", server_ + "/readinessProbe", Value::Map{{"httpGet", Value::Map{{"port", port}}}})}};
  }

  bool probed() const { return has(server_ + "/readinessProbe") || has(server_ + "/startupProbe"); }

  void outage() {
    const bool rolls = trial_ == "roll-out" || trial_ == "bad-version";
    const bool hasty = it_.kind == "DaemonSet" || (it_.kind == "Deployment" && it_.unavailable(it_.replicas) >= it_.replicas);
    const bool single = it_.replicas == 1 && it_.kind != "DaemonSet";
    Cause cause = rolls && !probed()  ? blind()
                  : rolls && hasty    ? hasty_strategy()
                  : single || rolls   ? too_few("It has a single pod, so it is down while that is replaced.")
                  : trial_ == "drain" ? unprotected()
                                      : huddled();
    // Without a budget, the second pod is evicted while the first one is still starting.
    if (single && trial_ == "drain" && !cause.cures.empty() && app_.budgets_of(it_).empty()) {
      const Cure budget = unprotected().cures.front();
      cause.cures.front().text += " and " + budget.text;
      cause.cures.front().changes.push_back(budget.changes.front());
    }
    blame({"down_ms"}, "s without service", std::move(cause));
  }

  // ---- failed requests

  Cause abrupt() const {
    const std::string hook = server_ + "/lifecycle/preStop";
    const std::string grace = pod_ + "/terminationGracePeriodSeconds";
    const std::int64_t sleeps = manifests::admission::sleep_of(at(hook)).value_or(0);
    Cause out{"A pod stops listening when it is deleted, while its Service still sends it requests.", it_.object,
              sleeps > tree::integer(at(grace), "") ? grace : hook};
    if (has(hook) && !manifests::admission::sleep_of(at(hook)))
      out.what += " Its preStop hook has no sleep, so it counts as instant.";
    for (const std::int64_t seconds : {5, 30}) {
      Cure cure = set(fmt::format("lifecycle.preStop.sleep.seconds: {}", seconds), hook,
                      Value::Map{{"sleep", Value::Map{{"seconds", seconds}}}});
      if (tree::integer(at(grace), "") < seconds + 5) {
        cure.text += fmt::format(", terminationGracePeriodSeconds: {}", seconds + 25);
        cure.changes.push_back({it_.object, grace, seconds + 25});
      }
      out.cures.push_back(std::move(cure));
    }
    return out;
  }

  void failures() {
    const std::string_view unit = "failed requests";
    if (trial_ == "start")
      return blame({"failures/overload", "failures/timeout"}, unit, too_few("Its pods cannot take the usual load."));
    const bool known =
        std::any_of(found_.begin(), found_.end(), [](const Cause& it) { return it.pointer.ends_with("/readinessProbe"); });
    if (!probed() && !known) blame({"failures/starting", trial_ == "bad-version" ? "failures/error" : "none"}, unit, blind());
    blame({"failures/refused", "failures/reset"}, unit, abrupt());
  }

  std::string_view trial_;
  const App& app_;
  const Workload& it_;
  const std::vector<Outcome>& outcomes_;
  std::string pod_;  ///< pointers to the pod's spec, and to the container that gets requests
  std::string server_;
  std::vector<Cause> found_;
};

}  // namespace

std::vector<Cause> causes_of(std::string_view trial, const App& app, const Workload& workload,
                             const std::vector<Outcome>& outcomes) {
  return Examination(trial, app, workload, outcomes).causes();
}

bool has_ended(const Outcome& outcome, const Workload& workload) {
  // The Jobs of a CronJob come and go. A run that a violated claim has cut short tells nothing.
  if (workload.kind == "CronJob" || tree::flag(workload.spec, "suspend") || !outcome.violation.empty()) return true;
  return tree::flag(outcome.of(workload.key), "at_rest", true) && !blocks_drain(outcome, workload.key);
}

}  // namespace sim::drill
