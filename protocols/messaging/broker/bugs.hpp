// The bugs that can be planted in the broker and in its consumers.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::broker {

SIM_BUGS(
    Mutant,
    (acks_leader, shipped, "acknowledges a record as soon as the leader has it: the record can be lost, and its offset used again",
     "Kafka: acks=1; Jepsen Kafka, 2013"),
    (beyond_high_watermark, shipped, "gives consumers records that are not committed: an offset may later mean another record",
     "KIP-101; Jepsen Redpanda 21.10.1"),
    (latest_first, ours, "gives the newest records if not all fit into one answer: the consumer misses the records before them",
     "Kafka: auto.offset.reset=latest"),
    (high_watermark_from_outsider, ours, "a record counts as committed when a follower outside the ISR has it",
     "Kafka: the high watermark is the smallest end of a log in the ISR"),
    (not_idempotent, shipped, "does not recognise a repeated request: the record is stored twice",
     "KIP-98; Jepsen Redpanda 21.10.1"),
    (leader_recognises, ours, "a new leader does not know the numbers of the producers: it stores a repeated record again",
     "KIP-98: every replica keeps the producers' last sequence numbers"),
    (epoch_ignored, ours,
     "compares sequence numbers but not epochs: a new record looks like an old one, is acknowledged, and is not stored",
     "KIP-98, KIP-360: sequence numbers begin at 0 again in each epoch"),
    (open_transaction_read, ours, "consumers read past a transaction that is open, and miss its records when it commits",
     "KIP-98: the last stable offset"),
    (marker_not_awaited, shipped,
     "a transaction counts as ended when its marker is in the leader's log: a new leader may not have it",
     "KAFKA-6119: the last stable offset and markers that are not replicated"),
    (epoch_kept, shipped,
     "a producer keeps its epoch after a transaction: a late record opens a transaction that nobody ends, or joins the next one",
     "KIP-890 (KAFKA-14402)"),
    (markers_sent_early, ours, "sends the markers before the decision is committed: a new coordinator may decide otherwise",
     "KIP-98: the PREPARE record is the point of no return"),
    (markers_sent_once, ours, "asks each partition only once to write a marker: if the request is lost, nobody reads past it",
     "KIP-98: the coordinator repeats WriteTxnMarkers"),
    (latest_commit_wins, ours,
     "a slow consumer can set the committed offset back: the next consumer repeats work that was done long ago",
     "Maelstrom, workload kafka: committed offsets never go back"),
    (old_generation_commits, ours, "a consumer that was removed from its group can still commit offsets",
     "KIP-447: commits are fenced by the generation"),
    (unstable_offsets_served, ours,
     "tells the new owner of a partition the old offset while a transaction with the next one is open: work is done twice",
     "KIP-447: UNSTABLE_OFFSET_COMMIT"),
    (generation_kept, ours, "a rebalance keeps the generation: a member of the last one cannot be told from a new one",
     "Kafka's group protocol: each rebalance raises the generation"),
    (heartbeats_not_counted, ours,
     "a heartbeat is answered, but the session goes on to its end: members that live are removed again and again",
     "Kafka's group protocol: each heartbeat begins a new session"),
    (sessions_not_taken_over, ours,
     "a new coordinator does not watch the members that it finds: if one is dead, nobody reads its partitions any more",
     "Kafka's group protocol: a coordinator that has loaded a group begins a session for each member"),
    (tombstone_dropped_early, shipped,
     "the first cleaning removes a tombstone: a slow reader keeps a value that was deleted long ago", "KAFKA-8522, KIP-534"),
    (last_value_dropped, ours, "cleaning looks only at new records: a key that has not changed loses its value",
     "Kafka's LogCleaner: keys that are not in the offset map keep their records"),
    (tombstone_kept, shipped, "each cleaning gives a tombstone new time: a key that was deleted never leaves the disk",
     "KAFKA-8522, KIP-534: the delete horizon is set once"),
    (all_too_many, ours, "if a partition has more than retention_records, nearly all go, and not only the surplus",
     "Kafka, log.retention.bytes: only what is above the limit goes"),
    (followers_keep_all, ours, "only leaders delete old records: the disks of the others fill up",
     "Kafka: every replica applies retention to its own log"),
    (end_not_committed, ours,
     "a consumer that begins at the end is told the end of the leader's log: if the end is lost, it misses the next records",
     "KIP-98, KIP-207: ListOffsets answers the high watermark or the last stable offset"),
    (partitions_replaced, ours,
     "a producer adds a partition to its transaction, and the coordinator forgets those before: they never get a marker",
     "KIP-98: AddPartitionsToTxn adds"),
    (timeout_not_taken_over, shipped,
     "a new coordinator sets no timer for open transactions: if the producer is gone, nobody reads past its records",
     "KAFKA-5132, KIP-98: transaction.timeout.ms"),
    (old_timeout_aborts, ours, "the timer of a transaction that has ended aborts the next one of this producer",
     "KIP-98: a timeout belongs to one epoch of a producer"),
    (first_batch_any, ours,
     "a new producer may begin with any number: if its second batch comes first, the first one is never stored",
     "Kafka accepts any number from a producer that it does not know"),
    (old_join_accepted, ours, "a late copy of a request to join begins another rebalance: the whole group stops for nothing", ""),
    (init_keeps_epoch, ours, "a producer that starts again keeps its epoch: nobody can tell its last process from it",
     "KIP-98: InitProducerId raises the epoch"),
    (rebalance_untold, ours,
     "the answers to heartbeats do not mention a rebalance: members that live are removed, because they do not join again",
     "Kafka: REBALANCE_IN_PROGRESS in the answer to a heartbeat"),
    (timeout_forgotten, shipped,
     "the time of a transaction is over while a change of it is written, and nobody looks again: readers wait forever",
     "KAFKA-5132, KIP-98: transaction.timeout.ms"),
    (leaver_kept, ours, "a member leaves, but the group keeps it: nobody else gets its partitions",
     "Kafka's group protocol: LeaveGroup begins a rebalance"),
    (instance_twice, ours, "a static member is back, and the group keeps its last process too: each partition of it has two owners",
     "KIP-345: the new process takes the place of the last one"),
    (gone_to_end, ours, "sends a consumer whose records were deleted to the end: it misses all that are left",
     "KIP-392, KIP-405: OFFSET_OUT_OF_RANGE and the log start offset"),
    (cleans_always, ours, "cleans a partition for each new record: the disk copies the same records again and again",
     "Kafka: min.cleanable.dirty.ratio"),
    (surplus_kept, ours, "deletes old records, but never those that are too many: a busy partition fills the disk",
     "Kafka: log.retention.bytes"),
    (first_not_awaited, ours,
     "a new group gives out partitions as soon as its first member joins: each later member interrupts all others",
     "KIP-134: group.initial.rebalance.delay.ms"),
    (timeout_too_long, ours, "aborts an abandoned transaction only after five times its timeout: nobody reads past its records",
     "Kafka: transaction.timeout.ms"),
    (absent_leads, ours,
     "a static member that has gone leads the next generation too: nobody gets partitions until its session is over",
     "KIP-345; Kafka, GroupMetadata.maybeElectNewJoinedLeader"),
    (fetches_in_vain, ours, "a leader without new records answers its followers nearly at once: they ask again and again",
     "Kafka: replica.fetch.wait.max.ms"),
    (fetches_unlimited, ours, "a leader gives a follower all batches at once: after a long outage, one message is huge",
     "Kafka: replica.fetch.max.bytes"),
    (one_leads_all, ours, "one broker is the first replica of all partitions: it does the work of all, and the others wait",
     "Kafka: StripedReplicaPlacer"),
    (followers_unanswered, ours,
     "when the partitions of a group are given out, only its leader is told: the others wait for their request_timeout",
     "Kafka's group protocol: all SyncGroup requests are answered together"),
    (acks_ignored, ours, "waits for the ISR before it answers a producer, also if acks is 1: each write takes far longer",
     "Kafka: acks"))

SIM_BUGS(ConsumerMutant,
         (commits_before_work, ours, "commits the offset before the work: a crash loses records", "Kafka: at-most-once by mistake"),
         (keeps_revoked, ours, "goes on with partitions that the group has given to another member",
          "KIP-429: a member gives up revoked partitions before the next one gets them"),
         (offsets_outside, ours, "commits its offsets after the transaction and not in it: a crash in between repeats the work",
          "KIP-98: sendOffsetsToTransaction"),
         (moves_at_once, ours, "the cooperative strategy gives a partition to its next owner while the last one still works on it",
          "KIP-429: a partition that moves is first given to nobody"),
         (static_leaves, ours,
          "a static member that is too slow leaves the group: the others stop for a rebalance, although it would soon be back",
          "KIP-345: only the end of its session removes a static member"),
         (heartbeats_too_often, ours, "sends heartbeats ten times as often as heartbeat_interval says", ""),
         (auto_commits_too_rarely, ours,
          "commits its offsets ten times as seldom as auto_commit_interval says: a crash repeats much more work", ""),
         (polls_constantly, ours, "asks for new records ten times as often as fetch_wait says: the brokers answer needlessly",
          "Kafka: fetch.max.wait.ms"),
         (first_partition_only, ours, "reads only the first of its partitions: the records of the others are never done",
          "KIP-41, KIP-387: fair fetching of partitions"),
         (first_takes_all, ours, "the leader of a group gives all partitions to one member: the others have nothing to do",
          "Kafka: ConsumerPartitionAssignor"))

/// For followers_keep_all.
template <class Fetched>
Fetched without_log_start(Fetched fetched) {
  fetched.log_start = 0;
  return fetched;
}

/// For offsets_outside.
template <class Step>
inline constexpr Step kCommitsAfterEnd[5] = {Step::working, Step::adding, Step::writing, Step::ending, Step::committing};

/// For first_takes_all.
template <class Assignment>
void give_all_to_first(Assignment& assignment) {
  typename Assignment::mapped_type all;
  for (auto& [member, own] : assignment) {
    all.insert(all.end(), own.begin(), own.end());
    own.clear();
  }
  if (!assignment.empty()) assignment.begin()->second = all;
}

}  // namespace protocols::broker
