#include "sim/shrink/certainty.hpp"

namespace sim::explore {

double chance_of_luck(const Frequency& before, std::uint64_t clean) {
  double out = 1;
  for (std::uint64_t i = 0; i < before.failed && out > 1e-12; ++i) {
    const auto left = static_cast<double>(before.seeds - i);
    out *= left / (left + static_cast<double>(clean));
  }
  return out;
}

std::uint64_t clean_seeds_for(const Frequency& before, double chance) {
  std::uint64_t enough = 1;
  while (chance_of_luck(before, enough) > chance && enough < std::uint64_t{1} << 40U) enough *= 2;
  std::uint64_t least = enough / 2;  // this number is too small
  while (least + 1 < enough) {
    const std::uint64_t middle = least + (enough - least) / 2;
    (chance_of_luck(before, middle) > chance ? least : enough) = middle;
  }
  return enough;
}

// By squaring, because pow() differs between machines.
double chance_of_passing(double rate, std::uint64_t clean) {
  double out = 1;
  for (double factor = 1 - rate; clean > 0; clean /= 2) {
    if (clean % 2 == 1) out *= factor;
    factor *= factor;
  }
  return out;
}

double excluded_rate(std::uint64_t clean, double chance) {
  constexpr int halvings = 53;  // the bits of a double
  double possible = 0;
  double excluded = 1;
  for (int i = 0; i < halvings; ++i) {
    const double middle = (possible + excluded) / 2;
    (chance_of_passing(middle, clean) > chance ? possible : excluded) = middle;
  }
  return excluded;
}

}  // namespace sim::explore
