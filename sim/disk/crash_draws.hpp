// CrashDraws: the decisions of a power loss about unsynced writes. A run draws them; `simulate explore` tries them all.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/core/random.hpp"

namespace sim {

/// A handle: its copies go on in the same sequence.
class CrashDraws {
 public:
  /// Outcomes that are given. Where one is missing, 0 is added: the writes are lost.
  struct Given {
    std::vector<std::uint64_t> outcomes{};
    std::vector<std::uint64_t> options{};  ///< of each decision so far
  };

  CrashDraws(Rng& rng) : rng_(&rng) {}  // NOLINT(google-explicit-constructor)
  explicit CrashDraws(Given& given) : given_(&given) {}

  /// A number below `options`.
  std::uint64_t below(std::uint64_t options) const {
    if (rng_ != nullptr) return rng_->below(options);
    if (options == 1) return 0;
    const std::size_t at = given_->options.size();
    given_->options.push_back(options);
    if (at == given_->outcomes.size()) given_->outcomes.push_back(0);
    return std::min(given_->outcomes[at], options - 1);
  }

 private:
  Rng* rng_ = nullptr;
  Given* given_ = nullptr;
};

}  // namespace sim
