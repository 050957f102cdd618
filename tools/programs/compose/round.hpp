// The round: each service gets each plain fault once, and the application must be as before.
//
// One live run carries on from fault to fault. It accuses nobody: if it does not recover, an ordinary scenario with that fault
// alone decides, and becomes the bundle.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/shrink/tally.hpp"
#include "tools/explain/telling.hpp"
#include "tools/programs/compose/plain_fault.hpp"
#include "tools/programs/compose/watch.hpp"

namespace sim::servers::compose {

struct Cell {
  enum class Result : std::uint8_t { ok, violated, known, not_judged };
  PlainFault fault{};
  Result result{};
  std::vector<Suffering> sufferings{};
  std::string verdict{};  ///< what never came back, or why it is not judged
  // These are for a violation.
  std::optional<explore::Group> cause{};
  std::string bundle{};
  std::optional<cli::StoredStory> told{};
};

struct RoundInput {
  const Plan& plan;
  const cli::SweepOptions& sweep;
  const Registry& registry;
  std::uint64_t seed = 1;
  explore::KnownFailures known{};
  bool accepts_all = false;  ///< a baseline is about to list them
  double seconds = 0;        ///< of the wall clock, after which no fault begins
};

/// `live` may be nullptr. `show` gets each cell when it is known. Nothing: a mistake, which is reported.
std::optional<std::vector<Cell>> play_round(const RoundInput& input, std::unique_ptr<LiveRun> live,
                                            const std::function<void(const Cell&)>& show);

}  // namespace sim::servers::compose
