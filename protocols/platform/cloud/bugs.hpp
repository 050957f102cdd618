// The bugs that can be planted in the cloud: in its control plane, its racks and its storage.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::cloud {

SIM_BUGS(Mutant, (tokens_in_memory, ours, "forgets client tokens in a restart: a retry launches again", ""),
         (first_statement_wins, ours, "obeys the first statement of a policy that matches, also if a later one denies", ""),
         (room_freed_early, ours, "gives the room of an instance away before its rack has ended it", ""),
         (full_zone_blocks, ours, "tries only the zone with the fewest instances: if that is full, the group stays too small", ""),
         (impaired_kept, ours, "keeps an instance in its group although its program has ended", ""),
         (cooldown_ignored, ours, "takes the next scaling step before the last one has had an effect", ""),
         (boot_is_billed, ours, "charges for the time in which an instance is pending", ""),
         (detach_without_fence, ours, "gives a volume to its next instance while the last one still writes to it", ""))

}  // namespace protocols::cloud
