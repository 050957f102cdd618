// Waterfall: the request of the focused event, as spans over time.
#include <algorithm>
#include <cstdio>
#include <string>

#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr std::size_t kMostSpans = 200;
constexpr float kLabels = 260;  // widths
constexpr float kTimes = 60;
constexpr float kSpanRow = 17;  // heights
constexpr float kRequestHead = 62;

float bars_width(const Ui& ui) { return std::max(ImGui::GetContentRegionAvail().x - ui.em(kLabels + kTimes), 1.0F); }

std::string span_time(sim::Duration took) {
  const double ms = static_cast<double>(took.ns) / 1e6;
  char text[32];
  std::snprintf(text, sizeof text, "%.*f%s", ms >= 100 && ms < 1000 ? 0 : 1, ms < 1000 ? ms : ms / 1000, ms < 1000 ? "ms" : "s");
  return text;
}

/// Returns whether it was clicked.
bool draw_span(Ui& ui, const Waterfall::Row& row, const std::string& name) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const ImVec2 size(std::max(ImGui::GetContentRegionAvail().x, 1.0F), ui.em(kSpanRow));
  const bool clicked = ImGui::InvisibleButton(name.c_str(), size);
  ui.mark(name);
  tip((row.label + ": " + sim::to_text(row.took) + (row.status.empty() ? "" : ", " + row.status)).c_str());
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (row.focused || ImGui::IsItemHovered()) list.AddRectFilled(at, ImVec2(at.x + size.x, at.y + size.y), ui.theme->raised);
  const float indent = std::min(ui.em(8) * static_cast<float>(row.depth), ui.em(kLabels) / 2);
  const float left = at.x + ui.em(kLabels);
  const float width = bars_width(ui);
  const ImU32 ink = row.error ? ui.theme->bad : row.call ? ui.theme->dim : ui.theme->text;
  draw_text(list, ui.fonts.small, ImVec2(at.x + indent, at.y + ui.em(1)), ink, row.label, left - at.x - indent - ui.em(4));
  const std::string time = span_time(row.took);
  draw_text(list, ui.fonts.small, ImVec2(at.x + size.x - text_width(ui.fonts.small, time), at.y + ui.em(1)), ink, time, ui.em(60));
  const ImU32 colour = row.error ? ui.theme->bad : row.critical ? ui.theme->accent : ui.theme->dim;
  const float inset = ui.em(row.call ? 7 : 3);
  const auto bar = [&](float from, float to, ImU32 fill) {
    list.AddRectFilled(ImVec2(left + width * from, at.y + inset), ImVec2(left + width * to + 1, at.y + size.y - inset), fill);
  };
  bar(row.begin, row.started, faded(colour, 0.35F));
  bar(row.started, row.end, colour);
  return clicked;
}

/// The time since the request began, with a line through all rows at each tick.
void draw_axis(const Ui& ui, const Waterfall& request, std::size_t rows) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float bottom = at.y + ui.em(kSpanRow) * static_cast<float>(rows + 1);
  for (const Tick& tick : ticks({Scale::time, {0, static_cast<double>(request.shown.ns)}, bars_width(ui)})) {
    if (!tick.major) continue;
    const float x = at.x + ui.em(kLabels) + tick.x;
    list.AddLine(ImVec2(x, at.y), ImVec2(x, bottom), ui.theme->border);
    draw_text(list, ui.fonts.small, ImVec2(x + ui.em(4), at.y), ui.theme->dim, tick.label, ui.em(kTimes));
  }
  ImGui::Dummy(ImVec2(0, ui.em(kSpanRow)));
}

std::optional<Waterfall> shown_request(const Ui& ui) {
  return ui.branch() == nullptr ? std::nullopt : ui.branch()->requests().at(ui.request);
}

}  // namespace

void draw_waterfall(Ui& ui) {
  const Requests& requests = ui.branch()->requests();
  if (requests.slowest() == 0) return;
  const std::optional<Waterfall> request = requests.at(ui.focus.event());
  heading(ui, request ? ("Request of " + span_time(request->took)).c_str() : "Requests");
  if (request && link(ui, "span/show", "Show it as a waterfall (E)")) show_request(ui);
  if (!link(ui, "span/slowest", "Show the slowest request")) return;
  ui.trail.clear();
  select(ui, ui.active, requests.slowest());
  show_request(ui);
}

float request_height(const Ui& ui) {
  const std::optional<Waterfall> request = shown_request(ui);
  return ui.em(kRequestHead + kSpanRow * static_cast<float>(request ? request->rows.size() : 0));
}

void draw_request(Ui& ui) {
  const std::optional<Waterfall> request = shown_request(ui);
  const bool closed = icon_button(ui, "span/close", Icon::close, "Close the waterfall (E)");
  if (!request || closed) {
    ui.request = 0;
    return;
  }
  ImGui::SameLine();
  ImGui::AlignTextToFramePadding();
  text(ui.theme->text, "Request of " + span_time(request->took));
  ImGui::SameLine();
  text(ui.theme->dim, "Blue: the critical path. Pale: in the queue. Thin: a call.");
  const std::size_t rows = std::min(request->rows.size(), kMostSpans);
  std::uint32_t chosen = 0;
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(0, 0));
  draw_axis(ui, *request, rows);
  for (std::size_t i = 0; i < rows; ++i) {
    if (draw_span(ui, request->rows[i], "span/" + std::to_string(i))) chosen = request->rows[i].event;
  }
  ImGui::PopStyleVar();
  if (request->rows.size() > rows) text(ui.theme->dim, "and " + sim::grouped(request->rows.size() - rows) + " more spans");
  if (chosen == 0) return;
  ui.trail.clear();
  select(ui, ui.active, chosen);
}

}  // namespace viz
