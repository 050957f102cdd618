// The bugs that a scenario can plant. Each is a line BUG or UNLESS_BUG in the code.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::swim {

SIM_BUGS(Mutant,
         (no_incarnation, shipped, "refutes without a higher incarnation: a live member stays dead for the others",
          "SWIM 2002 §4.2; hashicorp/memberlist#311"),
         (death_not_spread, shipped, "does not tell the others that a member is dead: they still expect it to work",
          "andydunstall/piko#314"),
         (dead_returns, ours, "\"alive\" wins over \"dead\" at the same incarnation: a late message revives a crashed member",
          "SWIM 2002 §4.2"),
         (accuser_increments, ours, "a member that suspects another raises the other's incarnation: only the other may do that",
          "SWIM 2002 §4.2"),
         (sent_for_ever, ours, "never stops sending an update: packets fill up with old news", "SWIM 2002 §4.1"),
         (packet_overflows, ours, "puts all its news into one packet: a real network does not deliver such a large packet",
          "memberlist: UDPBufferSize"),
         (relay_silent, ours, "a member that pings for another does not report the answer: one lost ping is enough for a suspicion",
          "SWIM 2002 §3.1"),
         (round_cut_short, ours, "begins a new round before the last member's turn: some members are probed far too late",
          "SWIM 2002 §4.3"),
         (probe_forgiven, ours, "ignores that a probe failed: a crash is never noticed", "SWIM 2002 §3.1"),
         (dropped_early, ours, "sends an update only a third as often as it should: some members never hear it", "SWIM 2002 §4.1"),
         (confirms_itself, ours, "counts a repeated accusation as a second accuser: members die before they can refute",
          "Lifeguard §IV.B"),
         (health_stays_bad, ours, "never trusts its own health again: it probes less and less often", "Lifeguard §IV.A"),
         (confirmations_ignored, ours, "a suspicion that many members share lasts as long as one that nobody shares",
          "Dadgar and others 2017 §IV.B"),
         (accuses_as_own, shipped, "a member passes on a suspicion in its own name: one failed probe looks like many",
          "hashicorp/memberlist#82"),
         (health_ignored, ours, "a member that doubts its own health accuses others as quickly as before",
          "Dadgar and others 2017 §IV.A"),
         (suspect_not_told, shipped, "a member pings one that it suspects, and does not tell it", "hashicorp/memberlist#84"),
         (reconnects_stop, ours, "a member that knows of no dead one never tries to reach one again: two halves stay apart", ""),
         (dead_told_for_ever, ours, "never stops to gossip to members that it holds dead", "memberlist, GossipToTheDeadTime"),
         (others_asked_early, ours,
          "asks others to probe a member before that one had the time to answer: each probe costs several messages",
          "Das and others 2002, section 3.1"),
         (probes_too_often, ours, "begins a probe five times in each probe_interval: members have less time to answer", ""),
         (gossips_too_often, ours,
          "gossips ten times as often as gossip_interval says: the network carries the same again and again", ""),
         (death_notices_echo, ours,
          "answers each notice of its death with one of the sender's: after a partition, these fill the network",
          "memberlist, net.go: gossip gets no answer"))

}  // namespace protocols::swim
