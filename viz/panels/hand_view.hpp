// Hand view: what stands beside the panel By hand: the cluster's picture, and an axis that follows the user.
#pragma once

#include "viz/panels/ui.hpp"

namespace viz {

/// Keeps the selected event in sight while the user acts. It zooms in when the panel opens, and after each action.
void follow_hand(Ui& ui);
/// The panel opens with the range and the table as they are.
void keep_view_for_hand(Ui& ui);
/// The picture, with the logs or the nodes' data beside it. It fills the current window. The user must be acting.
void draw_hand_stage(Ui& ui);

}  // namespace viz
