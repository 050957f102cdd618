// Chart: values over the time of a run, as lines that share a scale.
#pragma once

#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/promise.hpp"
#include "viz/model/axis.hpp"

namespace viz {

/// The value of a line where it has none.
inline constexpr double kGap = std::numeric_limits<double>::quiet_NaN();

/// Steps: each value holds until the next point. Infinity is the latency of a request that got no answer.
struct Line {
  struct Point {
    sim::Time at{};
    double value = kGap;
  };
  std::string name;
  std::vector<Point> points{};

  /// `at` is not before the last point. A value that lasts no time is kept, because a peak must be seen.
  void add(sim::Time at, double value);
  double value_at(sim::Time at) const;
};

struct Chart {
  /// A promise of the scenario.
  struct Bound {
    std::string label;
    double value = 0;
    bool broken = false;
    bool holds = false;  ///< neither: it was not judged
  };
  std::string name;  ///< "web.queue", "latency", "promises.fast"
  sim::Quantity::Unit unit{};
  std::vector<Line> lines{};
  std::optional<Bound> bound{};

  /// Whether a line has two different values.
  bool varies() const;
  /// A value with its unit.
  std::string text(double value) const;
};

/// What a line does within one column of pixels. All three are kGap if it has no value there.
struct Column {
  double low = kGap;
  double high = kGap;
  double last = kGap;
};
/// One for each pixel of the axis, so that drawing costs the same for any number of points.
std::vector<Column> columns_of(const Line& line, const sim::Timeline& timeline, const Axis& axis);

/// The least of 1, 1.5, 2, 3, 4, 5, 6 or 8 times a power of ten that is not below `value`. 1 for 0.
double round_up(double value);

}  // namespace viz
