#include "viz/panels/plot_labels.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "viz/model/framing.hpp"
#include "viz/panels/pen.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kPixelsPerLabelledArrow = 10;
constexpr float kMaxLabelPixels = 260;
constexpr float kPixelsPerCaption = 18;

}  // namespace

void PlotLabels::add(float x0, float x1, float y, ImU32 colour, ImU32 ground, const std::string& words) {
  const float left = std::max(x0, 0.0F) + px(4);
  const float room = std::min(x1, in_.size.x) - left - px(2);
  if (room > px(8)) labels_.push_back({at(left, y), room, colour, ground, words});
}

bool PlotLabels::add_where_free(float x, float top, float bottom, ImU32 colour, ImU32 ground, const std::string& words) {
  const float width = text_width(in_.fonts->small, words);
  const float height = size_of(in_.fonts->small) + px(2);
  const float left = std::min(x + px(4), in_.size.x - width - px(4));
  for (int line = 0; left >= 0 && line < static_cast<int>((bottom - top) / height); ++line) {
    const ImVec2 place = at(left, top + height * static_cast<float>(line));
    if (taken(place, width)) continue;
    labels_.push_back({place, width + 1, colour, ground, words});
    return true;
  }
  return false;
}

void PlotLabels::draw(Pen& pen) const {
  ImFont* font = in_.fonts->small;
  for (const Label& one : labels_) {
    const float width = std::min(text_width(font, one.words), one.room);
    pen.fill_rect(ImVec2(one.from.x - px(2), one.from.y), ImVec2(one.from.x + width + px(2), one.from.y + size_of(font)),
                  faded(one.ground, 0.85F), px(2));
    draw_text(pen.list(), font, one.from, one.colour, one.words, one.room);
  }
}

bool PlotLabels::taken(ImVec2 from, float width) const {
  ImFont* font = in_.fonts->small;
  return std::any_of(labels_.begin(), labels_.end(), [&](const Label& one) {
    if (std::abs(one.from.y - from.y) > size_of(font) + px(1)) return false;
    const float right = one.from.x + std::min(text_width(font, one.words), one.room);
    return from.x < right + px(8) && one.from.x < from.x + width + px(8);
  });
}

// Each entry is a label of its own, so that those of arrows keep clear of it.
void PlotLabels::add_logs() {
  ImFont* font = in_.fonts->small;
  if (in_.metrics.lane - in_.metrics.ribbon < 3 * size_of(font)) return;
  for (const LogCells& log : scene_.logs) {
    std::vector<Label> cells;
    float width = 0;
    const auto add_cell = [&](const std::string& words, ImU32 ink, ImU32 ground) {
      cells.push_back({at(log.x + width + px(2), log.y + px(3)), text_width(font, words) + 1, ink, ground, words});
      width += text_width(font, words) + px(5);
    };
    if (log.truncated) add_cell("..", theme_.dim, theme_.plot);
    for (const std::uint64_t term : log.terms)
      add_cell(std::to_string(term), theme_.text, mixed(theme_.plot, theme_.hues[term % kHues], 0.6F));
    if (width <= log.room) labels_.insert(labels_.end(), cells.begin(), cells.end());
  }
}

// Puts the words beside an arrow, at the first place where they cover no other label. False: there is none.
bool PlotLabels::add_beside(const ArrowLine& line, const std::string& words, bool has_fields) {
  const float drop = std::abs(line.y1 - line.y0);
  const float height = size_of(in_.fonts->small);
  const float width = text_width(in_.fonts->small, words);
  const int places = drop < px(12) ? 0 : std::max(1, static_cast<int>(drop / (height + px(2))) - 1);
  for (int place = 1; place <= places; ++place) {
    const float share = std::min(static_cast<float>(place) * (height + px(2)) / drop, 1.0F);
    const float on_line = line.x0 + (line.x1 - line.x0) * share;
    const float y = line.y0 + (line.y1 - line.y0) * share - height / 2;
    for (const float x : {on_line + px(6), on_line - px(6) - width}) {
      if (x < 0 || x + width > in_.size.x || y < in_.metrics.axis) continue;
      if (on_cross(x, y, width) || on_ribbon(x, y) || taken(at(x, y), width)) continue;
      if (has_fields && on_arrow_with_other_fields(line, x, y, width)) continue;
      // Letters need more contrast than lines.
      const ImU32 ink = mixed(in_.colours->type(theme_, in_.timeline->text(line.type)), theme_.text, 0.25F);
      labels_.push_back({at(x, y), width + 1, faded(ink, std::max(weight(line.kin), 0.6F)), theme_.plot, words});
      return true;
    }
  }
  return false;
}

// Whether a label of `line` would seem to belong to another arrow of its colour, of which it is not true.
bool PlotLabels::on_arrow_with_other_fields(const ArrowLine& line, float x, float y, float width) const {
  const float top = y;
  const float bottom = y + size_of(in_.fonts->small);
  return std::ranges::any_of(scene_.arrows, [&](const ArrowLine& other) {
    if (other.type != line.type || (*in_.captions)[other.message] == (*in_.captions)[line.message]) return false;
    const float high = std::min(other.y0, other.y1);
    const float low = std::max(other.y0, other.y1);
    if (high == low || low < top || high > bottom) return false;
    const auto x_at = [&](float height) {
      return other.x0 + (other.x1 - other.x0) * (std::clamp(height, high, low) - other.y0) / (other.y1 - other.y0);
    };
    return std::max(x_at(top), x_at(bottom)) > x && std::min(x_at(top), x_at(bottom)) < x + width;
  });
}

bool PlotLabels::share_an_end(const ArrowLine& a, const ArrowLine& b) const {
  return (a.y0 == b.y0 && std::abs(a.x0 - b.x0) < px(4)) || (a.y1 == b.y1 && std::abs(a.x1 - b.x1) < px(4));
}

bool PlotLabels::on_cross(float x, float y, float width) const {
  return std::ranges::any_of(scene_.arrows, [&](const ArrowLine& line) {
    const bool covered = line.x1 > x - px(4) && line.x1 < x + width + px(4) && line.y1 > y - px(2) &&
                         line.y1 < y + size_of(in_.fonts->small) + px(2);
    return covered && line.fate != sim::MessageFate::delivered;
  });
}

bool PlotLabels::on_ribbon(float x, float y) const {
  const float middle = y + size_of(in_.fonts->small) / 2;
  return std::ranges::any_of(scene_.ribbons, [&](const Ribbon& ribbon) {
    return ribbon.x0 <= x && x <= ribbon.x1 && ribbon.y0 <= middle && middle <= ribbon.y1;
  });
}

// Arrows that are related to the focus choose first. Among many, the others get none: it would not be clear whose it is. A
// broadcast gets one label, and so do equal answers that arrive together.
void PlotLabels::add_arrows() {
  const auto fit = [&](std::size_t count, float each) { return static_cast<float>(count) * px(each) <= in_.size.x; };
  std::vector<ArrowLine> lines = scene_.arrows;
  std::erase_if(lines, [](const ArrowLine& line) { return line.y0 == line.y1; });
  const auto unrelated =
      std::stable_partition(lines.begin(), lines.end(), [](const ArrowLine& line) { return line.kin != Kin::none; });
  const auto legible = [&] { return is_short(*in_.timeline) || fit(lines.size(), kPixelsPerLabelledArrow); };
  if (!legible()) lines.erase(unrelated, lines.end());
  if (scene_.detail != Detail::arrows || !legible()) return;
  const bool captioned = in_.captions != nullptr && !in_.captions->empty() && fit(lines.size(), kPixelsPerCaption);
  // What has more to say than its name chooses first.
  const auto has_fields = [&](const ArrowLine& line) { return line.kin != Kin::none || !(*in_.captions)[line.message].empty(); };
  if (captioned) std::stable_partition(lines.begin(), lines.end(), has_fields);
  std::map<std::string, std::vector<ArrowLine>> labelled;
  for (const ArrowLine& line : lines) {
    const std::string_view label = in_.timeline->label_of(in_.timeline->messages[line.message]);
    const std::string type = label.empty() ? in_.timeline->text(line.type) : std::string(label.substr(0, label.find(' ')));
    std::string words = label.empty() ? type : std::string(fitting_part(ImGui::GetFont(), label, kMaxLabelPixels));
    const std::string fields = label.empty() && captioned ? (*in_.captions)[line.message] : "";
    if (!fields.empty()) words += " " + fields;
    std::vector<ArrowLine>& alike = labelled[words];
    // Before a horizon there is room to tell what each node has answered.
    const bool by_sender = scene_.horizon_x && words != type;
    const auto stands_for_it = [&](const ArrowLine& other) {
      return share_an_end(line, other) && (!by_sender || other.y0 == line.y0);
    };
    if (std::ranges::any_of(alike, stands_for_it)) continue;
    bool is_placed = add_beside(line, words, !fields.empty());
    if (!is_placed && !fields.empty()) is_placed = add_beside(line, fields, true);
    if (!is_placed) is_placed = add_beside(line, type, false);
    if (is_placed) alike.push_back(line);
  }
}

}  // namespace viz
