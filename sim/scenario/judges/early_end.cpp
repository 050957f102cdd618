#include "sim/scenario/judges/early_end.hpp"

#include <algorithm>
#include <cassert>

namespace sim {

namespace {

/// A server in a crash loop looks healthy between two crashes. `service-returns` also trusts one that has run for so long.
constexpr Duration kSettleTime = 5_s;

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
    return system.protocol->is_settled == nullptr || !system.protocol->is_settled(world, world.directory().members(system.name));
  });
}

/// A share of errors or a percentile would change if the quiet time had fewer requests.
bool has_open_promise(const Scenario& scenario, Time now) {
  return std::ranges::any_of(scenario.promises,
                             [&](const Promise& promise) { return !promise.about_requests() || now < promise.until; });
}

}  // namespace

bool EarlyEnd::is_decided(const Run& run) {
  const Scenario& scenario = run.scenario();
  const World& world = run.world();
  const Time now = world.now();
  assert(scenario.ends_when_decided);
  const bool had_fault = run.quiet_from() > now - kLookEvery;
  const bool is_pending = had_fault || has_open_promise(scenario, now) || has_pending_system(scenario, world) ||
                          has_active_fault(world) || has_retransmission(world);
  end_ = is_pending ? Time::max() : std::min(end_, now + kSettleTime);
  return now >= end_;
}

void check_early_end(const Scenario& scenario, std::vector<Error>& errors) {
  if (!scenario.ends_when_decided) return;
  for (const SystemPlan& system : scenario.systems) {
    if (system.protocol->is_settled != nullptr) continue;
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
