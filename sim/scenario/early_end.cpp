#include "sim/scenario/early_end.hpp"

#include <algorithm>
#include <cassert>

namespace sim {

namespace {

/// Shorter than the pause before a server is restarted, so no exit falls between two looks.
constexpr Duration kDecideEvery = 250_ms;
/// A server in a crash loop looks healthy between two crashes. `service-returns` also trusts one that has run for so long.
constexpr Duration kSettleTime = 5_s;

const check::MeasureInfo* pending_show(const SystemPlan& system) {
  const auto show = std::ranges::find(system.protocol->shows, kPendingShow, &check::MeasureInfo::name);
  return show == system.protocol->shows.end() ? nullptr : &*show;
}

bool has_active_fault(const World& world) {
  for (std::uint32_t number = 0; number < world.faults(); ++number) {
    if (!world.ailed_by(number).empty()) return true;
  }
  return false;
}

/// TCP backs off, so a program may get old data or a reset long after a partition has healed.
bool has_retransmission(const World& world) {
  bool found = false;
  world.queue().for_each([&](Time, const Event& event) {
    if (event.kind == EventKind::socket && event.detail.socket.sent > 1) found = true;
  });
  return found;
}

bool has_pending_system(const Scenario& scenario, const World& world) {
  return std::ranges::any_of(scenario.systems, [&](const SystemPlan& system) {
    const check::MeasureInfo* show = pending_show(system);
    return show == nullptr || show->observer->value(world, world.directory().members(system.name)) != Value("");
  });
}

/// A share of errors or a percentile would change if the quiet time had fewer requests.
bool has_open_promise(const Scenario& scenario, Time now) {
  return std::ranges::any_of(scenario.promises,
                             [&](const Promise& promise) { return !promise.about_requests() || now < promise.until; });
}

}  // namespace

// `end_` is where the run will end if all stays well.
bool Run::is_decided() {
  const Time now = world_.now();
  assert(scenario_->ends_when_decided && now >= next_decision_);
  const bool had_fault = quiet_from_ > now - kDecideEvery;
  const bool is_pending = had_fault || has_open_promise(*scenario_, now) || has_pending_system(*scenario_, world_) ||
                          has_active_fault(world_) || has_retransmission(world_);
  end_ = is_pending ? scenario_->duration : std::min(end_, now + kSettleTime);
  if (now >= end_) return true;
  next_decision_ = now + kDecideEvery;
  return false;
}

void check_early_end(const Scenario& scenario, std::vector<Error>& errors) {
  if (!scenario.ends_when_decided) return;
  for (const SystemPlan& system : scenario.systems) {
    if (pending_show(system) != nullptr) continue;
    errors.push_back({"/ends_when_decided", R"(it is for the protocol "servers", but the system )" + system.name + " runs \"" +
                                                system.protocol->name + '"'});
  }
}

void add_early_end(const Scenario& scenario, Time end, check::Caveats& caveats) {
  if (end >= scenario.duration) return;
  caveats.add_not_checked({.what = "the time from " + to_text(end) + " to " + to_text(scenario.duration),
                           .why = "the run ended early, since all was decided (ends_when_decided)"});
}

void add_early_ends(const Scenario& scenario, check::Caveats& caveats) {
  if (scenario.ends_when_decided)
    caveats.add_not_checked({.what = "the rest of a run in which all is decided (ends_when_decided)"});
}

}  // namespace sim
