// What threads do to shared memory, as messages to and from the master; and what they tell the claims.
#pragma once

#include <cstdint>

#include "protocols/compute/openmp/dealer.hpp"

namespace protocols::openmp {

/// A loop begins. Loops count from 1.
struct Fork {
  std::uint32_t loop = 0;
  std::uint64_t salt = 0;
  SIM_DESCRIBE(Fork, loop, salt)
};

/// A thread wants its next chunk.
struct Ask {
  SIM_DESCRIBE(Ask)
};

/// The answer. An empty chunk sends the thread to the barrier.
struct Dealt {
  Chunk chunk;
  SIM_DESCRIBE(Dealt, chunk)
};

/// A thread to itself, when the work of a chunk is done. It tells the claims too.
struct Ran {
  std::uint32_t loop = 0;
  Chunk chunk;
  SIM_DESCRIBE(Ran, loop, chunk)
};

/// A thread is at the barrier, with its part of the reduction: the sum of i + 1 over its iterations.
struct Arrived {
  std::uint64_t sum = 0;
  SIM_DESCRIBE(Arrived, sum)
};

/// For claims: the master has passed the barrier.
struct Joined {
  std::uint32_t loop = 0;
  std::uint64_t sum = 0;
  SIM_DESCRIBE(Joined, loop, sum)
};

}  // namespace protocols::openmp
