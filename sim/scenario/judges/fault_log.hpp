// FaultLog: what the faults of a run have done, for its report and its histories.
#pragma once

#include <vector>

#include "sim/scenario/run.hpp"

namespace sim::verdicts {

class FaultLog {
 public:
  /// After the event of a fault.
  void see(const World& world);
  /// A node has told what a fault has done to its files.
  void add_consequence(Time at, std::string text) { lines_.push_back({at, std::move(text), true}); }

  const std::vector<FaultReport>& lines() const { return lines_; }
  /// See Report::spared.
  bool has_spared() const { return has_spared_; }

 private:
  std::vector<FaultReport> lines_;
  bool has_spared_ = false;
};

}  // namespace sim::verdicts
