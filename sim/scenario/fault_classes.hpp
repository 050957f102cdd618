// The classes of a fault, and the choice among them by the members "without" and "only" of a nemesis.
#pragma once

#include <string>

#include "sim/check/tolerance.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim::reading {

/// Those of the fault and of the links of its chain.
check::FaultClasses classes_of(const PlannedFault& planned, const Scenario& scenario);

class FaultSelection {
 public:
  /// Allows everything.
  FaultSelection() = default;
  /// Of the member "nemesis". Error: `where` is "without" or "only".
  static Result<FaultSelection> of(const Value& nemesis);
  /// Of the scenario's nemesis. A wrong one is reported when the nemesis is read, and allows everything.
  static FaultSelection in(const Value& document);

  /// Whether a fault of these classes stays.
  bool allows(check::FaultClasses classes) const;
  /// What it leaves out, for the reports. Empty: nothing.
  std::string text() const;

 private:
  check::FaultClasses named_{};
  bool keeps_named_ = false;
};

}  // namespace sim::reading
