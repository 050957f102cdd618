// Measuring: a second pass through a run that makes a chart of each measure. Measures can cost more than the run itself, so it is
// made only when one of them is asked for.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"
#include "viz/model/chart.hpp"

namespace viz {

class Measuring {
 public:
  /// `timeline` is that of the same run. It and the scenario must outlive this object.
  Measuring(const sim::Scenario& scenario, std::uint64_t seed, const sim::Decisions& decisions, const sim::Timeline& timeline);

  /// Runs up to this many more events. False: it is over.
  bool advance(std::uint64_t events);
  /// From 0 to 1.
  double progress() const;
  /// First the promises that bound a measure, then the measures that are a number, a share, a duration or a series. A series is
  /// spread over the run. Any other is drawn with the value that it would have if the run ended at that time.
  std::vector<Chart> charts() &&;

 private:
  /// The sum of some measures, as a promise takes it.
  struct Probe {
    Chart chart;
    std::vector<std::string> parts;  ///< none: the number of messages
    std::string member;
  };
  void sample();

  const sim::Timeline* timeline_;
  sim::Run run_;
  std::vector<Probe> probes_;
  sim::Time next_sample_{};
};

}  // namespace viz
