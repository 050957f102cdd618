// The entries from which the ready-made nemesis is made.
#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "sim/check/tolerance.hpp"

namespace sim::reading::mix {

using check::FaultClass;

/// What an entry of the mix needs besides its fault class.
enum class Scope : std::uint8_t {
  node,         ///< nothing
  peers,        ///< two nodes
  shape,        ///< from three to kMaxNodesInShape nodes
  role,         ///< two nodes. It is repeated for each role that is aimed at
  outer_links,  ///< clients or other systems, and tolerance on both sides
  leader,       ///< a role to aim at: "leader", or else the busiest member
  snapshots,    ///< the same, and messages that carry snapshots
  calls,        ///< the same, and system calls: it is for real servers
};

inline constexpr std::size_t kMaxNodesInShape = 100;  // a swizzle is one fault for each node

struct MixTemplate {
  FaultClass fault_class;
  Scope scope;
  std::string_view json;
  std::optional<FaultClass> second_class{};  ///< of a chain
};

// For simulated systems. MixBuilder::meaning() in tolerated_mix.cpp has the words in capitals. "5t" is five ticks,
// which grow with the run. The other times are those of networks and disks, which do not. There is no full disk: a simulated node
// just halts in its write, as with "in_save", but its claims would miss that event.
inline constexpr auto kMixTemplates = std::to_array<MixTemplate>({
    {FaultClass::power_loss, Scope::node, R"({"crash": "ONE", "for": "LONG", "weight": 2})"},
    {FaultClass::power_loss, Scope::node, R"({"crash": "ONE", "for": "BLINK", "weight": 2})"},
    {FaultClass::power_loss, Scope::node, R"({"crash": "ONE", "in_save": true, "for": "SHORT", "weight": 2})"},
    {FaultClass::power_loss, Scope::shape, R"({"crash": "MAJORITY", "for": "SHORT"})"},
    {FaultClass::power_loss, Scope::peers, R"({"crash": "SYSTEM", "for": "BLINK"})"},
    {FaultClass::power_loss, Scope::role, R"({"crash": "ROLE", "for": "SHORT"})"},
    {FaultClass::kill, Scope::node, R"({"kill": "ONE", "for": "SHORT"})"},
    {FaultClass::kill, Scope::node, R"({"stop": "ONE", "for": "SHORT", "grace": "50%"})"},
    {FaultClass::pause, Scope::node, R"({"pause": "ONE", "for": "LONG"})"},
    {FaultClass::pause, Scope::node, R"({"pause": "ONE", "timers_first": true, "for": "SHORT"})"},
    {FaultClass::pause, Scope::role, R"({"pause": "ROLE", "for": "SHORT"})"},
    {FaultClass::pause, Scope::node, R"({"slow": "ONE", "delay": "2ms", "for": "SHORT"})"},
    {FaultClass::slow_disk, Scope::node, R"({"disk": "ONE", "effect": "slow", "delay": "30ms", "for": "LONG"})"},
    {FaultClass::slow_disk, Scope::node, R"({"disk": "ONE", "effect": "stall", "for": "LONG"})"},
    {FaultClass::delay, Scope::peers, R"({"clog": "ONE", "for": "LONG"})"},
    {FaultClass::delay, Scope::peers, R"({"clog": "ONE", "one_way": true, "for": "SHORT"})"},
    {FaultClass::delay, Scope::shape, R"({"clog": "SYSTEM", "shape": "swizzle", "step": "20t", "for": "SHORT"})"},
    {FaultClass::delay, Scope::outer_links, R"({"clog": "SYSTEM", "for": "SHORT"})"},
    {FaultClass::reordering, Scope::peers, R"({"link": "HALF", "jitter": "300ms", "for": "LONG"})"},
    {FaultClass::reordering, Scope::outer_links, R"({"link": "SYSTEM", "jitter": "100ms", "for": "LONG"})"},
    {FaultClass::duplication, Scope::peers, R"({"link": "HALF", "duplicate": "30%", "for": "LONG"})"},
    {FaultClass::duplication, Scope::outer_links, R"({"link": "SYSTEM", "duplicate": "10%", "for": "LONG"})"},
    {FaultClass::loss, Scope::peers, R"({"link": "HALF", "loss": "30%", "for": "LONG"})"},
    {FaultClass::loss, Scope::peers, R"({"link": "ONE", "loss": "40%", "burst": "5t", "for": "LONG"})"},
    {FaultClass::loss, Scope::outer_links, R"({"link": "SYSTEM", "loss": "15%", "for": "LONG"})"},
    {FaultClass::partition, Scope::peers, R"({"partition": "HALF", "for": "LONG", "weight": 2})"},
    {FaultClass::partition, Scope::peers, R"({"partition": "ONE", "for": {"uniform": ["5t", "150t"]}})"},
    {FaultClass::partition, Scope::peers, R"({"partition": "ONE", "one_way": true, "for": "LONG"})"},
    {FaultClass::partition, Scope::peers, R"({"partition": "ONE", "flap": "4t", "for": "LONG"})"},
    {FaultClass::partition, Scope::shape, R"({"partition": "SYSTEM", "shape": "ring", "for": "LONG"})"},
    {FaultClass::partition, Scope::shape, R"({"partition": "SYSTEM", "shape": "bridge", "for": "LONG"})"},
    {FaultClass::partition, Scope::role, R"({"partition": "ROLE", "against": "SYSTEM", "for": "LONG"})"},
    {FaultClass::partition, Scope::outer_links, R"({"partition": "SYSTEM", "for": "SHORT"})"},
    {FaultClass::disk_damage, Scope::node, R"({"disk": "HALF", "effect": "rot", "count": 2, "weight": 2})"},
    {FaultClass::disk_loss, Scope::node, R"({"crash": "HALF", "wipe": true, "for": "SHORT"})"},
    // A protocol that decides only once would be done before the first random fault.
    {FaultClass::partition, Scope::peers, R"({"partition": "HALF", "at": "START", "for": "LONG"})"},
    {FaultClass::loss, Scope::peers, R"({"link": "SYSTEM", "against": "SYSTEM", "at": "START", "loss": "20%", "for": "LONG"})"},
    {FaultClass::reordering, Scope::peers, R"({"link": "HALF", "at": "START", "jitter": "100ms", "for": "LONG"})"},
    // These last, and widen the windows in which other faults do harm: before a sync ends, and while a message is in flight.
    {FaultClass::slow_disk, Scope::node, R"({"disk": "SYSTEM", "at": "START", "effect": "slow", "delay": "BLINK"})"},
    {FaultClass::reordering, Scope::peers, R"({"link": "SYSTEM", "against": "SYSTEM", "at": "START", "jitter": "20ms"})"},
    {FaultClass::duplication, Scope::peers, R"({"link": "SYSTEM", "against": "SYSTEM", "at": "START", "duplicate": "10%"})"},
    // Faults of clocks add up where they overlap. So those with a limit come only once.
    {FaultClass::clock_drift, Scope::node, R"({"clock": "HALF", "at": "START", "drift": "FAST"})"},
    {FaultClass::clock_drift, Scope::peers, R"({"clock": "HALF", "at": "START", "drift": "SLOW"})"},
});
inline constexpr std::string_view kLimitedJump = R"({"clock": "HALF", "at": "START", "offset": "MAX_JUMP", "flap": "20t"})";
inline constexpr std::string_view kJumpForward = R"({"clock": "ONE", "offset": "50t", "for": "LONG"})";
inline constexpr std::string_view kJumpBack = R"({"clock": "ONE", "offset": "-20t", "for": "LONG"})";
inline constexpr std::string_view kTransfer = R"({"transfer": "ROLE"})";

// For real servers. ALL stands for all servers, SYSTEM for each system, and ONE for a random
// node of each system. Nothing here destroys data that was synced, so a correct server loses nothing.
inline constexpr std::string_view kServerMix = R"([
  {"at": "0s", "crash": "ONE", "at_call": true, "for": "100ms"},
  {"at": "0s", "kill": "ONE", "at_call": true, "for": "100ms"},
  {"at": "0s", "disk": "ALL", "effect": "slow", "delay": {"uniform": ["0s", "49ms"]}},
  {"at": "0s", "segment": "ALL"},
  {"every": "100ms", "preempt": "ONE", "for": {"uniform": ["1ms", "100ms"]}},
  {"every": "400ms", "preempt": "ONE", "instructions": 1000, "for": {"uniform": ["1ms", "100ms"]}},
  {"crash": "ONE", "at_call": true, "for": {"uniform": ["1ms", "500ms"]}, "weight": 3},
  {"crash": "ALL", "at_call": true, "for": {"uniform": ["1ms", "500ms"]}},
  {"kill": "ONE", "at_call": true, "for": {"uniform": ["1ms", "500ms"]}, "weight": 4},
  {"crash": "ONE", "for": {"uniform": ["500ms", "6s"]}},
  {"crash": "ONE", "for": {"uniform": ["1ms", "50ms"]}},
  {"crash": "ALL", "for": {"uniform": ["1ms", "2s"]}},
  {"kill": "ONE", "for": {"uniform": ["500ms", "6s"]}},
  {"kill": "ONE", "for": {"uniform": ["1ms", "50ms"]}},
  {"stop": "ONE", "for": {"uniform": ["500ms", "4s"]}, "grace": "90%"},
  {"pause": "ONE", "for": {"uniform": ["100ms", "6s"]}},
  {"clock": "ONE", "offset": "-2s", "for": {"uniform": ["500ms", "6s"]}},
  {"clock": "ONE", "offset": "10s", "for": {"uniform": ["500ms", "6s"]}},
  {"disk": "ONE", "effect": "slow", "delay": "100ms", "for": {"uniform": ["500ms", "6s"]}},
  {"disk": "ONE", "effect": "full", "for": {"uniform": ["10ms", "2s"]}},
  {"disk": "ONE", "effect": "eio", "for": {"uniform": ["10ms", "500ms"]}},
  {"reset": "ONE", "weight": 2},
  {"partition": "ONE", "for": {"uniform": ["500ms", "6s"]}},
  {"partition": "ONE", "one_way": true, "for": {"uniform": ["500ms", "6s"]}},
  {"partition": "SYSTEM", "for": {"uniform": ["1ms", "1s"]}},
  {"link": "ONE", "loss": "20%", "delay": "50ms", "for": {"uniform": ["500ms", "6s"]}}
])";

// For both kinds of systems. Most bugs of replication need a change of leader, and some need several in a row.
inline constexpr auto kClusterTemplates = std::to_array<MixTemplate>({
    {FaultClass::partition, Scope::peers, R"({"partition": "ONE", "against": "MAJORITY", "for": "LONG"})"},
    {FaultClass::partition, Scope::leader, R"({"partition": "ROLE", "against": "MAJORITY", "for": "LONG"})"},
    {FaultClass::partition, Scope::leader, R"({"partition": "ROLE", "against": "SYSTEM", "one_way": true, "for": "LONG"})"},
    {FaultClass::partition, Scope::leader, R"({"partition": "SYSTEM", "against": "ROLE", "one_way": true, "for": "LONG"})"},
    // The partition moves from each new leader to the next, so that their logs part ways: Figure 8 of the Raft paper.
    {FaultClass::partition, Scope::leader, R"({"partition": "ROLE", "for": "LAG", "weight": "HEAVY", "room": "ROOM", "then": [
        {"partition": "ROLE", "when": "ELECTED", "for": "LAG", "ends_previous": true},
        {"partition": "ROLE", "when": "ELECTED", "for": "LAG", "ends_previous": true},
        {"partition": "ROLE", "when": "ELECTED", "for": "LAG", "ends_previous": true},
        {"partition": "ROLE", "when": "ELECTED", "for": "LAG", "ends_previous": true},
        {"partition": "ROLE", "when": "ELECTED", "for": "LAG", "ends_previous": true},
        {"partition": "ROLE", "when": "ELECTED", "for": "SHORT", "ends_previous": true}]})"},
    {FaultClass::power_loss, Scope::leader, R"({"crash": "ROLE", "for": "LAG", "then": [
        {"crash": "ROLE", "when": "ELECTED", "for": "LAG", "ends_previous": true},
        {"crash": "ROLE", "when": "ELECTED", "for": "SHORT", "ends_previous": true}]})"},
    // A new leader reaches only some of its followers, and dies.
    {FaultClass::partition, Scope::leader, R"({"partition": "ROLE", "for": "LAG", "then": [
        {"partition": "ROLE", "against": "MAJORITY", "when": "ELECTED", "for": "LONG", "ends_previous": true},
        {"crash": "same", "after": "SOON", "for": "SHORT"}]})",
     FaultClass::power_loss},
    // A voter restarts just after an election, and the old leader returns.
    {FaultClass::partition, Scope::leader, R"({"partition": "ROLE", "for": "LAG", "then": [
        {"crash": "ONE", "when": {"node": "SYSTEM", "becomes": "ROLE_NAME", "after": "SOON"}, "for": "BLINK"},
        {"partition": "ROLE", "after": "SOON", "for": "LONG", "ends_previous": true}]})",
     FaultClass::power_loss},
    // The old leader wakes up while nothing can tell it of the new one.
    {FaultClass::pause, Scope::leader, R"({"pause": "ROLE", "for": "LAG", "then": [
        {"clog": "ROLE", "when": "ELECTED", "for": "SHORT", "ends_previous": true}]})",
     FaultClass::delay},
    // A recovery is interrupted, and the leader goes before the node has caught up.
    {FaultClass::power_loss, Scope::leader, R"({"crash": "ONE", "for": "SHORT", "then": [
        {"crash": "same", "when": {"starts": true, "after": "SOON"}, "for": "BLINK"},
        {"partition": "ROLE", "after_end": "SOON", "for": "LONG"}]})",
     FaultClass::partition},
    // A node falls behind, crashes while it catches up or installs a snapshot, and gets the chance to lead.
    {FaultClass::partition, Scope::snapshots, R"({"partition": "ONE", "for": "LAG", "weight": 2, "then": [
        {"crash": "same", "when": {"gets": "SNAPSHOTS", "after": "SOON"}, "for": "BLINK"},
        {"partition": "ROLE", "after_end": "SOON", "for": "LONG"}]})",
     FaultClass::power_loss},
    {FaultClass::partition, Scope::calls, R"({"partition": "ONE", "for": {"uniform": ["50t", "100t"]},
         "weight": "HEAVY", "room": "ROOM", "then": [
        {"crash": "same", "after_end": "0s", "at_call": true, "for": "BLINK"},
        {"partition": "ROLE", "when": {"node": "SYSTEM", "starts": true, "after": "SOON"}, "for": "LONG"}]})",
     FaultClass::power_loss},
    // The leader goes while its snapshot is on the way, or while a node replaces a file, as it does for a snapshot of its own.
    {FaultClass::power_loss, Scope::snapshots,
     R"({"crash": "ROLE", "when": {"sends": "SNAPSHOTS", "after": "SOON"}, "for": "SHORT", "then": [
        {"partition": "ROLE", "when": "ELECTED", "for": "LONG"}]})",
     FaultClass::partition},
    {FaultClass::kill, Scope::calls, R"({"kill": "ONE", "at_call": "rename", "for": "BLINK", "then": [
        {"partition": "ROLE", "when": {"node": "SYSTEM", "starts": true, "after": "SOON"}, "for": "LONG"}]})",
     FaultClass::partition},
});

// For systems that tolerate them. The core decides which nodes these hit. A lasting fault mostly comes late, because the
// system makes less progress with it, and a later fault may cure what it has caused.
inline constexpr std::string_view kCrashStop = R"({"crash": "ONE", "every": "150t", "for": "forever"})";
inline constexpr auto kLastingPartitions = std::to_array<std::string_view>({
    R"({"partition": "ONE", "against": "MAJORITY", "at": "LATE", "every": "10t", "for": "forever"})",
    R"({"partition": "ONE", "against": "MAJORITY", "one_way": true, "every": "600t", "for": "forever"})",
    R"({"partition": "ONE", "every": "600t", "for": "forever"})",
});
inline constexpr std::string_view kTwins = R"({"twin": "LIARS", "at": "START", "step": "2t", "swarm": false})";

}  // namespace sim::reading::mix
