// Log: the notes of all nodes in the order of time. For real servers, these are the lines of their logs.
#include <algorithm>
#include <string>

#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

void draw_choice_of_node(Ui& ui, const sim::Timeline& timeline, const SceneIndex& index) {
  constexpr int most = 24;
  int shown = 0;
  for (std::uint32_t node = 0; node < timeline.nodes.size() && shown < most; ++node) {
    if (index.notes_of(node).empty()) continue;
    if (shown++ > 0) ImGui::SameLine(0, ui.em(5));
    const std::string& name = timeline.nodes[node].name;
    const bool on = ui.log_node == node;
    if (chip(ui, ("log/node/" + name).c_str(), name, on, ui.theme->accent)) ui.log_node = on ? kNone : node;
  }
}

void draw_line(Ui& ui, const sim::Timeline& timeline, std::uint32_t number) {
  const sim::Timeline::Aside& note = timeline.asides[number];
  const std::string id = "log/" + std::to_string(number);
  if (ImGui::Selectable(("##" + id).c_str(), note.event == ui.focus.event())) {
    ui.trail.clear();
    select(ui, ui.active, note.event);
    ui.views[ui.active].followed["log"] = note.event;  // the list stays where it is
  }
  ui.mark(id);
  ImGui::SameLine(0, 0);
  text(ui.theme->dim, clock_text(timeline.event(note.event).at));
  ImGui::SameLine(clock_width(timeline.end) + ui.em(8));
  text(ui.theme->accent, timeline.nodes[note.node].name);
  ImGui::SameLine();
  text(ui.theme->text, note.text.substr(0, note.text.find('\n')));
}

}  // namespace

void draw_notes(Ui& ui) {
  const sim::Timeline* timeline = ui.timeline();
  if (timeline == nullptr || !ui.views[ui.active].index) return;
  View& view = ui.views[ui.active];
  if (view.index->notes().empty()) return wrapped(ui.theme->dim, "No node of this run has written a note or a line of its log.");
  draw_choice_of_node(ui, *timeline, *view.index);
  const std::vector<std::uint32_t>& notes =
      ui.log_node < timeline->nodes.size() ? view.index->notes_of(ui.log_node) : view.index->notes();

  ImGui::BeginChild("log", ImVec2(0, 0), false, ImGuiWindowFlags_HorizontalScrollbar);
  const std::uint32_t focus = ui.focus.event();
  std::uint32_t& followed = view.followed["log"];
  const bool can_scroll = !ImGui::IsWindowAppearing();  // a new window has no size yet
  if (can_scroll && followed != focus) {
    followed = focus;
    const auto next = std::ranges::partition_point(notes, [&](std::uint32_t i) { return timeline->asides[i].event < focus; });
    ImGui::SetScrollY(static_cast<float>(next - notes.begin()) * ImGui::GetTextLineHeightWithSpacing() -
                      ImGui::GetWindowHeight() / 2);
  }
  ImGuiListClipper clipper;
  clipper.Begin(static_cast<int>(notes.size()));
  while (clipper.Step()) {
    for (int i = clipper.DisplayStart; i < clipper.DisplayEnd; ++i) draw_line(ui, *timeline, notes[static_cast<std::size_t>(i)]);
  }
  ImGui::EndChild();
}

}  // namespace viz
