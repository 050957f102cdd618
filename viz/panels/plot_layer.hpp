// PlotLayer: what the shapes and the labels of a plot share.
#pragma once

#include "viz/panels/plot.hpp"

namespace viz {

class PlotLayer {
 protected:
  explicit PlotLayer(const PlotInput& in) : in_(in), scene_(*in.scene), theme_(*in.theme) {}

  /// A place of the scene on the screen.
  ImVec2 at(float x, float y) const { return {in_.origin.x + x, in_.origin.y + y}; }
  float px(float pixels) const { return pixels * in_.fonts->scale; }
  /// The share of its colour that an object keeps while an event is selected.
  float weight(Kin kin) const { return !in_.focused || kin != Kin::none ? 1.0F : 0.38F; }

  const PlotInput& in_;
  const Scene& scene_;
  const Theme& theme_;
};

}  // namespace viz
