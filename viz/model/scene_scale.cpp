// A scene for larger letters: it is composed at their usual size, and then enlarged.
#include "viz/model/scene_frame.hpp"

namespace viz {

void enlarge(Scene& scene, float factor) {
  const auto grow = [factor](auto&... lengths) { ((lengths *= factor), ...); };
  grow(scene.axis_height, scene.risk_height, scene.content_height, scene.focus_x);
  if (scene.horizon_x) grow(*scene.horizon_x);
  for (Tick& tick : scene.ticks) grow(tick.x);
  for (GroupRow& row : scene.groups) grow(row.y);
  for (LaneRow& row : scene.lanes) grow(row.y, row.middle, row.x0, row.x1);
  for (Shade& shade : scene.shades) grow(shade.x0, shade.x1, shade.y0, shade.y1);
  for (Ribbon& ribbon : scene.ribbons) grow(ribbon.x0, ribbon.x1, ribbon.y0, ribbon.y1);
  for (OperationBar& bar : scene.bars) grow(bar.x0, bar.x1, bar.y0, bar.y1, bar.label_end);
  for (Stretch& stretch : scene.stretches) grow(stretch.x0, stretch.x1, stretch.y);
  for (ArrowLine& line : scene.arrows) grow(line.x0, line.y0, line.x1, line.y1);
  for (BundleLine& line : scene.bundles) grow(line.x0, line.y0, line.x1, line.y1);
  for (RateColumn& column : scene.rates) grow(column.x0, column.x1, column.base, column.height, column.lost_height);
  for (Dot& dot : scene.dots) grow(dot.x0, dot.x1, dot.y);
  for (CutLine& cut : scene.cuts) {
    for (CutLine::Place& place : cut.places) grow(place.x, place.y0, place.y1);
  }
  for (NoteTick& note : scene.notes) grow(note.x, note.y, note.room);
  for (RiskStep& step : scene.risk) grow(step.x0, step.x1);
  for (Flag& flag : scene.flags) grow(flag.x);
  for (FaultLine& line : scene.fault_lines) grow(line.x0, line.x1, line.y);
  for (LogCells& log : scene.logs) grow(log.x, log.y, log.room);
}

}  // namespace viz
