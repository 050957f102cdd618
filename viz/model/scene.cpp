#include "viz/model/scene.hpp"

#include <cassert>
#include <optional>
#include <utility>

#include "viz/model/scene_frame.hpp"

namespace viz {

namespace {

/// The height of events in a lane. In a client's lane, it is below the bars.
float middle_of(const Metrics& metrics, bool client) {
  return client ? metrics.lane * 0.72F : metrics.ribbon + (metrics.lane - metrics.ribbon) / 2;
}

/// The lane of a node that begins or ends during the run is shorter.
LaneRow lane_row(const Frame& frame, const FrameRow& row) {
  const sim::Timeline& t = frame.timeline;
  const auto place = [&](sim::Time at) { return frame.by_time() ? at.ns : std::int64_t{t.last_until(at)}; };
  sim::Time begin = t.nodes[row.node].begin;
  sim::Time end = t.nodes[row.node].end;
  for (const std::uint32_t node : row.lane->system ? row.lane->all : row.lane->generations) {
    begin = std::min(begin, t.nodes[node].begin);
    end = std::max(end, t.nodes[node].end);
  }
  const float x0 = begin == sim::Time{} ? 0 : frame.x_cut(place(begin));
  const float x1 = end == sim::Timeline::kOpen ? frame.right : frame.x_cut(place(end));
  return {row.node, row.client, row.y, row.middle, x0, x1};
}

/// Puts the nodes of a lane at its place.
void place_nodes(Frame& frame, const Lane& lane, std::int32_t row, float center) {
  for (const std::uint32_t node : lane.drawn()) {
    frame.row_of[node] = row;
    frame.center_of[node] = center;
  }
}

void lay_out(Frame& frame, SceneIndex& index) {
  const Metrics& metrics = frame.in.metrics;
  frame.row_of.assign(frame.timeline.nodes.size(), -1);
  frame.center_of.assign(frame.timeline.nodes.size(), kNowhere);
  float y = metrics.axis - frame.in.top;
  for (const LaneGroup& group : frame.in.lanes->groups) {
    const bool shown = std::any_of(group.lanes.begin(), group.lanes.end(), [](const Lane& lane) { return lane.shown(); });
    if (shown) {
      if (y + metrics.group > metrics.axis && y < frame.in.height) {
        frame.out.groups.push_back({group.leaders.empty() ? group.title : group.title + ": leader", y});
        add_leaders(frame, group, y);
      }
      y += metrics.group;
    }
    for (const Lane& lane : group.lanes) {
      if (lane.tucked) continue;
      if (lane.hidden) {
        place_nodes(frame, lane, -1, y);
        continue;
      }
      FrameRow row{lane.node,
                   lane.client,
                   y + metrics.lane > metrics.axis && y < frame.in.height,
                   y,
                   y + middle_of(metrics, lane.client),
                   &lane,
                   0,
                   0};
      if (row.seen) {
        frame.out.lanes.push_back(lane_row(frame, row));
        row.x0 = frame.out.lanes.back().x0;
        row.x1 = frame.out.lanes.back().x1;
        row.index = lane.drawn().size() > 1 ? &index.together(lane.drawn()) : &index.node(lane.node);
      }
      place_nodes(frame, lane, static_cast<std::int32_t>(frame.rows.size()), row.middle);
      frame.rows.push_back(row);
      y += metrics.lane;
    }
  }
  frame.out.axis_height = metrics.axis;
  frame.out.risk_height = metrics.risk;
  frame.out.content_height = y - metrics.axis + frame.in.top;
}

/// Finds the visible events of visible lanes, and chooses the level of detail.
void choose_detail(Frame& frame) {
  const Range& range = frame.in.axis.range;
  const int halves = frame.by_time() ? 1 : 2;
  frame.out.messages = frame.index.count_messages(frame.in.axis.scale, ceil_of(range.begin * halves), floor_of(range.end * halves));
  // With hardly any messages, there can still be too many events.
  const auto& events = frame.timeline.events;
  const auto before = [&](std::int64_t place) {
    if (!frame.by_time()) return std::clamp<std::int64_t>(place - 1, 0, static_cast<std::int64_t>(events.size()));
    return static_cast<std::int64_t>(
        std::lower_bound(events.begin(), events.end(), place, [](const auto& event, std::int64_t at) { return event.at.ns < at; }) -
        events.begin());
  };
  const auto in_sight = static_cast<std::size_t>(std::max<std::int64_t>(0, before(frame.last + 1) - before(frame.first)));
  constexpr std::size_t kMostEvents = SceneInput::kMostBundled * 4;
  const bool crowded = frame.out.messages > SceneInput::kMostBundled || in_sight > kMostEvents;
  const double most_arrows = std::min<double>(SceneInput::kMostArrows, frame.width() * SceneInput::kMostArrowsAPixel);
  const Detail nearest = static_cast<double>(frame.out.messages) <= most_arrows ? Detail::arrows : Detail::bundles;
  frame.out.detail = frame.in.detail.value_or(crowded ? Detail::rates : nearest);
}

void find_akin(Frame& frame) {
  frame.akin.resize(frame.rows.size());
  const Focus* focus = frame.in.focus;
  if (focus == nullptr || focus->event() == 0) return;
  const auto add = [&](std::uint32_t number) {
    const std::uint32_t node = frame.timeline.event(number).node;
    if (node == sim::Timeline::kNone || frame.row_of[node] < 0) return;
    const auto& events = frame.index.node(node).events;
    if (!std::binary_search(events.begin(), events.end(), number - 1)) return;
    frame.akin[static_cast<std::size_t>(frame.row_of[node])].push_back(number);
  };
  for (const std::uint32_t number : focus->past()) add(number);
  if (const Past* past = focus->whole_past()) {
    // The last events of the nodes. A chain of causes may end with the same ones.
    for (const std::uint32_t number : past->last) {
      if (number != 0 && focus->kin(number) == Kin::before) add(number);
    }
  }
  add(focus->event());
  for (const std::uint32_t number : focus->future()) add(number);
  // If a lane has several nodes, the last events of their pasts are not in order.
  for (std::vector<std::uint32_t>& numbers : frame.akin) {
    if (!std::is_sorted(numbers.begin(), numbers.end())) std::sort(numbers.begin(), numbers.end());
  }
  const std::int64_t place = frame.place(focus->event());
  if (place >= frame.first && place <= frame.last) frame.out.focus_x = frame.x(place);
}

// -- Flags --

constexpr double kFlagGap = 8;  // minimum distance of flags, in pixels

/// Adds flags, but skips those that would cover the previous one of their kind.
class FlagRow {
 public:
  explicit FlagRow(Frame& frame) : frame_(frame) {
    for (double& x : last_x_) x = -1e9;
  }
  template <class Say>
  void add(Flag::Kind kind, std::int64_t place, std::uint32_t event, std::uint32_t index, const Say& label) {
    if (place < frame_.first || place > frame_.last) return;
    const float x = frame_.x(place);
    double& last = last_x_[static_cast<std::size_t>(kind)];
    const bool always = kind == Flag::Kind::violated || kind == Flag::Kind::reached || kind == Flag::Kind::decisive;
    if (!always && x - last < kFlagGap) return;
    last = x;
    frame_.out.flags.push_back({x, kind, event, index, label()});
  }

 private:
  Frame& frame_;
  double last_x_[6];
};

void add_risk(Frame& frame) {
  const std::vector<sim::Timeline::Risk>& risk = frame.timeline.risk;
  const auto x = [&](const sim::Timeline::Risk& one) { return frame.x_cut(frame.by_time() ? one.at.ns : one.event); };
  for (std::size_t i = 0; i + 1 < risk.size(); ++i) {
    if (x(risk[i]) < x(risk[i + 1])) frame.out.risk.push_back({x(risk[i]), x(risk[i + 1]), risk[i].percent});
  }
}

void set_visible_range(Frame& frame) {
  const SceneInput& in = frame.in;
  frame.first = ceil_of(in.axis.range.begin);
  frame.last = floor_of(in.axis.range.end);
  frame.right = frame.width();
  if (!in.horizon) return;
  const std::int64_t horizon = frame.by_time() ? in.horizon->ns : frame.timeline.last_until(*in.horizon);
  if (horizon > frame.last) return;
  frame.last = horizon;
  frame.right = frame.x_cut(horizon);
  frame.out.horizon_x = frame.right;
}

SceneInput unscaled(SceneInput input) {
  Metrics& metrics = input.metrics;
  for (float* length :
       {&input.axis.width, &input.top, &input.height, &metrics.lane, &metrics.ribbon, &metrics.group, &metrics.axis, &metrics.risk})
    *length /= input.scale;
  input.scale = 1;
  return input;
}

}  // namespace

void add_flags(Frame& frame) {
  const sim::Timeline& t = frame.timeline;
  FlagRow flags(frame);
  for (std::uint32_t i = 0; i < t.faults.size(); ++i) {
    const auto& fault = t.faults[i];
    if (fault.begin_event == 0) continue;
    flags.add(Flag::Kind::fault_begins, frame.by_time() ? fault.begin.ns : fault.begin_event, fault.begin_event, i,
              [&] { return frame.fault_label(fault); });
  }
  for (std::uint32_t i = 0; i < t.faults.size(); ++i) {
    const auto& fault = t.faults[i];
    if (fault.end_event == 0 || fault.end_event == fault.begin_event) continue;
    flags.add(Flag::Kind::fault_ends, frame.by_time() ? fault.end.ns : fault.end_event, fault.end_event, i,
              [&] { return frame.fault_label(fault) + " ends"; });
  }
  const std::vector<std::uint32_t>& marks = frame.index.marks();
  const auto mark_place = [&](std::size_t i) { return frame.place(std::max<std::uint32_t>(1, t.asides[marks[i]].event)); };
  if (!t.events.empty()) {
    std::size_t i = gallop(0, marks.size(), [&](std::size_t at) { return mark_place(at) >= frame.first; });
    while (i < marks.size() && mark_place(i) <= frame.last) {
      const auto& aside = t.asides[marks[i]];
      flags.add(Flag::Kind::mark, mark_place(i), aside.event, marks[i], [&] { return aside.text; });
      const std::int64_t next = behind_cell(mark_place(i), frame.units(kFlagGap));
      i = gallop(i + 1, marks.size(), [&](std::size_t at) { return mark_place(at) >= next; });
    }
  }
  for (std::uint32_t i = 0; i < t.claims.size(); ++i) {
    const auto& claim = t.claims[i];
    if (claim.event == 0 || (claim.status != "violated" && claim.status != "reached")) continue;
    const auto kind = claim.status == "violated" ? Flag::Kind::violated : Flag::Kind::reached;
    flags.add(kind, frame.place(claim.event), claim.event, i, [&] { return claim.name; });
  }
  if (t.risk.empty()) return;  // decisive events are drawn on its line
  for (std::uint32_t i = 0; i < t.decisive.size(); ++i) {
    const std::uint32_t event = t.decisive[i].event;
    flags.add(Flag::Kind::decisive, frame.place(event), event, i, [&] { return t.decisive[i].text(); });
  }
}

Scene compose(const SceneInput& input) {
  assert(input.timeline != nullptr && input.lanes != nullptr);
  if (input.scale != 1) {
    Scene out = compose(unscaled(input));
    enlarge(out, input.scale);
    return out;
  }
  Scene out;
  if (input.axis.width < 1 || input.axis.range.length() <= 0) return out;
  std::optional<SceneIndex> own;
  SceneIndex* index = input.index;
  if (index == nullptr) index = &own.emplace(*input.timeline);
  assert(&index->timeline() == input.timeline);
  index->sift(input.filter != nullptr ? *input.filter : Filter{});

  Frame frame{input, *input.timeline, *index, out, 0, 0, {}, {}, {}, {}};
  set_visible_range(frame);
  out.ticks = ticks(input.axis);
  lay_out(frame, *index);
  choose_detail(frame);
  find_akin(frame);
  add_messages(frame);  // this comes first, because it may choose to show only rates
  add_lanes(frame);
  add_risk(frame);
  add_flags(frame);
  add_cuts(frame);
  add_notes(frame);
  return out;
}

}  // namespace viz
