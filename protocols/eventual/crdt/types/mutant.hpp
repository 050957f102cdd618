// The bugs that a scenario can plant. Each is a line BUG or UNLESS_BUG in the code.
#pragma once

#include "sim/check/bug_list.hpp"

namespace protocols::crdt {

SIM_BUG_LIST(
    Mutant, (pn_max, ours, "state, delta: a merge keeps the greater total: concurrent additions are lost", "RR-7506, 3.1.2"),
    (lww_skew, shipped, "uses the clock alone: if a clock is slow, a write loses to an older one that its writer had seen",
     "Jepsen: Cassandra"),
    (not_strict, shipped, "state, delta: treats the newest id that it has seen as unseen: removed elements return",
     "basho/riak_dt#78"),
    (keeps_removed, ours, "keeps an entry for every element that was ever removed: the state grows forever", "RR-7506, 3.3.5"),
    (tombstone_gc_early, shipped,
     "state: drops a tombstone after sending it once: a replica that was cut off brings the element back",
     "Cassandra: gc_grace_seconds; yjs/yjs#428"),
    (text_interleaves, paper, "ignores the right neighbour of a letter: words typed at one place are mixed letter by letter",
     "Kleppmann et al., PaPoC 2019"),
    (tie_by_arrival, shipped, "puts letters that arrive later first: replicas show different texts", "y-crdt/y-octo#53"),
    (delta_gap, ours, "delta: accepts changes although earlier ones are missing, and confirms all: the missing ones never come",
     "Almeida et al. 2018, Algorithm 2"),
    (op_twice, ours, "op: applies a repeated operation twice: the total is wrong", "RR-7506, 2.2.2"),
    (no_causal_order, ours, "op: applies an operation too early: a remove comes before its add, and does nothing",
     "RR-7506, 2.2.2"),
    (overwrites, ours, "state: replaces its state by the one that arrives, without a merge: edits are lost", "RR-7506, 2.2.1"),
    (id_reused, shipped, "keeps its old id after its disk was lost: new edits get the ids of old ones", "basho/riak_kv#679"),
    (sent_once, ours, "op, delta: sends every edit once and never asks for lost ones: a lost message is an edit lost",
     "RR-7506, 2.2.2"),
    (typed_before_last, ours, "puts letters typed at the end before the last letter; all replicas do the same",
     "Attiya et al., PODC 2016, condition 1c"),
    (removes_absent, ours, "removes an element that is not there: after that, nobody can ever add it", "RR-7506, Specification 12"),
    (clock_ignored, ours, "counts writes and ignores the clock: an old write of a busy replica wins over a new write",
     "Lamport 1978"),
    (acks_ignored, ours, "delta: forgets what the others have confirmed: it sends everything again, forever",
     "Almeida et al. 2018, Algorithm 2"),
    (amount_cut, ours, "keeps only 32 bits of an amount: very large ones count as something else", "RR-7506, Specification 5"),
    (beyond_end_first, ours, "puts text that is typed beyond the end at the beginning", "Attiya et al., PODC 2016, condition 1c"),
    (empty_ignored, ours, "OR-Set: ignores the element whose name is empty: it cannot be added", "RR-7506, Specification 15"),
    (unstable_forgotten, ours,
     "op: forgets operations although one replica may lack them: if it does, it gets the whole state each time",
     "Baquero et al., DAIS 2014: causal stability"),
    (confirmed_sent_again, ours, "delta: sends a message at each gossip, also to replicas that have confirmed everything",
     "Almeida et al. 2018, Algorithm 2"),
    (changes_passed_back, paper,
     "delta: passes changes on as they came: what comes back is kept again, and messages grow with every hop",
     "Enes et al., ICDE 2019"),
    (change_dropped_early, ours,
     "delta: forgets a change that one replica has not confirmed yet: that one gets the whole state instead",
     "Almeida et al. 2018, Algorithm 2: the deltas that all neighbours have acknowledged"),
    (answers_unlimited, ours, "op: answers with all operations at once: after a long partition, one message is huge", ""),
    (gossips_too_often, ours, "gossips ten times as often as gossip_interval says: the network carries the same again and again",
     ""),
    (known_sent_again, ours, "op: off by one: an answer begins with an operation of each replica that the other one has already",
     "CWE-193"))

}  // namespace protocols::crdt
