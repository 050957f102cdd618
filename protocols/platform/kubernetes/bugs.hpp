// The bugs that can be planted in the control plane.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::kubernetes {

SIM_BUGS(Mutant,
         (edge_triggered, ours, "a new leader acts only on later changes: what happened before it took over is never repaired", ""),
         (too_old_ignored, ours, "resumes a watch whose changes it no longer has: the watcher misses them for ever", ""),
         (bind_not_assumed, ours, "the scheduler counts a pod only when its binding is stored, and fills one gap twice", ""),
         (unavailable_rounded_up, ours, "rounds a percentage in maxUnavailable up, and takes one pod too many away", ""),
         (surge_counts_ready_pods, ours, "counts only available pods against maxSurge, so a slow version surges without end", ""),
         (evicts_without_fencing, ours, "deletes the pods of a silent node by force: a StatefulSet then runs an ordinal twice", ""),
         (budget_counts_terminating, ours, "takes a pod that it has just evicted for healthy, and evicts the next", ""),
         (dependents_not_collected, ours, "does not look at the dependents of a deleted object, so they stay", ""))

}  // namespace protocols::kubernetes
