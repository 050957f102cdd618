// The bugs that can be planted in the team.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::openmp {

SIM_BUGS(Mutant,
         (last_chunk_unclipped, ours, "gives the last chunk its full size: iterations run beyond the end of the loop", "CWE-193"),
         (remainder_dropped, ours, "gives each thread n / p iterations: the last n mod p never run", ""),
         (counter_not_reset, ours, "keeps the shared counter of the last loop: the next loop runs no iteration", ""),
         (victim_keeps_chunks, ours, "steals chunks without taking them from their owner: they run twice", ""),
         (barrier_opens_early, ours, "does not count the master in the barrier: the next loop begins while a thread still works",
          ""),
         (reduction_overwrites, ours, "stores a thread's sum in place of adding it: the other sums are lost", "CWE-362"))

}  // namespace protocols::openmp
