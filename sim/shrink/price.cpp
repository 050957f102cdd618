#include "sim/shrink/price.hpp"

#include <algorithm>

namespace sim::explore {

check::Costs costs_of(const Scenario& scenario) {
  check::Costs out;
  for (const SystemPlan& system : scenario.systems) {
    out.event = std::max(out.event, system.protocol->costs.event);
    out.start += system.protocol->costs.start * system.members.size();
  }
  return out;
}

bool is_dear(const Scenario& scenario) {
  const check::Costs costs = costs_of(scenario);
  return costs.event > 1 || costs.start > 0;
}

bool is_opaque(const Scenario& scenario) {
  return std::ranges::any_of(scenario.systems, [](const SystemPlan& system) { return system.protocol->opaque; });
}

std::uint64_t cost_of_last_event(const Run& run) {
  const Step& step = run.world().last();
  const check::SystemInfo* protocol = step.kind == EventKind::fault ? nullptr : run.protocol_of(step.node);
  return protocol == nullptr ? 1 : protocol->costs.event + (step.kind == EventKind::start ? protocol->costs.start : 0);
}

}  // namespace sim::explore
