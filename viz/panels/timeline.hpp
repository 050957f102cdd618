// The parts of the timeline, and the room that its lanes claim.
#pragma once

#include "viz/panels/ui.hpp"

namespace viz {

/// Lanes fold or scroll before they get lower than this, unless a subject is followed.
inline constexpr float kThinLane = 30;

/// The height of a plot in which each lane gets `lane` pixels.
float height_of_lanes(const Ui& ui, const Lanes& lanes, float lane);

/// The rectangle of one branch.
struct Block {
  ImVec2 from, to;
  std::size_t branch = 0;
};

void draw_names(Ui& ui, const Block& block);
/// Dragging moves the view. A click selects. Shift and the left button move the focus.
void use_pointer(Ui& ui, const Block& block, const Hit& hit);
/// A drag with the right button, or with Ctrl, selects a range and shows its duration. Without Ctrl, the view then zooms to it.
/// Call it before use_pointer().
void pick_stretch(Ui& ui, const Block& block, float x);

}  // namespace viz
