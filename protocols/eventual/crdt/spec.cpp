#include "protocols/eventual/crdt/spec.hpp"

#include <string>
#include <string_view>

#include "protocols/eventual/crdt/claims.hpp"
#include "protocols/eventual/crdt/editor.hpp"
#include "protocols/eventual/crdt/sketch.hpp"
#include "protocols/eventual/crdt/text_claims.hpp"
#include "protocols/eventual/crdt/types/or_map.hpp"
#include "protocols/eventual/crdt/types/or_set.hpp"
#include "sim/check/periodic.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::crdt {

namespace {

using sim::check::when_told;
using namespace sim::literals;  // NOLINT(google-build-using-namespace)
using sim::check::Spec;

using TypeSpec = Spec<Replica>;

template <class T>
Replica replica_of(const Config& config, Mutant mutant) {
  return {empty<T>(), config, mutant};
}

// A replica that has lost its disk returns with a new id.
void adjust_tolerance(const sim::Value& /*settings*/, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  tolerance.faults.add({sim::check::FaultClass::disk_loss});
  tolerance.vary("style", {"state", "op", "delta"});
  tolerance.vary_count("delta_buffer", {16, 256});
  tolerance.vary_count("ops_per_message", {8, 64});
}

/// A system of replicas of one type, with the settings that all types share.
template <class T>
TypeSpec common(std::string_view name, std::string_view summary) {
  TypeSpec s(name, summary);
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant, replica_of<T>>({
      {"style",
       "what replicas send each other. state: everything; op: each edit, applied once and in causal order; delta: changes"},
      {"gossip_interval", "how often a replica repairs differences with a random other one"},
      {"edit_interval", "mean time between two edits by one replica's user; 0s: only the steps of clients edit"},
      {"edit_until", "when the users stop editing, by their replica's clock; 0s: never"},
      {"elements", "number of different elements or keys that the users of an OR-Set or OR-Map use"},
      {"removes", "share of the edits that remove, erase or subtract, if the type can do this"},
      {"delta_buffer",
       "delta: number of newest changes that a replica keeps; a replica that lacks older ones gets the whole state"},
      {"ops_per_message", "op: maximum number of operations in one answer"},
      {"odd",
       "share of the edits that are allowed but odd: very large amounts, empty names and values, long pasted texts, places beyond "
       "the end"},
  });
  s.clients<EditorOf<T>>("edits", "the edits and reads in its \"steps\", each at one replica");
  s.sketch<&draw_state>();
  return s;
}

std::uint64_t last_edit(const Replica& replica) { return replica.last ? replica.last->number : 0; }

void add_claims(TypeSpec& s, const Model& model = {}) {
  const sim::check::Occasion changes = sim::check::after<&Replica::changes, last_edit>();  // what ChangeWatch and EditWatch read
  s.always("unique-ids", "no two edits have the same id, even after a lost disk", UniqueIds{}, changes);
  s.always("known-grows", "a running replica never forgets an edit that it knew", KnownGrows{}, changes);
  constexpr std::string_view specified = "a replica shows the value that the type's definition gives for the edits that it knows";
  if (model) {
    s.always("specified-value", specified, SpecifiedValue(model), changes);
  } else {
    s.always("specified-value", specified, TextAsAsked{});
    s.always("one-order", "all texts ever shown agree on one order of all letters ever typed", OneTextOrder{});
  }
  s.always("strong-convergence", "replicas that know the same edits show the same value", StrongConvergence{}, changes);
  s.conformance("bounded-log", "delta: a replica keeps at most delta_buffer single changes");
  s.conformance(
      "repairs-needed",
      "op, delta: a replica sends another one only what it lacks, and the whole state only if single changes do not suffice",
      repairs_needed, when_told<Repaired>());
  s.conformance("stable-forgotten", "op: a replica forgets an operation only when all others have had it", StableForgotten{});
  s.conformance("changes-last", "delta: a replica forgets a change only when all others have had it, or delta_buffer is full",
                ChangesLast{});
  s.conformance("answers-are-limited", "op: an answer has no more than ops_per_message operations");
  s.conformance("answers-are-news", "op: an answer has only operations that the other replica lacks");
  s.conformance("gossips-in-time", "a replica looks for differences with another one every gossip_interval",
                sim::check::Periodic<Replica, Gossips, &Config::gossip_interval>("gossips", "gossip_interval"),
                when_told<Gossips>());
  s.sometimes("concurrent-edits", "a replica receives an edit whose author had not seen all of the replica's edits");
  s.sometimes("duplicate-dropped", "op: an operation arrives again and is dropped");
  s.sometimes("operation-held-back", "op: an operation waits for another that it depends on");
  s.sometimes("gap-refused", "delta: changes are refused, because earlier ones are missing");
  s.sometimes("state-transferred", "op, delta: a replica gets the whole state, because nobody has the old single edits any more");
  s.sometimes("reborn", "a replica that lost its disk returns with a new id", Reborn{});
  s.sometimes("own-edits-lost", "a replica hears of own edits that it does not know, and takes a new id");
  s.converges("replicas-agree", "all replicas get every edit that any of them knew when the faults stopped, or the run ended",
              ReplicasAgree{}, sim::check::patiently(5_s))
      .stays_for(1_s, 250_ms);
  s.eventually("forgotten", "op, delta: edits that all replicas have are not kept as single edits any more", EveryoneForgets{},
               sim::check::patiently(15_s));
}

/// The text, or its beginning if it is long.
std::string shortened(std::string text) {
  constexpr std::size_t kMost = 160;
  if (text.size() > kMost) text = text.substr(0, kMost) + "...";
  return text;
}

void add_measures(TypeSpec& s) {
  s.measure("value", "what the first replica shows at the end",
            [](const Cluster& c) { return shortened(c.node(c.members()[0]).state.value_json()); });
  s.measure("edits", "how many edits the first replica knows", [](const Cluster& c) {
    std::uint64_t sum = 0;
    for (const auto& [writer, n] : c.node(c.members()[0]).known.counts) sum += n;
    return static_cast<std::int64_t>(sum);
  });
  s.measure("value-bytes", "how long the first replica's value is as JSON",
            [](const Cluster& c) { return static_cast<std::int64_t>(c.node(c.members()[0]).state.value_json().size()); });
  s.measure("state-bytes", "how long its state is as JSON: the value, and what makes it converge",
            [](const Cluster& c) { return static_cast<std::int64_t>(sim::to_json(c.node(c.members()[0]).state).size()); });
}

void add_mutants(TypeSpec& s) {
  s.mutants({Mutant::overwrites, Mutant::delta_gap, Mutant::sent_once, Mutant::id_reused, Mutant::unstable_forgotten,
             Mutant::confirmed_sent_again, Mutant::change_dropped_early, Mutant::answers_unlimited, Mutant::known_sent_again,
             Mutant::gossips_too_often, Mutant::acks_ignored});
}

template <class T>
sim::check::SystemInfo plain(std::string_view name, std::string_view summary) {
  auto s = common<T>(name, summary);
  add_claims(s, model_of<T>());
  add_measures(s);
  add_mutants(s);
  return s.info();
}

sim::check::SystemInfo pn_counter() {
  auto s = common<PnCounter>("crdt-pn-counter", "PN-Counter: a counter that can grow and fall at every replica");
  add_claims(s, model_of<PnCounter>());
  add_measures(s);
  add_mutants(s);
  s.mutants({Mutant::pn_max, Mutant::amount_cut, Mutant::op_twice});
  return s.info();
}

sim::check::SystemInfo lww_register() {
  auto s = common<LwwRegister>("crdt-lww-register", "LWW-Register: one value; the write with the latest time stamp wins");
  add_claims(s, model_of<LwwRegister>());
  add_measures(s);
  add_mutants(s);
  s.mutants({Mutant::lww_skew, Mutant::clock_ignored});
  return s.info();
}

sim::check::SystemInfo two_phase_set() {
  auto s = common<TwoPhaseSet>("crdt-2p-set", "2P-Set: a set in which a removed element can never return");
  add_claims(s, model_of<TwoPhaseSet>());
  add_measures(s);
  add_mutants(s);
  s.mutants({Mutant::tombstone_gc_early, Mutant::removes_absent});
  return s.info();
}

/// OR-Set and OR-Map.
template <class T>
sim::check::SystemInfo observed_remove(std::string_view name, std::string_view summary) {
  auto s = common<T>(name, summary);
  add_claims(s, model_of<T>());
  s.always("bounded-metadata", "a replica keeps one id per element and writer, nothing of removed elements, and no gaps",
           BoundedMetadata<T>{}, sim::check::after<&Replica::changes>());
  add_measures(s);
  add_mutants(s);
  s.mutants({Mutant::not_strict, Mutant::keeps_removed, Mutant::empty_ignored, Mutant::no_causal_order});
  return s.info();
}

/// Two replicas have typed behind the same character without knowing of each other.
class SamePlace {
 public:
  bool operator()(const Cluster& cluster, sim::NodeId changed) {
    if (watch_.look(cluster, changed) == ChangeWatch::Change::none) return false;
    std::map<std::pair<Dot, Dot>, ReplicaId> typed;
    for (const TextItem& item : cluster.node(changed).state.as<Text>().sequence.items()) {
      const auto [at, first] = typed.try_emplace({item.run.left, item.run.right}, item.run.first.replica);
      if (!first && at->second != item.run.first.replica) return true;
    }
    return false;
  }

 private:
  ChangeWatch watch_;
};

sim::check::SystemInfo text() {
  auto s = common<Text>("crdt-text", "Text: several people write one text at once (FugueMax)");
  s.always("no-interleaving", "letters that one person types in a row stay together, forwards and backwards", NoInterleaving{});
  add_claims(s);
  s.conformance("only-news", "delta: a replica passes on only letters and erasures that were new to it", OnlyNews{});
  s.sometimes("same-place", "two people type at the same place, and neither has seen the other's letters", SamePlace{});
  add_measures(s);
  add_mutants(s);
  s.mutants({Mutant::changes_passed_back, Mutant::text_interleaves, Mutant::typed_before_last, Mutant::beyond_end_first,
             Mutant::tie_by_arrival});
  return s.info();
}

}  // namespace

std::vector<sim::check::SystemInfo> specs() {
  return {
      plain<GCounter>("crdt-g-counter", "G-Counter: a counter that can grow at every replica"),
      pn_counter(),
      lww_register(),
      plain<MvRegister>("crdt-mv-register", "MV-Register: keeps all values that were written at the same time"),
      plain<GSet>("crdt-g-set", "G-Set: a set that only grows"),
      two_phase_set(),
      observed_remove<OrSet>("crdt-or-set", "OR-Set: a set in which an add wins over a concurrent remove"),
      observed_remove<OrMap>("crdt-or-map",
                             "OR-Map: a map in which a put wins over a concurrent delete, and concurrent values stay"),
      text(),
  };
}

}  // namespace protocols::crdt
