#include <cmath>
#include <optional>
#include <utility>

#include "viz/model/scene_frame.hpp"

namespace viz {

namespace {

/// A line from a point to another.
struct Segment {
  float x0 = 0, y0 = 0, x1 = 0, y1 = 0;
};

/// The part of a line within a box. Empty: it is outside. (Liang and Barsky 1984.)
std::optional<Segment> cut(const Segment& line, float left, float top, float right, float bottom) {
  const double dx = static_cast<double>(line.x1) - line.x0;
  const double dy = static_cast<double>(line.y1) - line.y0;
  double enter = 0;
  double leave = 1;
  const auto side = [&](double slope, double room) {
    if (slope == 0) return room >= 0;
    const double at = room / slope;
    if (slope < 0) {
      enter = std::max(enter, at);
    } else {
      leave = std::min(leave, at);
    }
    return enter <= leave;
  };
  if (!side(-dx, static_cast<double>(line.x0) - left) || !side(dx, static_cast<double>(right) - line.x0)) return std::nullopt;
  if (!side(-dy, static_cast<double>(line.y0) - top) || !side(dy, static_cast<double>(bottom) - line.y0)) return std::nullopt;
  const auto at = [](float from, double by, double part) { return static_cast<float>(from + by * part); };
  Segment out = line;
  if (enter > 0) out = {at(line.x0, dx, enter), at(line.y0, dy, enter), out.x1, out.y1};
  if (leave < 1) out = {out.x0, out.y0, at(line.x0, dx, leave), at(line.y0, dy, leave)};
  return out;
}

/// The range of visible places for messages.
struct MessagePlaces {
  std::int64_t first = 0;
  std::int64_t last = 0;
};
MessagePlaces places_of(const Frame& frame) {
  const int halves = frame.by_time() ? 1 : 2;
  const std::int64_t last = frame.out.horizon_x ? frame.last * halves : floor_of(frame.in.axis.range.end * halves);
  return {ceil_of(frame.in.axis.range.begin * halves), last};
}

float x_of_message(const Frame& frame, std::int64_t place) {
  return frame.in.axis.x(frame.by_time() ? static_cast<double>(place) : static_cast<double>(place) / 2);
}

/// The relation of a message to the focus: that of its delivery. For a lost message, that of its sending event.
Kin kin_of(const Frame& frame, const sim::Timeline::Message& message) {
  if (message.event != 0) return frame.kin(message.event);
  if (frame.in.focus != nullptr && frame.in.focus->reach() == Reach::whole_past) return Kin::none;
  const Kin cause = frame.kin(message.cause);
  return cause == Kin::self || cause == Kin::future ? Kin::future : Kin::none;
}

std::uint32_t host_of(const Frame& frame, std::uint32_t node) {
  const std::uint32_t host = frame.timeline.nodes[node].host;
  return host == sim::Timeline::kNone ? node : host;
}

/// Whether a message between two nodes can be visible, considering only their lanes.
bool lanes_in_sight(const Frame& frame, const sim::Timeline::Message& message) {
  const std::int32_t from = frame.row_of[message.from];
  const std::int32_t to = frame.row_of[message.to];
  if (from < 0 && to < 0) return false;
  if (message.from != message.to) {
    if (from == to || frame.center_of[message.from] == kNowhere || frame.center_of[message.to] == kNowhere) return false;
    // A stub for a message that does not leave its host would say nothing.
    if ((from < 0 || to < 0) && host_of(frame, message.from) == host_of(frame, message.to)) return false;
  }
  const float high = std::min(frame.center_of[message.from], frame.center_of[message.to]);
  const float low = std::max(frame.center_of[message.from], frame.center_of[message.to]);
  return low >= frame.in.metrics.axis && high <= frame.in.height;
}

/// The part of a line that is drawn if the lane at one end is hidden.
constexpr float kStub = 0.4F;

/// The line of a message between the positions of its lanes.
Segment segment_of(const Frame& frame, const sim::Timeline::Message& message) {
  const Scale scale = frame.in.axis.scale;
  return {x_of_message(frame, frame.index.begin_of(message, scale)), frame.center_of[message.from],
          x_of_message(frame, frame.index.end_of(message, scale)), frame.center_of[message.to]};
}

/// The cross of a message that a link lost is in the receiver's lane. In any other, it would seem to be about that node.
void stop_short(const Frame& frame, Segment& line) {
  constexpr float kMaxGap = 10;
  const Metrics& metrics = frame.in.metrics;
  const float gap = std::min((metrics.lane - metrics.ribbon) / 2 * static_cast<float>(SceneIndex::kPartWay), kMaxGap);
  if (line.y1 != line.y0) line.y1 += line.y1 > line.y0 ? -gap : gap;
}

bool is_in_flight_at_horizon(const Frame& frame, const sim::Timeline::Message& message) {
  return frame.out.horizon_x && frame.index.end_of(message, frame.in.axis.scale) > places_of(frame).last;
}

/// What is drawn of a line. Empty: nothing of it is in sight.
std::optional<Segment> visible_part(const Frame& frame, const Segment& line, bool in_flight) {
  const float top = frame.in.metrics.axis;
  if (!cut(line, 0, top, frame.width(), frame.in.height)) return std::nullopt;
  const float right = in_flight ? frame.right : frame.width() + kOverhang;
  return cut(line, -kOverhang, top - kOverhang, right, frame.in.height + kOverhang);
}

void add_arrow(Frame& frame, std::uint32_t m) {
  const sim::Timeline::Message& message = frame.timeline.messages[m];
  Segment line = segment_of(frame, message);
  const bool from = frame.row_of[message.from] >= 0;
  const bool to = frame.row_of[message.to] >= 0;
  // A hidden lane has no height, so neighbours have the same position. The line then needs an artificial direction.
  if (from != to) {
    const float stub = frame.in.metrics.lane * kStub;
    const bool down = frame.center_of[message.to] >= frame.center_of[message.from];
    if (from) {
      line.x1 = line.x0 + (line.x1 - line.x0) * kStub;
      line.y1 = line.y0 + (down ? stub : -stub);
    } else {
      line.x0 = line.x1 - (line.x1 - line.x0) * kStub;
      line.y0 = line.y1 - (down ? stub : -stub);
    }
  }
  if (to && !SceneIndex::reaches(message)) stop_short(frame, line);
  const bool in_flight = is_in_flight_at_horizon(frame, message);
  const std::optional<Segment> drawn = visible_part(frame, line, in_flight);
  if (!drawn) return;
  const sim::MessageFate fate = in_flight ? sim::MessageFate::delivered : message.fate;
  frame.out.arrows.push_back({drawn->x0, drawn->y0, drawn->x1, drawn->y1, m, message.type, fate, message.again,
                              message.late && !in_flight, kin_of(frame, message), from && to && !in_flight});
}

/// Adds the arrows that are related to the focus, although the others are folded.
void add_akin_arrows(Frame& frame) {
  const MessagePlaces places = places_of(frame);
  const Scale scale = frame.in.axis.scale;
  for (const std::vector<std::uint32_t>& numbers : frame.akin) {
    for (const std::uint32_t number : numbers) {
      if (frame.timeline.event(number).kind != sim::RecordKind::deliver) continue;
      const std::uint32_t m = frame.timeline.event(number).message;
      const sim::Timeline::Message& message = frame.timeline.messages[m];
      if (frame.index.begin_of(message, scale) > places.last || frame.index.end_of(message, scale) < places.first) continue;
      if (lanes_in_sight(frame, message)) add_arrow(frame, m);
    }
  }
}

// -- Bundles --

/// The messages between one pair of lanes in one strip of time.
struct Bundle {
  std::uint32_t pair = 0;
  std::uint32_t count = 0;
  std::uint32_t disturbed = 0;
  std::uint32_t lead = 0;  // lead of `type` over all others (majority vote of Boyer and Moore)
  std::uint16_t type = 0;
  bool late = false;
  std::uint32_t drawn = 0;  // the message whose line stands for all
  double offset = 0;        // of that message from the pair's own place in the strip, as a share of the strip
};

/// What the messages of a bundle have in common.
struct Route {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  bool lost = false;
  friend auto operator<=>(const Route&, const Route&) = default;
};

/// Collects the visible messages in a table of pairs and strips. Only pairs with messages have a column.
class Bundles {
 public:
  explicit Bundles(Frame& frame) : frame_(frame) {
    number_lanes();
    column_of_.assign(node_of_.size() * node_of_.size() * 2, -1);
    const auto& range = frame.in.axis.range;
    strip_units_ = frame.units(kStrip);
    first_strip_ = floor_of(range.begin / strip_units_);
    strips_ = static_cast<std::size_t>(floor_of(range.end / strip_units_) - first_strip_ + 1);
  }

  void collect() {
    const MessagePlaces places = places_of(frame_);
    const Scale scale = frame_.in.axis.scale;
    const double to_units = frame_.by_time() ? 1 : 0.5;
    std::size_t seen = 0;
    frame_.index.each_message(scale, places.first, places.last, [&](std::uint32_t m) {
      const sim::Timeline::Message& message = frame_.timeline.messages[m];
      if (!lanes_in_sight(frame_, message)) return;
      ++seen;
      if (message.from == message.to) return;
      const double in_strips = static_cast<double>(frame_.index.begin_of(message, scale)) * to_units / strip_units_;
      const std::int64_t strip = std::max(floor_of(in_strips), first_strip_);
      const Route route{.from = message.from, .to = message.to, .lost = message.event == 0};
      const double offset = std::abs(in_strips - static_cast<double>(strip) - own_place(route));
      join(at(route, static_cast<std::size_t>(strip - first_strip_)), {.count = 1,
                                                                       .disturbed = disturbed(message) ? 1U : 0U,
                                                                       .lead = 1,
                                                                       .type = message.type,
                                                                       .late = message.late,
                                                                       .drawn = m,
                                                                       .offset = offset});
    });
    frame_.out.messages = seen;
  }

  /// Draws lines for all strips. If there are many pairs, several strips become one, so that the lines do not cover each other.
  void draw() {
    const std::size_t pairs = pairs_.size();
    if (pairs == 0) return;
    const std::size_t joined = std::clamp<std::size_t>((pairs + kPairsAStrip - 1) / kPairsAStrip, 1, kMostJoined);
    // Joined strips are also counted from 0, so that they stay at their place while the view moves.
    const auto group_of = [&](std::size_t strip) {
      return floor_of(static_cast<double>(first_strip_ + static_cast<std::int64_t>(strip)) / static_cast<double>(joined));
    };
    std::vector<Bundle> group(pairs);
    for (std::size_t strip = 0; strip < strips_;) {
      const std::int64_t number = group_of(strip);
      for (std::uint32_t p = 0; p < pairs; ++p) group[p] = {.pair = p};
      for (; strip < strips_ && group_of(strip) == number; ++strip) {
        for (std::size_t p = 0; p < pairs; ++p) join(group[p], table_[p * strips_ + strip]);
      }
      const double begin = static_cast<double>(number * static_cast<std::int64_t>(joined)) * strip_units_;
      draw_group(group, begin, begin + static_cast<double>(joined) * strip_units_);
    }
  }

 private:
  static constexpr double kStrip = 48;             // width in pixels
  static constexpr std::size_t kPairsAStrip = 16;  // maximum number of pairs in one strip
  static constexpr std::size_t kMostJoined = 2;
  static constexpr float kLine = 8;  // width for each line in pixels
  static constexpr std::uint32_t kDisturbedWeight = 4;

  /// From 0 to 1. Each pair prefers another part of a strip, so that lines rarely hide each other.
  double own_place(const Route& route) const {
    constexpr double kGoldenRatio = 0.6180339887;
    const double turns = static_cast<double>(number_of_[route.from] * node_of_.size() + number_of_[route.to]) * kGoldenRatio;
    return turns - static_cast<double>(floor_of(turns));
  }

  /// Gives a number to each lane. Nodes that are drawn in one lane have the same.
  void number_lanes() {
    const auto nodes = static_cast<std::uint32_t>(frame_.timeline.nodes.size());
    const auto lane_of = [&](std::uint32_t node) {
      const std::int32_t row = frame_.row_of[node];
      return row < 0 ? node : frame_.rows[static_cast<std::size_t>(row)].node;
    };
    number_of_.assign(nodes, 0);
    for (std::uint32_t node = 0; node < nodes; ++node) {
      if (lane_of(node) != node || frame_.center_of[node] == kNowhere) continue;
      number_of_[node] = static_cast<std::uint32_t>(node_of_.size());
      node_of_.push_back(node);
    }
    for (std::uint32_t node = 0; node < nodes; ++node) number_of_[node] = number_of_[lane_of(node)];
  }

  Bundle& at(const Route& route, std::size_t strip) {
    const auto [from, to, lost] = route;
    std::int32_t& column = column_of_[(number_of_[from] * node_of_.size() + number_of_[to]) * 2 + (lost ? 1 : 0)];
    if (column < 0) {
      column = static_cast<std::int32_t>(pairs_.size());
      pairs_.push_back({.from = node_of_[number_of_[from]], .to = node_of_[number_of_[to]], .lost = lost});
      table_.resize(table_.size() + strips_);
    }
    return table_[static_cast<std::size_t>(column) * strips_ + strip];
  }

  static void join(Bundle& to, const Bundle& from) {
    if (from.count == 0) return;
    if (to.count == 0 || from.offset < to.offset) {
      to.drawn = from.drawn;
      to.offset = from.offset;
    }
    if (to.count == 0) to.type = from.type;
    to.count += from.count;
    to.disturbed += from.disturbed;
    to.late = to.late || from.late;
    if (from.lead > to.lead || (from.lead == to.lead && from.type < to.type)) {
      to.lead = to.type == from.type ? to.lead + from.lead : from.lead - to.lead;
      to.type = from.type;
    } else {
      to.lead = to.type == from.type ? to.lead + from.lead : to.lead - from.lead;
    }
  }

  void draw_group(std::vector<Bundle> group, double begin, double end) {
    std::erase_if(group, [](const Bundle& bundle) { return bundle.count == 0; });
    const float left = std::max(0.0F, frame_.in.axis.x(begin));
    const float right = std::min(frame_.width(), frame_.in.axis.x(end));
    const auto room = std::min(static_cast<std::size_t>((right - left) / kLine) + 1, group.size());
    const auto first_left_out = group.begin() + static_cast<std::ptrdiff_t>(room);
    // Disturbed messages have more weight, because people look for them.
    const auto weight = [](const Bundle& bundle) { return bundle.count + std::uint64_t{bundle.disturbed} * kDisturbedWeight; };
    std::sort(group.begin(), group.end(),
              [&](const Bundle& a, const Bundle& b) { return weight(a) != weight(b) ? weight(a) > weight(b) : a.pair < b.pair; });
    // But they take only half of the room from the others, or a partition would look as if nothing arrived at all.
    std::stable_partition(group.begin() + static_cast<std::ptrdiff_t>((room + 1) / 2), group.end(),
                          [&](const Bundle& bundle) { return !pairs_[bundle.pair].lost; });
    for (auto bundle = first_left_out; bundle != group.end(); ++bundle) frame_.out.unbundled += bundle->count;
    group.erase(first_left_out, group.end());
    // In a fixed order, so that the same line is on top in each frame.
    std::sort(group.begin(), group.end(), [&](const Bundle& a, const Bundle& b) { return pairs_[a.pair] < pairs_[b.pair]; });
    for (const Bundle& bundle : group) {
      if (!draw_line(bundle)) frame_.out.unbundled += bundle.count;
    }
  }

  /// False: it is not visible.
  bool draw_line(const Bundle& bundle) {
    const sim::Timeline::Message& message = frame_.timeline.messages[bundle.drawn];
    Segment line = segment_of(frame_, message);
    if (!SceneIndex::reaches(message)) stop_short(frame_, line);
    const bool in_flight = is_in_flight_at_horizon(frame_, message);
    const std::optional<Segment> drawn = visible_part(frame_, line, in_flight);
    if (!drawn) return false;
    const bool lost = pairs_[bundle.pair].lost && !in_flight;
    frame_.out.bundles.push_back(
        {drawn->x0, drawn->y0, drawn->x1, drawn->y1, bundle.type, bundle.count, bundle.disturbed, lost, bundle.late});
    return true;
  }

  Frame& frame_;
  std::vector<std::uint32_t> number_of_;  // by node: the number of its lane
  std::vector<std::uint32_t> node_of_;    // by number of a lane: its first node
  std::vector<std::int32_t> column_of_;   // by numbers of the sender's and the receiver's lane, then delivered or lost
  std::vector<Route> pairs_;
  std::vector<Bundle> table_;  // by pair, then strip
  double strip_units_ = 1;
  std::int64_t first_strip_ = 0;
  std::size_t strips_ = 0;
};

void add_arrows(Frame& frame) {
  const MessagePlaces places = places_of(frame);
  std::size_t seen = 0;
  frame.index.each_message(frame.in.axis.scale, places.first, places.last, [&](std::uint32_t m) {
    if (!lanes_in_sight(frame, frame.timeline.messages[m])) return;
    ++seen;
    add_arrow(frame, m);
  });
  frame.out.messages = seen;
}

void add_bundles(Frame& frame) {
  constexpr std::size_t kFew = 5;
  const std::size_t all = frame.out.messages;
  Bundles bundles(frame);
  bundles.collect();
  bundles.draw();
  // If all nodes send to all, there is room for only a few bundles. Below a fifth of all messages, they are not useful.
  if (frame.in.detail || frame.out.unbundled <= frame.out.messages - frame.out.messages / kFew) return;
  frame.out.detail = all <= SceneInput::kMostArrows ? Detail::arrows : Detail::rates;
  frame.out.bundles.clear();
  frame.out.unbundled = 0;
}

}  // namespace

void add_messages(Frame& frame) {
  if (frame.out.detail == Detail::bundles) add_bundles(frame);
  if (frame.out.detail == Detail::arrows) {
    add_arrows(frame);
  } else {
    add_akin_arrows(frame);
  }
}

}  // namespace viz
