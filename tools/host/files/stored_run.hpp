// StoredRun: the trace inside of a bundle. With it, the run can be shown whatever has become of its protocol.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "sim/scenario/run.hpp"

namespace sim::cli {

/// The member "run" of a bundle.
struct StoredRun {
  static constexpr std::string_view kOtherDigest = "/digest";

  std::string digest;  ///< of the whole run
  std::string packed;  ///< see packed_text()

  /// Repeats the run of a report, and keeps its trace. Of a long run it keeps the events before the violation, or the last ones.
  /// Error: its nodes and faults alone are too many; or, at kOtherDigest, the run is not deterministic.
  static Result<StoredRun> record(const Scenario& scenario, const Report& report, const Decisions& decisions);
  /// The same for a whole run, which is judged again. Error at kOtherDigest: also if only its verdict is another one.
  static Result<StoredRun> record_judged(const Scenario& scenario, const Report& report);
  /// Finishes a new run, and keeps its trace as it goes. For a seed that does not repeat. Its run can give only this one report:
  /// a judge's copy of it takes the live programs, and they cannot be brought to the same state again.
  static std::pair<Report, Result<StoredRun>> record(Run& run);
  static Result<StoredRun> read(const Value& member);
  Value to_value() const;
  /// The lines of the trace, with U+FFFD for each byte that is not UTF-8. Error: they are damaged.
  Result<std::string> trace() const;
};

}  // namespace sim::cli
