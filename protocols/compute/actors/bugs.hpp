// The bugs that can be planted in the runtime of the actors.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::actors {

SIM_BUGS(Mutant, (failed_message_retried, ours, "gives a restarted actor the message that it failed on, again and again", ""),
         (restart_drops_mailbox, ours, "empties the mailbox of a restarted actor, and tells nobody", ""),
         (siblings_not_restarted, ours, "restarts only the child that failed, whatever the strategy is", ""),
         (intensity_ignored, ours, "restarts a child for ever, and never gives up", ""),
         (unordered_transport, ours, "sends to other nodes by datagrams, which overtake each other", ""),
         (no_buffering, ours, "drops a message for a shard that has no home at the moment", ""),
         (released_before_stopped, ours, "gives a shard away while its entities still work off their mailboxes", ""),
         (minority_keeps_running, ours, "keeps its entities when it loses the majority", ""),
         (reply_before_journal, ours, "lets an entity answer before the journal has its events", ""))

}  // namespace protocols::actors
