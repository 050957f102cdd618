// The names of the lanes, left of a plot. They fold and hide lanes.
#include <algorithm>
#include <string>

#include "viz/model/pools.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/captions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/pen.hpp"
#include "viz/panels/strip.hpp"
#include "viz/panels/timeline.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

/// The time for which lanes show the roles of their nodes: the focus, or the end of the visible range.
sim::Time moment(const Ui& ui, const sim::Timeline& timeline) {
  if (ui.focus.event() != 0) return cursor_time(ui);
  return std::min(Axis{ui.scale, ui.range, 1}.time_at(timeline, ui.range.end), horizon_of(ui).value_or(sim::Time::max()));
}

/// The last of some periods that begins at or before an instant; nullptr: there is none.
template <class Period>
const Period* period_at(const std::vector<Period>& all, sim::Time at) {
  const auto after = std::upper_bound(all.begin(), all.end(), at, [](sim::Time t, const Period& one) { return t < one.begin; });
  return after == all.begin() ? nullptr : &*(after - 1);
}

/// What a lane's nodes do at an instant, and its colour.
struct Part {
  std::string words;
  ImU32 colour = 0;
};
Part part_of(const Ui& ui, const sim::Timeline& timeline, const Lane& lane, sim::Time at) {
  if (lane.client) return {};
  if (lane.pool != Pool::none) {
    const Lead* lead = period_at(lane.led, at);
    return lead == nullptr || lead->count == 0 ? Part{"0 running", ui.theme->down} : Part{lead->words, ui.theme->roles[0]};
  }
  if (lane.system) {
    const auto hosts =
        std::count_if(lane.all.begin(), lane.all.end(), [&](std::uint32_t n) { return timeline.nodes[n].host == kNone; });
    return {std::to_string(hosts) + (hosts == 1 ? " node" : " nodes"), ui.theme->usual_role};
  }
  if (at < timeline.nodes[lane.node].begin) return {"not started", ui.theme->usual_role};
  if (lane.shows_leads()) {
    const Lead* lead = period_at(lane.led, at);
    if (lead == nullptr || lead->count == 0) return {"leads nothing", ui.theme->usual_role};
    return {"leads " + lead->words, ui.theme->roles[0]};
  }
  std::string words;
  if (lane.generations.empty()) {
    const std::uint32_t index = timeline.role_at(lane.node, at);
    if (index != kNone) words = timeline.role_text(timeline.roles[index]);
  } else if (const sim::Timeline::Role* role = period_at(lane.roles, at)) {
    words = timeline.role_text(*role);
  }
  return {words, words == "down" ? ui.theme->down : ui.colours.role(*ui.theme, words.substr(0, words.find(',')))};
}

Part phase_part(const Ui& ui, const Subject::Phase* phase) {
  return phase == nullptr ? Part{} : Part{phase->name, health_colour(*ui.theme, phase->health)};
}

/// The node of a lane that exists at an instant; of several the newest.
std::uint32_t node_at(const sim::Timeline& timeline, const Lane& lane, sim::Time at) {
  std::uint32_t out = lane.node;
  for (const std::uint32_t node : lane.generations) {
    if (timeline.nodes[node].begin <= at) out = node;
  }
  return out;
}

/// What a click on the names changes when all of them are drawn.
struct Wanted {
  std::optional<std::string> log;     ///< to follow; empty: none
  std::optional<std::uint32_t> host;  ///< to fold or unfold
  std::optional<std::string> system;  ///< the same
};

/// The menu for the right button at a lane's name.
void choose_lanes(Ui& ui, std::size_t branch, const Lane& lane, const std::string& id, Wanted& wanted) {
  if (!ImGui::BeginPopupContextItem((id + "/menu").c_str())) return;
  const auto hide = [&](auto which) {
    for (LaneGroup& group : ui.views[branch].lanes.groups) {
      for (Lane& one : group.lanes) one.hidden = which(one);
    }
  };
  const std::uint32_t node = lane.node;
  if (!lane.log.empty() && ui.log.empty()) {
    if (ImGui::MenuItem(("Show only " + lane.name).c_str())) wanted.log = lane.log;
    ui.mark(id + "/follow");
  }
  if (!ui.log.empty()) {
    if (ImGui::MenuItem("Show all hosts and logs")) wanted.log = "";
    ui.mark(id + "/back");
  }
  const View& view = ui.views[branch];
  if (ui.log.empty() && !lane.system && view.actor.empty() && view.lanes.pool == Pool::none) {
    const std::string& system = ui.session->branch(branch).timeline().nodes[lane.host == kNone ? node : lane.host].system;
    if (ImGui::MenuItem(("One lane for " + system).c_str())) wanted.system = system;
    ui.mark(id + "/system");
  }
  for (const LaneGroup& group : view.lanes.groups) {
    if (!view.lanes.opened.contains(group.title) || &lane < group.lanes.data() || &lane > &group.lanes.back()) continue;
    if (ImGui::MenuItem(("One lane for " + group.title).c_str())) wanted.system = group.title;
    ui.mark(id + "/system");
  }
  if (ImGui::MenuItem("Hide this lane")) hide([&](const Lane& one) { return one.hidden || one.node == node; });
  ui.mark(id + "/hide");
  if (ImGui::MenuItem("Hide all others")) hide([&](const Lane& one) { return one.node != node; });
  ui.mark(id + "/alone");
  if (ImGui::MenuItem("Show all lanes")) hide([](const Lane&) { return false; });
  ui.mark(id + "/all");
  ImGui::EndPopup();
}

/// A triangle at the left edge folds the lanes of a host, or unfolds them. Returns whether it was clicked.
bool draw_fold(const Ui& ui, const std::string& id, ImVec2 from, ImVec2 to, const Lane& lane) {
  ImGui::SetCursorScreenPos(from);
  const bool pressed = ImGui::InvisibleButton((id + "/fold").c_str(), ImVec2(ui.em(14), to.y - from.y));
  ui.mark(id + "/fold");
  tip(lane.system   ? "Show a lane for each node of this system (Z: of all systems)"
      : lane.folded ? "Show a lane for each process of this host (Z: of all hosts)"
                    : "One lane for this host (Z: for each host)");
  return pressed;
}

void draw_triangle(const Ui& ui, Pen& pen, ImVec2 centre, bool folded) {
  const float r = ui.em(3.5F);
  if (folded) {
    pen.fill_triangle(ImVec2(centre.x - r * 0.7F, centre.y - r), ImVec2(centre.x + r, centre.y),
                      ImVec2(centre.x - r * 0.7F, centre.y + r), ui.theme->dim);
  } else {
    pen.fill_triangle(ImVec2(centre.x - r, centre.y - r * 0.7F), ImVec2(centre.x + r, centre.y - r * 0.7F),
                      ImVec2(centre.x, centre.y + r), ui.theme->dim);
  }
}

/// As much of a lane's name as has room.
std::string fitted(ImFont* font, const Lane& lane, const std::string& name, float room) {
  if (text_width(font, name) <= room) return name;
  const auto [head, tail] = short_name(lane, name);
  std::string whole = std::string(head).append(tail);
  if (tail.empty() || text_width(font, whole) <= room) return whole;
  const std::string end = std::string("...").append(tail);
  return std::string(fitting_part(font, head, room - text_width(font, end))).append(end);
}

/// The name of a lane, and the role of its node.
void draw_name(const Ui& ui, const Lane& lane, const std::string& name, const Part& part, ImVec2 from, ImVec2 to, float height) {
  Pen pen;
  const bool two = !part.words.empty() && height >= ui.em(36);
  const float line = size_of(ui.fonts.text);
  const float top = (from.y + to.y) / 2 - (two ? line - ui.em(1) : line / 2);
  const bool inner = lane.host != kNone && ui.log.empty();
  const float left = ui.em(inner ? 24 : 12);
  const float room = ui.em(kGutter - 8) - left;
  if (inner) pen.line(ImVec2(from.x + ui.em(15), from.y), ImVec2(from.x + ui.em(15), to.y), ui.theme->border, ui.em(1));
  draw_text(pen.list(), ui.fonts.text, ImVec2(from.x + left, top), inner ? ui.theme->dim : ui.theme->text,
            fitted(ui.fonts.text, lane, name, room), room);
  if (!two) return;
  const float below = top + line + ui.em(1);
  pen.fill_rect(ImVec2(from.x + left, below + ui.em(4)), ImVec2(from.x + left + ui.em(7), below + ui.em(11)), part.colour,
                ui.em(2));
  draw_text(pen.list(), ui.fonts.small, ImVec2(from.x + left + ui.em(12), below), ui.theme->dim, part.words, room - ui.em(12));
}

}  // namespace

void draw_names(Ui& ui, const Block& block) {
  View& view = ui.views[block.branch];
  const sim::Timeline& timeline = ui.session->branch(block.branch).timeline();
  Pen pen;
  if (view.metrics.risk > 0)
    draw_text(pen.list(), ui.fonts.small, ImVec2(block.from.x + ui.em(12), block.from.y + ui.em(8)), ui.theme->dim,
              "risk of the failure", ui.em(kGutter - 16));
  pen.push_clip(ImVec2(block.from.x, block.from.y + view.metrics.axis), ImVec2(block.from.x + ui.em(kGutter), block.to.y));
  const sim::Time at = moment(ui, timeline);
  Wanted wanted;
  bool odd = false;
  for (const LaneRow& row : view.scene.lanes) {
    const Lane* found = view.lanes.find(row.node);
    if (found == nullptr) continue;
    const Lane& lane = *found;
    const ImVec2 from(block.from.x, block.from.y + row.y);
    const ImVec2 to(from.x + ui.em(kGutter), from.y + view.metrics.lane);
    const std::string id = "lane/" + std::to_string(block.branch) + "/" + timeline.nodes[row.node].name;
    const bool host = !lane.all.empty();
    const bool turned = host && draw_fold(ui, id, from, to, lane);
    ImGui::SetCursorScreenPos(from);
    const bool pressed = ImGui::InvisibleButton(id.c_str(), ImVec2(to.x - from.x, to.y - from.y));
    ui.mark(id);
    const std::uint32_t node = node_at(timeline, lane, at);
    const bool chosen = ui.node == node && block.branch == ui.active;
    if (odd) pen.fill_rect(from, to, mixed(ui.theme->background, ui.theme->panel, 0.6F));
    odd = !odd;
    if (chosen || ImGui::IsItemHovered()) pen.fill_rect(from, to, chosen ? faded(ui.theme->accent, 0.25F) : ui.theme->raised);
    const std::string& name = lane.name.empty() ? timeline.nodes[row.node].name : lane.name;
    tip((name + (lane.system ? ": show a lane for each node" : ": show its state; the right button hides lanes")).c_str());
    choose_lanes(ui, block.branch, lane, id, wanted);
    if (lane.system && (pressed || turned)) {
      wanted.system = lane.name;
    } else if (turned) {
      wanted.host = row.node;
    } else if (pressed) {
      ui.active = block.branch;
      ui.node = node;
      ui.tab = Tab::state;
    }
    if (host) draw_triangle(ui, pen, ImVec2(from.x + ui.em(6.5F), (from.y + to.y) / 2), lane.folded);
    if (host && !lane.folded) pen.line(from, ImVec2(to.x, from.y), ui.theme->border);
    const Subject* subject = view.index->filter().subject;
    const Part part =
        subject != nullptr ? phase_part(ui, subject->phase_at(node, timeline.last_until(at))) : part_of(ui, timeline, lane, at);
    draw_name(ui, lane, name, part, from, to, view.metrics.lane);
  }
  for (const GroupRow& row : view.scene.groups) {
    const ImVec2 from(block.from.x, block.from.y + row.y);
    const ImVec2 to(from.x + ui.em(kGutter), from.y + view.metrics.group);
    pen.fill_rect(from, to, ui.theme->background);
    pen.line(from, ImVec2(to.x, from.y), ui.theme->border);
    draw_text(pen.list(), ui.fonts.small, ImVec2(from.x + ui.em(12), from.y + ui.em(3)), ui.theme->dim, row.title,
              ui.em(kGutter - 16));
  }
  pen.pop_clip();
  if (wanted.host) view.lanes.fold(*wanted.host, !view.lanes.find(*wanted.host)->folded);
  if (wanted.system) {
    const Pool pool = view.lanes.pool;
    std::set<std::string> names = pool == Pool::none ? view.lanes.folded_systems : view.lanes.opened;
    if (names.erase(*wanted.system) == 0) names.insert(*wanted.system);
    view.lanes = pool == Pool::none ? Lanes::of(timeline, names) : pooled(timeline, pool, names);
  }
  if (wanted.log) follow_log(ui, *wanted.log);
}

}  // namespace viz
