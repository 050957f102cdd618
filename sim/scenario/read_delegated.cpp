#include "sim/scenario/read_delegated.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"

namespace sim::reading {

namespace {

constexpr std::uint32_t kMaxInstructions = 100'000;  // each is a stop of the thread

void read_trap(const Object& object, PlannedFault& planned) {
  Fault& fault = planned.fault;
  const Value* at_call = object.find("at_call");
  const std::string call = at_call == nullptr ? "" : tree::text(*at_call, "");
  if (at_call != nullptr && at_call->boolean() == nullptr && call.empty())
    return object.wrong("at_call", "found " + at_call->to_json() + R"(, expected true, or a part of a call such as "rename")");
  const bool waits_for_call = at_call != nullptr && *at_call != Value(false);
  if (!waits_for_call && fault.kind != FaultKind::preempt && fault.kind != FaultKind::reset) return;

  fault.trap = Fault::Trap{.call = call};
  object.read("instructions", fault.trap->instructions);
  if (fault.trap->instructions > kMaxInstructions)
    object.wrong("instructions", "expected at most " + std::to_string(kMaxInstructions));
  if (fault.kind == FaultKind::reset) planned.lasts = Latency{};
  for (const std::string_view key : {"in_save", "shape", "flap"}) {
    if (object.find(key) != nullptr) object.wrong(key, "it does not apply to a " + family(fault));
  }
  if (planned.forever) object.wrong("for", "a " + family(fault) + " ends when faults stop");
}

bool may_hit(const Pick& target, const std::vector<NodeId>& members) {
  const auto has_member = [&](const std::vector<NodeId>& nodes) {
    return std::ranges::find_first_of(nodes, members) != nodes.end();
  };
  return has_member(target.nodes) || std::ranges::any_of(target.zones, has_member);
}

bool may_hit(const Pick& target, const SystemPlan& system) {
  return may_hit(target, system.members) || system.name == target.system;
}

/// The protocol of a node of the target that has no real files, and is no client of one that has. nullptr: there is none.
const check::SystemInfo* protocol_without_files_in(const Pick& target, const Scenario& scenario) {
  for (const SystemPlan& system : scenario.systems) {
    if (!system.protocol->traits.has_real_files && may_hit(target, system)) return system.protocol;
  }
  for (const ClientPlan& group : scenario.clients) {
    if (!group.protocol->traits.has_real_files && may_hit(target, group.members)) return group.protocol;
  }
  return nullptr;
}

void check_new_address(const Object& object, const Scenario& scenario, const Pick& target) {
  for (const SystemPlan& system : scenario.systems) {
    if (may_hit(target, system) && tree::text(system.config, "behaviour") != "docker")
      return object.wrong("new_address", R"(it is for real servers with "behaviour": "docker", not for )" + system.name);
  }
}

}  // namespace

void read_delegated(const Object& object, const Scenario& scenario, PlannedFault& planned) {
  read_trap(object, planned);
  if (planned.fault.new_address) check_new_address(object, scenario, planned.target);
  if (!planned.fault.is_delegated()) return;
  if (const check::SystemInfo* protocol = protocol_without_files_in(planned.target, scenario))
    object.wrong(enum_name(planned.fault.kind),
                 "a " + family(planned.fault) + " is for real servers, not for the protocol " + protocol->name);
}

}  // namespace sim::reading
