#include "protocols/eventual/dynamo/spec.hpp"

#include <algorithm>

#include "protocols/eventual/dynamo/claims.hpp"
#include "protocols/eventual/dynamo/clients.hpp"
#include "protocols/eventual/dynamo/measures.hpp"
#include "protocols/eventual/dynamo/promise_claims.hpp"
#include "protocols/eventual/dynamo/sketch.hpp"
#include "protocols/parts/kv/client.hpp"
#include "protocols/parts/kv/measures.hpp"
#include "sim/check/periodic.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::dynamo {

namespace {

using sim::check::when_started;
using sim::check::when_told;

std::string_view role_of(const Node& node) {
  if (!node.hints.empty()) return "stand-in";
  return node.operations.empty() ? "replica" : "coordinator";
}

/// The stock client, without the operations that depend on the old value. So the scenario of another store also runs with this one.
sim::NodeBox plain_client(const sim::check::Workload& asked) {
  sim::check::Workload own = asked;
  own.puts = asked.puts || asked.cas || asked.appends;
  own.cas = own.appends = false;
  return sim::NodeBox(kv::Client(own));
}

void add_claims(sim::check::Spec<Node>& s) {
  s.converges("replicas-agree", "each replica gets all rows that the others have, also while clients write", ReplicasAgree{},
              sim::check::patiently(6_s))
      .stays_for(1_s, 250_ms);
  s.converges("nothing-lost", "a confirmed write stays until a later one replaces it; with siblings, only one that knew it",
              NothingLost{}, sim::check::patiently(6_s))
      .stays_for(1_s, 250_ms);
  s.converges("hints-delivered", "no host keeps a hint for a replica that it can reach", HintsDelivered{},
              sim::check::patiently(6_s))
      .stays_for({});
  s.always("never-back", "a replica never goes back to a value that it had replaced", NeverBack(false));
  s.always("deleted-stays-deleted", "a replica that had a deletion never gets the old value again", NeverBack(true));
  s.always("reads-meet-writes", "strict quorums with R + W > N: a read gets every write that was confirmed before it began",
           ReadsMeetWrites{}, when_told<Began, Told>());
  s.always("only-written", "nobody has or returns a version of a key that is newer than all that clients have written to it",
           OnlyWritten{}, when_told<Issued, Stored, Told>() | when_started());
  s.always("siblings-are-concurrent", "siblings: the writers of two values that stand side by side did not know of each other",
           SiblingsAreConcurrent{}, when_told<Issued, Stored>());
  s.always("dots-are-unique", "siblings: no two writes of a key have the same dot, also after a lost disk", DotsAreUnique{},
           when_told<Issued, Stored>());
  s.eventually("new-disks-fill", "a host whose disk was lost gets all rows back", NewDisksFill{}, sim::check::patiently(6_s));
  s.eventually("requests-end", "no host keeps a request for longer than request_timeout", RequestsEnd{},
               sim::check::patiently(6_s));
  s.always("answer-fits-row",
           "a client that wants one value gets the latest one that is not deleted; its write replaces all others", answer_fits_row,
           when_told<Told>());
  s.always("quorums-are-whole",
           "a confirmed write is on W hosts; a read returns what R hosts had, and repairs only hosts that had less, and only if it "
           "should",
           QuorumsAreWhole{}, when_told<Hinted, Began, Told, Repairs>());
  s.always("disk-keeps", "a host that starts again has all rows and hints that were on its disk", DiskKeeps{});
  s.always("handed-over", "a host drops a hint only when the replica has got it", handed_over, when_told<Hinted>());
  s.conformance("tombstones-rest", "no host gets a tombstone that is much older than gc_grace", tombstones_rest,
                when_told<Stored>());
  s.conformance("tombstones-go", "a compaction leaves no tombstone that is older than gc_grace");
  s.conformance("digests-save", "with digests, a read gets the whole row from one host, and only a hash from the others",
                DigestsSave{}, when_told<Reads>());
  s.conformance("silence-noticed", "a host that writes soon notices which replicas are down", SilenceNoticed{},
                when_told<Issued>());
  s.conformance("late-repaired", "a read also repairs hosts whose answers come late");
  s.conformance("hints-wanted", "strict quorums: hints are kept only if they are switched on, and only for max_hint_window");
  s.conformance("hints-throttled", "a replica gets its hints no faster than hinted_handoff_throttle allows", HintsThrottled{},
                when_told<Hinted>());
  s.conformance("trees-are-right",
                "Merkle trees differ only where rows differ, and a host sends back only rows that the other one lacks",
                TreesAreRight{}, when_told<Stored, Differs, SentBack>() | when_started());
  s.conformance("reads-ask-few", "with read_from quorum, a read asks R hosts, and others only if these are silent");
  s.conformance("background-answers", "with read_repair background, a client does not wait for the repair of old replicas");
  s.always("ring-is-even", "no host has much more than its share of the keys: the more tokens, the more even", RingIsEven{},
           sim::check::when_told());
  s.conformance("tables-are-spaced", "a host writes new tables only after flush_after commits, or if it has dropped a tombstone");
  s.conformance("commits-go", "a host writes new tables after flush_after commits, and then cuts its commit log", CommitsGo{},
                when_told<Compacts>());
  s.conformance("compares-with-all", "a host compares its data with each of the others in turn", ComparesWithAll{},
                when_told<ComparesWith>());
  s.conformance(
      "probes-are-spaced", "a host asks silent ones whether they are back no more often than probe_interval says",
      sim::check::Periodic<Node, Probes, &Config::probe_interval>("asks silent hosts", "probe_interval", sim::check::Pace::at_most),
      when_told<Probes>());
  s.always("stamps-rise", "last-writer-wins: the time stamps that a host gives to stock clients rise", StampsRise{},
           when_told<Issued>());
  s.always("sessions-move-on", "last-writer-wins: a write replaces what its session has written and read", sessions_move_on,
           when_told<Told>());
  s.always("placed", "every key has N different replicas, and other hosts keep it only as a hint", Placed{},
           when_told<Issued, Stored>());
  s.always("refused-for-a-reason", "a host refuses a request only if it takes too many others to be down", refused_for_a_reason,
           when_told<Refused>());
  s.always("siblings-unseen", "siblings: a write replaces every value that its client had seen", siblings_unseen,
           when_told<Told>());
  s.conformance("compares-in-time", "a host compares its data with another one every repair_interval",
                sim::check::Periodic<Node, Compares, &Config::repair_interval>("compares its data", "repair_interval"),
                when_told<Compares>());
  s.conformance("compacts-in-time", "a host drops old tombstones every compaction_interval",
                sim::check::Periodic<Node, Compacts, &Config::compaction_interval>("compacts its data", "compaction_interval"),
                when_told<Compacts>());
  s.sometimes("stand-in", "a host takes the place of a replica that is down");
  s.sometimes("hint-delivered", "a replica is back, and gets what others have kept for it");
  s.sometimes("read-repaired", "a read finds a replica with an old row");
  s.sometimes("trees-differ", "two replicas find rows that differ by their Merkle trees");
  s.sometimes("tombstone-dropped", "a compaction drops a tombstone that is older than gc_grace");
  s.sometimes("refused-unavailable", "strict quorums: a host refuses a request, because it can reach too few replicas");
  s.sometimes("digests-differ", "digests: a read finds different hashes, and asks for the rows");
  s.sometimes("session-waits", "the first answers to a read are older than what its session has seen");
  s.sometimes("deleted-item-returns", "a client finds an item in a shopping cart that it had removed");
}

void add_measures(sim::check::Spec<Node>& s) {
  s.observe("fresh-reads", "reads that get the last confirmed write or a newer one, by the time since that write", FreshReads{});
  s.observe("stale-reads", "reads that get an older value than the last confirmed write", StaleReads{});
  s.observe("overwritten", "last-writer-wins: confirmed writes that were replaced by a write that did not know them",
            Overwritten(false));
  s.observe("overwritten-by-older", "last-writer-wins: writes that lost to one that was confirmed before they began",
            Overwritten(true));
  s.observe("most-siblings", "the largest number of versions of one key", MostSiblings{});
  s.observe("repair-bytes", "bytes that the comparison of Merkle trees has sent, and the size of all rows it was about",
            RepairBytes{});
  s.measure("cart-items-returned", "items that a client had removed from a cart, and found there again", cart_items_returned);
  s.measure("cart-items-lost", "items that were put into a cart, never removed, and are not there at the end", cart_items_lost);
  kv::add_service_measures(s);
}

std::vector<sim::check::FieldDoc> setting_docs() {
  return {
      {"n", "how many replicas each key has"},
      {"r", "how many hosts must answer a read"},
      {"w", "how many hosts must have a write on disk"},
      {"quorum", "sloppy: the next host takes the place of a replica that is down; strict: only replicas count"},
      {"conflicts", "what becomes of two writes that did not know of each other"},
      {"read_repair", "when a read repairs old replicas: before it answers, afterwards, or never"},
      {"read_from", "which replicas a read asks: all, or only R"},
      {"digests", "only one replica sends the row to a read, and the others send its hash"},
      {"num_tokens", "how many points a host has on the ring"},
      {"commitlog_sync", "when a host confirms a write: batch, when it is on disk; periodic, at once"},
      {"unresponsive_after", "a host that has not answered for this time counts as down"},
      {"request_timeout", "after this time, a coordinator forgets a request"},
      {"probe_interval", "how often a host asks silent ones whether they are back"},
      {"hinted_handoff_enabled", "strict: whether a coordinator keeps hints"},
      {"max_hint_window", "strict: no more hints are kept for a replica that has been down for so long"},
      {"hinted_handoff_throttle", "bytes per second that all hosts together send to a returning replica"},
      {"repair_interval", "how often a host compares its data with another one; 0s: never"},
      {"merkle_depth", "levels of the Merkle trees below the root"},
      {"gc_grace", "how old a tombstone must be before it is dropped"},
      {"compaction_interval", "how often a host looks whether it should compact its data"},
      {"flush_after", "changes in the commit log after which it writes new tables"},
      {"read_your_writes", "sessions: a read gets what its session has written"},
      {"monotonic_reads", "sessions: a read gets what its session has read"},
      {"monotonic_writes", "sessions: a write replaces what its session has written"},
      {"writes_follow_reads", "sessions: a write replaces what its session has read"},
      {"write_delay", "W: time until a write reaches a replica, as shares of distributions, such as \"100% exponential 5ms\""},
      {"ack_delay", "A: the same for its confirmation"},
      {"read_delay", "R: the same for a read"},
      {"response_delay", "S: the same for its answer"},
  };
}

void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  if (config.commitlog_sync == CommitLogSync::periodic) tolerance.faults.remove({sim::check::FaultClass::power_loss});
  tolerance.max_outage = config.gc_grace / 2;  // the rest is for the repair that must bring a tombstone to all replicas
}

}  // namespace

sim::check::SystemInfo spec() {
  sim::check::Spec<Node> s("dynamo", "A store without a leader that always takes writes, as Dynamo and Cassandra do");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>(setting_docs());
  s.role<&role_of>({"replica", "coordinator", "stand-in"});
  s.clients<kv::Client>();
  s.clients<Visitor>("session", "sessions of reads and writes of one key, each time at another host");
  s.clients<Shopper>("cart", "put items into shopping carts, and remove some");
  for (const char* guarantee : {"read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"})
    s.history(std::string(guarantee) + "-rw-register", "session");
  add_claims(s);
  add_measures(s);
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  sim::check::SystemInfo info = s.info();
  std::erase_if(info.workloads, [](const auto& w) { return w.kind == sim::check::WorkloadKind::cas_register; });
  for (sim::check::WorkloadInfo& w : info.workloads) {
    if (w.step_grammar != nullptr) w.step_grammar = kv::put_get_delete_steps;
    if (w.kind != sim::check::WorkloadKind::own) w.make = plain_client;
  }
  info.workloads.front().doc = "read, write and erase on keys; a scenario's cas and appends become writes";
  return info;
}

}  // namespace protocols::dynamo
