#include "sim/scenario/fault_classes.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"

namespace sim::reading {

namespace {

using check::FaultClass;
using check::FaultClasses;

/// These say where or when faults of other classes come.
constexpr FaultClasses kQualifiers{FaultClass::outer_links, FaultClass::chain};

FaultClass class_of_disk(DiskEffect effect) {
  if (effect == DiskEffect::slow || effect == DiskEffect::stall) return FaultClass::slow_disk;
  return destroys(effect) ? FaultClass::disk_damage : FaultClass::disk_error;
}

FaultClasses classes_of_link(const PlannedFault& planned) {
  const Fault& fault = planned.fault;
  FaultClasses out{};
  if (fault.loss > Ratio{} || fault.corrupt > Ratio{}) out.add({FaultClass::loss});
  if (fault.duplicate > Ratio{}) out.add({FaultClass::duplication});
  if (fault.jitter > Duration{}) out.add({FaultClass::reordering});
  if (fault.delay > Duration{} || planned.delay || fault.bandwidth > 0) out.add({FaultClass::delay});
  return out;
}

FaultClasses classes_of_clock(const Fault& fault) {
  FaultClasses out{};
  if (fault.clock_offset != Duration{}) out.add({FaultClass::clock_jump});
  if (fault.drift_per_billion != 0) out.add({FaultClass::clock_drift});
  return out;
}

FaultClasses classes_of_kind(const PlannedFault& planned) {
  const Fault& fault = planned.fault;
  switch (fault.kind) {
    case FaultKind::crash:
      if (planned.forever) return {FaultClass::crash_stop};
      return fault.wipe ? FaultClasses{FaultClass::power_loss, FaultClass::disk_loss} : FaultClasses{FaultClass::power_loss};
    case FaultKind::kill:
    case FaultKind::stop: return {planned.forever ? FaultClass::crash_stop : FaultClass::kill};
    case FaultKind::pause:
    case FaultKind::slow: return {FaultClass::pause};
    case FaultKind::partition: return {planned.forever ? FaultClass::lasting_partition : FaultClass::partition};
    case FaultKind::clog: return {FaultClass::delay};
    case FaultKind::link: return classes_of_link(planned);
    case FaultKind::drop: return {FaultClass::loss};
    case FaultKind::disk: return {class_of_disk(fault.effect)};
    case FaultKind::clock: return classes_of_clock(fault);
    case FaultKind::preempt: return {FaultClass::preemption};
    case FaultKind::reset: return {FaultClass::reset};
    case FaultKind::segment: return {FaultClass::short_reads};
    case FaultKind::transfer: return {FaultClass::handover};
    case FaultKind::twin: return {FaultClass::twin};
    case FaultKind::spawn:
    case FaultKind::retire:
    case FaultKind::replace:
    case FaultKind::upgrade:
    case FaultKind::restart:
    case FaultKind::resume:
    case FaultKind::heal:
    case FaultKind::core:
    case FaultKind::fire:
    case FaultKind::deliver: break;
  }
  return {};
}

/// Whether a fault of links reaches beyond one system. Without another side, that of a whole system does.
bool hits_outer_links(const PlannedFault& planned, const Scenario& scenario) {
  const Pick& target = planned.target;
  if (!hits_links(planned.fault.kind) || !target.role.empty()) return false;
  const auto stays_within = [&](const SystemPlan& system) {
    const auto is_member = [&](NodeId id) { return std::ranges::binary_search(system.members, id); };
    if (!std::ranges::all_of(target.nodes, is_member) || !std::ranges::all_of(planned.others.nodes, is_member)) return false;
    const bool is_whole = !target.is_drawn() && planned.shape == Shape::together && target.nodes.size() == system.members.size();
    return !is_whole || !planned.others.empty();
  };
  return std::ranges::none_of(scenario.systems, stays_within);
}

}  // namespace

FaultClasses classes_of(const PlannedFault& planned, const Scenario& scenario) {
  FaultClasses out = classes_of_kind(planned);
  if (hits_outer_links(planned, scenario)) out.add({FaultClass::outer_links});
  if (!planned.links.empty()) out.add({FaultClass::chain});
  for (const PlannedFault& link : planned.links) out.add(classes_of(link, scenario));
  return out;
}

Result<FaultSelection> FaultSelection::of(const Value& nemesis) {
  FaultSelection out;
  out.keeps_named_ = tree::has(nemesis, "only");
  const std::string key = out.keeps_named_ ? "only" : "without";
  if (out.keeps_named_ && tree::has(nemesis, "without")) return Error{key, R"(expected either "without" or "only")"};
  const Value* given = nemesis.find(key);
  if (given == nullptr) return out;
  if (given->list() == nullptr)
    return Error{key, "found " + given->to_json() + R"(, expected a list of classes of faults, such as ["power-loss"])"};
  const std::vector<std::string> names = enum_names<FaultClass>();
  for (const Value& item : *given->list()) {
    const std::string name = tree::text(item, "", item.to_json());
    const auto known = std::ranges::find(names, name);
    if (known == names.end()) return Error{key, "unknown class \"" + name + "\", " + expected_one_of(name, names)};
    out.named_.add({static_cast<FaultClass>(known - names.begin())});
  }
  return out;
}

FaultSelection FaultSelection::in(const Value& document) {
  const Result<FaultSelection> selection = of(tree::at(document, "nemesis"));
  return selection ? *selection : FaultSelection();
}

bool FaultSelection::allows(FaultClasses classes) const {
  if (!keeps_named_) {
    // Whoever wants no partitions wants no lasting ones either.
    if (classes.contains({FaultClass::lasting_partition})) classes.add({FaultClass::partition});
    return !named_.overlaps(classes);
  }
  FaultClasses qualifiers = classes;
  qualifiers.keep_only(kQualifiers);
  if (named_.overlaps(qualifiers)) return true;
  classes.remove(kQualifiers);
  return !classes.empty() && named_.contains(classes);
}

std::string FaultSelection::text() const {
  if (named_.empty()) return {};
  const std::vector<std::string> names = enum_names<FaultClass>();
  std::string list;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (named_.contains({static_cast<FaultClass>(i)})) list.append(list.empty() ? "" : ", ").append(names[i]);
  }
  return (keeps_named_ ? "faults other than " : "faults that the nemesis is without: ") + list;
}

}  // namespace sim::reading
