#include "protocols/messaging/broker/spec.hpp"

#include "protocols/messaging/broker/claims.hpp"
#include "protocols/messaging/broker/client.hpp"
#include "protocols/messaging/broker/group_claims.hpp"
#include "protocols/messaging/broker/loader.hpp"
#include "protocols/messaging/broker/measures.hpp"
#include "protocols/messaging/broker/table.hpp"
#include "protocols/messaging/broker/transactor.hpp"
#include "protocols/replication/isr/fetch_claims.hpp"
#include "sim/check/periodic.hpp"

namespace protocols::broker {

namespace {

using sim::check::Spec;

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
  };
  out.insert(out.end(), own.begin(), own.end());
  return log::setting_docs(std::move(out));
}

void add_claims(Spec<Node>& s) {
  s.always("one-record-per-offset", "an offset stands for the same record at every broker, under every leader",
           OneRecordPerOffset{}, sim::check::when_told());
  s.always(
      "nothing-skipped",
      "a consumer gets all committed records from its offset on, and no other: with read_committed, none of an open or aborted "
      "transaction",
      NothingSkipped{});
  s.always("batches-in-order", "the batches of a producer are stored once, in its order, and none of an old epoch after a new one",
           BatchesInOrder{}, sim::check::when_told());
  s.always("new-epochs", "a transactional producer that starts again gets a new epoch", NewEpochs{}, sim::check::when_told());
  s.always("one-end", "a transaction ends in all of its partitions as its coordinator has decided", OneEnd{},
           sim::check::when_told());
  s.always("begins-at-oldest", "a consumer whose records were deleted goes on with the oldest that are left", begins_at_oldest,
           sim::check::when_told());
  s.always("cleans-when-dirty", "a partition is cleaned only if the share of new records is above min_cleanable_dirty_ratio",
           CleansWhenDirty{}, sim::check::when_told());
  s.always("first-waits", "a new group waits for more members before its first rebalance", FirstWaits{}, sim::check::when_told());
  s.always("shares-are-even", "a rebalance gives each member about as many partitions as the others", shares_are_even,
           sim::check::when_told());
  s.always("assignments-are-told", "each member of a group is told its partitions as soon as they are given out",
           AssignmentsAreTold{});
  s.always("waits-as-set", "a producer waits for followers only if acks is all", waits_as_set);
  s.always("leaders-are-spread", "no broker is the first replica of more partitions than its share", LeadersAreSpread{},
           sim::check::every(1_s));
  s.always("leader-has-joined", "a generation of a group is led by a member that has joined it", LeaderHasJoined{},
           sim::check::when_told());
  s.always("records-stay", "a broker deletes no record that is younger than retention, except above retention_records",
           RecordsStay{}, sim::check::when_told());
  s.always("timeouts-last", "a transaction is aborted because of its timeout only when it was open for so long", TimeoutsLast{},
           sim::check::when_told());
  s.always("timeouts-end", "a transaction is aborted soon after its timeout, while its coordinator is at work", TimeoutsEnd{});
  s.always(
      "fetches-are-small", "a follower gets at most replica_fetch_max_batches batches at a time",
      [](const Cluster& cluster, sim::NodeId changed) {
        const auto most = [&](sim::NodeId id) { return cluster.node(id).config.replica_fetch_max_batches; };
        return isr::fetches_are_small(cluster, changed, most, "batches", "replica_fetch_max_batches");
      },
      sim::check::when_told());
  s.always("fetches-wait", "a leader without new records lets its followers wait for replica_fetch_wait_max",
           sim::check::Periodic<Node, isr::FetchedNothing, &Config::replica_fetch_wait_max>(
               "gets no records", "replica_fetch_wait_max", sim::check::Pace::at_most),
           sim::check::when_told());
  s.always("stored-stays", "what a producer was told to be stored is committed at that offset", StoredStays{});
  s.always(
      "committed-offsets-stay",
      "a consumer that asks for the committed offset never gets an older one than was acknowledged, or one that nobody committed",
      CommittedOffsetsStay{});
  s.always("one-owner", "a generation of a group is decided once, and gives no partition to two members", OneOwner{},
           sim::check::when_told());
  s.always("commits-are-fenced", "when a generation has begun, no member of an older one commits offsets", CommitsAreFenced{},
           sim::check::when_told());
  s.always("old-joins-ignored", "a late copy of a member's request to join does not begin a rebalance", OldJoinsIgnored{},
           sim::check::when_told());
  s.always("members-stay",
           "a group goes on without a member if it has left, was silent for session_timeout, or was late for a rebalance by "
           "max_poll_interval, and not otherwise",
           MembersStay{});
  s.always("dead-members-go", "a member that has crashed leaves its group after session_timeout, also under a new coordinator",
           DeadMembersGo{});
  s.always("last-values-stay", "cleaning keeps the last value of each key, and a tombstone for delete_retention", LastValuesStay{},
           sim::check::when_told());
  s.eventually("transactions-end", "no transaction stays open: readers get past it", TransactionsEnd{}, 10_s);
  s.eventually("requests-end", "each request of a client gets an answer, unless the client gives it up", RequestsEnd{}, 5_s);
  s.eventually("old-records-go", "brokers delete old records, and clean compacted partitions, again and again", OldRecordsGo{},
               4_s);
  s.eventually("everybody-in-sync",
               "every partition has a leader, and each replica that can reach it and the controller is in sync", everybody_in_sync,
               15_s);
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

void add_mutants(Spec<Node>& s) {
  s.mutant("acks-leader", "acknowledges a record as soon as the leader has it: the record can be lost, and its offset used again",
           "Kafka: acks=1; Jepsen Kafka, 2013");
  s.mutant("beyond-high-watermark", "gives consumers records that are not committed: an offset may later mean another record",
           "KIP-101; Jepsen Redpanda 21.10.1");
  s.mutant("latest-first", "gives the newest records if not all fit into one answer: the consumer misses the records before them",
           "Kafka: auto.offset.reset=latest");
  s.mutant("high-watermark-from-outsider", "a record counts as committed when a follower outside the ISR has it",
           "Kafka: the high watermark is the smallest end of a log in the ISR");
  s.mutant("not-idempotent", "does not recognise a repeated request: the record is stored twice",
           "KIP-98; Jepsen Redpanda 21.10.1");
  s.mutant("leader-recognises", "a new leader does not know the numbers of the producers: it stores a repeated record again",
           "KIP-98: every replica keeps the producers' last sequence numbers");
  s.mutant("epoch-ignored",
           "compares sequence numbers but not epochs: a new record looks like an old one, is acknowledged, and is not stored",
           "KIP-98, KIP-360: sequence numbers begin at 0 again in each epoch");
  s.mutant("open-transaction-read", "consumers read past a transaction that is open, and miss its records when it commits",
           "KIP-98: the last stable offset");
  s.mutant("marker-not-awaited",
           "a transaction counts as ended when its marker is in the leader's log: a new leader may not have it",
           "KAFKA-6119: the last stable offset and markers that are not replicated");
  s.mutant(
      "epoch-kept",
      "a producer keeps its epoch after a transaction: a late record opens a transaction that nobody ends, or joins the next one",
      "KIP-890 (KAFKA-14402)");
  s.mutant("markers-sent-early", "sends the markers before the decision is committed: a new coordinator may decide otherwise",
           "KIP-98: the PREPARE record is the point of no return");
  s.mutant("markers-sent-once", "asks each partition only once to write a marker: if the request is lost, nobody reads past it",
           "KIP-98: the coordinator repeats WriteTxnMarkers");
  s.mutant("latest-commit-wins",
           "a slow consumer can set the committed offset back: the next consumer repeats work that was done long ago",
           "Maelstrom, workload kafka: committed offsets never go back");
  s.mutant("old-generation-commits", "a consumer that was removed from its group can still commit offsets",
           "KIP-447: commits are fenced by the generation");
  s.mutant("unstable-offsets-served",
           "tells the new owner of a partition the old offset while a transaction with the next one is open: work is done twice",
           "KIP-447: UNSTABLE_OFFSET_COMMIT");
  s.mutant("generation-kept", "a rebalance keeps the generation: a member of the last one cannot be told from a new one",
           "Kafka's group protocol: each rebalance raises the generation");
  s.mutant("heartbeats-not-counted",
           "a heartbeat is answered, but the session goes on to its end: members that live are removed again and again",
           "Kafka's group protocol: each heartbeat begins a new session");
  s.mutant("sessions-not-taken-over",
           "a new coordinator does not watch the members that it finds: if one is dead, nobody reads its partitions any more",
           "Kafka's group protocol: a coordinator that has loaded a group begins a session for each member");
  s.mutant("tombstone-dropped-early",
           "the first cleaning removes a tombstone: a slow reader keeps a value that was deleted long ago", "KAFKA-8522, KIP-534");
  s.mutant("last-value-dropped", "cleaning looks only at new records: a key that has not changed loses its value",
           "Kafka's LogCleaner: keys that are not in the offset map keep their records");
  s.mutant("tombstone-kept", "each cleaning gives a tombstone new time: a key that was deleted never leaves the disk",
           "KAFKA-8522, KIP-534: the delete horizon is set once");
  s.mutant("all-too-many", "if a partition has more than retention_records, nearly all go, and not only the surplus",
           "Kafka, log.retention.bytes: only what is above the limit goes");
  s.mutant("followers-keep-all", "only leaders delete old records: the disks of the others fill up",
           "Kafka: every replica applies retention to its own log");
  s.mutant("end-not-committed",
           "a consumer that begins at the end is told the end of the leader's log: if the end is lost, it misses the next records",
           "KIP-98, KIP-207: ListOffsets answers the high watermark or the last stable offset");
  s.mutant("partitions-replaced",
           "a producer adds a partition to its transaction, and the coordinator forgets those before: they never get a marker",
           "KIP-98: AddPartitionsToTxn adds");
  s.mutant("timeout-not-taken-over",
           "a new coordinator sets no timer for open transactions: if the producer is gone, nobody reads past its records",
           "KAFKA-5132, KIP-98: transaction.timeout.ms");
  s.mutant("old-timeout-aborts", "the timer of a transaction that has ended aborts the next one of this producer",
           "KIP-98: a timeout belongs to one epoch of a producer");
  s.mutant("first-batch-any",
           "a new producer may begin with any number: if its second batch comes first, the first one is never stored",
           "a fresh bug; Kafka accepts any number from a producer that it does not know");
  s.mutant("old-join-accepted", "a late copy of a request to join begins another rebalance: the whole group stops for nothing",
           "a fresh bug");
  s.mutant("init-keeps-epoch", "a producer that starts again keeps its epoch: nobody can tell its last process from it",
           "KIP-98: InitProducerId raises the epoch");
  s.mutant("rebalance-untold",
           "the answers to heartbeats do not mention a rebalance: members that live are removed, because they do not join again",
           "Kafka: REBALANCE_IN_PROGRESS in the answer to a heartbeat");
  s.mutant("timeout-forgotten",
           "the time of a transaction is over while a change of it is written, and nobody looks again: readers wait forever",
           "KAFKA-5132, KIP-98: transaction.timeout.ms");
  s.mutant("leaver-kept", "a member leaves, but the group keeps it: nobody else gets its partitions",
           "Kafka's group protocol: LeaveGroup begins a rebalance");
  s.mutant("instance-twice",
           "a static member is back, and the group keeps its last process too: each partition of it has two owners",
           "KIP-345: the new process takes the place of the last one");
  s.mutant("gone-to-end", "sends a consumer whose records were deleted to the end: it misses all that are left",
           "KIP-392, KIP-405: OFFSET_OUT_OF_RANGE and the log start offset");
  s.mutant("fetches-unlimited", "a leader gives a follower all batches at once: after a long outage, one message is huge",
           "Kafka: replica.fetch.max.bytes");
  s.mutant("fetches-in-vain", "a leader without new records answers its followers nearly at once: they ask again and again",
           "Kafka: replica.fetch.wait.max.ms");
  s.mutant("cleans-always", "cleans a partition for each new record: the disk copies the same records again and again",
           "Kafka: min.cleanable.dirty.ratio");
  s.mutant("surplus-kept", "deletes old records, but never those that are too many: a busy partition fills the disk",
           "Kafka: log.retention.bytes");
  s.mutant("first-not-awaited",
           "a new group gives out partitions as soon as its first member joins: each later member interrupts all others",
           "KIP-134: group.initial.rebalance.delay.ms");
  s.mutant("timeout-too-long", "aborts an abandoned transaction only after five times its timeout: nobody reads past its records",
           "Kafka: transaction.timeout.ms");
  s.mutant("acks-ignored", "waits for the ISR before it answers a producer, also if acks is 1: each write takes far longer",
           "Kafka: acks");
  s.mutant("one-leads-all", "one broker is the first replica of all partitions: it does the work of all, and the others wait",
           "Kafka: StripedReplicaPlacer");
  s.mutant("followers-unanswered",
           "when the partitions of a group are given out, only its leader is told: the others wait for their request_timeout",
           "Kafka's group protocol: all SyncGroup requests are answered together");
  s.mutant("absent-leads",
           "a static member that has gone leads the next generation too: nobody gets partitions until its session is over",
           "KIP-345; Kafka, GroupMetadata.maybeElectNewJoinedLeader");
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("broker", "A broker as Kafka: partitions with offsets, consumer groups and transactions");
  s.config<Config, Mutant>(docs());
  s.clients<Client>("kafka", "send records to partitions, poll all partitions, commit offsets and list them");
  s.clients<Transactor>("kafka-transactions", "send records to several partitions in one transaction, and poll what is committed");
  s.clients<Loader>("kafka-batches", "send batches of 100 records, five at the same time; no history of single records");
  s.clients<Table>("kafka-tables", "set and delete keys, and read partitions from the beginning; for cleanup_policy compact");
  s.role<&role_of>({"leader", "group-coordinator", "transaction-coordinator", "follower"});
  s.epoch<&epoch_of>("term");
  add_claims(s);
  add_marks(s);
  add_mutants(s);
  s.observe("lag", "for each group and each of its members, the records that are not done yet, every 100 ms", Lag{});
  s.measure("records", "records that are committed", committed_records);
  s.measure("generations", "rebalances of all groups", generations);
  return s;
}

}  // namespace protocols::broker
