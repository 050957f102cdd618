// Plan: the faults of a scenario with open random choices, and their expansion for one seed.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/engine/world.hpp"

namespace sim {

/// The targets of a fault, as a scenario describes them.
struct Pick {
  /// How many of the nodes, if it is not a fixed number.
  enum class Share : std::uint8_t { number, minority, half, majority };
  std::vector<NodeId> nodes;               ///< the affected nodes, or the nodes to choose from
  std::uint32_t random = 0;                ///< choose this many of them at random; 0: all
  Share share = Share::number;             ///< choose less than half of them (at least one), half, or more than half
  std::vector<std::vector<NodeId>> zones;  ///< choose one of these sets instead
  std::string system;                      ///< with a role: its system
  std::string role;                        ///< the node with this role when the fault begins

  bool empty() const { return nodes.empty() && role.empty() && zones.empty(); }
  /// Whether each occurrence draws some of `nodes`.
  bool is_drawn() const { return share != Share::number || (random > 0 && random < nodes.size()); }
};

/// The order in which a fault affects several nodes.
enum class Shape : std::uint8_t {
  together,  ///< all at once
  rolling,   ///< one after the other, with `step` between them, in their order
  swizzle,   ///< one after the other within `step`, in a random order; repaired in another random order
  ring,      ///< partition: each node sees only its neighbours, just a majority (Jepsen's majorities-ring)
  bridge,    ///< partition: two halves with only one common node (Jepsen's bridge)
};

SIM_DESCRIBE_ENUM(Shape, together, rolling, swizzle, ring, bridge)

/// A fault at a fixed time, or a repeated one at random times.
struct PlannedFault {
  Fault fault;  ///< its kind and settings; the picks give its targets
  Pick target;
  Pick others;  ///< twin: all members of the target's system
  Shape shape = Shape::together;
  Duration step{};                     ///< for the shapes rolling and swizzle; twin: the mean time between two partitions
  Duration flap{};                     ///< the fault switches on and off, each for this long; 0: it stays on
  Time at{};                           ///< the start time, or the first possible time of a repeated fault
  Duration every{};                    ///< mean time between two occurrences (exponential); 0: it happens once
  std::optional<Time> until;           ///< repeated: no occurrence begins from here on; empty: until faults stop
  std::optional<Latency> lasts;        ///< duration of each occurrence; empty: until faults stop
  std::uint32_t version = 0;           ///< upgrade: index into the scenario's list of versions
  std::uint32_t weight = 1;            ///< in a nemesis: how often it comes, relative to the others
  bool before_start = false;           ///< it begins at time 0, before the nodes start
  bool forever = false;                ///< it does not end when faults stop
  bool has_own_times = false;          ///< in a nemesis: `at` and `every` say when it comes, and it is not chosen by weight
  std::optional<Latency> delay{};      ///< each occurrence draws Fault::delay from this
  std::optional<Ratio> grace{};        ///< the grace of each occurrence is this share of the time that it lasts
  bool in_every_seed = false;          ///< in a nemesis: its swarm never leaves it out
  std::optional<Latency> after_cue{};  ///< each occurrence draws Cue::after from this
  Latency room{};                      ///< in a nemesis: for so long after it begins, no other fault is chosen by weight

  // A chain is a fault with the links that follow each of its occurrences.
  std::vector<PlannedFault> links{};
  bool is_link = false;
  Latency gap{};             ///< of a link: the time since the beginning of the fault before it
  bool follows_end = false;  ///< of a link: `gap` counts from the end of that fault
  bool hits_same = false;    ///< of a link: it has the target of that fault

  bool changes_members() const {
    return fault.kind == FaultKind::spawn || fault.kind == FaultKind::retire || fault.kind == FaultKind::replace;
  }
};

/// A mix of faults. At random times, one of them is chosen by weight.
struct Nemesis {
  Time from{};
  Duration every{};  ///< mean time between two faults; 0: there is no nemesis
  std::optional<Time> until{};
  std::vector<PlannedFault> mix{};
  bool swarm = false;        ///< each family of the mix is left out in half of the seeds
  bool shared_keys = false;  ///< the clients of real servers move on to fresh keys together
};

/// The faults that one system tolerates for good.
struct LastingTolerance {
  std::vector<NodeId> members{};
  std::size_t max_stopped = 0;
  bool has_partitions = false;  ///< any links between a minority and its peers may stay cut
};

/// All faults of a scenario.
struct FaultPlan {
  std::vector<PlannedFault> faults{};
  Nemesis nemesis{};
  bool swarm = false;  ///< leave out each family of faults in half of the seeds
  /// Faults that destroy durable data hit only a minority of each of these systems. The minority is the same for a whole seed. So
  /// enough good copies remain for a protocol with repair. Empty: they may hit all nodes.
  std::vector<std::vector<NodeId>> atlas{};
  /// When faults stop, a random majority of each of these systems is healed. The other nodes stay affected forever. Empty: all
  /// are healed.
  std::vector<std::vector<NodeId>> cores{};
  std::vector<NodeId> beside_core{};   ///< the clients; they are healed with the core
  std::vector<std::string> systems{};  ///< the names of the scenario's systems, for those of added nodes

  /// For "core": "tolerated", by system. Each seed chooses the nodes outside the core. A fault outlasts the end of faults only at
  /// these, and only if it is tolerated.
  std::vector<LastingTolerance> tolerated{};

  /// Whether every fault has ended when faults stop, in all seeds or in that one.
  bool heals_all() const;
  bool heals_all(std::uint64_t seed) const;
  /// Whether that seed heals only a core.
  bool has_core(std::uint64_t seed) const;
  /// The entries of `faults` and of the mix, and the links of their chains.
  std::vector<const PlannedFault*> entries() const;
};

/// One fault with the decisions of a seed.
struct Occurrence {
  Fault fault;
  Time at{};
  std::optional<Time> ends;   ///< empty: it has no end, or never ends
  std::uint32_t version = 0;  ///< as in PlannedFault
  bool before_start = false;  ///< likewise
};

/// The expansion of a plan for one seed.
struct Expansion {
  std::vector<Occurrence> occurrences;
  std::vector<std::string> choices;  ///< decisions for the whole run, one line each
  std::vector<NodeId> core;          ///< nodes that are healed when faults stop; empty: all
};

/// Decides everything about the faults of a run that does not depend on the run itself. Each entry of the plan has its own random
/// stream. No fault begins at `stop` or later. All faults end at `stop` or earlier, unless they last forever or there is a core.
/// `names` are the names of the nodes.
Expansion expand(const FaultPlan& plan, std::uint64_t seed, Time stop, std::span<const std::string> names);

/// The family of a fault, for swarms and reports: "crash", "disk rot".
std::string family(const Fault& fault);

/// What one entry of a plan became in a seed: an occurrence, before its shape makes several faults of it.
struct Drawn {
  bool of_nemesis = false;
  std::size_t entry = 0;  ///< its place in FaultPlan::faults, or in the mix of the nemesis
  Time at{};
  std::optional<Duration> lasts;  ///< empty: until faults stop
  Target target;
  Target others;
};

/// All occurrences of a seed, in the order of the plan. The parameters are those of expand().
std::vector<Drawn> drawn(const FaultPlan& plan, std::uint64_t seed, Time stop, std::span<const std::string> names);

/// Puts the faults into a world that has not started. If there is a core, faults that are still active at `stop` continue for all
/// other nodes. Upgrades refer to `versions`.
void schedule(World& world, const Expansion& expansion, Time stop, std::span<const Rc<Version>> versions = {});

}  // namespace sim
