#include "viz/model/hand_range.hpp"

namespace viz {

double length_for_acting(const sim::Timeline& timeline, Scale scale) {
  constexpr double kColumns = 40;
  constexpr double kFlights = 12;
  if (scale == Scale::events) return kColumns;
  if (timeline.usual_flight <= sim::Duration{}) return whole(timeline, scale).length();
  return kFlights * static_cast<double>(timeline.usual_flight.ns);
}

Range range_for_acting(const Range& range, double position, double max_length, const Range& all) {
  const double share = (position - range.begin) / range.length();
  const bool has_room = share >= 0.05 && share <= 0.86;
  // Moving a range rounds its length.
  if (has_room && range.length() <= max_length * 1.001) return range;
  const double length = std::min(range.length(), max_length);
  const double begin = std::max(position - length * 0.55, -length * 0.1);  // nothing lies before 0
  return moved({0, length}, begin, all);
}

}  // namespace viz
