#include "sim/scenario/deadline.hpp"

#include <algorithm>
#include <cassert>
#include <span>
#include <utility>

#include "sim/core/parse_json.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

namespace {

/// A usual bound has room for at most so many periods of one setting. So a shorter default says nothing about its weight.
constexpr std::int64_t kMaxPeriods = 50;
/// A request and its answer, there and back again, must all get through.
constexpr int kMessagesInARow = 4;
/// On a slow network something is always held back. So a wait ends in any case after this many limits and longest delays.
constexpr std::int64_t kMaxHeldFactor = 30;
/// A longer delay is a partition, and no reason to wait longer.
constexpr Duration kMaxDelay = 300_s;
/// A patient claim waits for so many usual bounds without progress.
constexpr std::int64_t kPatience = 100;
constexpr Duration kBetweenBacklogs = 1_s;
/// Far beyond any run, and far from an overflow.
constexpr Duration kMaxLimit = Duration::longest() / (4 * kMaxHeldFactor);

Duration scaled(Duration time, std::int64_t numerator, std::int64_t denominator) {
  assert(denominator > 0);
  __extension__ using Wide = __int128;
  return {static_cast<std::int64_t>(std::min<Wide>(Wide{time.ns} * numerator / denominator, kMaxLimit.ns))};
}

std::optional<Duration> duration_in(const Value& value) {
  if (value.text() == nullptr) return std::nullopt;
  const auto parsed = parse_duration(*value.text());
  return parsed ? std::optional(*parsed) : std::nullopt;
}

/// Finds the setting that stretches a bound most.
class SlowestSetting {
 public:
  explicit SlowestSetting(Duration usual) : usual_(usual), stretched_(usual) {}

  void add(std::string_view name, Duration value, Duration standard) {
    if (standard == Duration{}) return;  // it switches something on, or is a point in time
    if (standard > usual_) return;       // the claim does not wait for it, or the defaults would miss the bound
    const Duration stretched = scaled(usual_, value.ns, std::max(standard, usual_ / kMaxPeriods).ns);
    if (stretched <= stretched_ || stretched * 2 <= usual_ * 3) return;  // a usual bound has that much to spare
    stretched_ = stretched;
    reason_ = ", " + std::string(name) + " is " + to_text(value);
  }
  void add(const check::SystemInfo& protocol, const Value& config) {
    for (const check::ConfigField& field : protocol.config) {
      const Value* given = config.find(field.name);
      if (given == nullptr || field.type != "duration") continue;
      const auto parsed = parse_json(field.default_value);
      const std::optional<Duration> standard = parsed ? duration_in(*parsed) : std::nullopt;
      const std::optional<Duration> value = duration_in(*given);
      if (value && standard) add(field.name, *value, *standard);
    }
  }
  Duration stretched() const { return stretched_; }
  const std::string& reason() const { return reason_; }

 private:
  Duration usual_;
  Duration stretched_;
  std::string reason_;
};

/// The part of a scenario that can extend the time of a claim.
class Scope {
 public:
  /// `groups`: in order; empty: all.
  Scope(const Scenario& scenario, std::span<const std::uint32_t> groups) : scenario_(&scenario), groups_(groups) {
    for (std::uint32_t place = 0; place < scenario.systems.size(); ++place) {
      if (has_group(place)) systems_.push_back(&scenario.systems[place]);
    }
  }

  const std::vector<const SystemPlan*>& systems() const { return systems_; }

  SlowestSetting slowest_setting(Duration usual) const {
    SlowestSetting out(usual);
    for (const SystemPlan* system : systems_) out.add(*system->protocol, system->config);
    for (const VersionPlan& version : scenario_->versions) {
      if (has_group(version.system)) out.add(*scenario_->systems[version.system].protocol, version.config);
    }
    return out;
  }

  /// A link that loses everything is a partition, and no reason to wait.
  Ratio greatest_loss() const {
    Ratio out{};
    const auto add = [&](const Link& link) {
      const Ratio loss{link.loss.billionths + link.corrupt.billionths};
      if (loss < Ratio::one()) out = std::max(out, loss);
    };
    add(scenario_->network);
    for (const DistancePlan& plan : scenario_->distances) add(plan.link);
    for (const LinkPlan& plan : scenario_->links) {
      if (!is_bystander(plan.from) && !is_bystander(plan.to)) add(plan.link);
    }
    return out;
  }

 private:
  bool has_group(std::size_t group) const { return groups_.empty() || std::ranges::binary_search(groups_, group); }
  bool is_bystander(NodeId node) const {
    for (std::size_t place = 0; place < scenario_->systems.size(); ++place) {
      if (!has_group(place) && std::ranges::binary_search(scenario_->systems[place].members, node)) return true;
    }
    return false;
  }

  const Scenario* scenario_;
  std::span<const std::uint32_t> groups_;
  std::vector<const SystemPlan*> systems_;
};

}  // namespace

void Deadline::ask_only_for_recovery() {
  stated_.reset();
  only_recovery_ = true;
  has_patience_ = true;
}

void Deadline::restrict_to(std::vector<std::uint32_t> groups) {
  if (groups == groups_) return;
  groups_ = std::move(groups);
  limit_.reset();
}

bool Deadline::is_exact() const { return stated_ || (scenario_->liveness == LivenessRule::strict && !only_recovery_); }

Duration Deadline::stretched(Duration time) const { return Scope(*scenario_, groups_).slowest_setting(time).stretched(); }

HeldBack Deadline::held_back(const View& view, Time from, Time until) const {
  if (groups_.empty()) return view.held_back(from, until);
  HeldBack out;
  for (const std::uint32_t group : groups_) {
    const HeldBack own = view.held_back_in(group, from, until);
    out.time = std::min(out.time + own.time, until - from);
    out.longest = std::max(out.longest, own.longest);
  }
  out.time = std::min(out.time, view.held_back(from, until).time);  // their holds may overlap
  return out;
}

const Deadline::Limit& Deadline::limit_for(Duration usual) const {
  if (limit_ && limit_->usual == usual) return *limit_;
  const Scope scope(*scenario_, groups_);
  const SlowestSetting setting = scope.slowest_setting(usual);
  Limit out{.usual = usual, .time = setting.stretched(), .reasons = setting.reason()};

  const auto size = [](const SystemPlan* system) { return static_cast<std::int64_t>(system->members.size()); };
  const auto largest = std::ranges::max_element(scope.systems(), {}, size);
  if (largest != scope.systems().end() && size(*largest) > usual_nodes_) {
    out.time = scaled(out.time, size(*largest), usual_nodes_);
    out.reasons += ", " + (*largest)->name + " has " + std::to_string(size(*largest)) + " nodes";
  }

  if (const Ratio loss = scope.greatest_loss(); loss > Ratio{}) {
    const auto passes = static_cast<std::int64_t>(Ratio::kOne - loss.billionths);
    for (int i = 0; i < kMessagesInARow; ++i) out.time = scaled(out.time, Ratio::kOne, passes);
    out.reasons += ", a link loses " + to_text(loss);
  }

  for (const SystemPlan* system : scope.systems()) {
    if (system->protocol->longest_pause == nullptr) continue;
    const check::Pause pause = system->protocol->longest_pause(system->config);
    if (pause.lasts == Duration{}) continue;
    out.time = std::min(out.time + std::min(pause.lasts, kMaxLimit), kMaxLimit);
    out.reasons += ", " + std::string(pause.setting) + " of " + system->name + " is " + to_text(pause.lasts);
  }
  return limit_.emplace(std::move(out));
}

Timing Deadline::judge(const View& view, Time until, Duration waited, Duration usual) const {
  if (waited < bound(usual)) return Timing::in_time;
  if (is_exact()) return Timing::missed;
  const Duration limit = limit_for(usual).time;
  const HeldBack held = held_back(view, until - waited, until);
  if (waited - held.time >= limit) return Timing::missed;
  return waited >= (limit + std::min(held.longest, kMaxDelay)) * kMaxHeldFactor ? Timing::missed : Timing::late;
}

bool Deadline::is_past_limit(const View& view, Time until, Duration waited, Duration usual, std::int64_t factor) const {
  if (is_exact()) return waited >= bound(usual);
  const Duration idle = std::min(waited, until - progressed_at_);
  // Settings stretch a longer bound less, so neither limit is always the later one.
  return judge(view, until, idle, usual) == Timing::missed && judge(view, until, idle, usual * factor) == Timing::missed;
}

bool Deadline::is_stuck(const View& view, Time until, Duration waited, Duration usual, std::int64_t factor) const {
  if (has_patience_ && !is_exact()) {
    if (!patient_since_) return false;
    const Time idle_since = std::max({*patient_since_, until - waited, progressed_at_});
    if (until - idle_since < scaled(usual, kPatience, 1)) return false;
  }
  return is_past_limit(view, until, waited, usual, factor);
}

bool Deadline::wants_backlog(Time now) const {
  return is_patient_ && patient_since_ && (!backlog_ || now - backlog_->counted_at >= kBetweenBacklogs);
}

// Only a new minimum is progress. So every wait ends.
void Deadline::note_backlog(Time now, std::uint64_t backlog) {
  if (backlog == 0) return;
  if (!backlog_) backlog_ = {.least = backlog};
  backlog_->counted_at = now;
  if (backlog >= backlog_->least) return;
  backlog_->least = backlog;
  note_progress(now);
}

void Deadline::note_progress(Time now) {
  if (is_patient_) progressed_at_ = now;
}

std::optional<Time> Deadline::take_owed_since() { return std::exchange(owed_since_, std::nullopt); }

void Deadline::note(const View& view, Lateness lateness) {
  lateness.held = held_back(view, lateness.until - lateness.waited, lateness.until).time;
  latest_ = lateness;
  if (!longest_ || lateness.waited > longest_->waited) longest_ = lateness;
}

std::string Deadline::why_slow() const {
  assert(longest_.has_value());
  std::string reasons = limit_for(longest_->usual).reasons;
  const Duration held = longest_->held;
  if (held >= 1_ms) reasons += ", messages or fsyncs were held back for " + to_text(check::in_whole_ms(held));
  return "it took " + to_text(check::in_whole_ms(longest_->waited)) + ", until " +
         to_text(check::in_whole_ms(longest_->until - Time{})) + "; its usual bound is " + to_text(longest_->usual) +
         (reasons.empty() ? "" : ", but" + reasons.substr(1));
}

std::optional<Deadline::Lateness> Deadline::take_suspicion() { return std::exchange(suspicion_, std::nullopt); }

bool Deadline::overdue(const View& view, Duration waited, Duration usual) {
  if (waited == Duration{}) return false;
  const Lateness lateness{.waited = waited, .usual = usual, .until = view.now()};
  if (!last_wait_ || last_wait_->until < lateness.until || last_wait_->waited < waited) last_wait_ = lateness;
  if (waited <= bound(usual)) return false;
  if (is_stuck(view, view.now(), waited, usual)) return true;
  if (!excuses(view.now())) {
    suspicion_ = lateness;
    return true;
  }
  note(view, lateness);
  return false;
}

}  // namespace sim
