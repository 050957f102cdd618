// The bugs that can be planted in logical clocks, and in the group that uses them (protocols/basics/clocks).
#pragma once

#include "sim/check/bug_list.hpp"

namespace protocols::clocks {

SIM_BUG_LIST(
    Mutant,
    (lamport_not_merged, ours, "counts its own events only: an answer can have a smaller time than its question",
     "Lamport 1978, rule IR2"),
    (merged_not_ticked, ours, "takes over the sender's vector, but does not count the arrival: two events have equal vectors",
     "Fidge 1988; Mattern 1989"),
    (message_counter_ignored, ours, "ignores the counter of a message with the same time: an answer gets a smaller stamp",
     "Kulkarni et al. 2014, figure 5"),
    (counter_wraps, ours, "a full counter begins again at 0 within the same time: stamps go back",
     "Kulkarni et al. 2014, section 6.2"),
    (counter_not_reset, ours, "the counter goes on when the time moves on: it has no bound", "Kulkarni et al. 2014, figure 5"),
    (far_ahead_taken, ours, "accepts a line whatever its time is: one broken clock sets the clocks of all",
     "CockroachDB, pkg/util/hlc: max offset"),
    (far_behind_refused, ours, "refuses lines that are far behind, too: a member whose clock is fast hears nobody", "CWE-697"),
    (no_tie_break, ours, "orders lines by their Lamport time alone: lines with equal times stand in the order of their arrival",
     "Lamport 1978, the total order"),
    (refused_too_late, ours, "takes over the Lamport time of a line, and refuses the line afterwards",
     "CockroachDB, pkg/util/hlc: max offset"),
    (clocks_in_memory, ours, "forgets its Lamport and vector clocks in a restart: the same stamps come again",
     "Mattern 1989: a process's events are counted without a gap"),
    (bound_forgotten, ours, "begins after a restart at the time of its host's clock: if that was set back, stamps go back",
     "CockroachDB, pkg/util/hlc: the persisted upper bound"),
    (bound_included, ours,
     "also sends stamps of the first tick that it has not reserved: after a restart, the same stamps can come again",
     "CockroachDB, pkg/util/hlc: the wall time stays below the persisted upper bound"),
    (late_lines_dropped, ours, "shows a line only if it is the latest one: nobody sees a line that was late", ""))

}  // namespace protocols::clocks
