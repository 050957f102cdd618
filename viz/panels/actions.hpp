// Actions: the effects of keys, buttons and clicks on the shared state.
#pragma once

#include "viz/panels/ui.hpp"

namespace viz {

/// Shows a session from its beginning. nullptr: shows the picker.
void open_session(Ui& ui, std::unique_ptr<Session> session);
/// Continues all unfinished branches. Their views are made when they are over.
void advance(Ui& ui, std::uint64_t events);

/// Shows the reasons of failed runs when they are known. `all` waits for them. A view that the user has not changed then begins
/// at the most decisive event.
void take_reasons(Ui& ui, bool all = false);

/// Selects an event of a branch; 0: none. With `reveal`, the axis and the lanes move so that it is visible.
void select(Ui& ui, std::size_t branch, std::uint32_t event, bool reveal = true);
/// The same for a message. It selects its delivery, or the event that sent it if there is none.
void select_message(Ui& ui, std::size_t branch, std::uint32_t message);
/// Selects the last event at or before a position of the axis.
void seek(Ui& ui, double position);
void step(Ui& ui, Step step);
/// Shows more or fewer hops of the past and future.
void change_hops(Ui& ui, int by);
/// Shows everything that happened before the focus, or only its causes and effects again.
void toggle_whole_past(Ui& ui);

void zoom(Ui& ui, double factor, double around);
/// Zooms around the focus if it is visible, otherwise around the middle.
void zoom(Ui& ui, double factor);
void pan(Ui& ui, double share);
void fit(Ui& ui);
void set_scale(Ui& ui, Scale scale);

/// Folds the lanes of further processes into those of their hosts, or shows them again.
void toggle_folds(Ui& ui);
/// Shows only the lanes of one log (Log::system) on all hosts, in all branches. Empty: shows all lanes again.
void follow_log(Ui& ui, const std::string& system);
/// Follows the log of the focused event, or the next one if a log is followed already. After the last one, it shows all lanes.
void follow_next_log(Ui& ui);
/// One lane for each workload, or for each machine, in all branches. Pool::none: one for each process.
void pool_lanes(Ui& ui, Pool by);
/// The same, by turns.
void next_pools(Ui& ui);
/// Shows the steps of one of View::actors below the run.
void follow_actor(Ui& ui, const std::string& name);
/// Follows the actor of the focused event, or the next one if that is followed already. The run must have actors.
void follow_next_actor(Ui& ui);

void toggle_play(Ui& ui);
/// Moves the focus forward by `seconds` of real time, at the current speed.
void play_on(Ui& ui, double seconds);

void toggle_bookmark(Ui& ui);
void next_bookmark(Ui& ui, int direction);
void go_to_violation(Ui& ui);
/// Selects the next decisive event after the focus. After the last one, it selects the first.
void next_decisive(Ui& ui);
void show_tab(Ui& ui, Tab tab);
/// Shows the request of the focused event as a waterfall; if it has none, the slowest.
void show_request(Ui& ui);
void set_light(Ui& ui, bool light);

/// Makes a fork and returns its index. If it fails, it returns nothing, and the notice gives the reason.
std::optional<std::size_t> fork(Ui& ui, const Change& change);
/// Continues from the focus with other random choices. Their seed comes from the form, which then increases it by one.
void fork_with_luck(Ui& ui);
/// It asks first if the branch has unsaved work.
void close_branch(Ui& ui, std::size_t i);
/// The same without a question.
void discard_branch(Ui& ui, std::size_t i);
/// Writes the active branch as a bundle, or as a scenario if it is by hand and a scenario can express it.
void save(Ui& ui);
/// Opens the picker with the current scenario, for example for a run with another seed. Or closes it, if there is a run.
void toggle_picker(Ui& ui);
/// Opens the selected entry of the picker. It asks first if there is unsaved work.
void run_chosen(Ui& ui);
/// The same without a question.
void open_chosen(Ui& ui);

void say(Ui& ui, std::string text, bool bad = false);

}  // namespace viz
