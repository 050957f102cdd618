// Lifelines: a thin lane for each pod, instance or other item of a sketch, from its birth to its death.
#include <algorithm>
#include <string>
#include <vector>

#include "viz/panels/actions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/pen.hpp"
#include "viz/panels/strip.hpp"
#include "viz/panels/timeline.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kLifeline = 18;  // its height if there is room
constexpr float kLettered = 12;  // the least height that has room for a name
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
  return phase.health == Sketch::Health::good ? version_colour(ui, phase.version) : health_colour(*ui.theme, phase.health);
}

std::string words_of(const Lifeline::Phase& phase) {
  return phase.version.empty() ? phase.name : phase.name + ", " + phase.version;
}

std::string first_few(const std::vector<std::string>& names) {
  constexpr std::size_t kMaxLetters = 24;
  std::string out = names.front();
  for (std::size_t i = 1; i < names.size(); ++i) {
    if (out.size() + names[i].size() > kMaxLetters) return out + ", ...";
    out += ", " + names[i];
  }
  return out;
}

void draw_key(const Ui& ui, std::size_t count, ImVec2 from, float right) {
  Pen pen;
  ImFont* font = ui.fonts.small;
  draw_text(pen.list(), font, ImVec2(from.x + ui.em(12), from.y + ui.em(3)), ui.theme->text,
            sim::grouped(count) + (count == 1 ? " lifeline" : " lifelines"), ui.em(kGutter - 12));
  float x = from.x + ui.em(kGutter);
  const auto entry = [&](ImU32 colour, const std::string& words) {
    if (x + ui.em(50) > right) return;
    pen.fill_rect(ImVec2(x, from.y + ui.em(5)), ImVec2(x + ui.em(10), from.y + ui.em(15)), colour, ui.em(2));
    draw_text(pen.list(), font, ImVec2(x + ui.em(14), from.y + ui.em(3)), ui.theme->dim, words, right - x - ui.em(14));
    x += text_width(font, words) + ui.em(26);
  };
  const Sketches& sketches = ui.branch()->sketches();
  for (const auto& [health, names] : sketches.phase_names) {
    if (health != Sketch::Health::good) entry(health_colour(*ui.theme, health), first_few(names));
  }
  const auto healthy = sketches.phase_names.find(Sketch::Health::good);
  if (healthy == sketches.phase_names.end()) return;
  // Many names describe single items, as the keys of a shard do.
  const std::string unversioned = healthy->second.size() > 3 ? "healthy" : first_few(healthy->second);
  for (const std::string& version : sketches.versions) entry(version_colour(ui, version), version.empty() ? unversioned : version);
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

struct LifelineRow {
  float top = 0;
  float height = 0;
  bool shared = false;  ///< with earlier and later lifelines, so it has no name
};

void draw_lifeline(Ui& ui, const Strip& strip, const Lifeline& lifeline, const LifelineRow& row) {
  const auto [top, height, shared] = row;
  Pen pen;
  ImFont* font = ui.fonts.small;
  const bool lettered = height >= size_of(font) - ui.em(1);
  const float text_y = top + (height - size_of(font)) / 2 - ui.em(0.5F);
  const float room = ui.em(kGutter - 14);
  if (lettered && !shared)
    draw_text(pen.list(), font, ImVec2(strip.origin().x - room - ui.em(2), text_y), ui.theme->dim,
              tail_of(font, lifeline.name, room), room);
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
    pen.fill_rect(ImVec2(left, top), ImVec2(drawn_until, bottom), phase_colour(ui, phase));
    if (lettered && right - left > ui.em(34))
      draw_text(pen.list(), font, ImVec2(left + ui.em(4), text_y), ui.theme->text, words_of(phase), right - left - ui.em(6));
    if (!strip.hovered() || pointer.y < top || pointer.y >= top + height || pointer.x < left || pointer.x >= drawn_until) continue;
    ImGui::BeginTooltip();
    text(ui.theme->text, lifeline.name + ": " + words_of(phase));
    text(ui.theme->dim, "from " + clock_text(phase.begin) + " to " + clock_text(next != nullptr ? next->begin : lifeline.end));
    ImGui::EndTooltip();
    if (strip.clicked()) select(ui, ui.active, phase.event, false);
  }
}

/// A row for each, if their names fit. Otherwise they share rows, and take only what the lanes can spare.
float lifelines_height(const Ui& ui, float room) {
  constexpr float kMinHeight = 72;
  const std::vector<Lifeline>& all = ui.branch()->sketches().lifelines;
  const auto count = static_cast<float>(all.size());
  const float limit = room * kShare / static_cast<float>(ui.session->size()) - ui.em(kLifelinesTitle);
  if (ui.em(kLettered) * count <= limit) return std::min(ui.em(kLifeline) * count, limit);
  const auto rows = static_cast<float>(std::ranges::max_element(all, {}, &Lifeline::row)->row + 1);
  const float spare = room - height_of_lanes(ui, ui.views[ui.active].lanes, kThinLane) - ui.em(kLifelinesTitle + 4);
  return std::min({ui.em(kLifeline) * rows, std::max(spare, ui.em(kMinHeight)), limit});
}

}  // namespace

float draw_lifelines(Ui& ui, ImVec2 from, ImVec2 to) {
  if (ui.branch() == nullptr || !ui.lifelines || !ui.filter.followed.empty() || ui.branch()->sketches().lifelines.empty())
    return to.y;
  const std::vector<Lifeline>& all = ui.branch()->sketches().lifelines;
  // The height does not depend on the range, so that the lanes stay in place while the user zooms.
  const float height = lifelines_height(ui, to.y - from.y);
  if (height <= 0) return to.y;
  const float top = to.y - height - ui.em(4);
  const Strip strip(ui, "lifelines", ImVec2(from.x, top), to);
  std::vector<const Lifeline*> visible;
  for (const Lifeline& lifeline : all) {
    const double born = strip.axis().position(*ui.timeline(), lifeline.phases.front().begin, lifeline.phases.front().event);
    const double died = strip.axis().position(*ui.timeline(), lifeline.end, lifeline.end_event);
    if (born <= ui.range.end && died >= ui.range.begin) visible.push_back(&lifeline);
  }
  const bool shared = ui.em(kLettered) * static_cast<float>(visible.size()) > height;
  const auto row_of = [&](std::size_t i) { return shared ? visible[i]->row : i; };
  std::size_t rows = 1;
  for (std::size_t i = 0; i < visible.size(); ++i) rows = std::max(rows, row_of(i) + 1);
  const float row = std::min(ui.em(kLifeline), height / static_cast<float>(rows));
  for (std::size_t i = 0; i < visible.size(); ++i)
    draw_lifeline(ui, strip, *visible[i], {.top = top + row * static_cast<float>(row_of(i)), .height = row, .shared = shared});
  strip.draw_cursor();
  draw_key(ui, visible.size(), ImVec2(from.x, top - ui.em(kLifelinesTitle)), to.x);
  return top - ui.em(kLifelinesTitle);
}

}  // namespace viz
