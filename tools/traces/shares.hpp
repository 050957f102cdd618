// Shares: a part of some requests, and whether two of them differ by more than chance.
#pragma once

#include <cmath>

namespace sim::imports {

struct Share {
  double part = 0;
  double all = 0;

  void add(double amount) {
    part += amount;
    ++all;
  }
  double value() const { return all == 0 ? 0 : part / all; }
};

/// By more than `least`, and by more than four standard errors: a recording has many pairs to compare.
inline bool exceeds(const Share& high, const Share& low, double least) {
  if (high.all == 0 || low.all == 0) return false;
  const double pooled = (high.part + low.part) / (high.all + low.all);
  const double by = high.value() - low.value();
  return by > least && by > 4 * std::sqrt(pooled * (1 - pooled) * (1 / high.all + 1 / low.all));
}

}  // namespace sim::imports
