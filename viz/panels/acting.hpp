// Acting: the effects of actions by hand on the shared state.
#pragma once

#include "viz/panels/ui.hpp"

namespace viz {

/// Whether the panel By hand is open on a run in which something can be done.
bool is_acting(const Ui& ui);
/// While the user acts: the last event that may be shown, so that an outcome is not seen before it happens.
std::optional<std::uint32_t> last_event_by_hand(const Ui& ui);
/// Whether the verdict of the active branch lies after that event.
bool hides_verdict(const Ui& ui);
/// The event at which the user acts: the selected one, or without one the last before the visible range. The run must have events.
std::uint32_t hand_event(const Ui& ui);
/// Its acting_event(), after which an action takes effect.
std::uint32_t event_acted_on(const Ui& ui);
/// Begins the run with that action. The old run stays on the screen until the new one is over.
void act(Ui& ui, const HandAction& action);
/// Takes back the last action of the active branch.
void undo(Ui& ui);
/// Continues the run that act() or undo() began. When it is over, it returns the place to select, in a branch without a view yet.
std::optional<Landing> advance_rerun(Ui& ui, std::uint64_t events);
/// Selects the next instant at which something happens, or the previous one.
void next_instant(Ui& ui);
void previous_instant(Ui& ui);
/// Saves a branch that is by hand: as a scenario, or as a bundle if it has decisions. False: HandForm::message says why not.
bool save_by_hand(Ui& ui, std::size_t branch);

}  // namespace viz
