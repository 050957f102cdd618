// The legend: the colours of message types and roles, and the signs for the fate of a message.
#include <algorithm>
#include <set>
#include <string>

#include "sim/trace/palette.hpp"
#include "viz/panels/captions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/pen.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

/// Entries from left to right, as long as there is room.
class Row {
 public:
  Row(Ui& ui, ImVec2 from, ImVec2 to) : ui_(ui), x_(from.x), y_(from.y), end_(to.x), height_(to.y - from.y) {}

  bool fits(std::string_view words, float mark) const { return x_ + mark + text_width(ui_.fonts.small, words) + ui_.em(8) < end_; }
  void gap(float width) { x_ += width; }
  float left() const { return end_ - x_; }

  /// A sign of this width, then the text. Returns whether it was clicked.
  template <class Draw>
  bool entry(const std::string& name, std::string_view words, float mark, bool pale, const Draw& draw) {
    const float width = mark + ui_.em(5) + text_width(ui_.fonts.small, words);
    ImGui::SetCursorScreenPos(ImVec2(x_, y_));
    const bool pressed = ImGui::InvisibleButton(name.c_str(), ImVec2(width, height_));
    ui_.mark(name);
    Pen pen;
    draw(pen, ImVec2(x_, y_ + height_ / 2));
    const bool over = ImGui::IsItemHovered();
    draw_text(pen.list(), ui_.fonts.small, ImVec2(x_ + mark + ui_.em(5), y_ + (height_ - size_of(ui_.fonts.small)) / 2),
              over   ? ui_.theme->text
              : pale ? ui_.theme->faint
                     : ui_.theme->dim,
              words, width);
    x_ += width + ui_.em(14);
    return pressed;
  }

 private:
  Ui& ui_;
  float x_, y_, end_, height_;
};

void toggle_type(Ui& ui, const std::string& name) {
  const sim::Timeline* timeline = ui.timeline();
  if (timeline == nullptr) return;
  const auto found = std::find(timeline->texts.begin(), timeline->texts.end(), name);
  if (found == timeline->texts.end()) return;
  const auto type = static_cast<std::uint16_t>(found - timeline->texts.begin());
  auto& types = ui.filter.types;
  const auto there = std::find(types.begin(), types.end(), type);
  if (there != types.end()) {
    types.erase(there);
  } else {
    types.push_back(type);
  }
  ui.found.fresh = false;
}

bool shown(const Ui& ui, const std::string& name) {
  if (ui.filter.types.empty() || ui.timeline() == nullptr) return true;
  return std::any_of(ui.filter.types.begin(), ui.filter.types.end(),
                     [&](std::uint16_t type) { return ui.timeline()->text(type) == name; });
}

/// What the legend explains. Beside the panels that is the whole run, so that its types stay while one pans. A picture, and a
/// run that hides what lies ahead, have only what they show.
struct Signs {
  std::vector<std::string> types{};
  bool lost = true;
  bool again = true;
  bool late = true;
  bool timer = true;
  bool sync = true;
  std::vector<std::string> roles{};
  std::vector<std::string> faults{};
};

void add_once(std::vector<std::string>& names, const std::string& name) {
  if (std::ranges::count(names, name) == 0) names.push_back(name);
}

Signs signs_of_run(const Ui& ui) {
  const Scene& scene = ui.views[ui.active].scene;
  // The rare signs leave their room to roles and faults.
  Signs out{.again = std::ranges::any_of(scene.arrows, &ArrowLine::again),
            .late = std::ranges::any_of(scene.arrows, &ArrowLine::late) || std::ranges::any_of(scene.bundles, &BundleLine::late),
            .roles = ui.colours.roles()};
  for (const std::string& type : ui.colours.types()) {
    if (ui.colours.has_arrows(type)) out.types.push_back(type);
  }
  for (const sim::Timeline::Fault& fault : ui.timeline()->faults) add_once(out.faults, fault.kind);
  return out;
}

Signs signs_in_sight(const Ui& ui) {
  const Scene& scene = ui.views[ui.active].scene;
  const sim::Timeline& timeline = *ui.timeline();
  const auto any = [](const auto& all, const auto& is) { return std::any_of(all.begin(), all.end(), is); };
  Signs out = signs_of_run(ui);
  std::erase_if(out.types, [&](const std::string& type) {
    const auto has_type = [&](const auto& line) { return line.y0 != line.y1 && timeline.text(line.type) == type; };
    return !any(scene.arrows, has_type) && !any(scene.bundles, has_type);
  });
  std::erase_if(out.roles, [&](const std::string& role) {
    return !any(scene.ribbons, [&](const Ribbon& ribbon) { return role_name(timeline.text(ribbon.role)) == role; });
  });
  std::erase_if(out.faults, [&](const std::string& kind) {
    return !any(scene.shades, [&](const Shade& shade) { return timeline.faults[shade.fault].kind == kind; });
  });
  out.lost = any(scene.arrows, [](const ArrowLine& line) { return line.fate != sim::MessageFate::delivered; }) ||
             any(scene.bundles, [](const BundleLine& line) { return line.lost; }) ||
             any(scene.rates, [](const RateColumn& column) { return column.lost > 0; });
  out.timer = any(scene.dots, [](const Dot& dot) { return dot.kind == sim::RecordKind::timer; });
  out.sync = any(scene.dots, [](const Dot& dot) { return dot.kind == sim::RecordKind::sync; });
  return out;
}

void draw_types(Ui& ui, Row& row, const std::vector<std::string>& types) {
  const float mark = ui.em(24);
  std::size_t left_out = 0;
  for (const std::string& name : types) {
    if (left_out > 0 || !row.fits(name, mark + ui.em(40))) {
      ++left_out;
      continue;
    }
    const bool on = shown(ui, name);
    const ImU32 colour = faded(ui.colours.type(*ui.theme, name), on ? 1.0F : 0.35F);
    const bool pressed = row.entry("legend/" + name, name, mark, !on, [&](Pen& pen, ImVec2 at) {
      draw_arrow(
          pen.list(), at, ImVec2(at.x + mark, at.y),
          {.colour = colour, .bad = ui.theme->bad, .width = ui.em(1.2F), .scale = ui.fonts.scale, .shape = ui.colours.head(name)});
    });
    tip("Show only this type; click again to show all");
    if (pressed) toggle_type(ui, name);
  }
  if (left_out == 0) return;
  row.entry("legend/more", "+" + std::to_string(left_out), 0, true, [](Pen&, ImVec2) {});
  if (!ImGui::IsItemHovered()) return;
  ImGui::BeginTooltip();
  for (std::size_t i = types.size() - left_out; i < types.size(); ++i) text(ui.colours.type(*ui.theme, types[i]), types[i]);
  ImGui::EndTooltip();
}

void draw_fates(Ui& ui, Row& row, const Signs& signs) {
  struct Fate {
    const char* name;
    bool is_wanted = false;
    sim::MessageFate fate = sim::MessageFate::delivered;
    bool again = false;
    bool late = false;
  };
  const Fate fates[] = {{.name = "lost", .is_wanted = signs.lost, .fate = sim::MessageFate::loss},
                        {.name = "duplicate", .is_wanted = signs.again, .again = true},
                        {.name = "late", .is_wanted = signs.late, .late = true}};
  const float mark = ui.em(30);
  for (const Fate& fate : fates) {
    if (!fate.is_wanted || !row.fits(fate.name, mark)) continue;
    row.entry(std::string("legend/") + fate.name, fate.name, mark, false, [&](Pen& pen, ImVec2 at) {
      draw_arrow(pen.list(), at, ImVec2(at.x + mark - ui.em(4), at.y),
                 {.colour = ui.theme->dim,
                  .bad = ui.theme->bad,
                  .width = ui.em(1.5F),
                  .scale = ui.fonts.scale,
                  .fate = fate.fate,
                  .again = fate.again,
                  .late = fate.late,
                  .head = fate.fate == sim::MessageFate::delivered});
    });
  }
}

void draw_kinds(Ui& ui, Row& row, const Signs& signs) {
  const float r = ui.em(3.5F);
  if (signs.timer && row.fits("timer", 2 * r)) {
    row.entry("legend/timer", "timer", 2 * r, false, [&](Pen& pen, ImVec2 at) {
      pen.fill_quad(ImVec2(at.x + r, at.y - r), ImVec2(at.x + 2 * r, at.y), ImVec2(at.x + r, at.y + r), ImVec2(at.x, at.y),
                    ui.theme->dim);
    });
  }
  if (signs.sync && row.fits("disk sync", 2 * r)) {
    row.entry("legend/sync", "disk sync", 2 * r, false, [&](Pen& pen, ImVec2 at) {
      pen.fill_rect(ImVec2(at.x, at.y - r + 0.5F), ImVec2(at.x + 2 * r - 1, at.y + r - 0.5F), ui.theme->good);
    });
  }
}

/// Draws roles and faults, which fill an area.
void draw_blocks(Ui& ui, Row& row, const Signs& signs) {
  const float mark = ui.em(18);
  const float half = ui.em(5);
  const auto block = [&](const std::string& name, ImU32 colour, std::size_t pattern = sim::kUsualRole) {
    if (!row.fits(name, mark)) return;
    row.entry("legend/area/" + name, name, mark, false, [&](Pen& pen, ImVec2 at) {
      const ImVec2 from(at.x, at.y - half);
      const ImVec2 to(at.x + mark, at.y + half);
      pen.fill_rect(from, to, colour);
      draw_role_pattern(pen, from, to, pattern, ui.theme->plot, ui.fonts.scale);
    });
  };
  if (const Subject* subject = ui.filter.subject) {
    std::set<std::string_view> named;
    for (const Subject::Phase& phase : subject->phases) {
      if (named.insert(phase.name).second) block(phase.name, health_colour(*ui.theme, phase.health));
    }
  } else {
    for (const std::string& role : signs.roles) block(role, ui.colours.role(*ui.theme, role), sim::colour_of_role(role));
  }
  row.gap(ui.em(6));
  for (const std::string& kind : signs.faults) block(kind, faded(fault_colour(*ui.theme, kind), 0.6F));
}

}  // namespace

void draw_legend(Ui& ui, ImVec2 from, ImVec2 to) {
  if (ui.timeline() == nullptr) return;
  const float middle = (from.y + to.y) / 2;
  Row types(ui, ImVec2(from.x + ui.em(12), from.y + ui.em(2)), ImVec2(to.x, middle));
  const Signs signs = horizon_of(ui) || ui.diagram_only ? signs_in_sight(ui) : signs_of_run(ui);
  draw_types(ui, types, signs.types);
  const char* log = "boxes: a log, by term";
  if (!ui.views[ui.active].scene.logs.empty() && types.fits(log, 0)) types.entry("legend/log", log, 0, false, [](Pen&, ImVec2) {});
  Row rest(ui, ImVec2(from.x + ui.em(12), middle), ImVec2(to.x, to.y - ui.em(2)));
  draw_fates(ui, rest, signs);
  draw_kinds(ui, rest, signs);
  draw_blocks(ui, rest, signs);
}

}  // namespace viz
