// The algorithms of the collectives (Thakur, Rabenseifner and Gropp 2005), and the rules by which MPICH and Open MPI choose them. A
// plan is one rank's list of steps over numbered slots of data. It knows no network and no bytes.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/compute/mpi/bugs.hpp"
#include "protocols/compute/mpi/config.hpp"
#include "protocols/compute/mpi/wire.hpp"

namespace protocols::mpi {

enum class Act : std::uint8_t {
  send,
  take,        ///< the slots become what arrives
  fold_left,   ///< they become (what arrives) op (what they hold)
  fold_right,  ///< they become (what they hold) op (what arrives)
  fence,       ///< the sends so far must have left
};

struct Step {
  Act act{};
  bool local = false;  ///< `peer` is no rank, but a slot of this one
  std::uint32_t peer = 0;
  std::uint32_t first = 0;
  std::uint32_t count = 1;
  std::uint32_t mask = 0;  ///< not 0: only the slots whose distance from `first` has this bit
};

/// One rank's view of a collective.
struct Shape {
  Kind kind{};
  std::uint32_t rank = 0;
  std::uint32_t ranks = 1;
  std::uint32_t root = 0;
  std::uint32_t flags = 0;  ///< kIrregular, kOwnOperator, kKeepsOrder
  std::uint64_t bytes = 0;  ///< allgather, reduce_scatter: of all ranks; alltoall: for one pair; otherwise of one buffer
  std::uint64_t elements = 0;
};

struct Plan {
  Algorithm algorithm{};
  std::vector<Step> steps{};
  std::uint32_t blocks = 1;  ///< a range that begins below this slot wraps around here
  std::uint32_t slots = 1;
  bool cut = false;          ///< the one piece of the caller is cut into the blocks, and the result is joined
  std::uint32_t input = 0;   ///< the slot of the caller's first piece
  std::uint32_t result = 0;  ///< the slots that it gets
  std::uint32_t results = 1;

  std::vector<std::uint32_t> slots_of(const Step& step) const;
};

/// The setting's algorithm if it can do this call, otherwise the library's.
Algorithm choose_algorithm(const Shape& shape, const Config& config);
Plan plan_of(const Shape& shape, Algorithm algorithm, Mutant mutant = Mutant::none);
Plan plan_of_neighbors(const std::vector<std::uint32_t>& to, const std::vector<std::uint32_t>& from);

}  // namespace protocols::mpi
