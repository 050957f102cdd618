// Threshold: the value of a setting at which a claim begins or stops failing. For `sweep --find`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/check/caveats.hpp"
#include "tools/sweep/compare/axis.hpp"
#include "tools/sweep/compare/grid.hpp"
#include "tools/sweep/compare/options.hpp"

namespace sim::cli {

/// The result of one value.
struct Tried {
  std::int64_t number = 0;  ///< of the range
  std::string claim;        ///< the violated claim; empty: every claim holds
  std::uint64_t seed = 0;   ///< the first seed that violates it
};

/// Two neighbouring values with different results. If the ends of the range have equal results, these are the ends.
struct Threshold {
  Tried below;
  Tried above;
  std::uint64_t values = 0;  ///< how many were tried
  bool found() const { return below.claim.empty() != above.claim.empty(); }
};

/// Searches by bisection. `make` builds the scenario with a number of the range. The result is empty if `make` fails (it reports
/// why) or after Ctrl-C.
template <class Make, class Try>
std::optional<Threshold> find_threshold(const Range& range, Make&& make, Try&& run) {
  Threshold out;
  const auto look = [&](std::int64_t step) -> std::optional<Tried> {
    const std::int64_t number = range.low + step * range.step;
    const auto scenario = make(range.text(number));
    if (!scenario) return std::nullopt;
    ++out.values;
    std::optional<Tried> tried = run(*scenario);
    if (tried) tried->number = number;
    return tried;
  };
  std::int64_t low = 0;
  std::int64_t high = (range.high - range.low) / range.step;
  const auto first = look(low);
  const auto last = first ? look(high) : std::nullopt;
  if (!last) return std::nullopt;
  out.below = *first;
  out.above = *last;
  while (out.found() && low + 1 < high) {
    const std::int64_t middle = low + (high - low) / 2;
    const auto tried = look(middle);
    if (!tried) return std::nullopt;
    const bool like_below = tried->claim.empty() == out.below.claim.empty();
    (like_below ? out.below : out.above) = *tried;
    (like_below ? low : high) = middle;
  }
  return out;
}

/// What was found for one combination of the other settings.
struct ThresholdRow {
  std::vector<std::string> values;  ///< one for each axis
  Threshold threshold;
};

std::string thresholds_text(const CompareOptions& options, const std::vector<Axis>& axes, const std::string& path,
                            const Range& range, const std::vector<ThresholdRow>& rows);
std::string thresholds_json(const CompareOptions& options, const std::vector<Axis>& axes, const std::string& path,
                            const Range& range, const std::vector<ThresholdRow>& rows, const check::Caveats& caveats = {});

}  // namespace sim::cli
