#include "sim/scenario/tolerated_mix.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <charconv>

#include "sim/core/tree.hpp"
#include "sim/scenario/json.hpp"

namespace sim::reading {

namespace {

using check::FaultClass;

/// What an entry of the mix needs besides its fault class.
enum class Scope : std::uint8_t {
  node,         ///< nothing
  peers,        ///< two nodes
  shape,        ///< from three to kMaxNodesInShape nodes
  role,         ///< two nodes. It is repeated for each role that is aimed at
  outer_links,  ///< clients or other systems, and tolerance on both sides
};

constexpr std::size_t kMaxNodesInShape = 100;  // a swizzle is one fault for each node

struct MixTemplate {
  FaultClass fault_class;
  Scope scope;
  std::string_view json;
};

// Seeds keep their runs only while this stays as it is. MixBuilder::meaning() has the words in capitals. "5t" is five ticks, which
// grow with the run. The other times are those of networks and disks, which do not.
// There is no full disk: a simulated node just halts in its write, as with "in_save", but its claims would miss that event.
constexpr auto kMixTemplates = std::to_array<MixTemplate>({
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
constexpr std::string_view kLimitedJump = R"({"clock": "HALF", "at": "START", "offset": "MAX_JUMP", "flap": "20t"})";
constexpr std::string_view kJumpForward = R"({"clock": "ONE", "offset": "50t", "for": "LONG"})";
constexpr std::string_view kJumpBack = R"({"clock": "ONE", "offset": "-20t", "for": "LONG"})";
constexpr std::string_view kTransfer = R"({"transfer": "ROLE"})";

/// The times of the nemesis.
struct MixTiming {
  Duration begin;
  Duration tick;
};

MixTiming mix_timing(const Scenario& scenario, std::span<const check::FaultTolerance> tolerances) {
  constexpr std::int64_t kTicksInPeriod = 300;
  const Duration stop = scenario.faults_stop - Time{};
  Duration period = stop;
  for (const check::FaultTolerance& tolerance : tolerances) {
    if (tolerance.max_outage) period = std::min(period, std::max(*tolerance.max_outage, 1_ns));
  }
  const Duration whole_milliseconds = 1_ms * (period.ns / kTicksInPeriod / (1_ms).ns);
  return {.begin = stop - period, .tick = std::clamp(whole_milliseconds, 1_ms, 1_s)};
}

/// Makes the entries for one system.
class MixBuilder {
 public:
  MixBuilder(const Scenario& scenario, std::span<const check::FaultTolerance> tolerances, std::size_t system, MixTiming timing)
      : scenario_(scenario),
        tolerances_(tolerances),
        system_(scenario.systems[system]),
        tolerance_(tolerances[system]),
        timing_(timing) {}

  Value::List take() {
    for (const MixTemplate& entry : kMixTemplates) {
      if (tolerance_.faults.contains({entry.fault_class})) add_in_scope(entry);
    }
    if (tolerance_.faults.contains({FaultClass::clock_jump})) add_jumps();
    if (system_.protocol->hands_over && has_leader()) add_for_roles(kTransfer);
    return std::move(mix_);
  }

 private:
  void add_in_scope(const MixTemplate& entry) {
    const std::size_t nodes = system_.members.size();
    if (entry.scope == Scope::role) return add_for_roles(entry.json);
    if (entry.scope == Scope::outer_links) return add_for_outer_links(entry);
    if (entry.scope == Scope::peers && nodes < 2) return;
    if (entry.scope == Scope::shape && (nodes < 3 || nodes > kMaxNodesInShape)) return;
    add(entry.json);
  }

  void add_jumps() {
    if (tolerance_.max_clock_jump) return add(kLimitedJump);
    add(kJumpForward);
    add(kJumpBack);
  }

  bool has_leader() const { return std::ranges::count(system_.protocol->roles, "leader") > 0; }

  void add_for_roles(std::string_view json) {
    constexpr std::int64_t kLeaderWeight = 3;
    if (system_.members.size() < 2) return;
    for (const std::string& role : system_.protocol->roles) {
      if (has_leader() && role != "leader") continue;
      add(json, role);
      if (has_leader()) tree::put(mix_.back(), "weight", kLeaderWeight);
    }
  }

  /// Without "against", a fault of a whole system hits its links to all other nodes.
  void add_for_outer_links(const MixTemplate& entry) {
    const check::FaultClasses needed{entry.fault_class, FaultClass::outer_links};
    if (!tolerance_.faults.contains(needed)) return;
    Value::List tolerant;
    bool all_tolerant = true;
    for (std::size_t i = 0; i < tolerances_.size(); ++i) {
      const SystemPlan& other = scenario_.systems[i];
      if (!tolerances_[i].faults.contains(needed)) {
        all_tolerant = false;
      } else if (&other != &system_ && !other.members.empty()) {
        tolerant.emplace_back(other.name);
      }
    }
    for (const ClientPlan& group : scenario_.clients) {
      if (group.workload.target != system_.name) continue;
      for (const NodeId client : group.members) tolerant.emplace_back(scenario_.name_of(client));
    }
    if (tolerant.empty()) return;
    add(entry.json);
    if (!all_tolerant) tree::put(mix_.back(), "against", std::move(tolerant));
  }

  void add(std::string_view json, std::string_view role = {}) {
    Value entry = *parse_json(json);
    substitute(entry, role);
    mix_.push_back(std::move(entry));
  }

  void substitute(Value& value, std::string_view role) const {
    if (value.text() != nullptr) {
      value = meaning(*value.text(), role);
    } else if (value.list() != nullptr) {
      for (Value& item : tree::list_at(value)) substitute(item, role);
    } else if (value.map() != nullptr) {
      for (auto& member : tree::map_at(value)) substitute(member.second, role);
    }
  }

  Value meaning(std::string_view word, std::string_view role) const {
    if (word == "SYSTEM") return system_.name;
    if (word == "ONE") return target("random", std::int64_t{1});
    if (word == "HALF") return target("random", "half");
    if (word == "MAJORITY") return target("random", "majority");
    if (word == "ROLE") return target("role", role);
    if (word == "BLINK") return uniform(1_ms, std::min(20_ms, timing_.tick * 2));  // messages to the last life still arrive
    if (word == "SHORT") return uniform(timing_.tick, timing_.tick * 20);
    if (word == "LONG") return uniform(timing_.tick * 5, timing_.tick * 60);
    if (word == "START") return timing_.begin == Duration{} ? "before-start" : to_text(timing_.begin);
    if (word == "FAST") return drift();
    if (word == "SLOW") return std::string("-").append(drift());
    if (word == "MAX_JUMP") return to_text(*tolerance_.max_clock_jump);
    std::int64_t ticks = 0;
    const char* const end = word.data() + word.size();
    const char* const unit = std::from_chars(word.data(), end, ticks).ptr;
    if (std::string_view(unit, end) == "t") return to_text(timing_.tick * ticks);
    return word;
  }

  Value target(const char* by, const Value& which) const { return Value::Map{{by, which}, {"of", system_.name}}; }
  std::string drift() const { return std::to_string(tolerance_.max_drift.billionths / 1000) + "ppm"; }
  static Value uniform(Duration low, Duration high) { return Value::Map{{"uniform", Value::List{to_text(low), to_text(high)}}}; }

  const Scenario& scenario_;
  std::span<const check::FaultTolerance> tolerances_;
  const SystemPlan& system_;
  const check::FaultTolerance& tolerance_;
  MixTiming timing_;
  Value::List mix_;
};

}  // namespace

Value nemesis_within(const Scenario& scenario, std::span<const check::FaultTolerance> tolerances) {
  assert(tolerances.size() == scenario.systems.size());
  const MixTiming timing = mix_timing(scenario, tolerances);
  Value::List mix;
  std::size_t targets = 0;
  for (std::size_t i = 0; i < tolerances.size(); ++i) {
    if (scenario.systems[i].members.empty()) continue;  // it gets the faults of the hosts on which it is started
    const Value::List entries = MixBuilder(scenario, tolerances, i, timing).take();
    mix.insert(mix.end(), entries.begin(), entries.end());
    if (!entries.empty()) ++targets;
  }
  // The rate does not grow with each further system, because a request that passes all of them must sometimes succeed.
  const Duration every = timing.tick * (targets > 1 ? 6 : 10);
  return Value::Map{{"at", to_text(timing.begin)}, {"every", to_text(every)}, {"swarm", true}, {"mix", std::move(mix)}};
}

}  // namespace sim::reading
