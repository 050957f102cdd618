#include "sim/scenario/briefing.hpp"

#include "sim/check/roster.hpp"

namespace sim {

void brief(NodeBox& node, const check::SystemInfo& protocol, const Scenario& scenario) {
  if (protocol.programs == nullptr) return;
  check::Roster roster{.settings = {}, .schedule = {.quiet = scenario.faults_stop, .end = scenario.duration}};
  for (const SystemPlan& system : scenario.systems) roster.settings[system.name] = system.config.to_json();
  roster.shared_keys = scenario.plan.nemesis.shared_keys;
  for (const std::vector<PlannedFault>* entries : {&scenario.plan.faults, &scenario.plan.nemesis.mix}) {
    for (const PlannedFault& planned : *entries) {
      const Fault& fault = planned.fault;
      if (fault.kind == FaultKind::preempt) roster.preempts = true;
      if (fault.halts_at_call()) roster.crashes_at_calls = true;
    }
  }
  Pool* const pool = Pool::create();
  Environment nothing{.peers = {}, .program_context = scenario.program_context};
  Ctx ctx(nothing);
  node->deliver(ctx, {}, Payload::of(*pool, roster.schedule));
  node->deliver(ctx, {}, Payload::of(*pool, std::move(roster)));
  pool->release();
}

}  // namespace sim
