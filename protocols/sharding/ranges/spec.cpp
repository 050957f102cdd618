#include "protocols/sharding/ranges/spec.hpp"

#include <algorithm>

#include "protocols/parts/kv/client.hpp"
#include "protocols/parts/transactions/workloads.hpp"
#include "protocols/sharding/ranges/claims.hpp"
#include "protocols/sharding/ranges/placement_claims.hpp"
#include "protocols/sharding/ranges/sketch.hpp"
#include "protocols/sharding/ranges/story.hpp"
#include "protocols/sharding/ranges/transaction_claims.hpp"
#include "sim/check/periodic.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::ranges {
namespace {

using sim::check::after_nested;
using sim::check::every;
using sim::check::Spec;
using sim::check::when_told;

// A store can be several of these. The owner of the first key is the one that faults most often look for.
std::string_view role_of(const Store& store) {
  for (const auto& [generation, copy] : store.copies) {
    if (copy.shard.keys.first == 0 && copy.log.leads && copy.state.awaited.empty() && !copy.state.sealed) return "owner";
  }
  return store.guide.leads ? "director" : "store";
}
std::uint64_t version_of(const Store& store) { return store.version; }
sim::Duration half_a_lease(const Store& store) { return store.config.lease / 2; }

std::int64_t shards_at_end(const Cluster& cluster) {
  std::size_t out = 0;
  for (const sim::NodeId id : cluster.members()) out = std::max(out, cluster.node(id).directory.shards.size());
  return static_cast<std::int64_t>(out);
}
std::int64_t generations(const Cluster& cluster) {
  std::uint64_t out = 0;
  for (const sim::NodeId id : cluster.members()) out = std::max(out, cluster.node(id).directory.generations);
  return static_cast<std::int64_t>(out);
}

void add_claims(Spec<Store>& s) {
  const auto new_version = after_nested<&Store::directory, &Directory::version>();
  const auto new_generation = after_nested<&Store::directory, &Directory::generations>();
  s.always("keys-covered", "in every version of the directory, each key belongs to exactly one shard", KeysCovered{}, new_version);
  s.always("one-owner", "a request takes effect only in a generation that has its key, and not after a later one has it",
           OneOwner{}, when_told<Ready, Took>());
  s.always("nothing-lost", "each request finds the value that the last one left, and a new generation begins with these values",
           NothingLost{}, when_told<Ready, Took>());
  s.always("nothing-twice", "a request takes effect once, even if its shard splits, merges or moves meanwhile", NothingTwice{},
           when_told<Took>());
  s.always("alone-is-current", "a leader that reads without its log finds every change that a client was told of before",
           AloneIsCurrent{}, when_told<Took, ReadAlone>());
  s.conformance("wrong-clock-stops", "a store shuts down if its clock is too far from those of most others", WrongClockStops{});
  s.always("leaders-replaced", "if a store is down and nothing else is wrong, each of its shards has another leader within 3 s",
           LeadersReplaced{}, every(200_ms));
  s.always("copies-apart", "each shard has as many copies as `replicas` says, each at another store", CopiesApart{}, new_version);
  s.always("copies-replaced", "if a store stays down and nothing else is wrong, other stores get its copies", CopiesReplaced{},
           every(200_ms));
  s.always("every-store-routes", "each store finds the way for its clients' requests, also while other stores are down",
           EveryStoreRoutes{}, when_told<Asked, Took, ReadAlone>() | every(200_ms));
  s.conformance("serves-again", "a leader that hands its shard over serves it again if the next leader does not come in time",
                ServesAgain{}, when_told<HandsOver, HeldBack>());
  s.conformance("lease-given-up", "a leader that hands its shard over gives up its lease, so the next leader need not wait",
                LeaseGivenUp{});
  s.always("old-lease-unused", "a leader that hands its shard over, or ends it, no longer reads by its lease", OldLeaseUnused{},
           when_told<HandsOver, EndsShard, ReadAlone>());
  s.conformance(
      "lease-renewed-late", "a leader asks for a longer lease only when half of the old one is over",
      sim::check::Periodic<Store, AsksLease, &half_a_lease>("asks for a lease", "half of lease", sim::check::Pace::at_most),
      when_told<AsksLease>());
  s.conformance("copies-settle", "copies do not move back and forth between stores that run", CopiesSettle{}, new_generation);
  s.conformance("copies-even", "with balance, a store that has two copies less than another one gets one, if nothing else is wrong",
                CopiesEven{}, every(500_ms));
  s.conformance("changes-limited", "no more splits, merges and moves than `changes` are under way at a time");
  s.conformance("merges-spaced", "three merges take longer than merge_every", MergesSpaced{}, new_generation);
  s.conformance("busy-shards-split",
                "a shard with more than split_load requests per second is divided, if one of its keys divides them",
                BusyShardsSplit{}, when_told<HandsOver, Took, ReadAlone>() | every(200_ms));
  s.conformance("busy-stay-apart", "two shards do not merge while they have as many requests as would make one split",
                BusyStayApart{}, new_generation | when_told<Took, ReadAlone>());
  s.conformance("beats-in-time", "a store reports to the directory as often as `beat` says",
                sim::check::Periodic<Store, Beats, &Config::beat>("reports to the directory", "beat"), when_told<Beats>());
  s.eventually("large-shards-split", "no shard stays above split_size", large_shards_split, sim::check::patiently(5_s));
  s.eventually("changes-end", "every split, merge and move that began comes to its end", ChangesEnd{}, sim::check::patiently(5_s));
  s.eventually("copies-complete", "every store that runs has applied everything that other members of its shards have",
               CopiesComplete{}, sim::check::patiently(5_s));
  s.eventually("old-copies-closed", "a store gives up the copies that the directory has forgotten", OldCopiesClosed{},
               sim::check::patiently(5_s));
  s.eventually("every-key-served", "no key is asked for again and again without effect", EveryKeyServed{},
               sim::check::patiently(5_s));
  s.history("linearizable-kv", "kv");

  s.sometimes("split", "a shard is divided");
  s.sometimes("merged", "two neighbours become one shard");
  s.sometimes("moved", "a shard gets another store in place of one that it had");
  s.sometimes("leader-moved", "a busy store hands a shard over to another one of its stores");
  s.sometimes("stale-router", "a request goes to a generation that was replaced, and comes back with the new routes");
  s.sometimes("too-late", "a request is in the log behind the seal, and has no effect there");
  s.sometimes("read-alone", "a leader with a lease answers a read without its log");
  s.sometimes("lease-awaited", "a new leader waits until the lease of another one is over");
  s.sometimes("clock-stopped", "a store shuts down because of its clock");
  s.sometimes("part-repeated", "a new generation gets the state of a parent for the second time");
}

void add_transaction_claims(Spec<Store>& s) {
  s.always("one-outcome", "a transaction's record, its writes and its client agree whether it has committed, and when",
           OneOutcome{}, when_told<StepResult, Promised>());
  s.always("reads-stay-true", "what a transaction has read at a time, no other one changes at that time", ReadsStayTrue{},
           when_told<StepResult>());
  s.always("reads-fresh", "with observed_times, a transaction finds every write of which a client was told before it began",
           ReadsFresh{}, when_told<Began, StepResult, Promised>());
  s.always("commits-wait", "with commit_wait, a client is told of a commit when all clocks have passed its time", commits_wait,
           when_told<Promised>());
  s.always("deadlocks-end", "while all stores run, transactions do not block a row for more than 2 s", DeadlocksEnd{},
           when_told<StepResult>());
  s.conformance("living-go-on", "nobody ends a transaction as abandoned whose coordinator was heard within five heartbeats",
                LivingGoOn{}, when_told<StepResult>());
  s.conformance("books-stay-small",
                "a shard forgets the records of transactions that have ended, and versions older than keep_versions",
                BooksStaySmall{}, every(500_ms));
  s.conformance("versions-stay", "a transaction can read at any time that is less than keep_versions ago");
  s.conformance("idle-forgotten", "a store forgets a transaction whose client has gone", IdleForgotten{}, every(500_ms));
  s.eventually("rows-unblocked", "no row stays blocked by an intent", RowsUnblocked{}, sim::check::patiently(5_s));

  s.sometimes("across-shards", "a transaction writes in several shards");
  s.sometimes("parallel-commit", "a transaction commits after a single round");
  s.sometimes("write-pushed", "a write must be later than the transaction's reads, because somebody has read or written its row");
  s.sometimes("uncertain-read", "a read finds a newer value that may be older than it seems");
  s.sometimes("staging-settled", "a store looks for each write of a transaction that another one has left in the state STAGING");
  s.sometimes("left-commit-finished", "a store finishes the commit of another store's transaction");
  s.sometimes("left-abort-finished", "a store removes the intents of another store's transaction");
  s.sometimes("clock-refused", "a store refuses a step because the sender's clock is too far ahead");
}

// Clocks must stay within max_offset, and clock_check ends a store before that. Nothing here corrects a clock that drifts.
void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  tolerance.max_clock_jump = config.max_offset / 2;
  tolerance.faults.remove({sim::check::FaultClass::clock_drift});
}

}  // namespace

sim::check::SystemInfo spec() {
  Spec<Store> s("ranges", "A sharded key-value store: each shard has a replicated log; shards split, merge and move");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>(log::setting_docs({
      {"replicas", "how many stores have a copy of each shard"},
      {"directory", "how many stores keep the directory: the first ones"},
      {"shards", "how many shards there are in the beginning"},
      {"keys", "the first shards divide this number of keys evenly; the last one also has all keys above"},
      {"row_size", "the size that each key stands for, in MiB"},
      {"split_size", "a shard above this size splits, in MiB"},
      {"merge_size", "two neighbours below this size may merge, in MiB; 0: never"},
      {"split_load", "a shard with this number of requests per second looks for a key at which to split"},
      {"sample_time", "how long it looks"},
      {"suggest_every", "the shortest time between two such splits of one shard"},
      {"load_memory", "two neighbours merge only if their load was low for this time"},
      {"merge_every", "the shortest time between two merges"},
      {"beat", "how often a store tells the directory that it lives"},
      {"lost_after", "a store that is silent for this time counts as lost, and other leaders are elected for its shards"},
      {"replace_after", "after this time, other stores get its copies"},
      {"changes", "how many splits, merges and moves may be under way at a time"},
      {"balance", "move copies to stores that have fewer"},
      {"max_offset", "transactions: no two clocks differ by more than this, also if one shows its time earlier"},
      {"commit_wait",
       "an answer waits until all clocks have passed the time of the transaction; if not, only single keys are linearizable"},
      {"parallel_commits", "write the record together with the last intents, and not after them"},
      {"txn_heartbeat", "how often a coordinator says that it lives; after five times without it, others end its transaction"},
      {"route_pause", "how long a store waits before it asks again for a shard that has no leader"},
      {"intent_pause", "how long a transaction waits for a row that another one has changed, before it tries again"},
      {"keep_versions", "how long old versions of a row can be read"},
      {"lease", "how long the leader of a shard may answer reads without its log; 0: every read goes through the log"},
      {"clock_check", "how often stores compare their clocks; one that is far from half of the others shuts down; 0: never"},
      {"observed_times", "a transaction trusts the clocks of stores that it has been to, and so repeats fewer reads"},
  }));
  s.clients<kv::Client>();
  s.role<&role_of>({"owner", "director", "store"});
  s.epoch<&version_of>("version");
  add_claims(s);
  add_transaction_claims(s);
  s.mutants<Mutant>();
  s.measure("shards", "how many shards there are at the end", shards_at_end);
  s.measure("generations", "how many generations of shards there were", generations);
  s.observe("owners", "which store owned each key: 1 to 9, then a to z", Owners{});
  s.observe("load", "requests per second that each store answered", HostLoad{});
  s.sketch<&draw_state>();
  sim::check::SystemInfo out = s.info();
  transactions::add_workloads(out);
  return out;
}

}  // namespace protocols::ranges
