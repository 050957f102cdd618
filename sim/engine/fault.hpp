// Fault: a failure at a certain time. It affects nodes, their disks and clocks, or the links between them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/trace/fault_kind.hpp"

namespace sim {

/// The kinds of disk faults.
enum class DiskEffect : std::uint8_t {
  slow,               ///< each sync takes `delay` longer
  stall,              ///< no sync completes
  full,               ///< a node that writes stops until there is room again (like etcd without its write-ahead log)
  lie,                ///< a sync reports success but makes nothing durable; a crash loses the data
  rot,                ///< bits of durable data flip
  sector,             ///< durable data becomes unreadable
  misdirected_write,  ///< the next page is written to the place of another page
  misdirected_read,   ///< reads of one page return another page, until it is written again
  eio,                ///< a sync fails, and what it had to write is never written
};
SIM_DESCRIBE_ENUM(DiskEffect, slow, stall, full, lie, rot, sector, misdirected_write, misdirected_read, eio)

/// Whether the effect destroys durable data, so that only a copy on another node can restore it.
constexpr bool destroys(DiskEffect effect) { return effect >= DiskEffect::rot && effect <= DiskEffect::misdirected_read; }

/// The nodes that a fault affects. They are named by their ids, by forward references (added.hpp), or by a role in a system when
/// the fault begins ("leader" of "store").
struct Target {
  std::vector<NodeId> nodes;
  std::string system;
  std::string role;
  SIM_DESCRIBE(Target, nodes, system, role)

  /// Roles in every system: one of its members at that time, whether it is up or not.
  static constexpr std::string_view kOldest = "oldest member";
  static constexpr std::string_view kNewest = "newest member";
  static constexpr std::string_view kAnyone = "random member";
  /// The member that seems to lead, by the traffic within its system (busiest.hpp).
  static constexpr std::string_view kBusiest = "busiest member";

  bool empty() const { return nodes.empty() && role.empty(); }
};

/// Some messages or timers, by their names and the values of their fields.
struct PayloadPattern {
  std::vector<std::string> names{};  ///< it has one of these; empty: any name
  std::string values{};              ///< a JSON object from the paths of fields to their values; empty: any values
  std::uint32_t skip = 0;            ///< so many of the first matches do not count
  std::uint32_t count = 0;           ///< then so many do; 0: all
  SIM_DESCRIBE(PayloadPattern, names, values, skip, count)
};

enum class CueKind : std::uint8_t { sends, gets, becomes, starts };
SIM_DESCRIBE_ENUM(CueKind, sends, gets, becomes, starts)

/// The event for which a fault waits: the "when" of a scenario.
struct Cue {
  CueKind kind{};
  Target actors{};                  ///< who sends, gets, becomes or starts; empty: the fault's target, or without one any node
  Target peers{};                   ///< the other end of the message; empty: any node
  PayloadPattern pattern{};         ///< becomes: its names are roles
  bool hits_actor = false;          ///< the fault hits the node that gives the cue, in place of its target
  Duration after{};                 ///< from the cue to the beginning of the fault
  std::optional<Duration> lasts{};  ///< empty: the fault has no end of its own
  Time until{};                     ///< when faults stop
  SIM_DESCRIBE(Cue, kind, actors, peers, pattern, hits_actor, after, lasts, until)
};

/// One fault. If it has an end, the end undoes exactly the effects of its beginning.
struct Fault {
  /// A fault with a trap has no effect when it begins. It strikes when a program of its target reaches a certain place.
  struct Trap {
    std::string call{};              ///< it takes the first call whose description has this string. Empty: `turn` decides
    std::uint64_t turn = 0;          ///< which of the distinct places it takes
    std::uint32_t instructions = 0;  ///< preempt: it strikes up to so many instructions after the call; 0: before the call
    Duration lasts{};                ///< from the strike on
    Time until{};                    ///< when faults stop
    bool is_expected = false;        ///< if it never strikes, the report says so
    SIM_DESCRIBE(Trap, call, turn, instructions, lasts, until, is_expected)
  };

  FaultKind kind{};
  Target target;          ///< partition, clog, link: the first side; other faults: the affected nodes
  Target others;          ///< links: the second side; empty: the rest of the first side's systems. transfer: the successor
  bool both_ways = true;  ///< partition, clog, link: false affects only messages from the first side to the second
  bool ring = false;      ///< partition: the first side forms a ring, and each node sees its nearest neighbours, just a majority
  bool wipe = false;      ///< crash: the disk is lost too
  bool in_save = false;   ///< crash: it happens in the middle of the node's next write to its disk
  bool timers_first = false;           ///< pause: at its end, timers that came due fire before waiting messages are read
  Ratio loss{};                        ///< link: added to the link's own
  Ratio duplicate{};                   ///< link: added to the link's own
  Ratio corrupt{};                     ///< link: added to the link's own
  Duration delay{};                    ///< link, disk slow: added latency; slow: time per event; stop, upgrade: the grace
  Duration jitter{};                   ///< link: an added random delay from 0 to this
  Duration burst{};                    ///< link: losses come in bursts of this length; 0: each message is lost independently
  std::uint64_t bandwidth{};           ///< link: maximum bytes per second; 0: no change
  DiskEffect effect{};                 ///< disk
  std::uint32_t count = 1;             ///< disk: records or pages to destroy; spawn: processes to start; retire: members to keep
  Duration clock_offset{};             ///< clock: the node's clock jumps by this; may be negative
  std::int64_t drift_per_billion = 0;  ///< clock: it gains this many more nanoseconds per second; negative: it loses them
  std::optional<Trap> trap{};
  std::optional<PayloadPattern>
      only{};                  ///< partition, clog, link: it hits only these messages. fire, deliver, drop: which one it takes
  std::optional<Cue> cue{};    ///< from its planned time on, it waits for this
  std::uint32_t entry = 0;     ///< its place in the scenario's "faults" and then its "mix", from 1. Not hashed
  bool new_address = false;    ///< crash, kill, stop, restart of a container: it starts again at another address
  std::uint32_t chain = 0;     ///< the faults of one chain share this number; 0: it is in none. Not hashed
  std::uint32_t link = 0;      ///< its cue counts only after the cues of that chain with lower numbers have come. Not hashed
  bool ends_previous = false;  ///< when it begins, the earlier faults of its chain end. Not hashed
  SIM_DESCRIBE(Fault, kind, target, others, both_ways, ring, wipe, in_save, timers_first, loss, duplicate, corrupt, delay, jitter,
               burst, bandwidth, effect, count, clock_offset, drift_per_billion, trap, only, cue, entry, new_address, chain, link,
               ends_previous)

  /// Whether it needs a Director.
  bool is_directed() const { return only || cue; }
  /// Whether it needs to know the busiest member of a system.
  bool names_busiest() const;
  bool halts_at_call() const { return trap && (kind == FaultKind::crash || kind == FaultKind::kill); }
  /// Whether its nodes carry it out themselves (delegated.hpp). Only real servers can.
  bool is_delegated() const { return trap || kind == FaultKind::segment || (kind == FaultKind::disk && effect == DiskEffect::eio); }
};

/// Optional fields count only if they are set, so a new one changes no run that does not use it.
void hash_into(Digest& d, const Fault& fault);

}  // namespace sim
