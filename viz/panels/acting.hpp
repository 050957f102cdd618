// Acting: the effects of actions by hand on the shared state.
#pragma once

#include "viz/panels/ui.hpp"

namespace viz {

/// The event at which the user acts: the selected one, or without one the last before the visible range. The run must have events.
std::uint32_t hand_event(const Ui& ui);
/// Begins the run with that action. The old run stays on the screen until the new one is over.
void act(Ui& ui, const HandAction& action);
/// Takes back the last action of the active branch.
void undo(Ui& ui);
/// Continues the run that act() or undo() began. When it is over, it returns the place to select, in a branch without a view yet.
std::optional<Landing> advance_rerun(Ui& ui, std::uint64_t events);
/// Saves the active branch, which must be by hand, as a scenario.
void save_by_hand(Ui& ui);

}  // namespace viz
