// Opening: the first picture of a run.
#pragma once

#include "viz/panels/ui.hpp"

namespace viz {

/// Sets the axis for the first branch, which has just finished: a short run gets the scale on which it is legible, a lab's run a
/// span with readable messages, and any other is shown whole, as is a cluster to play with.
void frame_first_picture(Ui& ui);
/// Zooms until single messages can be read, around the selected event if there is one.
void zoom_to_messages(Ui& ui);
/// Whether the session is one run of a cluster to play with. Its first branch must be finished.
bool opens_by_hand(const Session& session);
/// Shows the panel By hand at the first instant, with a speed of play at which messages can be watched.
void begin_by_hand(Ui& ui);

}  // namespace viz
