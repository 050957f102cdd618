// Panels: all parts of the screen, one file each. Each draws at the cursor position that the layout has set.
#pragma once

#include "viz/panels/plot.hpp"
#include "viz/panels/ui.hpp"

namespace viz {

/// Handles the keys, and lays out and draws all panels. Call it between ImGui::NewFrame() and ImGui::Render().
void draw(Ui& ui);

/// Handles the keys since the last frame.
void take_strokes(Ui& ui);
/// A key and its effect, for the overlay.
struct KeyHelp {
  const char* keys;
  const char* what;
};
/// A title of several keys.
struct KeyGroup {
  const char* title;
  std::vector<KeyHelp> keys;
};
const std::vector<KeyGroup>& key_groups();
/// Those that hold while the user acts by hand.
const std::vector<KeyGroup>& hand_key_groups();
/// Handles a key of the panel By hand, with its letter in lower case. False: it is none of them.
bool take_hand_key(Ui& ui, const Stroke& stroke);

void draw_toolbar(Ui& ui);
/// The branches one above the other, into a rectangle of the screen.
void draw_timeline(Ui& ui, ImVec2 from, ImVec2 to);
/// The caption or a title, the timeline, what is below it, and the legend.
void draw_diagram(Ui& ui, ImVec2 from, ImVec2 to);
/// These two take the lower part of a rectangle, and return the height at which it begins.
float draw_curves(Ui& ui, ImVec2 from, ImVec2 to);
float draw_lifelines(Ui& ui, ImVec2 from, ImVec2 to);
/// A button that opens the list of all curves.
void draw_curve_menu(Ui& ui);
/// Describes the object under the pointer.
void draw_hover(const Ui& ui, const View& view, const sim::Timeline& timeline, const Hit& hit);
void draw_minimap(Ui& ui, ImVec2 from, ImVec2 to);
void draw_legend(Ui& ui, ImVec2 from, ImVec2 to);
void draw_status(Ui& ui);

void draw_event(Ui& ui);
/// The run as a whole. It is shown if no event is selected.
void draw_overview(Ui& ui);
/// The last crashes at calls and losses of data before the violation, unless an earlier event is selected.
void draw_strikes(Ui& ui);
/// The replicated logs of the run. One can be chosen, and then its leaders are listed.
void draw_logs(Ui& ui);
/// The actors of the run, to choose one.
void draw_actors(Ui& ui);
/// Links that open a request as a waterfall, if the run has spans.
void draw_waterfall(Ui& ui);
/// That waterfall. It takes the whole width of its window.
void draw_request(Ui& ui);
/// The height that it needs.
float request_height(const Ui& ui);
void draw_cluster(Ui& ui);
/// Only its picture, after that event. A click on a node opens draw_node_menu().
void draw_cluster_to_act_on(Ui& ui, std::uint32_t event, float height);
void draw_by_hand(Ui& ui);
/// The entries of a popup with the actions at one node.
void draw_node_menu(Ui& ui, std::uint32_t node);
void draw_log_grid(Ui& ui, const Moment::Log& log);
/// The logs of a moment, or what its nodes hold.
void draw_node_data(Ui& ui, const Moment& moment);
void draw_fork(Ui& ui);
void draw_state(Ui& ui);
void draw_history(Ui& ui);
void draw_claims(Ui& ui);
void draw_find(Ui& ui);
void draw_table(Ui& ui);
/// The same with only the logs.
void draw_notes(Ui& ui);
/// Selects the next result of the search after the focus. After the last one, it selects the first.
void go_to_next_found(Ui& ui);
void draw_picker(Ui& ui);
void draw_help(Ui& ui);
/// Moves the selection of the picker down by this many visible entries.
void choose_offer(Ui& ui, int by);

/// The newest inspection of a node at the focus. nullptr if the branch is a trace, or if no event is selected.
const Inspection* inspected(Ui& ui, std::uint32_t node);
/// The changes of a node by the event, with old and new values.
void draw_changes(const Ui& ui, const Inspection& seen);
/// Judges the branch's histories and marks the bars of its operations.
void judge(Ui& ui, std::size_t branch);
/// A tree of data. Changed values are marked, with old and new value. `root` is the path of the tree in `changes`.
void draw_tree(const Ui& ui, const sim::Value& value, const std::string& root, const std::vector<sim::Difference>& changes);
/// A value on one line, quotes and all.
std::string brief(const sim::Value& value, std::size_t most = 120);

}  // namespace viz
