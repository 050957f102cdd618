#include "protocols/compute/actors/spec.hpp"

#include <algorithm>

#include "protocols/compute/actors/claims.hpp"
#include "protocols/compute/actors/sketch.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::actors {

namespace {

using sim::check::Spec;

std::string_view role_of(const Node& node) {
  if (node.config.journal.empty()) return "member";
  return node.region.coordinator ? "coordinator" : node.membership.active ? "member" : "outside";
}

template <class Of>
std::uint64_t sum(const Nodes& nodes, const Of& of) {
  std::uint64_t out = 0;
  for (const NodeId id : nodes.members()) out += of(nodes.node(id));
  return out;
}

sim::Value result_of(const Nodes& nodes) {
  for (const NodeId id : nodes.members()) {
    if (nodes.node(id).result) return *nodes.node(id).result;
  }
  return "none";
}

sim::Value messages_of(const Nodes& nodes) {
  std::string out = std::to_string(sum(nodes, [](const Node& node) { return node.counts.processed; })) + " processed, " +
                    std::to_string(sum(nodes, waiting)) + " waiting";
  for (std::size_t why = 0; why < Counts{}.dead.size(); ++why) {
    const std::uint64_t dead = sum(nodes, [&](const Node& node) { return node.counts.dead[why]; });
    if (dead > 0) out += ", " + std::to_string(dead) + " dead (" + sim::enum_name(static_cast<Dead>(why)) + ")";
  }
  return out;
}

sim::Value actors_of(const Nodes& nodes) {
  return std::to_string(sum(nodes, [](const Node& node) { return node.counts.spawned; })) + " spawned, " +
         std::to_string(sum(nodes, [](const Node& node) { return node.cells.size() - node.vacant.size(); })) + " alive, " +
         std::to_string(sum(nodes, [](const Node& node) { return node.counts.restarts; })) + " restarts";
}

sim::Value deepest_of(const Nodes& nodes) {
  std::uint64_t out = 0;
  for (const NodeId id : nodes.members()) out = std::max(out, nodes.node(id).counts.deepest);
  return static_cast<std::int64_t>(out);
}

std::string tree_of(const Nodes& nodes, const Node& node) {
  constexpr std::size_t kMostLines = 1000;
  std::vector<std::pair<std::uint32_t, std::size_t>> open;  // slots and their depths
  for (auto slot = static_cast<std::uint32_t>(node.cells.size()); slot-- > 0;) {
    if (node.cells[slot].behaviour && node.cells[slot].parent == kNobody) open.emplace_back(slot, 1);
  }
  std::string out;
  for (std::size_t lines = 0; !open.empty(); ++lines) {
    if (lines == kMostLines) return out + "  and " + std::to_string(node.cells.size() - node.vacant.size() - lines) + " more\n";
    const auto [slot, depth] = open.back();
    open.pop_back();
    const Cell& cell = node.cells[slot];
    out.append(2 * depth, ' ').append(node.name_of(slot)).append("  ").append(nodes.text(cell.behaviour));
    if (!cell.mailbox.empty()) out += "  mailbox " + std::to_string(cell.mailbox.size());
    if (cell.restarts > 0) out += "  restarts " + std::to_string(cell.restarts);
    out += '\n';
    for (std::uint32_t child = cell.youngest; child != kNobody; child = node.cells[child].older)
      open.emplace_back(child, depth + 1);
  }
  return out;
}

std::string show_actors(const Nodes& nodes) {
  std::string out;
  for (const NodeId id : nodes.members())
    out += nodes.name(id) + (nodes.up(id) ? "\n" + tree_of(nodes, nodes.node(id)) : " is down\n");
  return out;
}

std::string show_shards(const Nodes& nodes) {
  std::string out;
  for (const NodeId id : nodes.members()) {
    const Node& node = nodes.node(id);
    out.append(nodes.name(id)).append("  ").append(nodes.up(id) ? role_of(node) : "down");
    for (const auto& [shard, home] : node.region.table.homes) {
      if (nodes.up(id) && home.node == id && home.epoch == node.membership.promises.epoch)
        out += " " + std::to_string(shard) + (home.leaving == 0 ? "" : "(leaving)");
    }
    out += '\n';
  }
  return out;
}

// Downing by timeout takes silence for a crash. If that is wrong, an entity lives twice.
void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  if (sim::check::settings_as<Config>(settings).downing == Downing::timeout) tolerance.faults.remove(sim::check::kBreaksSynchrony);
}

}  // namespace

std::vector<sim::check::FieldDoc> setting_docs(std::string_view programs) {
  return {
      {"program", programs},
      {"size", "how much the program does: its messages, meetings or n. 0: its own default, which is Savina's"},
      {"actors", "how many actors or entities share the program's work. 0: its own default"},
      {"message_time", "how long a node takes for one message"},
      {"batch", "the messages that a node handles in one event. More are faster to simulate, and coarser to look at"},
      {"trace", "whether each step of an actor is a note in the trace, which `view --actor` needs"},
      {"mailbox", "the capacity of a mailbox, unless spawn() names one. Further messages are dead letters. 0: no bound"},
      {"stash", "the capacity of a stash. An actor that stashes more fails"},
      {"strategy", "whom a supervisor restarts with a child that has ended: nobody else, all children, or those spawned after it"},
      {"intensity", "a supervisor that would restart more often within the period stops its children, and ends"},
      {"period", "see intensity; whole seconds"},
      {"heartbeat", "the time between two heartbeats, and between two attempts at the journal"},
      {"unreachable_after", "the silence after which a node is unreachable; also the length of the lease of keep-majority"},
      {"downing", "who takes the shards of an unreachable node away: a majority, each node for itself, or nobody"},
      {"down_margin", "how long a node must be unreachable before that"},
      {"journal", "the system of the protocol actors-journal. Entities need it"},
      {"snapshot_every", "an entity's state goes to the journal after this many events. 0: never"},
      {"shards", "an entity's shard is its id modulo this"},
      {"buffer", "the messages that a node keeps for shards without a home. Further ones are dead letters"},
      {"passivate_after", "an entity that gets no message for this long ends. 0s: never"},
      {"rebalance_interval", "how often the coordinator moves shards to nodes that have fewer. 0s: never"},
      {"hand_off_timeout", "entities that still have mail after this time of a hand-off are stopped"},
      {"rebalance_limit", "the most shards that one rebalance moves"},
  };
}

void add_claims_and_measures(Spec<Node>& s) {
  using sim::check::when_told;
  s.always("pair-order", "what one actor sends to one address is handled in that order, and at most once", PairOrder{},
           when_told());
  s.always("one-live-entity", "at most one entity with an id lives at a time", OneLiveEntity{});
  s.always("messages-accounted", "every message on a node is processed, dead, waiting, or sent on to another node", Accounted{});
  s.always("restarts-within-intensity", "a supervisor restarts no more often than its intensity allows", WithinIntensity{},
           when_told());
  s.always("exact-result", "a program's result is the one that it expects", exact_result);
  s.conformance("program-is-right", "what the actors expect() holds");
  s.conformance("library-used-rightly", "no actor makes a call that makes no sense, such as persist() outside an entity");
  s.eventually("program-ends", "a program that expects a result gets one", program_ends, sim::check::patiently(5_s));
  s.eventually("shards-find-homes", "no message waits for the home of its shard", shards_find_homes, sim::check::patiently(5_s));
  s.sometimes("dead-letter", "a message cannot be delivered");
  s.sometimes("ask-timed-out", "an ask gets no answer in time");
  s.sometimes("restarted", "a supervisor restarts a child");
  s.sometimes("supervisor-gives-up", "a supervisor ends after too many restarts");
  s.sometimes("passivated", "an idle entity ends");
  s.sometimes("recovered", "an entity gets its state from the journal");
  s.sometimes("shard-handed-off", "a node has stopped the entities of a shard that moves");
  s.sometimes("buffered-for-a-move", "a message waits because its shard is leaving, or its home is lost");
  s.sometimes("node-downed", "a node takes an unreachable one for dead");
  s.sometimes("shards-given-up", "a node stops its entities, because it has no majority or was downed");
  s.mutants<Mutant>();
  s.role<role_of>({"coordinator", "member", "outside"});
  s.sketch<&draw_state>();
  s.tolerates(adjust_tolerance);
  s.measure("result", "of the program, on the first node that has one", result_of);
  s.measure("messages", "since each node last started", messages_of);
  s.measure("actors", "the same", actors_of);
  s.measure("deepest-mailbox", "the most messages that one mailbox has held", deepest_of);
  s.show("actors", "the tree of each node's actors, with their states", show_actors);
  s.show("shards", "each node's role and shards", show_shards);
}

Spec<Journal> journal_spec() {
  Spec<Journal> s("actors-journal", "The database of sharded actors: their events and snapshots, and the homes of the shards");
  s.config<JournalConfig>({});
  return s;
}

}  // namespace protocols::actors
