// The one definition of a percentile, for reports, measures and promises.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/core/ratio.hpp"

namespace sim {

/// The nearest rank: the smallest of the values that at least this share of them do not exceed.
template <class T>
const T& percentile(const std::vector<T>& sorted, Ratio share) {
  assert(!sorted.empty());
  const std::uint64_t rank = (sorted.size() * std::uint64_t{share.billionths} + Ratio::kOne - 1) / Ratio::kOne;
  return sorted[std::clamp<std::size_t>(rank, 1, sorted.size()) - 1];
}

}  // namespace sim
