// The bugs that can be planted in the serverless platform.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::serverless {

SIM_BUGS(Mutant,
         (cold_instance_offered, ours, "offers a new instance as idle when it is ready, although its first request runs on it", ""),
         (proxy_admits_all, ours, "lets all requests that wait at a pod begin when one ends", ""),
         (activator_leaves_early, ours, "takes the activator out of the path before the first pod is ready", ""),
         (last_pod_goes_first, ours, "stops the last pod before the ingress sends requests to the activator", ""),
         (panic_scales_down, ours, "follows the load down during a panic", ""),
         (empty_seconds_count, ours, "averages over the whole window, also over the seconds before the first sample", ""),
         (event_only_in_memory, ours, "accepts an event without writing it to the disk", ""),
         (throttle_is_attempt, ours, "counts a throttled event as an attempt: it becomes a dead letter without having run", ""),
         (failed_batch_deleted, ours, "deletes a batch from the queue although its invocation has failed", ""),
         (commit_before_run, ours, "commits the offsets of a batch when it fetches them", ""))

}  // namespace protocols::serverless
