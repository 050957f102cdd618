// The status line: the current position, the last message, and a hint for help.
#include <algorithm>
#include <string>

#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

const char* detail_text(Detail detail) {
  switch (detail) {
    case Detail::arrows: return "each message";
    case Detail::bundles: return "messages in bundles";
    case Detail::rates: return "events per time";
  }
  return "";
}

std::string where(const Ui& ui, const sim::Timeline& timeline) {
  std::string out;
  const std::string all = sim::grouped(timeline.events.size()) + " events";
  if (ui.focus.event() != 0) {
    out = "event " + sim::grouped(ui.focus.event()) + " of " + all + dot(ui) + clock_text(timeline.event(ui.focus.event()).at);
  } else {
    out = all + dot(ui) + clock_text(timeline.end);
  }
  if (ui.active < ui.views.size()) out += dot(ui) + std::string("drawn: ") + detail_text(ui.views[ui.active].scene.detail);
  if (!ui.filter.everything()) out += dot(ui) + std::string("filtered");
  return out;
}

void copy_to_clipboard(Ui& ui, const std::string& words) {
  constexpr std::size_t kMaxShown = 80;
  ImGui::SetClipboardText(words.c_str());
  std::string shown = abbreviated(words, kMaxShown);
  std::ranges::replace_if(
      shown, [](char c) { return c == '\n' || c == '\t'; }, ' ');
  say(ui, "copied: " + shown);
}

}  // namespace

void draw_status(Ui& ui) {
  if (ui.to_copy) copy_to_clipboard(ui, *ui.to_copy);
  ui.to_copy.reset();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 from = ImGui::GetWindowPos();
  const ImVec2 size = ImGui::GetWindowSize();
  ImFont* font = ui.fonts.small;
  const float y = from.y + (size.y - size_of(font)) / 2;
  const std::string help = "? shows the keys";
  const float help_width = text_width(font, help);
  draw_text(list, font, ImVec2(from.x + size.x - help_width - ui.em(12), y), ui.theme->dim, help, help_width + 1);
  float x = from.x + ui.em(12);
  const float end = from.x + size.x - help_width - ui.em(36);
  if (const sim::Timeline* timeline = ui.timeline()) {
    const std::string place = where(ui, *timeline);
    draw_text(list, font, ImVec2(x, y), ui.theme->dim, place, end - x);
    x += text_width(font, place) + ui.em(24);
  }
  if (!ui.notice.empty()) draw_text(list, font, ImVec2(x, y), ui.notice_bad ? ui.theme->bad : ui.theme->text, ui.notice, end - x);
}

}  // namespace viz
