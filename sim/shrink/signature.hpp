// Signature: what two failures of one bug share. Sweeps group by it, baselines store it, and a shrunk run must keep it.
#pragma once

#include <compare>
#include <cstddef>
#include <span>
#include <string>

#include "sim/check/failure.hpp"

namespace sim::explore {

inline constexpr std::size_t kMaxCauseBytes = 600;

struct Signature {
  std::string claim{};
  /// One line of UTF-8, never empty. It names no node, value, address, line number or folder, so it is the same for each seed,
  /// machine and build: "NODE exited with code 1: KeyError: `return limits[user]` in limit_of, called by serve".
  std::string cause{};
  friend auto operator<=>(const Signature&, const Signature&) = default;
};

Signature signature_of(const verdicts::Failure& failure, std::span<const std::string> node_names);

}  // namespace sim::explore
