// The folds of common reductions, without their rank. An all-reduce of p ranks has log p folds in each, and to wake a rank for one
// costs far more than its arithmetic. Whatever the rank might compute differently, or notice, is left to it.
#pragma once

#include <optional>

#include "protocols/compute/mpi/wire.hpp"

namespace protocols::mpi {

class Folds {
 public:
  /// Call it with the last frame of each batch of the rank. An offer ends with the next batch.
  void take_offer(Frame& last);
  /// What the rank would answer to this batch of its node. Nothing: the rank must be asked.
  std::optional<Frame> answer(std::string_view replies) const;

 private:
  std::optional<FoldOffer> offer_;
};

}  // namespace protocols::mpi
