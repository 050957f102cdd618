// Lanes: the visible nodes, their order, and their groups.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/trace/timeline.hpp"

namespace viz {

/// Whether a role has this meaning in its protocol: the node decides for the others.
bool leads(std::string_view role);

/// If a host leads more logs at a time, lanes show only how many they are.
inline constexpr std::uint32_t kMostNamed = 4;

/// A period begins. It ends where the next one begins.
struct Lead {
  sim::Time begin{};
  std::uint32_t event = 0;
  std::uint32_t count = 0;  ///< how many logs the host leads, or 1 if the shard has a leader; 0: none
  std::string words;        ///< the names of these logs, or of the leader
};

/// What the processes that share a lane have in common (pools.hpp).
enum class Pool : std::uint8_t { none, workload, machine };

/// One node's lane. If a host has further processes, their lanes are below that of the host's own node.
struct Lane {
  std::uint32_t node = 0;
  bool client = false;  ///< it shows operations as bars
  bool hidden = false;
  bool tucked = false;                        ///< it is drawn in the lane of its host
  bool folded = false;                        ///< the lanes of its further processes are tucked into this one
  std::uint32_t host = sim::Timeline::kNone;  ///< for a further process: the host's own node
  std::string name{};                         ///< what is written beside it; empty: the name of the node
  std::string log{};                          ///< for a member of a replicated log: the log, as in Log::system
  std::vector<std::uint32_t> generations{};   ///< the nodes of the lane, if it has several: they follow each other
  std::vector<sim::Timeline::Role> roles{};   ///< of all of them together
  std::vector<std::uint32_t> all{};           ///< for a host with further processes: the nodes of all of them
  std::vector<Lead> led{};                    ///< the same: which logs they lead
  bool system = false;                        ///< it is the one lane of a folded system: `all` has its nodes
  Pool pool{};              ///< for such a lane: it is that of a workload or a machine, and `led` counts its processes
  bool keeps_role = false;  ///< a folded host still shows the role of its own node

  bool shows_leads() const { return folded && !keeps_role; }
  bool shown() const { return !hidden && !tucked; }
  /// The nodes that are drawn in this lane now.
  std::span<const std::uint32_t> drawn() const {
    if (folded) return all;
    return generations.empty() ? std::span<const std::uint32_t>(&node, 1) : std::span<const std::uint32_t>(generations);
  }
};

/// A name that has no room. The head may be cut; the tail tells it from its neighbours, and stays.
struct ShortName {
  std::string_view head;
  std::string_view tail;
};
/// "deployment/web" loses its kind, and "machines-zone-a" has the tail "-a".
ShortName short_name(const Lane& lane, std::string_view name);

/// Lanes that belong together: the nodes of one system in one zone.
struct LaneGroup {
  std::string title;  ///< "store", "store in eu-west"
  std::vector<Lane> lanes;
  std::vector<Lead> leaders{};  ///< if the group is a shard: its leaders, which are drawn beside the title
};

/// A replicated log whose members run beside other nodes. A system with the name "store-4.17" is generation 17 of shard 4. All
/// generations of a shard are one log here.
struct Log {
  std::string system;  ///< "store-4", "store-directory"
  std::string name;    ///< "shard 4", "directory"
  std::vector<std::uint32_t> nodes;
};
/// In the order of their names, numbers by their value.
std::vector<Log> logs_of(const sim::Timeline& timeline);

/// The systems that have hosts of their own, clients included.
std::set<std::string> systems_of(const sim::Timeline& timeline);

/// All lanes of a timeline from top to bottom: systems in their order, the zones of each together, clients last.
struct Lanes {
  std::vector<LaneGroup> groups;
  std::uint32_t most_led = 1;  ///< the most logs that one host leads at a time

  std::set<std::string> folded_systems{};
  Pool pool{};  ///< these two: the arguments of pooled(), if that has made them
  std::set<std::string> opened{};

  static Lanes of(const sim::Timeline& timeline);
  /// The same with one lane for each of these systems, and one for each host of the others.
  static Lanes of(const sim::Timeline& timeline, const std::set<std::string>& folded_systems);
  /// Only the lanes of one log, one for each host that ever had a copy. Hosts are in the order in which they got it.
  static Lanes of(const sim::Timeline& timeline, const Log& log);
  /// The lanes that are shown.
  std::size_t visible() const;
  /// The lane in which a node is drawn; nullptr: it has none.
  const Lane* find(std::uint32_t node) const;

  /// Whether a host has further processes.
  bool foldable() const;
  /// Whether the lanes of all hosts are folded.
  bool folded() const;
  void fold(bool folded);
  /// Folds or unfolds one host, by its own node.
  void fold(std::uint32_t host, bool folded);
};

}  // namespace viz
