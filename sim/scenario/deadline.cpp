#include "sim/scenario/deadline.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "sim/scenario/json.hpp"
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

SlowestSetting slowest_setting(const Scenario& scenario, Duration usual) {
  SlowestSetting out(usual);
  for (const SystemPlan& system : scenario.systems) out.add(*system.protocol, system.config);
  for (const VersionPlan& version : scenario.versions) out.add(*scenario.systems[version.system].protocol, version.config);
  return out;
}

/// A link that loses everything is a partition, and no reason to wait.
Ratio greatest_loss(const Scenario& scenario) {
  Ratio out{};
  const auto add = [&](const Link& link) {
    const Ratio loss{link.loss.billionths + link.corrupt.billionths};
    if (loss < Ratio::one()) out = std::max(out, loss);
  };
  add(scenario.network);
  for (const DistancePlan& plan : scenario.distances) add(plan.link);
  for (const LinkPlan& plan : scenario.links) add(plan.link);
  return out;
}

}  // namespace

const Deadline::Limit& Deadline::limit_for(Duration usual) const {
  if (limit_ && limit_->usual == usual) return *limit_;
  const SlowestSetting setting = slowest_setting(*scenario_, usual);
  Limit out{.usual = usual, .time = setting.stretched(), .reasons = setting.reason()};

  const auto size = [](const SystemPlan& system) { return static_cast<std::int64_t>(system.members.size()); };
  const auto largest = std::ranges::max_element(scenario_->systems, {}, size);
  if (largest != scenario_->systems.end() && size(*largest) > usual_nodes_) {
    out.time = scaled(out.time, size(*largest), usual_nodes_);
    out.reasons += ", " + largest->name + " has " + std::to_string(size(*largest)) + " nodes";
  }

  if (const Ratio loss = greatest_loss(*scenario_); loss > Ratio{}) {
    const auto passes = static_cast<std::int64_t>(Ratio::kOne - loss.billionths);
    for (int i = 0; i < kMessagesInARow; ++i) out.time = scaled(out.time, Ratio::kOne, passes);
    out.reasons += ", a link loses " + to_text(loss);
  }

  for (const SystemPlan& system : scenario_->systems) {
    if (system.protocol->longest_pause == nullptr) continue;
    const check::Pause pause = system.protocol->longest_pause(system.config);
    if (pause.lasts == Duration{}) continue;
    out.time = std::min(out.time + std::min(pause.lasts, kMaxLimit), kMaxLimit);
    out.reasons += ", " + std::string(pause.setting) + " of " + system.name + " is " + to_text(pause.lasts);
  }
  return limit_.emplace(std::move(out));
}

Timing Deadline::judge(const View& view, Time until, Duration waited, Duration usual) const {
  if (waited < bound(usual)) return Timing::in_time;
  if (stated_) return Timing::missed;
  const Duration limit = limit_for(usual).time;
  const HeldBack held = view.held_back(until - waited, until);
  if (waited - held.time >= limit) return Timing::missed;
  return waited >= (limit + std::min(held.longest, kMaxDelay)) * kMaxHeldFactor ? Timing::missed : Timing::late;
}

void Deadline::note(const View& view, Lateness lateness) {
  lateness.held = view.held_back(lateness.until - lateness.waited, lateness.until).time;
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
  if (waited <= bound(usual)) return false;
  if (judge(view, view.now(), waited, usual) == Timing::missed) return true;
  const Lateness lateness{.waited = waited, .usual = usual, .until = view.now()};
  if (!excuses(view.now())) {
    suspicion_ = lateness;
    return true;
  }
  note(view, lateness);
  return false;
}

}  // namespace sim
