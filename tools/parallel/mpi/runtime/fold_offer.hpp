// The reductions that the launcher may fold while this rank sleeps (tools/parallel/mpi/folds.hpp).
#pragma once

#include "tools/parallel/mpi/runtime/types.hpp"

namespace faultline::mpi {

/// Adds a FoldOffer to the frame with which the rank is about to block, if the launcher knows this reduction.
void offer_fold(Frame& wait, std::uint32_t request, const Reduction& reduction);

}  // namespace faultline::mpi
