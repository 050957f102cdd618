#include "sim/scenario/tolerated_mix.hpp"

#include <algorithm>
#include <cassert>
#include <charconv>
#include <map>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/mix_templates.hpp"

namespace sim::reading {

namespace {

using check::FaultClass;
using mix::MixTemplate;
using mix::Scope;

/// The times of the nemesis.
struct MixTiming {
  Duration begin;
  Duration stop;
  Duration tick;
  Duration round_trip;  ///< with a sync at each end
};

/// A system, as far as its entries depend on it.
struct MixTarget {
  std::string name;
  std::size_t nodes = 0;
  FaultModel model{};
  std::vector<std::string> roles{};
  std::vector<std::string> snapshots{};  ///< the names of such messages
  bool hands_over = false;
  bool makes_calls = false;
  /// The nodes beyond it that tolerate faults of that class on their links to it. Nil: all.
  std::map<FaultClass, Value> outer_peers{};
};

/// Makes the entries for one system.
class MixBuilder {
 public:
  MixBuilder(MixTarget target, MixTiming timing) : target_(std::move(target)), timing_(timing) {}

  void add_single_faults() {
    for (const MixTemplate& entry : mix::kMixTemplates) add_if_tolerated(entry);
    if (tolerance().faults.contains({FaultClass::clock_jump})) add_jumps();
    if (target_.hands_over && has_leader()) add_for_roles(mix::kTransfer);
  }

  /// A part of those.
  void add_links_and_roles() {
    for (const MixTemplate& entry : mix::kMixTemplates) {
      const bool is_of_links = entry.fault_class == FaultClass::partition || entry.fault_class == FaultClass::delay;
      if (is_of_links || entry.scope == Scope::role) add_if_tolerated(entry);
    }
  }

  void add_chains_and_lasting_faults() {
    for (const MixTemplate& entry : mix::kClusterTemplates) add_if_tolerated(entry);
    if (target_.model.lasting.max_stopped > 0) add(mix::kCrashStop);
    if (target_.model.lasting.has_partitions)
      std::ranges::for_each(mix::kLastingPartitions, [&](std::string_view json) { add(json); });
    if (tolerance().max_liars == 0) return;
    add(mix::kTwins);
    if (!tolerance().faults.contains({FaultClass::partition})) tree::put(mix_.back(), "shape", "bridge");
  }

  /// Faults at roles then hit the busiest member if the system has no roles.
  void infer_leader() {
    if (target_.roles.empty() && has_shapes()) target_.roles.emplace_back(kBusiest);
  }

  const Value::List& entries() const { return mix_; }

 private:
  static constexpr std::string_view kBusiest = "busiest";
  // Other faults break a chain, and a run of real servers has time for few of them. So there it comes often, and gets room.
  static constexpr std::int64_t kHeavyForServers = 30;
  static constexpr std::int64_t kHeavyForProtocols = 4;

  const check::FaultTolerance& tolerance() const { return target_.model.passing; }
  bool has_leader() const { return std::ranges::count(target_.roles, "leader") > 0; }
  bool has_shapes() const { return target_.nodes >= 3 && target_.nodes <= mix::kMaxNodesInShape; }

  void add_if_tolerated(const MixTemplate& entry) {
    if (!tolerance().faults.contains({entry.fault_class, entry.second_class.value_or(entry.fault_class)})) return;
    switch (entry.scope) {
      case Scope::node: return add(entry.json);
      case Scope::peers: return add_if(target_.nodes >= 2, entry.json);
      case Scope::shape: return add_if(has_shapes(), entry.json);
      case Scope::role: return add_for_roles(entry.json);
      case Scope::outer_links: return add_for_outer_links(entry);
      case Scope::leader: return add_for_leader_if(true, entry.json);
      case Scope::snapshots: return add_for_leader_if(!target_.snapshots.empty(), entry.json);
      case Scope::calls: return add_for_leader_if(target_.makes_calls, entry.json);
    }
  }

  void add_if(bool applies, std::string_view json) {
    if (applies) add(json);
  }

  void add_for_leader_if(bool applies, std::string_view json) {
    if (!applies) return;
    if (has_leader() && target_.nodes >= 2) return add(json, "leader");
    if (has_shapes()) add(json, kBusiest);
  }

  void add_jumps() {
    if (tolerance().max_clock_jump) return add(mix::kLimitedJump);
    add(mix::kJumpForward);
    add(mix::kJumpBack);
  }

  void add_for_roles(std::string_view json) {
    constexpr std::int64_t kLeaderWeight = 3;
    if (target_.nodes < 2) return;
    for (const std::string& role : target_.roles) {
      if (has_leader() && role != "leader") continue;
      add(json, role);
      if (has_leader()) tree::put(mix_.back(), "weight", kLeaderWeight);
    }
  }

  /// Without "against", a fault of a whole system hits its links to all other nodes.
  void add_for_outer_links(const MixTemplate& entry) {
    const auto peers = target_.outer_peers.find(entry.fault_class);
    if (peers == target_.outer_peers.end()) return;
    add(entry.json);
    if (!peers->second.is_nil()) tree::put(mix_.back(), "against", peers->second);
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
    if (word == "SYSTEM") return target_.name;
    if (word == "ONE") return target("random", std::int64_t{1});
    if (word == "HALF") return target("random", "half");
    if (word == "MAJORITY") return target("random", "majority");
    if (word == "LIARS") return target("random", static_cast<std::int64_t>(tolerance().max_liars));
    if (word == "ROLE") return target("role", role);
    if (word == "HEAVY") return target_.makes_calls ? kHeavyForServers : kHeavyForProtocols;
    if (word == "ROLE_NAME") return role;
    if (word == "ELECTED") return Value::Map{{"becomes", role}, {"after", meaning("SOON", role)}};
    if (word == "SNAPSHOTS") return Value::List(target_.snapshots.begin(), target_.snapshots.end());
    if (word == "FAST") return drift();
    if (word == "SLOW") return std::string("-").append(drift());
    if (word == "MAX_JUMP") return to_text(*tolerance().max_clock_jump);
    return time_meant_by(word);
  }

  /// Any other word stands for itself.
  Value time_meant_by(std::string_view word) const {
    const Duration tick = timing_.tick;
    if (word == "BLINK") return uniform(1_ms, std::min(20_ms, tick * 2));  // messages to the last life still arrive
    if (word == "SHORT") return uniform(tick, tick * 20);
    if (word == "LONG") return uniform(tick * 5, tick * 60);
    if (word == "LAG") return uniform(tick * 30, tick * 70);  // for an election, or to need a snapshot
    if (word == "ROOM") return to_text(target_.makes_calls ? tick * 100 : Duration{});
    if (word == "SOON") return Value::Map{{"exponential", Value::Map{{"mean", to_text(timing_.round_trip * 3)}}}};
    if (word == "START") return timing_.begin == Duration{} ? "before-start" : to_text(timing_.begin);
    if (word == "LATE") return to_text(std::max(timing_.begin, timing_.stop - tick * 20));
    std::int64_t ticks = 0;
    const char* const end = word.data() + word.size();
    const char* const unit = std::from_chars(word.data(), end, ticks).ptr;
    if (std::string_view(unit, end) == "t") return to_text(tick * ticks);
    return word;
  }

  Value target(const char* by, const Value& which) const { return Value::Map{{by, which}, {"of", target_.name}}; }
  std::string drift() const { return std::to_string(tolerance().max_drift.billionths / 1000) + "ppm"; }
  static Value uniform(Duration low, Duration high) { return Value::Map{{"uniform", Value::List{to_text(low), to_text(high)}}}; }

  MixTarget target_;
  MixTiming timing_;
  Value::List mix_;
};

Duration round_trip_with(Duration latency) { return (latency + 1_ms) * 2; }

// ---- simulated systems ----------------------------------------------------------------------------------------------

MixTiming mix_timing(const Scenario& scenario, std::span<const FaultModel> models) {
  constexpr std::int64_t kTicksInPeriod = 300;
  const Duration stop = scenario.faults_stop - Time{};
  Duration period = stop;
  for (const FaultModel& model : models) {
    if (model.passing.max_outage) period = std::min(period, std::max(*model.passing.max_outage, 1_ns));
  }
  const Duration whole_milliseconds = 1_ms * (period.ns / kTicksInPeriod / (1_ms).ns);
  return {.begin = stop - period,
          .stop = stop,
          .tick = std::clamp(whole_milliseconds, 1_ms, 1_s),
          .round_trip = round_trip_with(scenario.network.latency.usual())};
}

/// See MixTarget::outer_peers. Empty: the system does not tolerate it, or nobody else does.
std::optional<Value> outer_peers_of(const Scenario& scenario, std::span<const FaultModel> models, std::size_t system,
                                    FaultClass kind) {
  const check::FaultClasses needed{kind, FaultClass::outer_links};
  if (!models[system].passing.faults.contains(needed)) return std::nullopt;
  Value::List tolerant;
  bool all_tolerant = true;
  for (std::size_t i = 0; i < models.size(); ++i) {
    if (!models[i].passing.faults.contains(needed)) {
      all_tolerant = false;
    } else if (i != system && !scenario.systems[i].members.empty()) {
      tolerant.emplace_back(scenario.systems[i].name);
    }
  }
  for (const ClientPlan& group : scenario.clients) {
    if (group.workload.target != scenario.systems[system].name) continue;
    for (const NodeId client : group.members) tolerant.emplace_back(scenario.name_of(client));
  }
  if (tolerant.empty()) return std::nullopt;
  return all_tolerant ? Value() : Value(std::move(tolerant));
}

MixTarget target_of(const Scenario& scenario, std::span<const FaultModel> models, std::size_t number) {
  const SystemPlan& system = scenario.systems[number];
  MixTarget out{.name = system.name,
                .nodes = system.members.size(),
                .model = models[number],
                .roles = system.protocol->roles,
                .hands_over = system.protocol->hands_over};
  for (const check::InboxEntry& entry : system.protocol->inbox) {
    if (!entry.is_timer && entry.name.ends_with("Snapshot")) out.snapshots.emplace_back(entry.name);
  }
  for (const MixTemplate& entry : mix::kMixTemplates) {
    if (entry.scope != Scope::outer_links) continue;
    if (std::optional<Value> peers = outer_peers_of(scenario, models, number, entry.fault_class))
      out.outer_peers.emplace(entry.fault_class, *std::move(peers));
  }
  return out;
}

// ---- real servers ---------------------------------------------------------------------------------------------------

/// What a value of kServerMix stands for. Empty: for itself.
Value::List targets_for(const Value& word, std::span<const Servers> systems) {
  Value::List names;
  Value::List random_nodes;
  for (const Servers& system : systems) {
    names.emplace_back(system.name);
    random_nodes.emplace_back(Value::Map{{"random", std::int64_t{1}}, {"of", system.name}});
  }
  if (word == Value("ALL")) return Value::List(1, Value(std::move(names)));
  if (word == Value("SYSTEM")) return names;
  return word == Value("ONE") ? random_nodes : Value::List();
}

Value::List server_mix(std::span<const Servers> systems) {
  const Value patterns = *parse_json(mix::kServerMix);
  Value::List entries;
  for (const Value& pattern : tree::items(patterns)) {
    for (const auto& [key, word] : tree::members(pattern)) {
      for (const Value& target : targets_for(word, systems)) tree::slot(entries.emplace_back(pattern), key) = target;
    }
  }
  return entries;
}

/// kServerMix has the faults of single nodes. So of kMixTemplates, a cluster takes only those of links and of roles.
Value::List cluster_mix(const Servers& system, const ServerTiming& times) {
  constexpr Duration kTick = 70_ms;  // elections of real servers take a second or two
  MixTarget target{
      .name = system.name, .nodes = system.nodes, .model = {.lasting = system.lasting}, .roles = system.roles, .makes_calls = true};
  MixBuilder builder(std::move(target),
                     {.begin = times.begin, .stop = times.stop, .tick = kTick, .round_trip = round_trip_with(times.latency)});
  builder.infer_leader();
  builder.add_links_and_roles();
  builder.add_chains_and_lasting_faults();
  return builder.entries();
}

}  // namespace

Value nemesis_within(const Scenario& scenario, std::span<const FaultModel> models) {
  assert(models.size() == scenario.systems.size());
  const MixTiming timing = mix_timing(scenario, models);
  Value::List entries;
  std::size_t targets = 0;
  for (std::size_t i = 0; i < models.size(); ++i) {
    if (scenario.systems[i].members.empty()) continue;  // it gets the faults of the hosts on which it is started
    MixBuilder builder(target_of(scenario, models, i), timing);
    builder.infer_leader();
    builder.add_single_faults();
    builder.add_chains_and_lasting_faults();
    entries.insert(entries.end(), builder.entries().begin(), builder.entries().end());
    if (!builder.entries().empty()) ++targets;
  }
  // The rate does not grow with each further system, because a request that passes all of them must sometimes succeed.
  const Duration every = timing.tick * (targets > 1 ? 6 : 10);
  return Value::Map{{"at", to_text(timing.begin)}, {"every", to_text(every)}, {"swarm", true}, {"mix", std::move(entries)}};
}

std::vector<std::string> roles_of_servers(const Value& config) {
  std::vector<std::string> roles;
  for (const Value& line : tree::items(config, "role_lines")) {
    const std::string text = tree::text(line, "");
    std::string role = text.substr(0, text.find('='));
    if (std::ranges::count(roles, role) == 0) roles.push_back(std::move(role));
  }
  return roles;
}

Value nemesis_for_servers(std::span<const Servers> systems, const ServerTiming& timing) {
  Value::List entries = server_mix(systems);
  for (const Servers& system : systems) {
    if (!system.is_cluster()) continue;
    const Value::List more = cluster_mix(system, timing);
    entries.insert(entries.end(), more.begin(), more.end());
  }
  return Value::Map{
      {"at", to_text(timing.begin)}, {"every", "1500ms"}, {"swarm", true}, {"shared_keys", true}, {"mix", std::move(entries)}};
}

}  // namespace sim::reading
