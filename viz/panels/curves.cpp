// Curves: charts below the lanes, and the menu that chooses them. They are drawn here and not by ImPlot, which no package has for
// the Dear ImGui of Debian and Ubuntu.
#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "viz/model/framing.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/pen.hpp"
#include "viz/panels/strip.hpp"
#include "viz/panels/timeline.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kChart = 78;  // its height, with the title
constexpr float kChartTitle = 19;
constexpr float kRoomyLane = 40;

/// The values at the lower and the upper edge of a chart.
struct Extent {
  double low = 0;
  double high = 1;
};

Extent extent_of(const Chart& chart, const std::vector<std::vector<Column>>& lines) {
  Extent out{0, 0};
  const auto include = [&](double value) {
    if (!std::isfinite(value)) return;
    out.low = std::min(out.low, value);
    out.high = std::max(out.high, value);
  };
  if (chart.bound) include(chart.bound->value * 1.2);
  for (const std::vector<Column>& columns : lines) {
    for (const Column& column : columns) {
      include(column.low);
      include(column.high);
    }
  }
  return {out.low < 0 ? -round_up(-out.low) : 0, round_up(out.high)};
}

ImU32 line_colour(const Ui& ui, std::size_t line) { return line < kHues ? ui.theme->hues[line] : ui.theme->other; }

/// The area of a chart's lines on the screen.
struct Field {
  ImVec2 from;
  ImVec2 to;
  Extent extent;

  float y(double value) const {
    const double share = std::clamp((value - extent.low) / (extent.high - extent.low), 0.0, 1.0);
    return to.y - static_cast<float>(share) * (to.y - from.y);
  }
};

/// Neighbouring columns with one value are one rectangle.
void draw_line(const Ui& ui, const Field& field, const std::vector<Column>& columns, ImU32 colour) {
  const float half = ui.em(0.8F);
  for (std::size_t x = 0; x < columns.size();) {
    const Column& column = columns[x];
    std::size_t end = x + 1;
    while (end < columns.size() && columns[end].low == column.low && columns[end].high == column.high) ++end;
    if (std::isinf(column.low)) {
      // A line along the upper edge would read as the value of that edge.
      const ImVec2 from(field.from.x + static_cast<float>(x), field.from.y);
      const ImVec2 to(field.from.x + static_cast<float>(end), field.from.y + size_of(ui.fonts.small));
      Pen().fill_rect(from, to, mixed(ui.theme->plot, colour, 0.35F));
      draw_text(*ImGui::GetWindowDrawList(), ui.fonts.small, from, ui.theme->text, " unbounded", to.x - from.x);
    } else if (!std::isnan(column.low)) {
      const ImVec2 from(field.from.x + static_cast<float>(x), field.y(column.high) - half);
      const ImVec2 to(field.from.x + static_cast<float>(end) + half, field.y(column.low) + half);
      Pen().fill_rect(from, to, colour);
    }
    x = end;
  }
}

ImU32 bound_colour(const Ui& ui, const Chart::Bound& bound) {
  if (bound.broken) return ui.theme->bad;
  return bound.holds ? ui.theme->good : ui.theme->dim;
}

void draw_bound(const Ui& ui, const Field& field, const Chart::Bound& bound) {
  Pen pen;
  const ImU32 colour = bound_colour(ui, bound);
  const float y = field.y(bound.value);
  const float dash = ui.em(6);
  const auto dashes = static_cast<int>((field.to.x - field.from.x) / (2 * dash));
  for (int i = 0; i < dashes; ++i) {
    const float x = field.from.x + 2 * dash * static_cast<float>(i);
    pen.line(ImVec2(x, y), ImVec2(x + dash, y), colour, ui.em(1.4F));
  }
}

/// The chart's name, its promise, and each line with its value at one time.
void draw_chart_title(const Ui& ui, const Chart& chart, sim::Time at, ImVec2 from, float right) {
  Pen pen;
  ImFont* font = ui.fonts.small;
  float x = from.x + ui.em(12);
  const auto write = [&](ImU32 colour, const std::string& words) {
    draw_text(pen.list(), font, ImVec2(x, from.y + ui.em(3)), colour, words, right - x);
    x += text_width(font, words) + ui.em(12);
  };
  write(ui.theme->text, chart.name);
  x = std::max(x, from.x + ui.em(kGutter));
  if (chart.bound) write(bound_colour(ui, *chart.bound), chart.bound->label);
  for (std::size_t i = 0; i < chart.lines.size() && x + ui.em(40) < right; ++i) {
    pen.fill_rect(ImVec2(x, from.y + ui.em(9)), ImVec2(x + ui.em(10), from.y + ui.em(12)), line_colour(ui, i));
    x += ui.em(14);
    double value = chart.lines[i].value_at(at);
    // Lines of requests end with the run, so their last value is the one just before.
    if (std::isnan(value)) value = chart.lines[i].value_at(at - sim::Duration{1});
    write(ui.theme->dim, chart.lines[i].name + (std::isnan(value) ? "" : ": " + chart.text(value)));
  }
}

void draw_values(const Ui& ui, const Chart& chart, sim::Time at) {
  ImGui::BeginTooltip();
  text(ui.theme->text, chart.name + " at " + clock_text(at));
  for (std::size_t i = 0; i < chart.lines.size(); ++i)
    text(line_colour(ui, i), chart.lines[i].name + ": " + chart.text(chart.lines[i].value_at(at)));
  ImGui::EndTooltip();
}

void draw_chart(Ui& ui, const Chart& chart, ImVec2 from, ImVec2 to) {
  const sim::Timeline& timeline = *ui.timeline();
  Pen pen;
  const Strip strip(ui, "curve/" + chart.name, ImVec2(from.x, from.y + ui.em(kChartTitle)), to);
  std::vector<std::vector<Column>> lines;
  lines.reserve(chart.lines.size());
  for (const Line& line : chart.lines) lines.push_back(columns_of(line, timeline, strip.axis()));
  const Field field{.from = ImVec2(strip.origin().x, strip.origin().y + ui.em(3)),
                    .to = ImVec2(to.x, to.y - ui.em(5)),
                    .extent = extent_of(chart, lines)};
  // The first line is the most telling one, so it lies on top.
  for (std::size_t i = lines.size(); i-- > 0;) draw_line(ui, field, lines[i], line_colour(ui, i));
  if (chart.bound) draw_bound(ui, field, *chart.bound);
  strip.draw_cursor();

  const auto scale_label = [&](double value, float y) {
    const std::string words = chart.text(value);
    const float width = std::min(text_width(ui.fonts.small, words), ui.em(kGutter - 12));
    draw_text(pen.list(), ui.fonts.small, ImVec2(field.from.x - ui.em(6) - width, y), ui.theme->dim, words, width + 1);
  };
  scale_label(field.extent.high, field.from.y - ui.em(4));
  scale_label(field.extent.low, to.y - size_of(ui.fonts.small) - ui.em(1));
  draw_chart_title(ui, chart, cursor_time(ui), from, to.x);
  if (strip.hovered()) draw_values(ui, chart, strip.axis().time_at(timeline, strip.pointed()));
  if (strip.clicked()) seek(ui, strip.pointed());
}

/// Curves give way to the labels of a short run, and to lifelines if that keeps all lanes in sight.
float room_for_charts(const Ui& ui, float room) {
  constexpr float kLabelledLane = 150;
  constexpr float kFewLifelines = 110;
  const Lanes& lanes = ui.views[ui.active].lanes;
  const float usual = room * 0.42F;
  if (is_short(*ui.timeline())) return std::min(usual, room - height_of_lanes(ui, lanes, kLabelledLane));
  const float spare = room - height_of_lanes(ui, lanes, kThinLane) - ui.em(kFewLifelines);
  const bool has_lifelines = ui.lifelines && !ui.branch()->sketches().lifelines.empty();
  return has_lifelines && spare >= 0 ? std::min(usual, spare) : usual;
}

/// Those that the user has chosen. Otherwise two or three in which something happens, if there is only one run to show.
std::vector<const Chart*> shown_charts(const Ui& ui, float room) {
  std::vector<const Chart*> out;
  const std::vector<Chart>& charts = ui.branch()->charts();
  if (ui.curves.hidden) return out;
  if (ui.curves.chosen) {
    for (const std::string& name : *ui.curves.chosen) {
      const auto found = std::find_if(charts.begin(), charts.end(), [&](const Chart& chart) { return chart.name == name; });
      if (found != charts.end()) out.push_back(&*found);
    }
    return out;
  }
  if (ui.session->size() > 1 || !ui.filter.followed.empty()) return out;
  const float for_lanes = ui.em(kRoomyLane) * static_cast<float>(ui.views[ui.active].lanes.visible() + 2);
  const bool roomy = ui.branch()->sketches().lifelines.empty() && room - for_lanes >= 3 * ui.em(kChart);
  const auto count =
      std::min<std::size_t>(roomy ? 3 : 2, static_cast<std::size_t>(std::max(room_for_charts(ui, room) / ui.em(kChart), 0.0F)));
  for (const Chart& chart : charts) {
    if (out.size() < count && (chart.bound || chart.varies())) out.push_back(&chart);
  }
  return out;
}

void toggle_chart(Ui& ui, const std::string& name) {
  std::vector<std::string> names = ui.curves.shown;
  if (std::erase(names, name) == 0) names.push_back(name);
  ui.curves.chosen = std::move(names);
  ui.curves.hidden = false;
}

}  // namespace

float draw_curves(Ui& ui, ImVec2 from, ImVec2 to) {
  ui.curves.shown.clear();
  if (ui.branch() == nullptr) return to.y;
  const std::vector<const Chart*> charts = shown_charts(ui, to.y - from.y);
  if (charts.empty()) return to.y;
  const float each = std::min(ui.em(kChart), (to.y - from.y) * 0.7F / static_cast<float>(charts.size()));
  const float top = to.y - each * static_cast<float>(charts.size());
  float y = top;
  for (const Chart* chart : charts) {
    ui.curves.shown.push_back(chart->name);
    draw_chart(ui, *chart, ImVec2(from.x, y), ImVec2(to.x, y + each));
    y += each;
  }
  return top;
}

void draw_curve_menu(Ui& ui) {
  Branch* branch = ui.branch();
  if (branch == nullptr) return;
  if (button(ui, "curves", "Curves", "Choose the curves below the lanes (K hides them)")) ImGui::OpenPopup("curves/menu");
  ImGui::SetNextWindowSizeConstraints(ImVec2(0, 0), ImVec2(ui.em(600), ImGui::GetIO().DisplaySize.y * 0.7F));
  if (!ImGui::BeginPopup("curves/menu")) return;
  branch->measure();
  if (!branch->sketches().lifelines.empty()) {
    if (chip(ui, "curves/lifelines", "Lifelines (I)", ui.lifelines, ui.theme->accent)) ui.lifelines = !ui.lifelines;
  }
  for (std::size_t i = 0; i < branch->charts().size(); ++i) {
    const std::string& name = branch->charts()[i].name;
    const bool on = std::find(ui.curves.shown.begin(), ui.curves.shown.end(), name) != ui.curves.shown.end();
    // A measure may have the name of another chart.
    ImGui::PushID(static_cast<int>(i));
    if (chip(ui, ("curves/" + name).c_str(), name, on, ui.theme->accent)) toggle_chart(ui, name);
    ImGui::PopID();
  }
  if (const Measuring* measuring = branch->measuring()) {
    text(ui.theme->dim, "Taking the measures: " + std::to_string(static_cast<int>(measuring->progress() * 100)) + "%");
  } else if (branch->charts().empty()) {
    text(ui.theme->dim, "This run has no curves.");
  }
  ImGui::EndPopup();
}

}  // namespace viz
