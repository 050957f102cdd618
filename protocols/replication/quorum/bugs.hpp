// The bugs that can be planted in the quorum store.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::quorum {

SIM_BUGS(
    Mutant,
    (no_write_back, paper, "a read does not write back what it returns: the next read may return an older value",
     "Attiya, Bar-Noy, Dolev 1995, section 3: new-old inversion"),
    (own_tag_only, ours, "a write takes the next number after its coordinator's own version: a newer version hides the write",
     "Lynch, Shvartsman 1997: a writer must first ask a quorum for the greatest tag"),
    (tag_without_id, ours, "tags are only numbers: two writes get the same one, and the servers keep different values",
     "Lynch, Shvartsman 1997: the tag has the writer's id"),
    (older_overwrites, ours, "a server stores every version that arrives: a late message replaces a newer one",
     "Attiya, Bar-Noy, Dolev 1995, section 3"),
    (value_in_memory, shipped, "a server answers before its disk has the version: a crash loses it", "Jepsen, NATS 2.12.1"),
    (two_coordinators, ours,
     "every server accepts a repeated write: it gets a second tag, and takes effect again after another write",
     "DataStax drivers, query idempotence: a repeated write may be applied twice"),
    (claim_in_memory, ours, "a server notes in memory who coordinates a write: after a restart another server may do it too", ""),
    (acks_not_servers, shipped, "counts answers, not servers: an answer that arrives twice makes a quorum",
     "ktoso/akka-raft#45, in a Raft election"),
    (answered_once, ours, "a repeated request gets no second answer: if the first one was lost, its client never gets one",
     "Ongaro 2014, 6.3: a repeated request gets the same answer"),
    (silent_for_good, ours,
     "a coordinator that has repeated its messages often enough does not begin again when its client asks: the write never ends",
     ""),
    (repeated_forever, ours, "repeats its messages without end, also if the client has given up long ago", ""),
    (repeated_early, ours, "repeats its messages ten times as often as repeat_after says: a slow network is flooded", ""),
    (sizes_ignored, ours, "always waits for majorities, whatever r and w say: a read waits for slower servers",
     "Gifford 1979, Weighted voting for replicated data"),
    (fast_reads_ignored, ours, "writes back each read, also if enough servers have its version: reads take twice as long",
     "Dutta et al. 2004, How fast can a distributed atomic read be?"))

}  // namespace protocols::quorum
