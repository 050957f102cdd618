#include "tools/drill/fixes.hpp"

#include <algorithm>

namespace sim::drill {

namespace {

using manifests::Trial;

using Chosen = std::vector<std::size_t>;  // places among the treatments

void apply_to_objects(Value::List& objects, const Change& change) {
  if (change.object == kNewObject) {
    objects.push_back(change.value);
    return;
  }
  Value& object = objects[change.object];
  const std::string path = change.pointer.substr(1);
  Value value = change.value;
  if (!change.copy_from.empty()) {
    value = tree::at(object, change.copy_from.substr(1));
    tree::merge(value, change.value);
    std::erase_if(tree::map_at(value), [](const auto& member) { return member.second.is_nil(); });
  }
  if (value.is_nil()) {
    tree::erase(object, path);
  } else if (path.ends_with("/-")) {
    tree::append(object, path.substr(0, path.size() - 2), std::move(value));
  } else {
    tree::put(object, path, std::move(value));
  }
}

bool changes_collide(const Change& a, const Change& b) {
  if (a == b || a.object != b.object) return false;
  if (a.object == kNewObject) return tree::at(a.value, "metadata") == tree::at(b.value, "metadata");
  return (a.pointer + "/").starts_with(b.pointer + "/") || (b.pointer + "/").starts_with(a.pointer + "/");
}

bool fixes_collide(const Fix& a, const Fix& b) {
  for (const Change& one : a.changes) {
    if (std::any_of(b.changes.begin(), b.changes.end(), [&](const Change& other) { return changes_collide(one, other); }))
      return true;
  }
  return false;
}

/// No change of another workload can cause these. It can only shift the luck by which a run shows them.
bool is_own_weakness(Rule rule) {
  return rule == Rule::no_pre_stop || rule == Rule::no_readiness_probe || rule == Rule::no_disruption_budget ||
         rule == Rule::liveness_kills_busy || rule == Rule::rollout_volume_deadlock || rule == Rule::single_replica;
}

class Verification {
 public:
  Verification(Survey& before, const DrillPlan& plan, std::vector<Treatment>& treatments)
      : before_(before), plan_(plan), treatments_(treatments) {}

  // Each round that does not end it rejects or completes a fix. The trials that had the findings come first: a fix that fails
  // mostly fails there, and the other trials then run only once.
  FixVerdict run() {
    std::vector<Trial> telling = trials_with_findings();
    for (Chosen chosen = choose(); !chosen.empty(); chosen = choose()) {
      Survey after = survey_with(chosen);
      std::vector<Trial> failed = failed_trials(after, telling, chosen);
      if (failed.empty()) failed = failed_trials(after, all_trials(), chosen);
      if (failed.empty()) return {runs_of(after), std::move(by_chance_)};
      telling = std::move(failed);
    }
    return {};
  }

 private:
  /// The treatments that have a fix left.
  Chosen choose() {
    Chosen out;
    for (std::size_t i = 0; i < treatments_.size(); ++i) {
      Treatment& it = treatments_[i];
      it.uncovers.clear();
      const auto collides = [&](std::size_t other) { return fixes_collide(*it.fix(), *treatments_[other].fix()); };
      while (it.fix() != nullptr && std::any_of(out.begin(), out.end(), collides)) ++it.tried;
      if (it.fix() != nullptr) out.push_back(i);
    }
    return out;
  }

  /// It also notes the seeds that showed the findings, since their fixes must meet those.
  std::vector<Trial> trials_with_findings() {
    std::vector<Trial> out;
    for (const Trial trial : before_.taken()) {
      const TrialRuns& runs = before_.of(trial);
      for (const Cause& cause : runs.causes) {
        const auto treats = [&](const Treatment& it) { return it.fix() != nullptr && is_same_cause(it.cause, cause); };
        if (std::none_of(treatments_.begin(), treatments_.end(), treats)) continue;
        if (!seeds_.contains(trial)) out.push_back(trial);
        seeds_[trial] = std::max(seeds_[trial], runs.outcomes[cause.run].seed);
      }
    }
    return out;
  }

  Survey survey_with(const Chosen& chosen) const {
    Value scenario = before_.scenario();
    Value::List& objects = tree::list_at(scenario, objects_path(scenario));
    std::vector<Change> made;
    for (const std::size_t i : chosen) {
      for (const Change& change : treatments_[i].fix()->changes) {
        if (std::count(made.begin(), made.end(), change) > 0) continue;
        made.push_back(change);
        apply_to_objects(objects, change);
      }
    }
    return {std::move(scenario), plan_, ", with fixes"};
  }

  /// False: the API server or the scenario's loader refuses what the fixes have made.
  bool take(Survey& after, const std::vector<Trial>& trials) const {
    return after.app().errors.empty() && !after.take(trials, seeds_);
  }

  /// Those in which the fixes do not hold. If there are any, it has rejected or completed some fixes.
  std::vector<Trial> failed_trials(Survey& after, const std::vector<Trial>& trials, const Chosen& chosen) {
    if (!take(after, trials)) {
      reject({first_to_blame(chosen, [&](Survey& some) { return !take(some, trials); })});
      return trials;
    }
    std::vector<Trial> failed;
    std::set<std::size_t> rejected;
    for (const Trial trial : trials) {
      const std::set<std::size_t> useless = without_effect(after, trial, chosen);
      rejected.insert(useless.begin(), useless.end());
      const bool completed = complete_fixes(after, trial, chosen);
      if (completed || !useless.empty()) failed.push_back(trial);
    }
    // A new finding may be due to a fix that is rejected or incomplete anyway.
    if (failed.empty()) {
      by_chance_.clear();
      for (const Trial trial : trials) {
        const std::set<std::size_t> blamed = harmful(after, trial, chosen);
        rejected.insert(blamed.begin(), blamed.end());
        if (!blamed.empty()) failed.push_back(trial);
      }
    }
    reject(rejected);
    return failed;
  }

  /// A fix that ends an outage, or a rollout's standstill, lets requests meet pods that stop too soon. It then gets the sleep too.
  /// True: one has.
  bool complete_fixes(const Survey& after, Trial trial, const Chosen& chosen) {
    bool changed = false;
    for (const Cause& cause : after.of(trial).causes) {
      const Chosen own = of_workload(chosen, cause.workload);
      if (cause.rule != Rule::no_pre_stop || cause.fixes.empty() || own.empty() || was_known(cause, trial)) continue;
      const Fix& sleep = cause.fixes.front();
      const auto has_sleep = [&](std::size_t i) {
        const std::vector<Change>& changes = treatments_[i].fix()->changes;
        return std::any_of(changes.begin(), changes.end(),
                           [&](const Change& it) { return it.pointer == sleep.changes.front().pointer; });
      };
      if (std::any_of(own.begin(), own.end(), has_sleep)) continue;
      Treatment& treatment = treatments_[own.front()];
      Fix& fix = treatment.cause.fixes[treatment.tried];
      fix.text += ", together with " + sleep.text;
      fix.changes.insert(fix.changes.end(), sleep.changes.begin(), sleep.changes.end());
      changed = true;
    }
    return changed;
  }

  void reject(const std::set<std::size_t>& rejected) {
    for (const std::size_t i : rejected) ++treatments_[i].tried;
  }

  std::set<std::size_t> without_effect(const Survey& after, Trial trial, const Chosen& chosen) const {
    std::set<std::size_t> out;
    for (const std::size_t i : chosen) {
      if (shows(after, trial, treatments_[i].cause)) out.insert(i);
    }
    return out;
  }

  static bool shows(const Survey& survey, Trial trial, const Cause& cause) {
    const std::vector<Cause>& causes = survey.of(trial).causes;
    return std::any_of(causes.begin(), causes.end(), [&](const Cause& it) { return is_same_cause(it, cause); });
  }

  /// The fixes to blame for the findings that are new in this trial.
  std::set<std::size_t> harmful(const Survey& after, Trial trial, const Chosen& chosen) {
    std::set<std::size_t> out;
    for (const Cause& cause : after.of(trial).causes) {
      if (was_known(cause, trial) || was_hidden(cause, trial, chosen)) continue;
      const Chosen own = of_workload(chosen, cause.workload);
      const auto goes_wrong = [&](Survey& some) { return !take(some, {trial}) || shows(some, trial, cause); };
      const auto is_blamed = [&](std::size_t i) { return out.contains(i); };
      if (!own.empty()) {
        if (std::none_of(own.begin(), own.end(), is_blamed)) out.insert(first_to_blame(own, goes_wrong));
      } else if (is_own_weakness(cause.rule)) {
        by_chance_.push_back(cause);
      } else if (out.empty()) {
        // A search among all fixes costs runs, and what it rejects may be behind the other new findings too.
        out.insert(first_to_blame(chosen, goes_wrong));
      }
    }
    return out;
  }

  Chosen of_workload(Chosen chosen, std::size_t workload) const {
    std::erase_if(chosen, [&](std::size_t i) { return treatments_[i].cause.workload != workload; });
    return chosen;
  }

  /// Bisects for the shortest beginning of `chosen` that goes wrong, and returns its last fix.
  std::size_t first_to_blame(const Chosen& chosen, const std::function<bool(Survey&)>& goes_wrong) const {
    std::size_t good = 0;
    std::size_t bad = chosen.size();
    while (bad - good > 1) {
      const std::size_t middle = (good + bad) / 2;
      Survey some = survey_with({chosen.begin(), chosen.begin() + static_cast<std::ptrdiff_t>(middle)});
      if (goes_wrong(some)) {
        bad = middle;
      } else {
        good = middle;
      }
    }
    return chosen[bad - 1];
  }

  /// The manifests have it too, and at least as grave. Trials that the user has left out run only if that is still open.
  bool was_known(const Cause& cause, Trial trial) {
    const auto is_it = [&](const Cause& it) {
      return is_same_cause(it, cause) && (it.rests_on.empty() || !cause.rests_on.empty());
    };
    for (const std::vector<Trial>& trials : {before_.taken(), std::vector{trial}, all_trials()}) {
      if (before_.take(trials)) return false;
      for (const Trial other : trials) {
        const std::vector<Cause>& causes = before_.of(other).causes;
        if (std::any_of(causes.begin(), causes.end(), is_it)) return true;
      }
    }
    return false;
  }

  /// The trial could not show it before, since it was stuck. If so, the treatments that have set it going say so.
  bool was_hidden(const Cause& cause, Trial trial, const Chosen& chosen) {
    if (cause.workload == kNoWorkload) return false;
    const bool is_of_any_stop = cause.rule == Rule::no_pre_stop || cause.rule == Rule::no_readiness_probe;
    const std::vector<Outcome>& earlier = before_.of(trial).outcomes;
    const std::string& key = before_.app().workloads[cause.workload].key;
    const bool never_started = std::any_of(earlier.begin(), earlier.end(), [&](const Outcome& it) { return !it.of(key).rested; });
    const bool never_drained = std::any_of(earlier.begin(), earlier.end(), [](const Outcome& it) { return !it.drained; });
    bool hidden = false;
    for (const std::size_t i : chosen) {
      Treatment& it = treatments_[i];
      if (!it.cause.harm.stuck) continue;
      const bool is_own = it.cause.workload == cause.workload;
      const bool frees_it = is_own && (never_started || is_of_any_stop);
      const bool frees_its_drain = !is_own && never_drained && shows(before_, trial, it.cause);
      if (!frees_it && !frees_its_drain) continue;
      it.uncovers.insert(cause.rule);
      hidden = true;
    }
    return hidden;
  }

  static std::size_t runs_of(const Survey& survey) {
    std::size_t sum = 0;
    for (const Trial trial : survey.taken()) sum += survey.of(trial).outcomes.size();
    return sum;
  }

  Survey& before_;
  const DrillPlan& plan_;
  std::vector<Treatment>& treatments_;
  std::map<Trial, std::uint64_t> seeds_;
  std::vector<Cause> by_chance_;
};

}  // namespace

bool is_same_cause(const Cause& a, const Cause& b) {
  return a.rule == b.rule && a.what == b.what && a.workload == b.workload && a.object == b.object && a.pointer == b.pointer;
}

FixVerdict verify_fixes(Survey& before, const DrillPlan& plan, std::vector<Treatment>& treatments) {
  return Verification(before, plan, treatments).run();
}

}  // namespace sim::drill
