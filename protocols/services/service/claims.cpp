#include "protocols/services/service/claims.hpp"

#include <algorithm>
#include <utility>

namespace protocols::services {

namespace {

void forget_before(std::vector<sim::Time>& times, sim::Time now, sim::Duration span) {
  const auto kept = std::find_if(times.begin(), times.end(), [&](sim::Time t) { return now - t < span; });
  times.erase(times.begin(), kept);
}

}  // namespace

// ---- calls, budgets, limits -----------------------------------------------------------------------------------------

Violation CallsSpread::operator()(const Cluster& cluster, sim::NodeId changed) {
  const auto members = cluster.members();
  const sim::NodeId from = cluster.happening().from;
  if (cluster.happening().proxied) return {};  // the proxy has chosen, perhaps by priorities, sessions or ejections
  if (members.size() < 2 || from == changed || !cluster.node(changed).config.registry.empty()) return {};
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did != Did::admitted) continue;
    callers_.insert(from);
    const auto reaches_all = [&](sim::NodeId caller) {
      return std::all_of(members.begin(), members.end(), [&](sim::NodeId id) { return cluster.in_touch(caller, id); });
    };
    if (std::exchange(to_, changed) != changed || !std::all_of(callers_.begin(), callers_.end(), reaches_all)) row_ = 0;
    if (++row_ == 1) {
      since_ = cluster.now();
      keys_.clear();
    }
    if (keys_.size() < kManyKeys) {
      std::string key = d.key.empty() ? std::to_string(row_) : d.key;
      if (std::find(keys_.begin(), keys_.end(), key) == keys_.end()) keys_.push_back(std::move(key));
    }
    if (keys_.size() < kManyKeys) continue;
    if (row_ < kMany || cluster.now() - since_ < 2000_ms) continue;  // a member that was slow may have many at once
    return "the last " + std::to_string(kMany) + " calls all went to " + cluster.name(changed) + ", though all " +
           std::to_string(members.size()) + " members can be reached";
  }
  return {};
}

Violation answers_understood(const Cluster& cluster, sim::NodeId changed) {
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did != Did::settled) continue;
    const bool by_rules = d.status == Status::rejected || d.status == Status::missing_key || d.status == Status::conflict ||
                          d.status == Status::mismatch || d.status == Status::cancelled;
    const auto never_rejects = [&](sim::NodeId id) {
      const Node* callee = cluster.other<Node>(id);
      return callee != nullptr && callee->dependencies.empty() && callee->config.refusals == sim::Ratio{};
    };
    // A sidecar rejects callers that its policy does not allow, and an earlier life of the server may have had other rules.
    const sim::NodeId answerer = cluster.happening().from;
    if (d.status == Status::rejected && !cluster.happening().proxied && never_rejects(answerer) &&
        cluster.incarnation(answerer) == 0)
      return cluster.name(changed) + " was told that " + cluster.name(answerer) +
             " rejects a request by its business rules, but it has none";
    const Outcome expected = d.status == Status::ok ? Outcome::success : by_rules ? Outcome::ignored : Outcome::failure;
    if (d.outcome == expected) continue;
    return cluster.name(changed) + " takes the answer \"" + sim::enum_name(d.status) + "\" of " +
           cluster.node(changed).dependencies[d.dependency].name + " as \"" + sim::enum_name(d.outcome) + "\"";
  }
  return {};
}

Violation RetriesWithinBudget::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (!node.config.budget) return {};
  const Config& c = node.config;
  auto& all = seen_.of(cluster, changed);
  all.resize(node.dependencies.size());
  for (const Deed& d : cluster.told<Deed>()) {
    Seen& seen = all[d.dependency];
    if (d.did == Did::requested) seen.requests.push_back(d.at);
    if (d.did != Did::retried) continue;
    seen.retries.push_back(d.at);
    forget_before(seen.requests, d.at, c.budget_window);
    forget_before(seen.retries, d.at, c.budget_window / 10 * 9);
    const auto one = static_cast<std::int64_t>(sim::Ratio::kOne);
    const std::int64_t allowed = c.budget_window.ns * static_cast<std::int64_t>(c.budget_min_per_second) +
                                 static_cast<std::int64_t>(seen.requests.size() * c.budget_share.billionths);
    if (static_cast<std::int64_t>(seen.retries.size()) * one > allowed) {
      return cluster.name(changed) + " made " + std::to_string(seen.retries.size()) + " retries to " +
             node.dependencies[d.dependency].name + " in " + to_text(c.budget_window / 10 * 9) + ", with " +
             std::to_string(seen.requests.size()) + " requests in " + to_text(c.budget_window);
    }
  }
  return {};
}

Violation OnlyFailuresRetried::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  auto& calls = calls_.of(cluster, changed);
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did != Did::called && d.did != Did::settled) continue;
    Made& made = calls.try_emplace(calls.end(), {d.job, d.call})->second;
    if (d.did == Did::settled) {
      made.last = d.outcome;
      if (!node.jobs.contains(d.job)) calls.erase({d.job, d.call});
      continue;
    }
    const auto what = [&] {
      return cluster.name(changed) + " called " + node.dependencies[d.dependency].name + " again for the same ";
    };
    if (made.attempts > 0 && made.last != Outcome::failure) {
      return what() + "job, though the call before " + (made.last ? "ended as " + sim::enum_name(*made.last) : "had not ended");
    }
    if (++made.attempts > node.config.attempts) {
      return what() + "job, for the " + std::to_string(made.attempts) + "th time; \"attempts\" is " +
             std::to_string(node.config.attempts);
    }
    made.last.reset();
  }
  return {};
}

// The budget counts in ten parts of its window. So the oldest tenth of the requests may count or not.
bool FailuresRetried::excused(const Config& c, Seen& seen, const Deed& failed) {
  if (seen.attempts[{failed.job, failed.call}] >= c.attempts) return true;
  if (c.deadlines && failed.at >= failed.until) return true;
  if (failed.at < seen.newest) return true;  // the clock was set back, and the budget's window waits for it
  if (!c.budget) return false;
  auto& requests = seen.requests[failed.dependency];
  auto& retries = seen.retries[failed.dependency];
  forget_before(requests, failed.at, c.budget_window / 10 * 9);
  forget_before(retries, failed.at, c.budget_window);
  const auto one = static_cast<std::int64_t>(sim::Ratio::kOne);
  const std::int64_t earned = c.budget_window.ns * static_cast<std::int64_t>(c.budget_min_per_second) +
                              static_cast<std::int64_t>(requests.size() * c.budget_share.billionths);
  return earned - static_cast<std::int64_t>(retries.size()) * one < one;
}

Violation FailuresRetried::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  if (config.attempts < 2) return {};
  Seen& seen = seen_.of(cluster, changed);
  const Deed* failed = nullptr;  // the decision about it is the next deed
  const auto forgotten = [&](bool retried) {
    const Deed* last = std::exchange(failed, nullptr);
    return last != nullptr && !retried && !excused(config, seen, *last);
  };
  bool wrong = false;
  for (const Deed& d : cluster.told<Deed>()) {
    wrong = wrong || forgotten(d.did == Did::retried);
    seen.newest = std::max(seen.newest, d.at);
    if (d.did == Did::requested) seen.requests[d.dependency].push_back(d.at);
    if (d.did == Did::retried) seen.retries[d.dependency].push_back(d.at);
    if (d.did == Did::called) ++seen.attempts[{d.job, d.call}];
    if (d.did == Did::settled && d.outcome == Outcome::failure) failed = &d;
    if (d.did == Did::ended) seen.attempts.erase(seen.attempts.lower_bound({d.job, 0}), seen.attempts.lower_bound({d.job + 1, 0}));
  }
  if (!wrong && !forgotten(false)) return {};
  return cluster.name(changed) + " did not repeat a failed call, though it has attempts and time left";
}

void RetriesWait::Waits::know(std::optional<std::uint64_t> number, std::optional<bool> is_short) {
  if (!number) return;
  if (*number == next_ && !is_short && known_.empty()) {  // the usual case: no retry, and nothing waits
    ++next_;
    return;
  }
  known_.emplace(*number, is_short);
  for (auto first = known_.begin(); first != known_.end() && first->first == next_; first = known_.erase(first), ++next_) {
    if (first->second) row_ = *first->second ? row_ + 1 : 0;
  }
}

// Clocks may run a little faster than the true time.
Violation RetriesWait::judge(const Config& c, const Failed& failed, sim::Duration waited) {
  const sim::Duration full = resilience::exponential_wait(c.retry_config(), failed.retries);
  sim::Duration least{};
  switch (c.backoff) {
    case resilience::Backoff::fixed: least = c.backoff_base; break;
    case resilience::Backoff::exponential: least = full; break;
    case resilience::Backoff::equal:
    case resilience::Backoff::randomized: least = full / 2; break;
    case resilience::Backoff::decorrelated: least = std::min(c.backoff_base, c.backoff_cap); break;
    case resilience::Backoff::full:
    case resilience::Backoff::none: break;
  }
  if (waited >= least / 10 * 9) return {};
  return "a retry came after " + to_text(waited) + ", and not after " + to_text(least) + " or more";
}

// The longest wait before the next retry. It does not use the code that chooses the wait.
sim::Duration RetriesWait::longest(const Config& c, std::uint32_t retries) {
  if (c.backoff == resilience::Backoff::none) return {};
  if (c.backoff == resilience::Backoff::fixed) return c.backoff_base;
  if (c.backoff == resilience::Backoff::decorrelated) return c.backoff_cap;
  const auto one = static_cast<std::int64_t>(sim::Ratio::kOne);
  const auto whole = static_cast<std::int64_t>(c.backoff_factor.billionths) / one;
  const auto part = static_cast<std::int64_t>(c.backoff_factor.billionths) % one;
  std::int64_t wait = std::min(c.backoff_base, c.backoff_cap).ns;
  for (std::uint32_t i = 0; i < retries && wait < c.backoff_cap.ns; ++i) {
    const bool is_near = wait >= c.backoff_cap.ns / (whole + 1);  // the product might be too large for a number
    wait = is_near ? c.backoff_cap.ns : wait * whole + wait / one * part + wait % one * part / one + 1;
  }
  return sim::Duration{c.backoff == resilience::Backoff::randomized ? wait + wait / 2 : wait};
}

Violation RetriesWait::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  if (config.attempts < 2) return {};
  Seen& seen = seen_.of(cluster, changed);
  for (const Deed& d : cluster.told<Deed>()) {
    const std::pair call(d.job, d.call);
    if (d.did == Did::settled) {
      const Failed failed{0, cluster.now(), seen.waits.fail()};
      const auto [at, first] = seen.calls.try_emplace(call, failed);
      if (!first) at->second = {at->second.retries + 1, failed.at, failed.number};
    } else if (const auto again = seen.calls.find(call); d.did == Did::retried && again != seen.calls.end()) {
      const sim::Duration most = longest(config, again->second.retries);
      if (d.until - d.at > most)
        return cluster.name(changed) + ": a retry will wait for " + to_text(d.until - d.at) + ", and not for " + to_text(most) +
               " or less";
    } else if (d.did == Did::ended) {
      const auto end = seen.calls.lower_bound({d.job + 1, 0});
      for (auto at = seen.calls.lower_bound({d.job, 0}); at != end; at = seen.calls.erase(at))
        seen.waits.know(at->second.number, {});
    } else if (const auto at = seen.calls.find(call); d.did == Did::called && at != seen.calls.end()) {
      Failed& failed = at->second;
      const sim::Duration waited = cluster.now() - failed.at;
      if (auto wrong = judge(config, failed, waited)) return cluster.name(changed) + ": " + *wrong;
      const sim::Duration longest = resilience::exponential_wait(config.retry_config(), failed.retries);
      seen.waits.know(std::exchange(failed.number, std::nullopt), waited * 2 < longest);
    }
  }
  if (config.backoff == resilience::Backoff::full && seen.waits.short_in_a_row() >= kMany) {
    return cluster.name(changed) + ": the last " + std::to_string(kMany) +
           " retries all waited for less than half of their longest time";
  }
  return {};
}

Violation CallsAreNew::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did != Did::called || !cluster.node(changed).numbered) continue;  // the first ones wait for the disk
    if (std::exchange(looked_.of(cluster, changed), true)) continue;
    Used& used = used_[changed];
    const std::uint64_t life = cluster.node(changed).calls.life;
    const bool other_disk = life < used.saved;
    if (other_disk) used.lives.clear();
    used.saved = cluster.saved<Lives>(changed).count;
    if (used.lives.insert(life).second) continue;
    return cluster.name(changed) + " has restarted, and gives its calls the same numbers as before";
  }
  return {};
}

Violation OkNeedsCalls::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const std::size_t all = node.dependencies.size() * node.config.fan_out;
  if (all == 0 || !node.config.endpoints.empty()) return {};
  auto& succeeded = succeeded_.of(cluster, changed);
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did == Did::settled && d.outcome == Outcome::success) ++succeeded[d.job];
    if (d.did != Did::ended) continue;
    const auto job = succeeded.extract(d.job);
    const std::uint32_t good = job.empty() ? 0 : job.mapped();
    if (d.status != Status::ok || good == all) continue;
    return cluster.name(changed) + " answered ok, but only " + std::to_string(good) + " of the " + std::to_string(all) +
           " calls of this job have succeeded";
  }
  return {};
}

// The throttle looks at the last two minutes, in steps of ten seconds. So the oldest requests may count or not.
Violation ThrottleHolds::operator()(const Cluster& cluster, sim::NodeId changed) {
  constexpr std::size_t kMultiplier = 2;  // the book's K
  const Node& node = cluster.node(changed);
  if (!node.config.throttle) return {};
  auto& all = seen_.of(cluster, changed);
  all.resize(node.dependencies.size());
  for (const Deed& d : cluster.told<Deed>()) {
    Seen& seen = all[d.dependency];
    if (d.did == Did::settled && d.outcome != Outcome::failure) seen.accepts.push_back(d.at);
    if (d.did != Did::called && d.did != Did::refused && d.did != Did::throttled) continue;
    seen.jumped = seen.jumped || d.at < seen.last;
    seen.last = d.at;
    if (d.did == Did::throttled && !seen.jumped && d.at < sim::Time{} + 110'000_ms &&
        seen.requests.size() <= kMultiplier * seen.accepts.size())
      return cluster.name(changed) + " does not make a call to " + node.dependencies[d.dependency].name +
             ", though this accepted " + std::to_string(seen.accepts.size()) + " of " + std::to_string(seen.requests.size()) +
             " calls";
    forget_before(seen.requests, d.at, 110'000_ms);
    forget_before(seen.accepts, d.at, 120'000_ms);
    const bool too_many = seen.requests.size() > 2 * kMultiplier * seen.accepts.size();
    seen.requests.push_back(d.at);
    if (d.did == Did::throttled) seen.row = 0;
    if (d.did == Did::throttled || !too_many || ++seen.row < kMany) continue;
    return cluster.name(changed) + " does not make fewer calls to " + node.dependencies[d.dependency].name + ", which accepted " +
           std::to_string(seen.accepts.size()) + " of " + std::to_string(seen.requests.size());
  }
  return {};
}

Violation WorkLasts::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Config& c = cluster.node(changed).config;
  if (c.service_distribution != ServiceTime::fixed || c.service_time == sim::Duration{} || c.slow_share > sim::Ratio{}) return {};
  if (!c.endpoints.empty()) return {};
  auto& begun = begun_.of(cluster, changed);
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did == Did::started) begun[d.job] = {.at = cluster.now(), .clock = d.at, .work = d.until - d.at};
    const auto job = d.did == Did::ended ? begun.find(d.job) : begun.end();
    if (job == begun.end()) continue;
    const sim::Duration into = job->second.clock - (sim::Time{} + c.brownout_at);
    const bool slow = into >= sim::Duration{} && into < c.brownout_for;
    const sim::Duration least = slow ? c.service_time * c.brownout_factor : c.service_time;
    const sim::Duration took = std::max(cluster.now() - job->second.at, job->second.work);
    begun.erase(job);
    if (d.status == Status::cancelled) continue;
    if (took >= least - least / 20) continue;  // clocks are never exact
    return cluster.name(changed) + " has done a job in " + to_text(took) + ", but its work takes " + to_text(least) +
           (slow ? " in a brownout" : "");
  }
  return {};
}

Violation LimiterBound::operator()(const Cluster& cluster, sim::NodeId changed) {
  using resilience::LimiterKind;
  const Node& node = cluster.node(changed);
  const Config& c = node.config;
  if (c.limiter == LimiterKind::off) return {};
  const bool bucket = c.limiter == LimiterKind::token_bucket || c.limiter == LimiterKind::gcra;
  Seen& seen = seen_.of(cluster, changed);
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did != Did::admitted) continue;
    const std::int64_t elapsed = std::max<std::int64_t>((d.at - seen.last).ns, 0);
    const auto count = static_cast<std::int64_t>(c.limit_count);
    const bool all_paid = elapsed >= seen.excess / count + 1;
    seen.excess = c.limit_per.ns + (all_paid ? 0 : std::max<std::int64_t>(seen.excess - elapsed * count, 0));
    seen.last = d.at;
    const std::int64_t window = resilience::stretch(d.at, c.limit_per);
    seen.admitted = window == seen.window ? seen.admitted + 1 : 1;
    seen.window = window;
    if (bucket && seen.excess > static_cast<std::int64_t>(c.limit_burst) * c.limit_per.ns) {
      return cluster.name(changed) + " admitted, up to " + to_text(d.at) + ", " +
             std::to_string((seen.excess + c.limit_per.ns - 1) / c.limit_per.ns) + " more than its rate; its burst is " +
             std::to_string(c.limit_burst);
    }
    if (!bucket && seen.admitted > c.limit_count) {
      return cluster.name(changed) + " admitted " + std::to_string(seen.admitted) + " in one window; its limit is " +
             std::to_string(c.limit_count);
    }
  }
  return {};
}

void Sliding::admit(const Config& c, sim::Time at) {
  forget_before(admitted_, at, c.limit_per * 2);
  admitted_.push_back(at);
}

// The sliding counter takes the requests of the last window as if they had come evenly.
bool Sliding::full(const Config& c, sim::Time at) const {
  const std::int64_t window = resilience::stretch(at, c.limit_per);
  std::int64_t current = 0;
  std::int64_t previous = 0;
  std::uint64_t lately = 0;
  const sim::Time begin = sim::Time{} + c.limit_per * window;
  for (const sim::Time t : admitted_) {
    if (t >= begin && t - begin < c.limit_per) ++current;
    if (t < begin && begin - t <= c.limit_per) ++previous;
    if (at - t < c.limit_per) ++lately;
  }
  if (c.limiter == resilience::LimiterKind::sliding_log) return lately >= c.limit_count;
  const std::int64_t room = static_cast<std::int64_t>(c.limit_count) - 1 - current;
  const std::int64_t left = (sim::Time{} + c.limit_per * (window + 1) - at).ns;
  return room < 0 || previous * left > room * c.limit_per.ns;
}

Violation SlidingBound::operator()(const Cluster& cluster, sim::NodeId changed) {
  using resilience::LimiterKind;
  const Config& config = cluster.node(changed).config;
  if (config.limiter != LimiterKind::sliding_log && config.limiter != LimiterKind::sliding_counter) return {};
  Seen& seen = seen_.of(cluster, changed);
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did != Did::admitted) continue;
    seen.jumped = seen.jumped || d.at < seen.last;
    seen.last = d.at;
    if (!seen.jumped && seen.window.full(config, d.at))
      return cluster.name(changed) + " admitted a request at " + to_text(d.at) + ", though its limit is reached";
    seen.window.admit(config, d.at);
  }
  return {};
}

void LimitedForReason::admit(const Config& c, sim::Time at, Seen& seen) {
  const std::int64_t elapsed = (at - seen.last).ns;
  if (elapsed < 0) seen.jumped = true;
  const auto count = static_cast<std::int64_t>(c.limit_count);
  const bool refilled = elapsed >= seen.spent / count + 1;
  seen.spent = c.limit_per.ns + (refilled ? 0 : std::max<std::int64_t>(seen.spent - elapsed * count, 0));
  seen.last = at;
  const std::int64_t window = resilience::stretch(at, c.limit_per);
  seen.admitted = window == seen.window ? seen.admitted + 1 : 1;
  seen.window = window;
}

bool LimitedForReason::full(const Config& c, sim::Time at, const Seen& seen) {
  using resilience::LimiterKind;
  if (seen.jumped || at < seen.last) return true;
  if (c.limiter == LimiterKind::fixed_window)
    return resilience::stretch(at, c.limit_per) == seen.window && seen.admitted >= c.limit_count;
  if (c.limiter != LimiterKind::token_bucket && c.limiter != LimiterKind::gcra) return seen.sliding.full(c, at);
  Seen next = seen;
  admit(c, at, next);
  return next.spent > static_cast<std::int64_t>(c.limit_burst) * c.limit_per.ns;
}

Violation LimitedForReason::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Config& config = cluster.node(changed).config;
  if (config.limiter == resilience::LimiterKind::off) return {};
  Seen& seen = seen_.of(cluster, changed);
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did == Did::admitted) {
      admit(config, d.at, seen);
      seen.sliding.admit(config, d.at);
    }
    if (d.did != Did::turned_away || d.status != Status::limited || full(config, d.at, seen)) continue;
    return cluster.name(changed) + " refused a request at " + to_text(d.at) + ", though its limit is not reached";
  }
  return {};
}

}  // namespace protocols::services
