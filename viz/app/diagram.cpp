#include "viz/app/diagram.hpp"

#include <algorithm>

#include "sim/shrink/price.hpp"
#include "viz/app/canvas.hpp"
#include "viz/app/still.hpp"
#include "viz/model/framing.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/captions.hpp"
#include "viz/panels/strip.hpp"
#include "viz/panels/svg.hpp"
#include "viz/panels/timeline.hpp"

namespace viz {

namespace {

constexpr float kUsualLetters = 13;
/// A slide of this size has the window's letters, and a larger one has larger letters.
constexpr float kUnscaledWidth = 960;
constexpr float kUnscaledHeight = 540;
constexpr float kAroundLanes = 110;  // the height of title and legend
constexpr float kRoomyLane = 44;

float scale_of_letters(const Ui& ui, ImVec2 size, const DiagramOptions& options) {
  if (options.letters) return static_cast<float>(*options.letters) / kUsualLetters;
  if (options.part) return 1;
  const float by_size = std::min(size.x / kUnscaledWidth, size.y / kUnscaledHeight);
  const float by_lanes = size.y / (kAroundLanes + height_of_lanes(ui, ui.views[0].lanes, kRoomyLane));
  return std::max(std::min(by_size, std::max(by_lanes, by_size / 1.5F)), 1.0F);
}

/// Returns the size that the part needs.
ImVec2 show_part(Ui& ui, const DiagramOptions::Part& part) {
  constexpr double kPixelsPerFlight = 40;
  constexpr double kPixelsPerEvent = 20;
  constexpr double kMinWidth = 1144;
  constexpr double kMaxWidth = 16'000;
  const sim::Timeline& timeline = *ui.timeline();
  View& view = ui.views[0];
  view.arranged = true;
  for (LaneGroup& group : view.lanes.groups) {
    for (Lane& lane : group.lanes) {
      const bool wanted = part.nodes.empty() || std::ranges::find_first_of(lane.drawn(), part.nodes) != lane.drawn().end();
      lane.hidden = !wanted;
    }
  }
  select(ui, 0, 0);
  ui.curves.hidden = true;
  ui.lifelines = false;

  const auto length = static_cast<double>(std::max<std::int64_t>((part.until - part.from).ns, 1));
  const double events = timeline.last_until(part.until) - timeline.last_until(part.from);
  const double flights = length / static_cast<double>(std::max<std::int64_t>(timeline.usual_flight.ns, 1));
  // A short run gets room for the fields on its arrows.
  const double wanted =
      is_short(timeline) ? events * kPixelsPerEvent : std::min(flights * kPixelsPerFlight, events * kPixelsPerEvent);
  const double width = std::clamp(wanted, kMinWidth, kMaxWidth);
  const double margin = length / width * 8;  // so that the marks at its ends are whole
  ui.scale = Scale::time;
  ui.range = {static_cast<double>(part.from.ns) - margin, static_cast<double>(part.until.ns) + margin};
  const float lane = is_short(timeline) ? 96 : 56;
  return {kGutter + static_cast<float>(floor_of(width)), kAroundLanes + height_of_lanes(ui, view.lanes, lane)};
}

std::string lanes_left_out(const Ui& ui) {
  const View& view = ui.views[ui.active];
  if (view.scene.content_height + view.metrics.axis <= view.size.y + 1) return {};
  return "only " + std::to_string(view.scene.lanes.size()) + " of " + std::to_string(view.lanes.visible()) +
         " lanes have room: choose a higher --size, smaller --letters, or other --lanes";
}

Picture take_picture(Ui& ui, Canvas& canvas, DiagramOptions::Format format) {
  settle(canvas);
  Picture out{.caption = ui.slide ? *ui.slide + 1 : 0, .contents = {}, .remark = lanes_left_out(ui)};
  if (format == DiagramOptions::Format::png) {
    out.contents = encode_png(canvas.image());
    return out;
  }
  const std::string& title = ui.slide ? slides(ui)[*ui.slide].text : ui.timeline()->scenario;
  const Svg svg(ImGui::GetIO().DisplaySize, ui.theme->background, ui.fonts, title);
  canvas.frame();
  out.contents = svg.document();
  return out;
}

/// On paper, the ground is white.
const Theme& paper_theme() {
  static const Theme theme = [] {
    Theme out = light_theme();
    out.background = out.plot;
    return out;
  }();
  return theme;
}

}  // namespace

std::string draw_diagrams(Session& session, const Door& door, const ViewOptions& view, const DiagramOptions& options,
                          const std::function<void(const Picture&)>& take) {
  ViewOptions opening = view;
  opening.panel = "event";  // a cluster to play with would open by hand, and hide its run
  const Branch& run = session.branch(0);
  // Real programs make even a few events slow.
  const bool is_cheap = run.live() && !sim::explore::is_dear(*run.wish().scenario);
  if (options.part) opening.why = is_cheap;
  Still still(&session, door, opening, is_cheap ? kMaxEventsToExplain : 0);
  if (!still.error().empty()) return still.error();
  Ui& ui = still.ui();
  ui.diagram_only = true;
  if (view.light) ui.theme = &paper_theme();
  ImVec2 size(static_cast<float>(view.width), static_cast<float>(view.height));
  if (options.part) size = show_part(ui, *options.part);
  ui.font_scale = scale_of_letters(ui, size, options);
  Canvas canvas(ui, static_cast<int>(size.x), static_cast<int>(size.y));

  canvas.frame();
  if (ui.views[ui.active].scene.lanes.empty() && !lanes_left_out(ui).empty()) return lanes_left_out(ui);
  if (view.caption != kAllCaptions) {
    take(take_picture(ui, canvas, options.format));
    return {};
  }
  for (std::size_t i = 0; i < slides(ui).size(); ++i) {
    if (const std::string& missed = slides(ui)[i].missed; !missed.empty()) {
      take({.caption = i + 1, .contents = {}, .remark = missed});
      continue;
    }
    show_slide(ui, i);
    if (view.scale) set_scale(ui, *view.scale);
    take(take_picture(ui, canvas, options.format));
  }
  return {};
}

}  // namespace viz
