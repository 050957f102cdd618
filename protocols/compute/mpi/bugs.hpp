// The bugs that can be planted in the MPI library.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::mpi {

SIM_BUGS(Mutant,
         (wildcard_overtakes, ours,
          "a receive from any source may take a later message of a sender: its messages change their order",
          "the MPI standard, the rule that messages do not overtake"),
         (context_ignored, ours, "matches by source and tag only: a message crosses into another communicator",
          "the MPI standard, the message envelope"),
         (packets_unordered, ours, "takes packets as they arrive: a network that reorders them reorders messages",
          "the MPI standard, the rule that messages do not overtake"),
         (extra_ranks_forgotten, ours, "the ranks beyond a power of two sit out without handing in their data: the sum lacks it",
          "Thakur, Rabenseifner and Gropp 2005, reductions on any number of processes"))

}  // namespace protocols::mpi
