#include "viz/panels/strip.hpp"

#include <algorithm>
#include <cmath>

#include "viz/panels/actions.hpp"
#include "viz/panels/pen.hpp"

namespace viz {

namespace {

constexpr float kPanFrom = 4;  // pixels; less is a click

}  // namespace

Strip::Strip(Ui& ui, const std::string& name, ImVec2 from, ImVec2 to)
    : ui_(ui), origin_(from.x + ui.em(kGutter), from.y), corner_(to), axis_{ui.scale, ui.range, std::max(to.x - origin_.x, 1.0F)} {
  draw_ground();
  ImGui::SetCursorScreenPos(origin_);
  const bool released = ImGui::InvisibleButton(name.c_str(), ImVec2(axis_.width, std::max(to.y - from.y, 1.0F)));
  ui.mark(name);
  const ImGuiIO& io = ImGui::GetIO();
  const bool dragged = io.MouseDragMaxDistanceSqr[ImGuiMouseButton_Left] > kPanFrom * kPanFrom;
  hovered_ = ImGui::IsItemHovered();
  clicked_ = released && !dragged;
  if (ImGui::IsItemActive() && dragged) pan(ui, static_cast<double>(-io.MouseDelta.x / axis_.width));
  if (hovered_ && io.MouseWheel != 0) zoom(ui, std::pow(1.25, static_cast<double>(io.MouseWheel)), pointed());
}

float Strip::x(sim::Time at, std::uint32_t event) const {
  return origin_.x + std::clamp(axis_.x(axis_.position(*ui_.timeline(), at, event)), 0.0F, axis_.width);
}

double Strip::pointed() const { return axis_.position_at(ImGui::GetIO().MousePos.x - origin_.x); }

void Strip::draw_ground() const {
  Pen pen;
  pen.fill_rect(origin_, corner_, ui_.theme->plot);
  for (const Tick& tick : ui_.views[ui_.active].scene.ticks) {
    const float at = origin_.x + std::floor(tick.x) + 0.5F;
    if (tick.major) pen.line(ImVec2(at, origin_.y), ImVec2(at, corner_.y), ui_.theme->grid);
  }
  // A band at the lower edge: shades of many faults would add up and hide the content.
  for (const sim::Timeline::Fault& fault : ui_.timeline()->faults) {
    const float left = x(fault.begin, fault.begin_event);
    const float right = x(fault.end, fault.end_event);
    if (right == origin_.x || left == origin_.x + axis_.width) continue;
    pen.fill_rect(ImVec2(left, corner_.y - ui_.em(3)), ImVec2(std::max(right, left + ui_.em(2)), corner_.y),
                  faded(fault_colour(*ui_.theme, fault.type()), 0.7F));
  }
}

void Strip::draw_cursor() const {
  const auto upright = [&](sim::Time at, std::uint32_t event, ImU32 colour) {
    const float where = x(at, event);
    if (where == origin_.x || where == origin_.x + axis_.width) return;
    const float middle = std::floor(where) + 0.5F;
    Pen().line(ImVec2(middle, origin_.y), ImVec2(middle, corner_.y), colour, ui_.em(1));
  };
  const sim::Timeline& timeline = *ui_.timeline();
  if (const sim::Timeline::Claim* claim = timeline.violation()) upright(claim->at, claim->event, faded(ui_.theme->bad, 0.75F));
  if (const std::uint32_t event = ui_.focus.event(); event != 0)
    upright(timeline.event(event).at, event, faded(ui_.theme->self, 0.55F));
}

sim::Time cursor_time(const Ui& ui) {
  const sim::Timeline& timeline = *ui.timeline();
  const Axis axis{ui.scale, ui.range, 1};
  if (ui.focus.event() == 0) return std::min(axis.time_at(timeline, ui.range.end), timeline.end);
  const sim::Time at = timeline.event(ui.focus.event()).at;
  return ui.play.on ? std::max(at, std::min(axis.time_at(timeline, ui.play.position), timeline.end)) : at;
}

}  // namespace viz
