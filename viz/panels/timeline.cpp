// The timeline: lanes with their names, the plot, and the actions of the pointer.
#include <algorithm>
#include <string>

#include "sim/shrink/price.hpp"
#include "viz/model/framing.hpp"
#include "viz/model/pools.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/strip.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kLeast = 30;     // height of a lane
constexpr float kHeader = 26;    // height of a branch's header, if there are several branches
constexpr float kDragFrom = 4;   // minimum pixels for a drag; less is a click
constexpr float kArrows = 1.6F;  // maximum messages per pixel for single arrows
constexpr float kBundled = 8;    // the same for bundles
constexpr double kNotch = 0.25;  // zoom for one notch of the wheel

struct Block {
  ImVec2 from, to;
  std::size_t branch = 0;
};

Metrics metrics_for(const Ui& ui, const Lanes& lanes, float height, const sim::Timeline& timeline) {
  Metrics out;
  out.risk = timeline.risk.empty() ? 0 : ui.em(28);
  out.axis = out.risk + ui.em(24);
  out.group = ui.em(20);
  const auto groups = static_cast<float>(lanes.groups.size());
  const auto rows = static_cast<float>(std::max<std::size_t>(lanes.visible(), 1));
  // The way of one rumour is clear only with all its nodes in sight. A short run needs room for its labels.
  const float lowest = ui.filter.followed.empty() ? kLeast : 16;
  const float highest = is_short(timeline) ? 200 : 100;
  out.lane = std::clamp((height - out.axis - groups * out.group) / rows, ui.em(lowest), ui.em(highest));
  // The ribbon of a folded host says what it leads, so it always has room for letters.
  out.ribbon = out.lane >= ui.em(36) || lanes.folded() || lanes.pool != Pool::none ? ui.em(16) : ui.em(5);
  return out;
}

/// The time for which lanes show the roles of their nodes: the focus, or the end of the visible range.
sim::Time moment(const Ui& ui, const sim::Timeline& timeline) {
  if (ui.focus.event() != 0) return cursor_time(ui);
  return Axis{ui.scale, ui.range, 1}.time_at(timeline, ui.range.end);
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

void draw_triangle(const Ui& ui, ImDrawList& list, ImVec2 centre, bool folded) {
  const float r = ui.em(3.5F);
  if (folded) {
    list.AddTriangleFilled(ImVec2(centre.x - r * 0.7F, centre.y - r), ImVec2(centre.x + r, centre.y),
                           ImVec2(centre.x - r * 0.7F, centre.y + r), ui.theme->dim);
  } else {
    list.AddTriangleFilled(ImVec2(centre.x - r, centre.y - r * 0.7F), ImVec2(centre.x + r, centre.y - r * 0.7F),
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
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const bool two = !part.words.empty() && height >= ui.em(36);
  const float line = size_of(ui.fonts.text);
  const float top = (from.y + to.y) / 2 - (two ? line - ui.em(1) : line / 2);
  const bool inner = lane.host != kNone && ui.log.empty();
  const float left = ui.em(inner ? 24 : 12);
  const float room = ui.em(kGutter - 8) - left;
  if (inner) list.AddLine(ImVec2(from.x + ui.em(15), from.y), ImVec2(from.x + ui.em(15), to.y), ui.theme->border, ui.em(1));
  draw_text(list, ui.fonts.text, ImVec2(from.x + left, top), inner ? ui.theme->dim : ui.theme->text,
            fitted(ui.fonts.text, lane, name, room), room);
  if (!two) return;
  const float below = top + line + ui.em(1);
  list.AddRectFilled(ImVec2(from.x + left, below + ui.em(4)), ImVec2(from.x + left + ui.em(7), below + ui.em(11)), part.colour,
                     ui.em(2));
  draw_text(list, ui.fonts.small, ImVec2(from.x + left + ui.em(12), below), ui.theme->dim, part.words, room - ui.em(12));
}

void draw_names(Ui& ui, const Block& block) {
  View& view = ui.views[block.branch];
  const sim::Timeline& timeline = ui.session->branch(block.branch).timeline();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (view.metrics.risk > 0)
    draw_text(list, ui.fonts.small, ImVec2(block.from.x + ui.em(12), block.from.y + ui.em(8)), ui.theme->dim, "risk of the failure",
              ui.em(kGutter - 16));
  list.PushClipRect(ImVec2(block.from.x, block.from.y + view.metrics.axis), ImVec2(block.from.x + ui.em(kGutter), block.to.y),
                    true);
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
    if (odd) list.AddRectFilled(from, to, mixed(ui.theme->background, ui.theme->panel, 0.6F));
    odd = !odd;
    if (chosen || ImGui::IsItemHovered()) list.AddRectFilled(from, to, chosen ? faded(ui.theme->accent, 0.25F) : ui.theme->raised);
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
    if (host) draw_triangle(ui, list, ImVec2(from.x + ui.em(6.5F), (from.y + to.y) / 2), lane.folded);
    if (host && !lane.folded) list.AddLine(from, ImVec2(to.x, from.y), ui.theme->border);
    const Subject* subject = view.index->filter().subject;
    const Part part =
        subject != nullptr ? phase_part(ui, subject->phase_at(node, timeline.last_until(at))) : part_of(ui, timeline, lane, at);
    draw_name(ui, lane, name, part, from, to, view.metrics.lane);
  }
  for (const GroupRow& row : view.scene.groups) {
    const ImVec2 from(block.from.x, block.from.y + row.y);
    const ImVec2 to(from.x + ui.em(kGutter), from.y + view.metrics.group);
    list.AddRectFilled(from, to, ui.theme->background);
    list.AddLine(from, ImVec2(to.x, from.y), ui.theme->border);
    draw_text(list, ui.fonts.small, ImVec2(from.x + ui.em(12), from.y + ui.em(3)), ui.theme->dim, row.title, ui.em(kGutter - 16));
  }
  list.PopClipRect();
  if (wanted.host) view.lanes.fold(*wanted.host, !view.lanes.find(*wanted.host)->folded);
  if (wanted.system) {
    const Pool pool = view.lanes.pool;
    std::set<std::string> names = pool == Pool::none ? view.lanes.folded_systems : view.lanes.opened;
    if (names.erase(*wanted.system) == 0) names.insert(*wanted.system);
    view.lanes = pool == Pool::none ? Lanes::of(timeline, names) : pooled(timeline, pool, names);
  }
  if (wanted.log) follow_log(ui, *wanted.log);
}

void turn_wheel(Ui& ui, View& view, float x) {
  const ImGuiIO& io = ImGui::GetIO();
  if (io.MouseWheelH != 0) pan(ui, -0.1 * static_cast<double>(io.MouseWheelH));
  if (io.MouseWheel == 0) return;
  if (io.KeyCtrl) {
    view.scroll -= io.MouseWheel * view.metrics.lane;
  } else if (io.KeyShift) {
    pan(ui, -0.1 * static_cast<double>(io.MouseWheel));
  } else {
    const double by = 1 + kNotch * static_cast<double>(io.MouseWheel < 0 ? -io.MouseWheel : io.MouseWheel);
    zoom(ui, io.MouseWheel > 0 ? by : 1 / by, Axis{ui.scale, ui.range, view.size.x}.position_at(x));
  }
}

void clicked(Ui& ui, std::size_t branch, const Hit& hit, float x) {
  const View& view = ui.views[branch];
  const sim::Timeline& timeline = ui.session->branch(branch).timeline();
  ui.trail.clear();
  switch (hit.kind) {
    case Hit::Kind::event: return select(ui, branch, hit.index, false);
    case Hit::Kind::message: return select_message(ui, branch, hit.index);
    case Hit::Kind::operation: return select(ui, branch, timeline.operations[hit.index].begin_event, false);
    case Hit::Kind::fault: return select(ui, branch, timeline.faults[hit.index].begin_event, false);
    case Hit::Kind::flag: return select(ui, branch, view.scene.flags[hit.index].event, false);
    case Hit::Kind::folded:
    case Hit::Kind::bundle:
    case Hit::Kind::rate: return zoom(ui, 4, Axis{ui.scale, ui.range, view.size.x}.position_at(x));
    case Hit::Kind::risk:
    case Hit::Kind::nothing: return select(ui, branch, 0);
  }
}

/// The right button selects a range. When it is released, the range is shown.
void pick_stretch(Ui& ui, const Block& block, float x) {
  Grip& grip = ui.grip;
  const View& view = ui.views[block.branch];
  if (ImGui::IsMouseClicked(ImGuiMouseButton_Right) && ImGui::IsItemHovered()) {
    grip.picking = true;
    grip.from = x;
  }
  if (!grip.picking) return;
  const float left = std::min(grip.from, x);
  const float right = std::max(grip.from, x);
  const ImVec2 from(view.origin.x + left, view.origin.y + view.metrics.axis);
  ImGui::GetWindowDrawList()->AddRectFilled(from, ImVec2(view.origin.x + right, view.origin.y + view.size.y),
                                            faded(ui.theme->accent, 0.25F));
  if (ImGui::IsMouseDown(ImGuiMouseButton_Right)) return;
  grip.picking = false;
  if (right - left < kDragFrom) return;
  const Axis axis{ui.scale, ui.range, view.size.x};
  const double middle = axis.position_at((left + right) / 2);
  const Range wanted{axis.position_at(left), axis.position_at(right)};
  const Range all = ui.whole();
  ui.range = zoomed(ui.range, ui.range.length() / std::max(wanted.length(), 16.0), middle, all);
  ui.range = moved(ui.range, middle - (ui.range.begin + ui.range.length() / 2), all);
}

/// Dragging moves the view. A click selects. Shift and the left button move the focus.
void use_pointer(Ui& ui, const Block& block, const Hit& hit) {
  View& view = ui.views[block.branch];
  const ImGuiIO& io = ImGui::GetIO();
  const float x = io.MousePos.x - view.origin.x;
  const bool hovered = ImGui::IsItemHovered();
  Grip& grip = ui.grip;
  if (hovered) turn_wheel(ui, view, x);
  if (ImGui::IsItemActivated()) grip = Grip{.held = true};
  if (ImGui::IsItemActive() && grip.held) {
    if (io.KeyShift) {
      grip.moved = true;
      ui.active = block.branch;
      seek(ui, Axis{ui.scale, ui.range, view.size.x}.position_at(x));
    } else if (grip.moved || ImGui::IsMouseDragging(ImGuiMouseButton_Left, kDragFrom)) {
      grip.moved = true;
      pan(ui, static_cast<double>(-io.MouseDelta.x / view.size.x));
      view.scroll -= io.MouseDelta.y;
      ImGui::SetMouseCursor(ImGuiMouseCursor_ResizeAll);
    }
  }
  if (ImGui::IsItemDeactivated() && grip.held) {
    if (!grip.moved && hovered) clicked(ui, block.branch, hit, x);
    grip = Grip{};
  }
  if (hovered && ImGui::IsMouseDoubleClicked(ImGuiMouseButton_Left) && hit.kind == Hit::Kind::nothing) fit(ui);
}

void draw_scrollbar(const Ui& ui, const View& view) {
  const float seen = view.size.y - view.metrics.axis;
  const float all = view.scene.content_height - view.metrics.axis;
  if (all <= seen + 1) return;
  const float x = view.origin.x + view.size.x - ui.em(7);
  const float top = view.origin.y + view.metrics.axis;
  const float length = std::max(seen * seen / all, ui.em(20));
  const float y = top + (seen - length) * view.scroll / (all - seen);
  ImGui::GetWindowDrawList()->AddRectFilled(ImVec2(x, y), ImVec2(x + ui.em(5), y + length), faded(ui.theme->faint, 0.8F), ui.em(3));
}

void draw_bookmark_stars(const Ui& ui, const Block& block) {
  const View& view = ui.views[block.branch];
  const sim::Timeline& timeline = ui.session->branch(block.branch).timeline();
  const Axis axis{ui.scale, ui.range, view.size.x};
  for (const Bookmark& bookmark : ui.bookmarks) {
    if (bookmark.branch != block.branch) continue;
    const float x = axis.x(axis.position(timeline, timeline.event(bookmark.event).at, bookmark.event));
    if (x < 0 || x > view.size.x) continue;
    draw_icon(*ImGui::GetWindowDrawList(), Icon::star, ImVec2(view.origin.x + x, view.origin.y + view.metrics.axis - ui.em(7)),
              ui.em(12), ui.theme->unsure);
  }
}

/// In branches without the focus, draws a line at its time.
void draw_companion(const Ui& ui, const Block& block) {
  if (block.branch == ui.active || ui.focus.event() == 0 || ui.views[block.branch].companion.event() != 0) return;
  const View& view = ui.views[block.branch];
  const sim::Timeline& own = ui.session->branch(block.branch).timeline();
  const sim::Time at = ui.timeline()->event(ui.focus.event()).at;
  const float x = Axis{ui.scale, ui.range, view.size.x}.x(Axis{ui.scale, ui.range, 1}.position(own, at));
  if (x < 0 || x > view.size.x) return;
  ImGui::GetWindowDrawList()->AddLine(ImVec2(view.origin.x + x, view.origin.y),
                                      ImVec2(view.origin.x + x, view.origin.y + view.size.y), faded(ui.theme->self, 0.35F));
}

/// The level of detail that is readable at this width: single arrows if there are few, then bundles of arrows. With even more
/// messages, the activity of the nodes is shown.
Detail legible_detail(const Scene& scene, float width) {
  const float each = static_cast<float>(scene.messages) / std::max(width, 1.0F);
  const Detail legible = each <= kArrows ? Detail::arrows : each <= kBundled ? Detail::bundles : Detail::rates;
  return std::max(legible, scene.detail);
}

/// The number of events that two branches share: up to the first event that one of them, or one of their parents, changes.
std::uint32_t shared(const Session& session, std::size_t a, std::size_t b) {
  std::uint32_t out = kNone;
  for (std::size_t i : {a, b}) {
    for (; session.branch(i).forked_at != 0; i = session.branch(i).parent) out = std::min(out, session.branch(i).forked_at);
  }
  return out;
}

/// If a branch shares the focused event, it shows the effects there.
void follow(Ui& ui, std::size_t branch) {
  View& view = ui.views[branch];
  const sim::Timeline& timeline = ui.session->branch(branch).timeline();
  const std::uint32_t event = ui.focus.event();
  const bool alike = view.actor.empty() && ui.views[ui.active].actor.empty();  // actors count their own events
  const bool there = alike && event <= shared(*ui.session, branch, ui.active) && event <= timeline.events.size();
  const std::uint32_t wanted = there ? event : 0;
  const Focus& focus = ui.focus;
  if (view.companion.event() != wanted || view.companion.hops() != focus.hops() || view.companion.reach() != focus.reach())
    view.companion.set(timeline, wanted, focus.hops(), focus.reach());
}

/// Scrolls until a node's lane is visible.
void reveal_lane(View& view, std::uint32_t node) {
  float y = view.metrics.axis;
  for (const LaneGroup& group : view.lanes.groups) {
    y += view.metrics.group;
    for (const Lane& lane : group.lanes) {
      if (!lane.shown()) continue;
      const auto drawn = lane.drawn();
      if (std::find(drawn.begin(), drawn.end(), node) != drawn.end()) {
        view.scroll = std::min(view.scroll, y - view.metrics.axis);
        view.scroll = std::max(view.scroll, y + view.metrics.lane - view.size.y);
        return;
      }
      y += view.metrics.lane;
    }
  }
}

/// If the lanes have no room, those of further processes begin folded. If that is not enough, so do the systems of a run with many.
void arrange(const Ui& ui, const sim::Timeline& timeline, View& view) {
  constexpr std::size_t kMany = 4;
  if (view.arranged) return;
  view.arranged = true;
  const auto fits = [&] {
    return ui.em(24) + ui.em(20) * static_cast<float>(view.lanes.groups.size()) +
               ui.em(kLeast) * static_cast<float>(view.lanes.visible()) <=
           view.size.y;
  };
  if (!fits() && has_pods(timeline)) return void(view.lanes = pooled(timeline, Pool::workload));
  if (!fits()) view.lanes.fold(true);
  if (const auto systems = systems_of(timeline); !fits() && systems.size() >= kMany) view.lanes = Lanes::of(timeline, systems);
}

/// The messages of a short run are labelled with their fields, unless real programs would have to run again for that.
void make_captions(View& view, const Branch& branch) {
  if (!view.captions.empty() || !is_short(branch.timeline()) || !branch.live() || sim::explore::is_dear(*branch.wish().scenario))
    return;
  view.reader.request(branch);
  view.reader.advance(branch.timeline().events.size() + 1);
  if (view.reader.contents() != nullptr) view.captions = captions_of(branch.timeline(), *view.reader.contents());
}

void draw_plot(Ui& ui, const Block& block) {
  View& view = ui.views[block.branch];
  const Branch& branch = ui.session->branch(block.branch);
  const bool active = block.branch == ui.active;
  view.origin = ImVec2(block.from.x + ui.em(kGutter), block.from.y);
  view.size = ImVec2(std::max(block.to.x - view.origin.x, 1.0F), std::max(block.to.y - block.from.y, 1.0F));
  arrange(ui, branch.timeline(), view);
  view.metrics = metrics_for(ui, view.lanes, view.size.y, branch.timeline());
  const float content = view.metrics.axis + view.metrics.group * static_cast<float>(view.lanes.groups.size()) +
                        view.metrics.lane * static_cast<float>(view.lanes.visible());
  if (ui.reveal) reveal_lane(view, *ui.reveal);
  view.scroll = std::clamp(view.scroll, 0.0F, std::max(content - view.size.y, 0.0F));
  if (!active) follow(ui, block.branch);
  make_captions(view, branch);
  const Filter filter = filter_for(ui, block.branch);
  SceneInput wanted = {.timeline = &branch.timeline(),
                       .lanes = &view.lanes,
                       .axis = {ui.scale, ui.range, view.size.x},
                       .metrics = view.metrics,
                       .focus = active ? &ui.focus : &view.companion,
                       .filter = &filter,
                       .index = &*view.index,
                       .top = view.scroll,
                       .height = view.size.y,
                       .detail = {}};
  view.scene = compose(wanted);
  if (const Detail legible = legible_detail(view.scene, view.size.x / ui.fonts.scale); legible != view.scene.detail) {
    wanted.detail = legible;
    view.scene = compose(wanted);
  }
  ImGui::SetCursorScreenPos(view.origin);
  const std::string id = "plot/" + std::to_string(block.branch);
  ImGui::InvisibleButton(id.c_str(), view.size);
  ui.mark(id);
  Hit under;
  const ImGuiIO& io = ImGui::GetIO();
  if (ImGui::IsItemHovered() && !ui.grip.moved)
    under = hit(view.scene, io.MousePos.x - view.origin.x, io.MousePos.y - view.origin.y);
  draw_scene(*ImGui::GetWindowDrawList(), {.scene = &view.scene,
                                           .timeline = &branch.timeline(),
                                           .theme = ui.theme,
                                           .fonts = &ui.fonts,
                                           .colours = &ui.colours,
                                           .metrics = view.metrics,
                                           .origin = view.origin,
                                           .size = view.size,
                                           .focused = (active ? ui.focus : view.companion).event() != 0 && ui.filter.everything(),
                                           .hover = under,
                                           .notes = &view.notes,
                                           .captions = &view.captions});
  draw_companion(ui, block);
  draw_bookmark_stars(ui, block);
  use_pointer(ui, block, under);
  pick_stretch(ui, block, io.MousePos.x - view.origin.x);
  draw_scrollbar(ui, view);
  if (under.kind != Hit::Kind::nothing) draw_hover(ui, view, branch.timeline(), under);
}

/// The title of a branch, and whether a claim is violated in it.
void draw_header(Ui& ui, const Block& block, bool& closed) {
  const Branch& branch = ui.session->branch(block.branch);
  const float height = ui.em(kHeader);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const bool active = block.branch == ui.active;
  const ImVec2 to(block.to.x, block.from.y + height);
  list.AddRectFilled(block.from, to, active ? mixed(ui.theme->panel, ui.theme->accent, 0.22F) : ui.theme->panel);
  ImGui::SetCursorScreenPos(block.from);
  const std::string id = "branch/" + std::to_string(block.branch);
  if (ImGui::InvisibleButton(id.c_str(), ImVec2(std::max(to.x - block.from.x - ui.em(40), 1.0F), height)) && branch.finished())
    select(ui, block.branch, std::min<std::uint32_t>(ui.focus.event(), static_cast<std::uint32_t>(branch.timeline().events.size())),
           false);
  ui.mark(id);
  const float y = block.from.y + (height - size_of(ui.fonts.text)) / 2;
  const std::string& actor = ui.views[block.branch].actor;
  const std::string title =
      !actor.empty()
          ? "Actor " + actor
          : (block.branch == 0 || branch.compared ? std::string() : "Fork " + std::to_string(block.branch) + ": ") +
                branch.title() +
                (block.branch > 0 && branch.compared && branch.forked_at > 0 ? ", the same up to event " + grouped(branch.forked_at)
                                                                             : std::string());
  draw_text(list, ui.fonts.bold, ImVec2(block.from.x + ui.em(12), y), ui.theme->text, title, to.x - block.from.x - ui.em(260));
  std::string verdict = "running, " + std::to_string(static_cast<int>(branch.progress() * 100)) + "%";
  ImU32 colour = ui.theme->dim;
  if (branch.finished()) {
    const bool violated = std::any_of(branch.timeline().claims.begin(), branch.timeline().claims.end(),
                                      [](const sim::Timeline::Claim& claim) { return claim.status == "violated"; });
    verdict = violated ? "a claim is violated" : "no claim is violated";
    colour = violated ? ui.theme->bad : ui.theme->good;
    if (!violated && branch.timeline().undecided) {
      verdict = "undecided";
      colour = ui.theme->unsure;
    }
  }
  const float width = text_width(ui.fonts.small, verdict);
  draw_text(list, ui.fonts.small, ImVec2(to.x - ui.em(44) - width, y + ui.em(2)), colour, verdict, width + 1);
  if (block.branch == 0) return;
  ImGui::SetCursorScreenPos(ImVec2(to.x - ui.em(34), block.from.y - ui.em(1)));
  closed = icon_button(ui, ("close/" + std::to_string(block.branch)).c_str(), Icon::close, "Close this fork");
}

void draw_progress(const Ui& ui, const Block& block, const Branch& branch) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(block.from, block.to, ui.theme->plot);
  const ImVec2 middle((block.from.x + block.to.x) / 2, (block.from.y + block.to.y) / 2);
  const float half = ui.em(140);
  const ImVec2 from(middle.x - half, middle.y - ui.em(3));
  list.AddRectFilled(from, ImVec2(middle.x + half, middle.y + ui.em(3)), ui.theme->raised, ui.em(3));
  list.AddRectFilled(from, ImVec2(from.x + 2 * half * static_cast<float>(branch.progress()), middle.y + ui.em(3)), ui.theme->accent,
                     ui.em(3));
  const std::string words = "Running: " + std::to_string(static_cast<int>(branch.progress() * 100)) + "%";
  const float width = text_width(ui.fonts.text, words);
  draw_text(list, ui.fonts.text, ImVec2(middle.x - width / 2, from.y - ui.em(28)), ui.theme->dim, words, width + 1);
}

}  // namespace

void draw_timeline(Ui& ui, ImVec2 from, ImVec2 to) {
  if (ui.session == nullptr || ui.views.empty()) return;
  refresh_filter(ui);
  const std::size_t count = std::min(ui.session->size(), ui.views.size());
  // While the user acts by hand, the other branches keep only their headers.
  const bool alone = ui.tab == Tab::hand && count > 1;
  const float each = alone ? ui.em(kHeader) : (to.y - from.y) / static_cast<float>(count);
  const std::size_t active = ui.active;
  const float spare = alone ? to.y - from.y - each * static_cast<float>(count) : 0;
  const auto top_of = [&](std::size_t i) { return from.y + each * static_cast<float>(i) + (i > active ? spare : 0); };
  std::optional<std::size_t> close;
  for (std::size_t i = 0; i < count; ++i) {
    Block block{ImVec2(from.x, top_of(i)), ImVec2(to.x, top_of(i + 1)), i};
    if (count > 1) {
      bool closed = false;
      draw_header(ui, block, closed);
      if (closed) close = i;
      block.from.y += ui.em(kHeader);
    }
    if (alone && i != active) continue;
    if (!ui.session->branch(i).finished()) {
      draw_progress(ui, block, ui.session->branch(i));
      continue;
    }
    draw_plot(ui, block);
    draw_names(ui, block);
  }
  ui.reveal.reset();
  if (close) close_branch(ui, *close);
}

}  // namespace viz
