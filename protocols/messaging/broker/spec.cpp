#include "protocols/messaging/broker/spec.hpp"

#include "protocols/messaging/broker/claims.hpp"
#include "protocols/messaging/broker/client.hpp"
#include "protocols/messaging/broker/group_claims.hpp"
#include "protocols/messaging/broker/loader.hpp"
#include "protocols/messaging/broker/measures.hpp"
#include "protocols/messaging/broker/sketch.hpp"
#include "protocols/messaging/broker/table.hpp"
#include "protocols/messaging/broker/transactor.hpp"
#include "sim/check/periodic.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::broker {

namespace {

using sim::check::at_nodes;
using sim::check::Spec;
using sim::check::when_told;

bool leads(const Node& node, std::uint32_t partition) { return node.led.count(partition) != 0; }

std::string_view role_of(const Node& node) {
  if (leads(node, 0)) return "leader";
  if (leads(node, kOffsetsTopic)) return "group-coordinator";
  return leads(node, kTransactionTopic) ? "transaction-coordinator" : "follower";
}
std::uint64_t epoch_of(const Node& node) { return node.copies.log.epoch; }

std::vector<sim::check::FieldDoc> copy_docs() {
  return {
      {"broker_heartbeat_interval", "how often a broker tells the controller that it lives"},
      {"broker_session_timeout", "the controller fences a broker that it has not heard for this time: it leads nothing any more"},
      {"replicas", "how many brokers have a copy of each partition; at most all"},
      {"min_insync_replicas", "the number of replicas in sync that acks=all needs"},
      {"replica_lag_time_max", "a follower that has not caught up for this time leaves the ISR; leaders check every half of it"},
      {"replica_fetch_wait_max", "how long a leader keeps the question of a follower that has everything"},
      {"replica_fetch_backoff",
       "how long a follower waits after a refusal; without an answer it also waits replica_fetch_wait_max"},
      {"replica_fetch_max_batches", "the maximum number of batches in one answer to a follower; Kafka counts bytes"},
      {"high_watermark_checkpoint", "how often a broker saves its high watermarks"},
      {"flush", "a copy counts when it is on disk; false: as soon as the broker has it, which is Kafka's default"},
  };
}

std::vector<sim::check::FieldDoc> docs() {
  std::vector<sim::check::FieldDoc> out = copy_docs();
  const std::vector<sim::check::FieldDoc> own = {
      {"topics", "the number of topics; they are called t0, t1 and so on"},
      {"partitions", "the number of partitions of each topic"},
      {"offsets_topic_partitions", "the number of partitions that keep the progress of consumer groups"},
      {"transaction_log_partitions", "the number of partitions that keep the state of transactions"},
      {"acks", "whom a write waits for; all: the ISR; 1: the leader; 0: nobody"},
      {"max_partition_fetch_records", "a consumer gets no further batch after this number of records; Kafka counts bytes"},
      {"group_initial_rebalance_delay", "how long a new group waits for more members before its first rebalance"},
      {"cleanup_policy", "what happens to old records; erase: they go; compact: each key keeps its last one"},
      {"retention", "with erase: how long records stay"},
      {"retention_records", "with erase: a partition keeps at most about this number of records; 0: no limit"},
      {"retention_check_interval", "with erase: how often brokers look for old records"},
      {"delete_retention", "with compact: how long a tombstone stays after the first cleaning that meets it"},
      {"min_cleanable_dirty_ratio", "with compact: a partition is cleaned if the share of new records is above this"},
      {"cleaner_backoff", "with compact: how often leaders look whether a partition must be cleaned"},
      {"max_poll_records", "the most records of one partition in the answer to a poll; a larger batch comes alone; 0: no limit"},
  };
  out.insert(out.end(), own.begin(), own.end());
  return log::setting_docs(std::move(out));
}

void add_claims(Spec<Node>& s) {
  s.always("one-record-per-offset", "an offset stands for the same record at every broker, under every leader",
           OneRecordPerOffset{}, when_told<Touched>());
  s.always(
      "nothing-skipped",
      "a consumer gets all committed records from its offset on, and no other: with read_committed, none of an open or aborted "
      "transaction",
      NothingSkipped{}, when_told<Touched, Received>());
  s.always("batches-in-order", "the batches of a producer are stored once, in its order, and none of an old epoch after a new one",
           BatchesInOrder{}, when_told<Touched>());
  s.always("new-epochs", "a transactional producer that starts again gets a new epoch", NewEpochs{}, when_told<Touched>());
  s.always("one-end", "a transaction ends in all of its partitions as its coordinator has decided", OneEnd{}, when_told<Touched>());
  s.always("begins-at-oldest", "a consumer whose records were deleted goes on with the oldest that are left", begins_at_oldest,
           when_told<BeginsLater>());
  s.conformance("cleans-when-dirty", "a partition is cleaned only if the share of new records is above min_cleanable_dirty_ratio");
  s.conformance("first-waits", "a new group waits for more members before its first rebalance", FirstWaits{},
                when_told<RebalanceBegun, Rebalanced>());
  s.always("shares-are-even", "a rebalance gives each member about as many partitions as the others", shares_are_even,
           when_told<Rebalanced>());
  s.always("assignments-are-told", "each member of a group is told its partitions as soon as they are given out",
           AssignmentsAreTold{});
  s.conformance("waits-as-set", "a producer waits for followers only if acks is all");
  s.always("leaders-are-spread", "no broker is the first replica of more partitions than its share", LeadersAreSpread{},
           sim::check::every(1_s));
  s.always("leader-has-joined", "a generation of a group is led by a member that has joined it", LeaderHasJoined{},
           when_told<JoinAnswered>());
  s.always("records-stay", "a broker deletes no record that is younger than retention, except above retention_records",
           RecordsStay{}, when_told<Touched, ExpiredLog>());
  s.conformance("timeouts-last", "a transaction is aborted because of its timeout only when it was open for so long",
                TimeoutsLast{}, when_told<Touched, TimedOut>());
  s.conformance("timeouts-end", "a transaction is aborted soon after its timeout, while its coordinator is at work", TimeoutsEnd{},
                at_nodes<Node>());
  s.conformance("fetches-are-small", "a follower gets at most replica_fetch_max_batches batches at a time");
  s.conformance("fetches-wait", "a leader without new records lets its followers wait for replica_fetch_wait_max",
                sim::check::Periodic<Node, isr::FetchedNothing, &Config::replica_fetch_wait_max>(
                    "gets no records", "replica_fetch_wait_max", sim::check::Pace::at_most),
                when_told<isr::FetchedNothing>());
  s.always("stored-stays", "what a producer was told to be stored is committed at that offset", StoredStays{},
           when_told<Touched, Stored>());
  s.always(
      "committed-offsets-stay",
      "a consumer that asks for the committed offset never gets an older one than was acknowledged, or one that nobody committed",
      CommittedOffsetsStay{}, at_nodes<Client>());
  s.always("one-owner", "a generation of a group is decided once, and gives no partition to two members", OneOwner{},
           when_told<Touched, Rebalanced>());
  s.always("commits-are-fenced", "when a generation has begun, no member of an older one commits offsets", CommitsAreFenced{},
           when_told<Rebalanced, CommitAccepted>());
  s.always("old-joins-ignored", "a late copy of a member's request to join does not begin a rebalance", OldJoinsIgnored{},
           when_told<RebalanceBegun, Rebalanced>());
  s.always("members-stay",
           "a group goes on without a member if it has left, was silent for session_timeout, or was late for a rebalance by "
           "max_poll_interval, and not otherwise",
           MembersStay{}, when_told<Heard, LeftGroup, RebalanceBegun, MemberDropped>());
  s.conformance("dead-members-go", "a member that has crashed leaves its group after session_timeout, also under a new coordinator",
                DeadMembersGo{}, at_nodes<Node>());
  s.always("last-values-stay", "cleaning keeps the last value of each key, and a tombstone for delete_retention", LastValuesStay{},
           when_told<Touched, CleanedLog>());
  s.eventually("transactions-end", "no transaction stays open: readers get past it", TransactionsEnd{},
               sim::check::patiently(10_s));
  s.eventually("requests-end", "each request of a client gets an answer, unless the client gives it up", RequestsEnd{},
               sim::check::patiently(5_s));
  s.eventually("old-records-go", "brokers delete old records, and clean compacted partitions, again and again", OldRecordsGo{},
               sim::check::patiently(4_s));
  s.eventually("everybody-in-sync",
               "every partition has a leader, and each replica that can reach it and the controller is in sync", everybody_in_sync,
               sim::check::patiently(15_s));
  s.eventually("leader-exists", "a broker leads the controller's log, and a majority is in its term", leader_exists,
               sim::check::patiently(5_s));
  s.watches_all();
  s.history("kafka");
}

void add_marks(Spec<Node>& s) {
  s.sometimes("consumer-resumed", "a consumer starts again from the committed offset");
  s.sometimes("retry-recognised", "a producer repeats a batch that is stored already");
  s.sometimes("old-epoch-refused", "a batch comes from a producer that was replaced, or from a transaction that has ended");
  s.sometimes("consumer-too-late", "a consumer wants records that were deleted");
  s.sometimes("poll-full", "there are more records than fit into the answer to a poll");
  s.sometimes("server-behind", "a consumer asks a new leader that does not know yet that its records are committed");
  s.sometimes("not-enough-replicas", "a leader refuses a write because the ISR is below min_insync_replicas");
  s.sometimes("group-taken-over", "a new coordinator finds a group with members in its log");
  s.sometimes("session-over", "a member of a group was silent for too long, and is removed");
  s.sometimes("member-too-late", "a member does not join again in time, and the others go on without it");
  s.sometimes("static-member-back", "a static member restarts, and gets its partitions back without a rebalance");
  s.sometimes("commit-refused", "a member that no longer belongs to the group commits offsets");
  s.sometimes("offsets-unstable", "a new owner of a partition must wait for the transaction of the old one");
  s.sometimes("markers-resumed", "a new coordinator finds a transaction that is decided, but not complete");
  s.sometimes("zombie-fenced", "a producer starts again, and the transaction of its last process is aborted");
  s.sometimes("transaction-timeout", "a transaction is open for too long, and is aborted");
  s.sometimes("log-cleaned", "a partition is compacted");
  s.sometimes("records-expired", "old records are deleted");
  s.sometimes("records-gone", "a follower wants records that its leader has deleted");
}

void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  if (!config.flush) tolerance.faults.remove({sim::check::FaultClass::power_loss});  // it can hit all replicas at once
  const bool failover_is_safe = config.acks == isr::Acks::all;
  if (!failover_is_safe) {
    tolerance.faults.remove(sim::check::kRestarts);
    tolerance.faults.remove(sim::check::kBreaksSynchrony);
  }
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("broker", "A broker as Kafka: partitions with offsets, consumer groups and transactions");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>(docs());
  s.clients<Client>("kafka", "send records to partitions, poll all partitions, commit offsets and list them");
  s.clients<Transactor>("kafka-transactions", "send records to several partitions in one transaction, and poll what is committed");
  s.clients<Loader>("kafka-batches", "send batches of 100 records, five at the same time; no history of single records");
  s.clients<Table>("kafka-tables", "set and delete keys, and read partitions from the beginning; for cleanup_policy compact");
  s.role<&role_of>({"leader", "group-coordinator", "transaction-coordinator", "follower"});
  s.epoch<&epoch_of>("term");
  add_claims(s);
  add_marks(s);
  s.mutants<Mutant>();
  s.observe("lag", "for each group and each of its members, the records that are not done yet, every 100 ms", Lag{});
  s.measure("records", "records that are committed", committed_records);
  s.measure("generations", "rebalances of all groups", generations);
  s.sketch<&draw_state>();
  return s;
}

}  // namespace protocols::broker
