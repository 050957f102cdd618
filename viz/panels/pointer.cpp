// What the mouse does in a plot.
#include <algorithm>

#include "viz/panels/actions.hpp"
#include "viz/panels/timeline.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kDragFrom = 4;   // minimum pixels for a drag; less is a click
constexpr double kNotch = 0.25;  // zoom for one notch of the wheel

void turn_wheel(Ui& ui, View& view, float x) {
  const ImGuiIO& io = ImGui::GetIO();
  if (io.MouseWheelH != 0) pan(ui, -0.1 * static_cast<double>(io.MouseWheelH));
  if (io.MouseWheel == 0) return;
  if (io.KeyCtrl) {
    view.scroll -= io.MouseWheel * view.metrics.lane;
  } else if (io.KeyShift) {
    pan(ui, -0.1 * static_cast<double>(io.MouseWheel));
  } else {
    const double by = 1 + kNotch * static_cast<double>(io.MouseWheel < 0 ? -io.MouseWheel : io.MouseWheel);
    zoom(ui, io.MouseWheel > 0 ? by : 1 / by, Axis{ui.scale, ui.range, view.size.x}.position_at(x));
  }
}

void clicked(Ui& ui, std::size_t branch, const Hit& hit, float x) {
  const View& view = ui.views[branch];
  const sim::Timeline& timeline = ui.session->branch(branch).timeline();
  ui.trail.clear();
  switch (hit.kind) {
    case Hit::Kind::event: return select(ui, branch, hit.index, false);
    case Hit::Kind::message: return select_message(ui, branch, hit.index);
    case Hit::Kind::operation: return select(ui, branch, timeline.operations[hit.index].begin_event, false);
    case Hit::Kind::fault: return select(ui, branch, timeline.faults[hit.index].begin_event, false);
    case Hit::Kind::flag: return select(ui, branch, view.scene.flags[hit.index].event, false);
    case Hit::Kind::folded:
    case Hit::Kind::bundle:
    case Hit::Kind::rate: return zoom(ui, 4, Axis{ui.scale, ui.range, view.size.x}.position_at(x));
    case Hit::Kind::risk:
    case Hit::Kind::nothing: return select(ui, branch, 0);
  }
}

/// A part of a plot, in pixels from its left edge.
struct Selection {
  float left = 0;
  float right = 0;
};

/// The instant at a place of a plot, without the digits that a pixel cannot tell apart.
sim::Time instant_at(const Ui& ui, const Block& block, float x) {
  const sim::Timeline& timeline = ui.session->branch(block.branch).timeline();
  const Axis axis{ui.scale, ui.range, ui.views[block.branch].size.x};
  const std::int64_t ns = std::clamp<std::int64_t>(axis.time_at(timeline, axis.position_at(x)).ns, 0, timeline.end.ns);
  if (ui.scale == Scale::events) return {ns};
  const std::int64_t pixel = floor_of(ui.range.length() / static_cast<double>(axis.width));
  std::int64_t unit = 1;
  while (unit <= pixel / 10) unit *= 10;
  return {(ns + unit / 2) / unit * unit};
}

void draw_selection(const Ui& ui, const Block& block, Selection selection) {
  const View& view = ui.views[block.branch];
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float top = view.origin.y + view.metrics.axis;
  list.AddRectFilled(ImVec2(view.origin.x + selection.left, top),
                     ImVec2(view.origin.x + selection.right, view.origin.y + view.size.y), faded(ui.theme->accent, 0.25F));
  const std::string duration = sim::to_text(instant_at(ui, block, selection.right) - instant_at(ui, block, selection.left));
  const ImVec2 padding(ui.em(8), ui.em(3));
  const ImVec2 size(text_width(ui.fonts.bold, duration) + 2 * padding.x, size_of(ui.fonts.bold) + 2 * padding.y);
  const float centred = (selection.left + selection.right - size.x) / 2;
  const ImVec2 at(view.origin.x + std::max(std::min(centred, view.size.x - size.x), 0.0F), top);
  list.AddRectFilled(at, ImVec2(at.x + size.x, at.y + size.y), ui.theme->accent, ui.em(4));
  draw_text(list, ui.fonts.bold, ImVec2(at.x + padding.x, at.y + padding.y), ui.theme->on_accent, duration, size.x);
}

void say_duration(Ui& ui, const Block& block, Selection selection) {
  const sim::Time begin = instant_at(ui, block, selection.left);
  const sim::Time end = instant_at(ui, block, selection.right);
  say(ui, sim::to_text(end - begin) + " from " + sim::to_text(begin) + " to " + sim::to_text(end));
}

void zoom_to_selection(Ui& ui, const Block& block, Selection selection) {
  const Axis axis{ui.scale, ui.range, ui.views[block.branch].size.x};
  const double middle = axis.position_at((selection.left + selection.right) / 2);
  const Range wanted{axis.position_at(selection.left), axis.position_at(selection.right)};
  zoom(ui, ui.range.length() / std::max(wanted.length(), 16.0), middle);
  ui.range = moved(ui.range, middle - (ui.range.begin + ui.range.length() / 2), ui.whole());
}

/// Whether the button is released in this frame, after it was pressed in this plot.
bool ends_drag(const View& view, ImGuiMouseButton button) {
  const float y = ImGui::GetIO().MouseClickedPos[button].y - view.origin.y;
  return ImGui::IsMouseReleased(button) && y >= 0 && y < view.size.y;
}

}  // namespace

void pick_stretch(Ui& ui, const Block& block, float x) {
  Grip& grip = ui.grip;
  const View& view = ui.views[block.branch];
  const bool only_measures = ImGui::GetIO().KeyCtrl;
  if (ImGui::IsItemClicked(ImGuiMouseButton_Right) || (only_measures && ImGui::IsItemClicked(ImGuiMouseButton_Left))) {
    grip.picking = true;
    grip.from = x;
  }
  if (!grip.picking) return;
  x = std::clamp(x, 0.0F, view.size.x);
  const Selection selection{.left = std::min(grip.from, x), .right = std::max(grip.from, x)};
  const bool is_drag = selection.right - selection.left >= kDragFrom;
  if (ends_drag(view, ImGuiMouseButton_Left) || ends_drag(view, ImGuiMouseButton_Right)) {
    grip.picking = false;
    if (!is_drag) return;
    say_duration(ui, block, selection);
    if (ImGui::IsMouseReleased(ImGuiMouseButton_Right) && !only_measures) zoom_to_selection(ui, block, selection);
  } else if (ImGui::IsAnyMouseDown()) {
    if (is_drag) draw_selection(ui, block, selection);
  } else if (!ImGui::IsMouseReleased(ImGuiMouseButton_Left) && !ImGui::IsMouseReleased(ImGuiMouseButton_Right)) {
    grip.picking = false;  // its plot has gone meanwhile
  }
}

void use_pointer(Ui& ui, const Block& block, const Hit& hit) {
  View& view = ui.views[block.branch];
  const ImGuiIO& io = ImGui::GetIO();
  const float x = io.MousePos.x - view.origin.x;
  const bool hovered = ImGui::IsItemHovered();
  Grip& grip = ui.grip;
  if (hovered) turn_wheel(ui, view, x);
  if (ImGui::IsItemActivated()) {
    grip.held = true;
    grip.moved = false;
  }
  if (ImGui::IsItemActive() && grip.held) {
    if (grip.picking) {
      grip.moved = ImGui::IsMouseDragging(ImGuiMouseButton_Left, kDragFrom);
    } else if (io.KeyShift) {
      grip.moved = true;
      ui.active = block.branch;
      seek(ui, Axis{ui.scale, ui.range, view.size.x}.position_at(x));
    } else if (grip.moved || ImGui::IsMouseDragging(ImGuiMouseButton_Left, kDragFrom)) {
      grip.moved = true;
      pan(ui, static_cast<double>(-io.MouseDelta.x / view.size.x));
      view.scroll -= io.MouseDelta.y;
      ImGui::SetMouseCursor(ImGuiMouseCursor_ResizeAll);
    }
  }
  if (ImGui::IsItemDeactivated() && grip.held) {
    if (!grip.moved && hovered) clicked(ui, block.branch, hit, x);
    grip = Grip{};
  }
  if (hovered && ImGui::IsMouseDoubleClicked(ImGuiMouseButton_Left) && hit.kind == Hit::Kind::nothing) fit(ui);
}

}  // namespace viz
