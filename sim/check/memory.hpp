// For the member `hash(Digest&) const` of a claim with memory. With it, `simulate explore` tells paths apart that end in one state
// of the nodes. Leave out the numbers of a disk's writes and of events: they differ between such paths, and change no answer.
#pragma once

#include "sim/core/describe.hpp"

namespace sim {

template <class... T>
void hash_all(Digest& d, const T&... parts) {
  (hash_into(d, parts), ...);
}

}  // namespace sim
