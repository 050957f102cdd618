#include "tools/drill/drill.hpp"

#include <algorithm>
#include <map>

#include "tools/manifests/trials.hpp"

namespace sim::drill {

namespace {

using manifests::App;

constexpr int kMostRounds = 5;

Cell cell_of(const manifests::Workload& workload, const std::vector<Outcome>& outcomes) {
  Cell out;
  for (const Outcome& outcome : outcomes) {
    const Value& row = outcome.of(workload.key);
    if (tree::integer(row, "failed") >= out.failed) {
      out.failed = tree::integer(row, "failed");
      out.requests = tree::integer(row, "requests");
    }
    out.down_ms = std::max(out.down_ms, tree::integer(row, "down_ms"));
    std::int64_t restarts = 0;
    for (const auto& [why, count] : tree::members(row, "restarts")) restarts += tree::integer(count, "");
    out.restarts = std::max(out.restarts, restarts);
    out.ended = out.ended && has_ended(outcome, workload);
  }
  return out;
}

/// The cures that one workload is given. A cause that appears gets its first cure. If none does, those that stay get their next.
class Treatment {
 public:
  /// False: there is nothing more to try.
  bool adjust(const std::vector<Cause>& causes) {
    const std::size_t known = attempts_.size();
    for (const Cause& cause : causes) {
      if (attempt_for(cause) == attempts_.end()) attempts_.push_back({cause, 1});
    }
    for (const Cause& cause : causes) attempt_for(cause)->tried += attempts_.size() == known ? 1 : 0;
    return std::all_of(attempts_.begin(), attempts_.end(), [](const Attempt& it) { return it.tried <= it.cause.cures.size(); });
  }

  std::vector<Cure> cures() const {
    std::vector<Cure> out;
    out.reserve(attempts_.size());
    for (const Attempt& it : attempts_) out.push_back(it.cause.cures[it.tried - 1]);
    return out;
  }

 private:
  struct Attempt {
    Cause cause;
    std::size_t tried;
  };

  std::vector<Attempt>::iterator attempt_for(const Cause& cause) {
    const auto same = [&](const Attempt& it) { return it.cause.object == cause.object && it.cause.pointer == cause.pointer; };
    return std::find_if(attempts_.begin(), attempts_.end(), same);
  }

  std::vector<Attempt> attempts_;
};

void apply_cure(Value::List& objects, const Cure& cure) {
  for (const Change& change : cure.changes) {
    if (change.object == kNewObject) {
      objects.push_back(change.value);
    } else if (change.object >= objects.size()) {
      continue;  // of an object that an earlier cure has added
    } else if (change.value.is_nil()) {
      tree::erase(objects[change.object], change.pointer.substr(1));
    } else {
      tree::put(objects[change.object], change.pointer.substr(1), change.value);
    }
  }
}

/// The workloads are treated side by side, so a round costs the runs of one trial. Returns the cures that held, by workload.
std::map<std::size_t, std::vector<Cure>> cures_that_hold(const Value& scenario, std::string_view trial, const Runner& runner,
                                                         std::map<std::size_t, std::vector<Cause>> ailing) {
  std::map<std::size_t, Treatment> treatments;
  std::map<std::size_t, std::vector<Cure>> held;
  for (int round = 0; round < kMostRounds; ++round) {
    for (const auto& [workload, causes] : ailing) {
      if (!treatments[workload].adjust(causes)) treatments.erase(workload);
    }
    if (std::none_of(ailing.begin(), ailing.end(), [&](const auto& it) { return treatments.contains(it.first); })) break;
    Value changed = scenario;
    Value::List& objects = tree::list_at(changed, manifests::control_path(changed) + "/config/objects");
    for (const auto& [workload, treatment] : treatments) {
      for (const Cure& cure : treatment.cures()) apply_cure(objects, cure);
    }
    const auto outcomes = runner.run(changed, trial);
    if (!outcomes) break;
    const App app(objects);
    ailing.clear();
    held.clear();
    for (const auto& [workload, treatment] : treatments) {
      std::vector<Cause> causes = causes_of(trial, app, app.workloads[workload], *outcomes);
      if (causes.empty()) held[workload] = treatment.cures();
      if (!causes.empty()) ailing[workload] = std::move(causes);
    }
  }
  return held;
}

/// A violated claim goes to the first workload whose image is a system.
void add_violation(TrialResult& into, const Value& scenario, const App& app, const std::vector<Outcome>& outcomes) {
  const auto broken = std::find_if(outcomes.begin(), outcomes.end(), [](const Outcome& it) { return !it.violation.empty(); });
  if (broken == outcomes.end()) return;
  std::size_t blamed = 0;
  for (std::size_t i = app.workloads.size(); i-- > 0;) {
    for (const Value& rule : tree::items(scenario, manifests::control_path(scenario) + "/config/images")) {
      if (tree::has(rule, "protocol") && manifests::applies(rule, app.workloads[i])) blamed = i;
    }
  }
  const manifests::Workload& it = app.workloads[blamed];
  const std::string image = it.pointer + "/spec/containers/" + std::to_string(it.server()) + "/image";
  into.findings.push_back(
      {blamed, {"A claim is violated.", it.object, image, {}, 0, broken->violation}, broken->variant, broken->seed});
}

/// The workload behind the Service that a promise is about. Else the one with the most failed requests.
std::size_t workload_for(const Value& promise, const App& app, const std::vector<Cell>& cells) {
  const std::string measure = tree::text(promise, "measure");
  for (const manifests::Service& service : app.services) {
    if (measure.starts_with(service.key + ".") && !service.workloads.empty()) return service.workloads.front();
  }
  const auto fewer_failed = [](const Cell& a, const Cell& b) { return a.failed < b.failed; };
  return static_cast<std::size_t>(std::max_element(cells.begin(), cells.end(), fewer_failed) - cells.begin());
}

/// A finding for each promise that a run breaks, and a caveat for each that a run could not judge.
void add_promises(TrialResult& into, const Value& scenario, const App& app, const std::vector<Outcome>& outcomes) {
  for (std::size_t i = 0; !outcomes.empty() && i < outcomes.front().promises.size(); ++i) {
    const auto first = [&](ClaimStatus status) {
      return std::find_if(outcomes.begin(), outcomes.end(), [&](const Outcome& it) { return it.promises[i].status == status; });
    };
    const ClaimReport& any = outcomes.front().promises[i];
    if (const auto broken = first(ClaimStatus::violated); broken != outcomes.end()) {
      const Value& stated = *scenario.find("promises")->find(any.name.substr(any.name.find('.') + 1));
      const std::size_t workload = workload_for(stated, app, into.cells);
      const Cause cause{any.name + " is violated.", app.workloads[workload].object, "/spec", {}, 0, broken->promises[i].message};
      into.findings.push_back({workload, cause, broken->variant, broken->seed});
    } else if (const auto open = first(ClaimStatus::not_judged); open != outcomes.end()) {
      into.caveats.add_not_checked(
          {.what = any.name + " in the trial " + into.name, .why = open->promises[i].message, .asked_for = true});
    }
  }
}

}  // namespace

Result<TrialResult> run_trial(const Value& scenario, const App& app, std::string_view trial, const Runner& runner,
                              const std::vector<bool>& excused) {
  const auto outcomes = runner.run(scenario, trial);
  if (!outcomes) return outcomes.error();
  TrialResult out{std::string(trial), outcomes->size()};
  std::map<std::size_t, std::vector<Cause>> ailing;
  for (std::size_t i = 0; i < app.workloads.size(); ++i) {
    out.cells.push_back(cell_of(app.workloads[i], *outcomes));
    if (auto causes = causes_of(trial, app, app.workloads[i], *outcomes); !causes.empty() && !excused[i])
      ailing[i] = std::move(causes);
  }
  auto cures = cures_that_hold(scenario, trial, runner, ailing);
  for (const auto& [workload, causes] : ailing) {
    // A treatment begins with one cure for each of these causes, in their order.
    for (std::size_t i = 0; i < causes.size(); ++i) {
      const Cause& cause = causes[i];
      std::vector<Cure> cure = cures[workload];
      if (i < cure.size()) std::swap(cure.front(), cure[i]);
      out.findings.push_back({workload, cause, (*outcomes)[cause.run].variant, (*outcomes)[cause.run].seed, std::move(cure)});
    }
  }
  add_violation(out, scenario, app, *outcomes);
  add_promises(out, scenario, app, *outcomes);
  return out;
}

}  // namespace sim::drill
