// The timeline: a block for each branch, with its header and its plot.
#include "viz/panels/timeline.hpp"

#include <algorithm>
#include <string>

#include "sim/shrink/price.hpp"
#include "viz/model/arrow_labels.hpp"
#include "viz/model/framing.hpp"
#include "viz/model/pools.hpp"
#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/captions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/strip.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kAxisHeight = 24;
constexpr float kGroupHeight = 20;
constexpr float kHeader = 26;    // height of a branch's header, if there are several branches
constexpr float kArrows = 1.6F;  // maximum messages per pixel for single arrows
constexpr float kBundled = 8;    // the same for bundles

Metrics metrics_for(const Ui& ui, const Lanes& lanes, float height, const sim::Timeline& timeline) {
  Metrics out;
  out.risk = timeline.risk.empty() ? 0 : ui.em(28);
  out.axis = out.risk + ui.em(kAxisHeight);
  out.group = ui.em(kGroupHeight);
  const auto groups = static_cast<float>(lanes.groups.size());
  const auto rows = static_cast<float>(std::max<std::size_t>(lanes.visible(), 1));
  // The way of one rumour is clear only with all its nodes in sight. A short run needs room for its labels.
  const float lowest = ui.filter.followed.empty() ? kThinLane : 16;
  const float highest = is_short(timeline) ? 200 : 100;
  out.lane = std::clamp((height - out.axis - groups * out.group) / rows, ui.em(lowest), ui.em(highest));
  // The ribbon of a folded host says what it leads, so it always has room for letters.
  out.ribbon = out.lane >= ui.em(36) || lanes.folded() || lanes.pool != Pool::none ? ui.em(16) : ui.em(5);
  return out;
}

void draw_scrollbar(const Ui& ui, const View& view) {
  if (ui.diagram_only) return;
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
  const auto fits = [&] { return height_of_lanes(ui, view.lanes, kThinLane) <= view.size.y; };
  if (!fits() && has_pods(timeline)) return void(view.lanes = pooled(timeline, Pool::workload));
  if (!fits()) view.lanes.fold(true);
  if (const auto systems = systems_of(timeline); !fits() && systems.size() >= kMany) view.lanes = Lanes::of(timeline, systems);
}

/// Messages are labelled with their fields in a short run, or while a caption is shown. Real programs do not run again for that.
void label_arrows(const Ui& ui, View& view, const Branch& branch) {
  const bool wanted = is_short(branch.timeline()) || ui.slide.has_value();
  if (!view.captions.empty() || !wanted || !branch.live() || sim::explore::is_dear(*branch.wish().scenario)) return;
  const Contents& contents = view.reader.read_all(branch);
  const sim::Narration narration = sim::narration_of(*branch.wish().scenario);
  view.captions =
      narration.labels.empty() ? captions_of(branch.timeline(), contents) : labels_of(branch.timeline(), contents, narration);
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
  label_arrows(ui, view, branch);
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
                       .detail = {},
                       .horizon = active ? horizon_of(ui) : std::nullopt,
                       .scale = ui.fonts.scale};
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
  if (ImGui::IsItemHovered() && !ui.grip.moved && !ui.grip.picking)
    under = hit(view.scene, io.MousePos.x - view.origin.x, io.MousePos.y - view.origin.y);
  draw_scene(*ImGui::GetWindowDrawList(),
             {.scene = &view.scene,
              .timeline = &branch.timeline(),
              .theme = ui.theme,
              .fonts = &ui.fonts,
              .colours = &ui.colours,
              .metrics = view.metrics,
              .origin = view.origin,
              .size = view.size,
              .focused = (active ? ui.focus : view.companion).event() != 0 && ui.filter.everything() && !is_acting(ui),
              .hover = under,
              .notes = &view.notes,
              .captions = &view.captions});
  draw_companion(ui, block);
  draw_bookmark_stars(ui, block);
  pick_stretch(ui, block, io.MousePos.x - view.origin.x);
  use_pointer(ui, block, under);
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
      !actor.empty() ? "Actor " + actor
                     : (block.branch == 0 || branch.compared ? std::string() : "Fork " + std::to_string(block.branch) + ": ") +
                           branch.title() +
                           (block.branch > 0 && branch.compared && branch.forked_at > 0
                                ? ", the same up to event " + sim::grouped(branch.forked_at)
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
  if (active && hides_verdict(ui)) verdict.clear();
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

float height_of_lanes(const Ui& ui, const Lanes& lanes, float lane) {
  return ui.em(kAxisHeight + kGroupHeight * static_cast<float>(lanes.groups.size()) + lane * static_cast<float>(lanes.visible()));
}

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
