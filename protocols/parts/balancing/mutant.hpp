// The bugs that can be planted in the methods of balancing. The systems that use these methods plant them.
#pragma once

#include "sim/check/bug_list.hpp"

namespace protocols::balancing {

SIM_BUG_LIST(Mutant, (ring_without_wrap, ours, "a key after the last point of the ring belongs to nobody", ""),
             (size_not_prime, ours, "Maglev takes a table size that is not prime", ""))

}  // namespace protocols::balancing
