// Strip: an area below the lanes that shares their axis.
#pragma once

#include <string>

#include "viz/panels/ui.hpp"

namespace viz {

/// The width of the lanes' names, and so the left edge of every axis.
inline constexpr float kGutter = 136;

/// Its constructor draws the ground: the grid and the faults of the active branch. The wheel zooms, and dragging pans.
class Strip {
 public:
  /// The rectangle includes the gutter.
  Strip(Ui& ui, const std::string& name, ImVec2 from, ImVec2 to);

  const Axis& axis() const { return axis_; }
  /// The upper left corner beside the gutter.
  ImVec2 origin() const { return origin_; }
  /// The place on the screen of an instant, within the strip. `event` is its event, or 0.
  float x(sim::Time at, std::uint32_t event = 0) const;
  bool hovered() const { return hovered_; }
  bool clicked() const { return clicked_; }
  /// The position on the scale that the pointer is at.
  double pointed() const;
  /// Draws the focus and the violation over all else.
  void draw_cursor() const;

 private:
  void draw_ground() const;

  Ui& ui_;
  ImVec2 origin_;
  ImVec2 corner_;
  Axis axis_;
  bool hovered_ = false;
  bool clicked_ = false;
};

/// The time that panels show: that of the focus, which runs on between events during play; or the end of the visible range.
sim::Time cursor_time(const Ui& ui);

}  // namespace viz
