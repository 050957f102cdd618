// Runs: the seeds of one trial, and what each showed.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "sim/scenario/run.hpp"

namespace sim::drill {

struct Outcome {
  std::string variant;  ///< the value of `trial` that repeats it
  std::uint64_t seed = 0;
  Value workloads{};        ///< the measure of `kubernetes`
  bool drained = true;      ///< no drain is under way at the end
  std::string violation{};  ///< "claim: message", of an image that is a system
  std::vector<ClaimReport> promises{};

  /// Nil if the run does not know it.
  const Value& of(const std::string& workload) const;
};

struct Runner {
  const Registry& registry;
  std::uint64_t runs = 0;  ///< of each trial; more if it has more variants
  unsigned jobs = 1;
  std::function<void(std::size_t done, std::size_t all)> progress;

  /// The variants take turns, so each seed meets the loss of each machine. Error: the scenario has a mistake.
  Result<std::vector<Outcome>> run(const Value& scenario, std::string_view trial) const;
};

}  // namespace sim::drill
