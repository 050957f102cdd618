#include "viz/model/chart.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>

namespace viz {

namespace {

std::vector<Line::Point>::const_iterator first_after(const Line& line, sim::Time at) {
  return std::partition_point(line.points.begin(), line.points.end(), [&](const Line::Point& point) { return point.at <= at; });
}

}  // namespace

void Line::add(sim::Time at, double value) {
  assert(points.empty() || points.back().at <= at);
  const double before = points.empty() ? kGap : points.back().value;
  if (value == before || (std::isnan(value) && std::isnan(before))) return;
  points.push_back({at, value});
}

double Line::value_at(sim::Time at) const {
  const auto after = first_after(*this, at);
  return after == points.begin() ? kGap : std::prev(after)->value;
}

bool Chart::varies() const {
  return std::any_of(lines.begin(), lines.end(), [](const Line& line) {
    return std::any_of(line.points.begin(), line.points.end(),
                       [&](const Line::Point& point) { return !std::isnan(point.value) && point.value != line.points[0].value; });
  });
}

std::string Chart::text(double value) const {
  if (std::isnan(value)) return "none";
  if (std::isinf(value)) return "unbounded";
  return sim::Quantity{unit, value}.text();
}

std::vector<Column> columns_of(const Line& line, const sim::Timeline& timeline, const Axis& axis) {
  std::vector<Column> out(static_cast<std::size_t>(axis.width));
  const Range run = {0, axis.position(timeline, timeline.end)};
  const sim::Time left = axis.time_at(timeline, axis.range.begin);
  auto next = first_after(line, left);
  double value = line.value_at(left);
  for (std::size_t x = 0; x < out.size(); ++x) {
    const double begin = axis.position_at(static_cast<float>(x));
    const double end = axis.position_at(static_cast<float>(x + 1));
    if (end < run.begin || begin > run.end) continue;
    Column& column = out[x];
    column.low = value;
    column.high = value;
    for (const sim::Time until = axis.time_at(timeline, end); next != line.points.end() && next->at <= until; ++next) {
      value = next->value;
      column.low = std::fmin(column.low, value);
      column.high = std::fmax(column.high, value);
    }
    column.last = value;
  }
  return out;
}

double round_up(double value) {
  if (value <= 0) return 1;
  assert(std::isfinite(value));
  double power = 1;
  while (power > value) power /= 10;
  while (power * 10 <= value) power *= 10;
  for (const double factor : {1.0, 1.5, 2.0, 3.0, 4.0, 5.0, 6.0, 8.0}) {
    if (factor * power >= value) return factor * power;
  }
  return 10 * power;
}

}  // namespace viz
