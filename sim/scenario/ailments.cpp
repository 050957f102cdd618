#include "sim/scenario/ailments.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

namespace sim {

namespace {

/// The first few, so that the verdict of a large cluster fits the screen.
std::string few_of(const std::vector<std::string>& items, std::string_view separator) {
  constexpr std::size_t kMaxListed = 8;
  std::string out;
  for (std::size_t i = 0; i < std::min(items.size(), kMaxListed); ++i) out.append(i == 0 ? "" : separator).append(items[i]);
  if (items.size() > kMaxListed) out += " and " + std::to_string(items.size() - kMaxListed) + " more";
  return out;
}

bool of_network(FaultKind kind) { return kind == FaultKind::partition || kind == FaultKind::clog || kind == FaultKind::link; }

/// The effect of this fault on a node, in one word.
std::string_view ailment(const Fault& fault) {
  if (fault.only) return "some messages hit";
  switch (fault.kind) {
    case FaultKind::crash:
    case FaultKind::kill:
    case FaultKind::stop:
    case FaultKind::upgrade: return "down";
    case FaultKind::pause: return "paused";
    case FaultKind::slow: return "slow";
    case FaultKind::partition: return fault.ring ? "sees neighbours only" : fault.both_ways ? "cut off" : "cut off, outgoing";
    case FaultKind::clog: return fault.both_ways ? "clogged" : "clogged, outgoing";
    case FaultKind::link: return "bad links";
    case FaultKind::clock: return "clock wrong";
    case FaultKind::segment: return "short reads";
    case FaultKind::twin: return "has a twin";
    case FaultKind::disk: break;
    case FaultKind::spawn:
    case FaultKind::restart:
    case FaultKind::resume:
    case FaultKind::heal:
    case FaultKind::core:
    case FaultKind::retire:
    case FaultKind::replace:
    case FaultKind::transfer:
    case FaultKind::preempt:
    case FaultKind::reset:
    case FaultKind::fire:
    case FaultKind::deliver:
    case FaultKind::drop: return "";
  }
  switch (fault.effect) {
    case DiskEffect::slow: return "disk slow";
    case DiskEffect::stall: return "disk stalled";
    case DiskEffect::full: return "disk full";
    case DiskEffect::lie: return "disk lies";
    case DiskEffect::eio: return "syncs fail";
    default: return "";
  }
}

/// A seat that is no member. Nobody expects it to run.
bool is_retired(const World& world, NodeId id) {
  const Directory::System& group = world.directory().systems[world.directory().system_of[index(id)]];
  return std::find(group.seats.begin(), group.seats.end(), id) != group.seats.end() &&
         std::find(group.members.begin(), group.members.end(), id) == group.members.end();
}

/// Nodes with the faults that affect them.
class Patients {
 public:
  Patients(const World& world, const std::vector<NodeId>& core) : world_(&world), of_(world.size()), whole_(world.size(), true) {
    for (std::uint32_t number = 0; number < world.faults(); ++number) {
      const Fault& fault = world.fault(number);
      for (const NodeId id : world.ailed_by(number)) {
        const bool spared = of_network(fault.kind) && std::find(core.begin(), core.end(), id) != core.end();
        if (!spared) add(id, std::string(ailment(fault)) + other_end(fault));
      }
    }
    for (std::uint32_t i = 0; i < world.size(); ++i) {
      if (!world.up(NodeId{i}) && !world.gone(NodeId{i}) && !is_retired(world, NodeId{i})) add(NodeId{i}, "down");
      if (world.wiped(NodeId{i})) add(NodeId{i}, "has lost its disk");
    }
  }

  bool whole(NodeId id) const { return whole_[index(id)]; }
  bool is_affected(NodeId id) const { return !of_[index(id)].empty(); }
  /// "n3 (down), n4 (cut off, disk full)", or empty.
  std::string text() const {
    std::vector<std::string> nodes;
    for (std::uint32_t i = 0; i < of_.size(); ++i) {
      if (!of_[i].empty()) nodes.push_back(world_->directory().node_names[i] + " (" + few_of(of_[i], ", ") + ")");
    }
    return few_of(nodes, ", ");
  }

 private:
  /// For a fault on one link.
  std::string other_end(const Fault& fault) const {
    if (fault.others.nodes.size() != 1) return {};
    return (fault.kind == FaultKind::partition && fault.both_ways ? " from " : " to ") +
           name_for(world_->directory(), fault.others.nodes[0]);
  }
  void add(NodeId id, std::string_view what) {
    std::vector<std::string>& all = of_[index(id)];
    if (std::find(all.begin(), all.end(), what) == all.end()) all.emplace_back(what);
    whole_[index(id)] = false;
  }

  const World* world_;
  std::vector<std::vector<std::string>> of_;
  std::vector<bool> whole_;
};

std::vector<NodeId> core_of(const World& world) {
  for (std::uint32_t number = 0; number < world.faults(); ++number) {
    const auto hit = world.fault_hit(number);
    if (world.fault(number).kind == FaultKind::core && !hit.empty()) return {hit.begin(), hit.end()};
  }
  return {};
}

template <class Wanted>
std::string names_of(const World& world, const std::vector<NodeId>& nodes, Wanted&& wanted) {
  std::vector<std::string> names;
  for (const NodeId id : nodes) {
    if (wanted(id)) names.push_back(world.directory().node_names[index(id)]);
  }
  return few_of(names, " ");
}

}  // namespace

std::vector<NodeId> ailing_nodes(const World& world) {
  const Patients patients(world, core_of(world));
  std::vector<NodeId> out;
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    if (patients.is_affected(NodeId{i})) out.push_back(NodeId{i});
  }
  return out;
}

std::string ailments_text(const World& world, const Scenario& scenario) {
  const std::vector<NodeId> core = core_of(world);
  const Patients patients(world, core);
  const std::string ailing = patients.text();
  std::string out = ailing.empty() ? "no fault is active" : "still affected: " + ailing;
  const Ratio loss = world.network().greatest_loss();
  if (loss > Ratio{})
    out += "; the scenario has links that lose " + (loss < Ratio::one() ? to_text(loss) + " of the messages" : "every message");
  for (const SystemPlan& system : scenario.systems) {
    const std::vector<NodeId>& all = system.members;
    const auto in_core = [&](NodeId id) { return std::find(core.begin(), core.end(), id) != core.end(); };
    if (!core.empty()) out += "; healed core of " + system.name + ": " + names_of(world, all, in_core);
    const auto whole =
        static_cast<std::size_t>(std::count_if(all.begin(), all.end(), [&](NodeId id) { return patients.whole(id); }));
    if (whole == all.size()) continue;
    out += "; healthy: " + std::to_string(whole) + " of " + std::to_string(all.size()) + " of " + system.name + ", a majority is " +
           std::to_string(all.size() / 2 + 1);
  }
  return out;
}

}  // namespace sim
