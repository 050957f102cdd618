// The bugs that can be planted in a Monitor, and in the failure detector that uses it (protocols/basics/failure_detector).
#pragma once

#include "sim/check/bug_list.hpp"

namespace protocols::detector {

SIM_BUG_LIST(
    Mutant,
    (not_raised, ours, "keeps its timeout after a false alarm: the next message that is as late is a false alarm again",
     "Chandra and Toueg 1996"),
    (outage_in_window, ours, "takes the length of an outage for a time between heartbeats: the next crash stays unnoticed for long",
     "akka/akka: PhiAccrualFailureDetector.heartbeat"),
    (no_least_deviation, ours, "trusts a distribution without any width: heartbeats like clockwork make a small delay suspicious",
     "akka/akka: min-std-deviation"),
    (unheard_trusted, ours, "never suspects a process that it has never heard: a crash before the first heartbeat stays unnoticed",
     "akka/akka: ClusterHeartbeatSender.ExpectedFirstHeartbeat"),
    (never_forgives, ours, "still suspects a process whose heartbeats arrive again", "Chandra and Toueg 1996"),
    (always_raised, ours, "raises its timeout with each heartbeat: the longer a process lives, the later its crash is noticed",
     "Chandra and Toueg 1996"),
    (raised_once, ours, "raises its timeout after the first false alarm only: on a slow network, false alarms never end",
     "Chandra and Toueg 1996"),
    (all_in_window, ours, "remembers all times between heartbeats: when the network has changed, the old times still count",
     "akka/akka: max-sample-size"),
    (threshold_ignored, ours, "suspects a process at phi 1, whatever the threshold is: one of ten suspicions is wrong",
     "Hayashibara and others 2004"),
    (beats_too_often, ours, "a restarted timer sends heartbeats ten times as often: the network carries them needlessly", ""))

}  // namespace protocols::detector
