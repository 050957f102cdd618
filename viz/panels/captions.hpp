// Captions: steps through the story that a scenario tells.
#pragma once

#include "viz/panels/ui.hpp"

namespace viz {

/// Those of the first branch. None while it is running, and none for a trace.
const std::vector<Slide>& slides(Ui& ui);
/// Shows a caption with its span. The run must reach it.
void show_slide(Ui& ui, std::size_t slide);
/// Goes to the next caption (1) or the one before (-1). Beyond the last or the first, it shows the whole run.
void step_captions(Ui& ui, int direction);
void end_captions(Ui& ui);
/// Ends them if the user has gone to another branch, beyond the caption's moment, or to a part of the window that a slide lacks.
void end_captions_if_left(Ui& ui);

/// The time after which the active branch is hidden: that of a caption, or of an action by hand. Empty: all of it is shown.
std::optional<sim::Time> horizon_of(const Ui& ui);

/// A line that offers the captions, if there are some. Returns the height at which it ends.
float draw_caption_offer(Ui& ui, ImVec2 from, float right);

}  // namespace viz
