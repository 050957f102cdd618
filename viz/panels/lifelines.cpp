// Lifelines: a thin lane for each pod, instance or other item of a sketch, from its birth to its death.
#include <algorithm>
#include <string>
#include <vector>

#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/strip.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kLifeline = 18;  // its height if there is room
constexpr float kLifelinesTitle = 19;
constexpr float kShare = 0.62F;  // the most that they take of the room

ImU32 version_colour(const Ui& ui, const std::string& version) {
  // These hues are far from the colours of errors and of waiting.
  constexpr std::size_t kVersionHues[] = {0, 2, 5, 3, 6};
  const std::vector<std::string>& versions = ui.branch()->sketches().versions;
  const auto place = static_cast<std::size_t>(std::find(versions.begin(), versions.end(), version) - versions.begin());
  return mixed(ui.theme->plot, ui.theme->hues[kVersionHues[place % std::size(kVersionHues)]], 0.5F);
}

ImU32 phase_colour(const Ui& ui, const Lifeline::Phase& phase) {
  switch (phase.health) {
    case Sketch::Health::good: return version_colour(ui, phase.version);
    case Sketch::Health::starting: return mixed(ui.theme->plot, ui.theme->roles[0], 0.45F);
    case Sketch::Health::ending: return mixed(ui.theme->plot, ui.theme->paused, 0.4F);
    case Sketch::Health::bad: break;
  }
  return mixed(ui.theme->plot, ui.theme->down, 0.7F);
}

std::string words_of(const Lifeline::Phase& phase) {
  return phase.version.empty() ? phase.name : phase.name + ", " + phase.version;
}

void draw_key(const Ui& ui, std::size_t count, ImVec2 from, float right) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* font = ui.fonts.small;
  draw_text(list, font, ImVec2(from.x + ui.em(12), from.y + ui.em(3)), ui.theme->text,
            grouped(count) + (count == 1 ? " lifeline" : " lifelines"), ui.em(kGutter - 12));
  float x = from.x + ui.em(kGutter);
  const auto entry = [&](ImU32 colour, const std::string& words) {
    if (x + ui.em(50) > right) return;
    list.AddRectFilled(ImVec2(x, from.y + ui.em(5)), ImVec2(x + ui.em(10), from.y + ui.em(15)), colour, ui.em(2));
    draw_text(list, font, ImVec2(x + ui.em(14), from.y + ui.em(3)), ui.theme->dim, words, right - x - ui.em(14));
    x += text_width(font, words) + ui.em(26);
  };
  const auto of_health = [&](Sketch::Health health) { return phase_colour(ui, {.name = {}, .version = {}, .health = health}); };
  entry(of_health(Sketch::Health::starting), "starting");
  entry(of_health(Sketch::Health::ending), "ending");
  entry(of_health(Sketch::Health::bad), "failing");
  for (const std::string& version : ui.branch()->sketches().versions)
    entry(version_colour(ui, version), version.empty() ? "healthy" : version);
}

/// The end of a name tells it from its neighbours, so its beginning gives way.
std::string tail_of(ImFont* font, const std::string& name, float room) {
  if (text_width(font, name) <= room) return name;
  for (std::size_t from = 1; from < name.size(); ++from) {
    const bool within_character = (static_cast<unsigned char>(name[from]) & 0xC0U) == 0x80U;
    std::string tail = "..." + name.substr(from);
    if (!within_character && text_width(font, tail) <= room) return tail;
  }
  return {};
}

void draw_lifeline(Ui& ui, const Strip& strip, const Lifeline& lifeline, float top, float height) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* font = ui.fonts.small;
  const bool lettered = height >= size_of(font) - ui.em(1);
  const float text_y = top + (height - size_of(font)) / 2 - ui.em(0.5F);
  const float room = ui.em(kGutter - 14);
  if (lettered)
    draw_text(list, font, ImVec2(strip.origin().x - room - ui.em(2), text_y), ui.theme->dim, tail_of(font, lifeline.name, room),
              room);
  const ImVec2 pointer = ImGui::GetIO().MousePos;
  float drawn_until = 0;
  for (std::size_t i = 0; i < lifeline.phases.size(); ++i) {
    const Lifeline::Phase& phase = lifeline.phases[i];
    const Lifeline::Phase* next = i + 1 < lifeline.phases.size() ? &lifeline.phases[i + 1] : nullptr;
    const float left = strip.x(phase.begin, phase.event);
    const float right = next != nullptr ? strip.x(next->begin, next->event) : strip.x(lifeline.end, lifeline.end_event);
    const bool outside = right == strip.origin().x || left == strip.origin().x + strip.axis().width;
    if (outside || right < drawn_until) continue;
    drawn_until = std::max(right, left + 1);
    const float bottom = top + (height > 4 ? height - 1 : std::max(height, 1.0F));
    list.AddRectFilled(ImVec2(left, top), ImVec2(drawn_until, bottom), phase_colour(ui, phase));
    if (lettered && right - left > ui.em(34))
      draw_text(list, font, ImVec2(left + ui.em(4), text_y), ui.theme->text, words_of(phase), right - left - ui.em(6));
    if (!strip.hovered() || pointer.y < top || pointer.y >= top + height || pointer.x < left || pointer.x >= drawn_until) continue;
    ImGui::BeginTooltip();
    text(ui.theme->text, lifeline.name + ": " + words_of(phase));
    text(ui.theme->dim, "from " + clock_text(phase.begin) + " to " + clock_text(next != nullptr ? next->begin : lifeline.end));
    ImGui::EndTooltip();
    if (strip.clicked()) select(ui, ui.active, phase.event, false);
  }
}

}  // namespace

float draw_lifelines(Ui& ui, ImVec2 from, ImVec2 to) {
  if (ui.branch() == nullptr || !ui.lifelines || ui.branch()->sketches().lifelines.empty()) return to.y;
  const std::vector<Lifeline>& all = ui.branch()->sketches().lifelines;
  // The height does not depend on the range, so that the lanes stay in place while the user zooms.
  const float share = kShare / static_cast<float>(ui.session->size());
  const float height =
      std::min(ui.em(kLifeline) * static_cast<float>(all.size()), (to.y - from.y) * share - ui.em(kLifelinesTitle));
  if (height <= 0) return to.y;
  const float top = to.y - height - ui.em(4);
  const Strip strip(ui, "lifelines", ImVec2(from.x, top), to);
  std::vector<const Lifeline*> visible;
  for (const Lifeline& lifeline : all) {
    const double born = strip.axis().position(*ui.timeline(), lifeline.phases.front().begin, lifeline.phases.front().event);
    const double died = strip.axis().position(*ui.timeline(), lifeline.end, lifeline.end_event);
    if (born <= ui.range.end && died >= ui.range.begin) visible.push_back(&lifeline);
  }
  const float row = std::min(ui.em(kLifeline), height / static_cast<float>(std::max<std::size_t>(visible.size(), 1)));
  for (std::size_t i = 0; i < visible.size(); ++i) draw_lifeline(ui, strip, *visible[i], top + row * static_cast<float>(i), row);
  strip.draw_cursor();
  draw_key(ui, visible.size(), ImVec2(from.x, top - ui.em(kLifelinesTitle)), to.x);
  return top - ui.em(kLifelinesTitle);
}

}  // namespace viz
