#include "viz/panels/hand_view.hpp"

#include "viz/model/hand_range.hpp"
#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"

namespace viz {

void follow_hand(Ui& ui) {
  HandForm& hand = ui.hand;
  if (!is_acting(ui)) return hand.followed.reset();
  // An action needs an event, so a click beside all events keeps the old one.
  if (ui.focus.event() == 0 && hand.followed && hand.followed->branch == ui.active)
    select(ui, ui.active, hand.followed->event, false);
  if (ui.focus.event() == 0) select(ui, ui.active, hand_event(ui), false);
  if (!hand.followed) {
    hand.zooms = true;
    ui.table.is_open = false;  // it lists what lies ahead
  }
  const Bookmark here{.branch = ui.active, .event = ui.focus.event()};
  if (here == hand.followed && !hand.zooms) return;
  const sim::Timeline& timeline = *ui.timeline();
  const double position = Axis{ui.scale, ui.range, 1}.position(timeline, timeline.event(here.event).at, here.event);
  const double max_length = hand.zooms ? length_for_acting(timeline, ui.scale) : ui.range.length();
  if (!ui.play.on || hand.zooms) ui.range = range_for_acting(ui.range, position, max_length, ui.whole());
  hand.followed = here;
  hand.zooms = false;
  hand.row_steps = 0;
}

void keep_view_for_hand(Ui& ui) {
  if (is_acting(ui)) ui.hand.followed = Bookmark{.branch = ui.active, .event = hand_event(ui)};
}

void draw_hand_stage(Ui& ui) {
  const std::uint32_t event = *last_event_by_hand(ui);
  const Moment& moment = ui.branch()->moment(event);
  const bool has_data = !moment.logs.empty() || !moment.holdings.empty();
  const ImVec2 room = ImGui::GetContentRegionAvail();
  const float width = std::min(room.x * (has_data ? 0.6F : 1.0F), room.y * 2.4F);
  if (!has_data) ImGui::SetCursorPosX(ImGui::GetCursorPosX() + (room.x - width) / 2);
  ImGui::BeginChild("hand/picture", ImVec2(width, 0), false, ImGuiWindowFlags_NoScrollbar | ImGuiWindowFlags_NoScrollWithMouse);
  draw_cluster_to_act_on(ui, event, room.y);
  ImGui::EndChild();
  if (!has_data) return;
  ImGui::SameLine(0, ui.em(12));
  ImGui::BeginChild("hand/data");
  draw_node_data(ui, ui.branch()->moment(event));
  ImGui::EndChild();
}

}  // namespace viz
