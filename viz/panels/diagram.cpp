// The diagram alone, as on a slide: a caption or a title, the timeline, and the legend.
#include <algorithm>

#include "viz/panels/captions.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/pen.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kDiagramMargin = 12;
constexpr float kDiagramLegend = 44;
constexpr float kLineSpacing = 1.2F;

std::vector<std::string_view> broken_into_lines(ImFont* font, std::string_view words, float width) {
  std::vector<std::string_view> out;
  while (!words.empty()) {
    const std::string_view paragraph = words.substr(0, words.find('\n'));
    std::string_view line = fitting_part(font, paragraph, width);
    const std::size_t blank = paragraph.rfind(' ', line.size());
    if (line.size() < paragraph.size() && blank != std::string_view::npos && blank > 0) line = paragraph.substr(0, blank);
    if (line.empty()) line = paragraph;  // not one letter has room
    out.push_back(line);
    words.remove_prefix(line.size());
    if (words.starts_with(' ') || words.starts_with('\n')) words.remove_prefix(1);
  }
  return out;
}

/// Returns the height at which it ends.
float draw_paragraph(ImFont* font, ImVec2 at, float width, ImU32 colour, std::string_view words) {
  for (const std::string_view line : broken_into_lines(font, words, width)) {
    Pen().text(font, at, colour, line);
    at.y += size_of(font) * kLineSpacing;
  }
  return at.y;
}

/// Each caption gets the room of the longest, so that the lanes stay at their place.
float draw_caption(Ui& ui, ImVec2 at, float width) {
  const std::vector<Slide>& all = slides(ui);
  const std::string number = std::to_string(*ui.slide + 1) + "/" + std::to_string(all.size());
  const float number_width = text_width(ui.fonts.small, number);
  Pen().text(ui.fonts.small, ImVec2(at.x + width - number_width, at.y), ui.theme->dim, number);

  ImFont* font = ui.fonts.large;
  const float room = width - text_width(ui.fonts.small, "00/00");
  std::size_t lines = 1;
  for (const Slide& slide : all) lines = std::max(lines, broken_into_lines(font, slide.text, room).size());
  draw_paragraph(font, at, room, ui.theme->text, all[*ui.slide].text);
  return at.y + static_cast<float>(lines) * size_of(font) * kLineSpacing;
}

float draw_title(const Ui& ui, ImVec2 at, float width) {
  const sim::Timeline& timeline = *ui.timeline();
  std::string title = timeline.scenario + ", seed " + std::to_string(timeline.seed);
  const sim::Timeline::Claim* violated = timeline.violation();
  if (violated != nullptr) title += ": " + violated->name + " is violated at " + clock_text(violated->at);
  return draw_paragraph(ui.fonts.text, at, width, violated != nullptr ? ui.theme->bad : ui.theme->dim, title);
}

}  // namespace

void draw_diagram(Ui& ui, ImVec2 from, ImVec2 to) {
  const float margin = ui.em(kDiagramMargin);
  const float width = to.x - from.x - 2 * margin;
  ImVec2 at(from.x + margin, from.y + margin / 2);
  at.y = ui.slide ? draw_caption(ui, at, width) : draw_title(ui, at, width);
  at.y = draw_paragraph(ui.fonts.small, at, width, ui.theme->bad, ui.branch()->notice);

  const ImVec2 top(from.x, at.y + margin / 2);
  const float legend = to.y - ui.em(kDiagramLegend);
  float bottom = legend;
  if (!ui.slide) {
    bottom = draw_curves(ui, top, ImVec2(to.x, bottom));
    bottom = draw_lifelines(ui, top, ImVec2(to.x, bottom));
  }
  draw_timeline(ui, top, ImVec2(to.x, bottom));
  draw_legend(ui, ImVec2(from.x, legend), to);
}

}  // namespace viz
