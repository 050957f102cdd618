#include <span>
#include <utility>

#include "sim/core/utf8.hpp"
#include "viz/model/framing.hpp"
#include "viz/model/scene_frame.hpp"

namespace viz {

namespace {

// -- Shades --

void add_fault_lines(Frame& frame) {
  const std::vector<sim::Timeline::Fault>& faults = frame.timeline.faults;
  for (std::uint32_t i = 0; i < faults.size(); ++i) {
    const sim::Timeline::Fault& fault = faults[i];
    if (!fault.is_selective()) continue;
    const std::int64_t begin = frame.by_time() ? fault.begin.ns : fault.begin_event;
    std::int64_t end = frame.by_time() ? fault.end.ns : frame.timeline.last_until(fault.end);
    if (fault.type() == sim::FaultKind::fire) end = begin;
    if (begin > frame.last || end < frame.first) continue;
    for (const std::uint32_t node : fault.nodes) {
      if (frame.row_of[node] < 0) continue;
      const FrameRow& row = frame.rows[static_cast<std::size_t>(frame.row_of[node])];
      if (row.seen)
        frame.out.fault_lines.push_back({.x0 = frame.x_cut(begin),
                                         .x1 = frame.x_cut(end),
                                         .y = row.y + frame.in.metrics.lane - 2,
                                         .fault = i,
                                         .label = fault.action});
    }
  }
}

/// The faults of one node, between two heights of its row.
void add_shades(Frame& frame, const FrameRow& row, std::uint32_t node, float top, float bottom) {
  const sim::Timeline& t = frame.timeline;
  const bool together = !row.lane->generations.empty();
  const auto ailments = t.ailments_of(node);
  std::size_t open = frame.out.shades.size();  // if the last shade is short, it also covers short ones close after it
  const std::size_t none = frame.out.shades.size();
  bool extend = false;
  for (const sim::Timeline::Ailment& ailment : ailments) {
    std::int64_t begin = ailment.begin.ns;
    std::int64_t end = std::min(ailment.end, t.end).ns;
    if (!frame.by_time()) {
      const auto columns = frame.index.columns_of_ailment(static_cast<std::size_t>(&ailment - t.ailments.data()));
      begin = columns.begin;
      end = columns.end;
    }
    if (begin > frame.last) break;
    if (end < frame.first || t.faults[ailment.fault].is_selective()) continue;
    float x0 = frame.x_cut(begin);
    float x1 = frame.x_cut(end);
    if (together) {
      if (x1 <= row.x0 || x0 >= row.x1) continue;
      x0 = std::max(x0, row.x0);
      x1 = std::min(x1, row.x1);
    }
    if (extend && x1 - frame.out.shades[open].x0 < kFold) {
      frame.out.shades[open].x1 = std::max(frame.out.shades[open].x1, x1);
      continue;
    }
    const std::string& kind = t.faults[ailment.fault].kind;
    const std::string label = frame.fault_label(t.faults[ailment.fault]);
    const float room = x1 - x0;
    const auto fits = [&](const std::string& text) {
      return static_cast<float>(text.size()) * kLetter + 8 <= room && !row.lane->system;
    };
    open = frame.out.shades.size();
    extend = room < kFold;
    frame.out.shades.push_back({x0, x1, top, bottom, ailment.fault, fits(label) ? label : fits(kind) ? kind : std::string()});
  }
  for (std::size_t i = none; i < frame.out.shades.size(); ++i) {
    Shade& shade = frame.out.shades[i];
    // A very short shade must still be visible.
    if (shade.x1 - shade.x0 < 1) shade.x1 = std::min(shade.x0 + 1, frame.width());
    // If faults overlap, a label ends at the beginning of the next one.
    const bool last = i + 1 == frame.out.shades.size();
    if (!last) shade.label = Frame::fitting(std::move(shade.label), frame.out.shades[i + 1].x0 - shade.x0);
  }
}

void add_shades(Frame& frame, const FrameRow& row) {
  const Lane& lane = *row.lane;
  if (!lane.system || lane.pool == Pool::machine) {
    // Generations run on one host, so what happens to it happens to them.
    return add_shades(frame, row, lane.generations.empty() ? row.node : lane.host, row.y, row.y + frame.in.metrics.lane);
  }
  // Each host of a folded system has a stripe, so that the shade shows which share of the system a fault has hit.
  std::vector<std::uint32_t> hosts = lane.all;
  if (lane.pool == Pool::none)
    std::erase_if(hosts, [&](std::uint32_t node) { return frame.timeline.nodes[node].host != sim::Timeline::kNone; });
  const float stripe = frame.in.metrics.lane / static_cast<float>(hosts.size());
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const float top = row.y + stripe * static_cast<float>(i);
    add_shades(frame, row, hosts[i], top, top + stripe);
  }
}

// -- Ribbons --

/// Periods of which each one ends where the next begins. Calls `add(first, next)` for each that is visible. Short ones are folded:
/// then `next` is the first behind them.
template <class Begin, class End, class Add>
void each_period(const Frame& frame, std::size_t count, const Begin& begin_of, const End& end_of, const Add& add) {
  // The first one that ends after the beginning of the visible range.
  std::size_t i = 0;
  for (std::size_t span = count; span > 0;) {
    const std::size_t half = span / 2;
    if (end_of(i + half) >= frame.first) {
      span = half;
    } else {
      i += half + 1;
      span -= half + 1;
    }
  }
  while (i < count && begin_of(i) <= frame.last) {
    std::size_t next = i + 1;
    const double fold = frame.units(kFold);
    if (static_cast<double>(end_of(i) - begin_of(i)) < fold) {
      const std::int64_t behind = behind_cell(begin_of(i), fold);
      next = gallop(i + 1, count, [&](std::size_t at) { return end_of(at) >= behind; });
    }
    add(i, next);
    i = next;
  }
}

std::int64_t end_of_run(const Frame& frame) {
  return frame.by_time() ? frame.timeline.end.ns : static_cast<std::int64_t>(frame.timeline.events.size());
}

/// A capital, since "l2" would be read as twelve.
std::string initial_of(std::string_view name) {
  const char32_t first = name.empty() ? U' ' : sim::exports::take_code(name);
  std::string out;
  sim::exports::append_code(out, first >= U'a' && first <= U'z' ? first - U'a' + U'A' : first);
  return out;
}

/// From the longest to the shortest: "waiting, MPI_Recv at ring.c:14", "waiting, MPI_Recv", "waiting".
std::vector<std::string> labels_of(const sim::Timeline& timeline, const sim::Timeline::Role& role) {
  const std::string& text = timeline.text(role.role);
  const std::size_t comma = text.find(", ");
  if (comma == std::string::npos && is_short(timeline) && !timeline.nodes[role.node].epoch.empty()) {
    const std::string epoch = std::to_string(role.epoch);
    return {timeline.role_text(role), text + " " + epoch, initial_of(text) + epoch};
  }
  if (comma == std::string::npos) return {timeline.role_text(role), text};
  return {timeline.role_text(role), text.substr(0, text.find(" at ", comma + 2)), text.substr(0, comma)};
}

void add_ribbons(Frame& frame, const FrameRow& row) {
  const sim::Timeline& t = frame.timeline;
  const std::span<const sim::Timeline::Role> roles =
      row.lane->roles.empty() ? t.roles_of(row.node) : std::span<const sim::Timeline::Role>(row.lane->roles);
  const auto begin_of = [&](std::size_t i) { return frame.by_time() ? roles[i].begin.ns : std::int64_t{roles[i].event}; };
  const auto end_of = [&](std::size_t i) { return i + 1 < roles.size() ? begin_of(i + 1) : end_of_run(frame); };
  each_period(frame, roles.size(), begin_of, end_of, [&](std::size_t i, std::size_t next) {
    std::size_t stays = next - 1;  // if several are folded, the last one counts
    while (stays > i && roles[stays].role == 0) --stays;
    const sim::Timeline::Role& role = roles[stays];
    if (role.role == 0) return;
    const auto count = static_cast<std::uint32_t>(next - i);
    Ribbon ribbon{frame.x_cut(begin_of(i)),
                  frame.x_cut(end_of(next - 1)),
                  row.y,
                  row.y + frame.in.metrics.ribbon,
                  role.role,
                  role.epoch,
                  "",
                  count};
    const float room = ribbon.x1 - ribbon.x0;
    if (count == 1 && room > kLetter * 3) {
      for (std::string& label : labels_of(t, role)) {
        if (ribbon.label.empty()) ribbon.label = Frame::fitting(std::move(label), room);
      }
    }
    frame.out.ribbons.push_back(std::move(ribbon));
  });
}

/// The subject whose phases take the place of a node's roles: the followed one, or a short run's only one if there are no roles.
const Subject* subject_in_ribbon(const Frame& frame, std::uint32_t node) {
  const Filter& filter = frame.index.filter();
  if (filter.subject != nullptr || filter.contents == nullptr) return filter.subject;
  const bool alone = is_short(frame.timeline) && filter.contents->subjects.size() == 1;
  return alone && frame.timeline.roles_of(node).empty() ? &filter.contents->subjects.front() : nullptr;
}

void add_phases(Frame& frame, const FrameRow& row, const Subject& subject) {
  std::int64_t next = end_of_run(frame);
  for (auto phase = subject.phases.rbegin(); phase != subject.phases.rend(); ++phase) {
    if (phase->node != row.node) continue;
    const std::int64_t begin = frame.place(phase->event);
    const std::int64_t end = std::exchange(next, begin);
    if (begin > frame.last || end < frame.first) continue;
    const float x0 = frame.x_cut(begin);
    const float x1 = frame.x_cut(end);
    frame.out.ribbons.push_back({.x0 = x0,
                                 .x1 = x1,
                                 .y0 = row.y,
                                 .y1 = row.y + frame.in.metrics.ribbon,
                                 .label = Frame::fitting(phase->name, x1 - x0),
                                 .health = phase->health});
  }
}

void add_logs(Frame& frame, const FrameRow& row) {
  const Contents* contents = frame.index.filter().contents.get();
  if (contents == nullptr || !contents->logs.contains(row.node)) return;
  const std::vector<LogChange>& changes = contents->logs.at(row.node);
  const auto add = [&](const LogChange& change, float x, float end) {
    frame.out.logs.push_back({.x = x,
                              .y = row.y + frame.in.metrics.ribbon,
                              .room = end - x,
                              .terms = change.terms,
                              .truncated = change.last_index > change.terms.size()});
  };
  const auto is_seen = [&](std::size_t i) { return i < changes.size() && frame.place(changes[i].event) <= frame.last; };
  for (std::size_t i = 0; is_seen(i); ++i) {
    const float x = frame.x_cut(frame.place(changes[i].event));
    if (is_seen(i + 1)) {
      add(changes[i], x, frame.x(frame.place(changes[i + 1].event)));
    } else if (frame.out.horizon_x) {
      // Beyond the horizon all logs stand in one column, where they can be compared.
      constexpr float kGap = 8;
      add(changes[i], x, frame.right);
      add(changes[i], frame.right + kGap, frame.width() + kOverhang);
    } else {
      add(changes[i], x, x + frame.width());
    }
  }
}

/// Who leads, and when. `most` is the count that gets the full colour.
void add_leads(Frame& frame, const std::vector<Lead>& leads, std::uint32_t most, float y0, float y1) {
  const auto begin_of = [&](std::size_t i) { return frame.by_time() ? leads[i].begin.ns : std::int64_t{leads[i].event}; };
  const auto end_of = [&](std::size_t i) { return i + 1 < leads.size() ? begin_of(i + 1) : end_of_run(frame); };
  each_period(frame, leads.size(), begin_of, end_of, [&](std::size_t i, std::size_t next) {
    std::size_t stays = next - 1;
    while (stays > i && leads[stays].count == 0) --stays;
    const Lead& lead = leads[stays];
    const float x0 = frame.x_cut(begin_of(i));
    const float x1 = frame.x_cut(end_of(next - 1));
    Ribbon ribbon{
        x0, x1, y0, y1, 0, 0, "", static_cast<std::uint32_t>(next - i), static_cast<float>(lead.count) / static_cast<float>(most)};
    if (lead.count > 0 && ribbon.count == 1) {
      // A number is the name of a shard or a count, but never both in one picture.
      const bool pooled = frame.in.lanes->pool != Pool::none;
      const bool counted = most > kMostNamed && !pooled;
      const std::string count = std::to_string(lead.count);
      ribbon.label = Frame::fitting(counted ? count + (lead.count == 1 ? " log" : " logs") : lead.words, x1 - x0);
      if ((counted || pooled) && ribbon.label.empty()) ribbon.label = Frame::fitting(count, x1 - x0);
    }
    frame.out.ribbons.push_back(std::move(ribbon));
  });
}

// -- Operations --

std::string say_call(const sim::Timeline::Operation& operation) {
  return operation.input.empty() ? operation.function : operation.function + " " + operation.input;
}

std::string say(const sim::Timeline::Operation& operation) {
  std::string out = say_call(operation);
  if (!operation.output.empty()) {
    out.append(operation.input.find('=') == std::string::npos ? " = " : ": ").append(operation.output);
  }
  return out;
}

std::string say_with_outcome(const sim::Timeline::Operation& operation) {
  if (!operation.output.empty() || operation.end_event == 0) return say(operation);
  if (operation.outcome == "info") return say(operation) + ": unknown";
  return say(operation) + (operation.function == "read" && operation.outcome == "ok" ? ": nothing" : ": " + operation.outcome);
}

/// The whole operation, or else its result alone.
std::string bar_label(const sim::Timeline::Operation& operation, float room) {
  std::string label = Frame::fitting(say(operation), room);
  if (!label.empty() || operation.end_event == 0) return label;
  return Frame::fitting(operation.output.empty() ? operation.outcome : operation.output, room);
}

float bars_bottom(const FrameRow& row) { return row.middle - 9; }

void add_bars(Frame& frame, const FrameRow& row) {
  const sim::Timeline& t = frame.timeline;
  const auto& rows = frame.index.node(row.node).operation_rows;
  const float top = row.y + 4;
  const float high = std::max(bars_bottom(row) - top, 4.0F);
  for (std::size_t r = 0; r < rows.size(); ++r) {
    const auto& list = rows[r].operations;
    const auto& ends = frame.by_time() ? rows[r].ends_ns : rows[r].ends_columns;
    const auto begin_of = [&](std::size_t i) {
      const auto& operation = t.operations[list[i]];
      return frame.by_time() ? operation.begin.ns : std::int64_t{operation.begin_event};
    };
    const float y0 = top + high * static_cast<float>(r) / static_cast<float>(rows.size());
    const float y1 = top + high * static_cast<float>(r + 1) / static_cast<float>(rows.size()) - (rows.size() > 1 ? 1.0F : 0.0F);
    auto i = static_cast<std::size_t>(std::lower_bound(ends.begin(), ends.end(), frame.first) - ends.begin());
    while (i < list.size() && begin_of(i) <= frame.last) {
      std::size_t next = i + 1;
      const double fold = frame.units(kFold);
      if (static_cast<double>(ends[i] - begin_of(i)) < fold) {
        const std::int64_t behind = behind_cell(begin_of(i), fold);
        next = gallop(i + 1, list.size(), [&](std::size_t at) { return ends[at] >= behind || begin_of(at) > frame.last; });
      }
      const auto& operation = t.operations[list[i]];
      OperationBar bar{
          frame.x_cut(begin_of(i)), frame.x_cut(ends[next - 1]), y0, y1, list[i], static_cast<std::uint32_t>(next - i), "",
          operation.end_event == 0};
      bar.label_end = std::max(bar.x1, next < list.size() ? frame.x_cut(begin_of(next)) : frame.width());
      if (bar.count == 1 && bar.label_end - bar.x0 > kLetter * 4) bar.label = bar_label(operation, bar.label_end - bar.x0);
      if (bar.count == 1 && is_short(t)) bar.label = say_with_outcome(operation);
      bar.pending = frame.out.horizon_x && ends[next - 1] > frame.last;
      if (bar.pending && !bar.label.empty()) bar.label = say_call(operation);
      const Subject* subject = frame.index.filter().subject;
      if (subject == nullptr || subject->has(t, operation)) frame.out.bars.push_back(std::move(bar));
      i = next;
    }
  }
}

// -- Events --

/// The range of a row's events that is visible.
struct InSight {
  std::size_t begin = 0;
  std::size_t end = 0;
};
InSight events_in_sight(const Frame& frame, const FrameRow& row) {
  const auto& events = row.index->events;
  const auto before = [&](std::uint32_t i, std::int64_t place) { return frame.place(i + 1) < place; };
  const auto begin = std::lower_bound(events.begin(), events.end(), frame.first, before);
  const auto end = std::lower_bound(begin, events.end(), frame.last + 1, before);
  return {static_cast<std::size_t>(begin - events.begin()), static_cast<std::size_t>(end - events.begin())};
}

/// The closest relation to the focus among a row's events in a range of numbers.
Kin nearest_kin(const Frame& frame, const std::vector<std::uint32_t>& akin, std::uint32_t first, std::uint32_t last) {
  const auto found = std::lower_bound(akin.begin(), akin.end(), first);
  return frame.kin(found != akin.end() && *found <= last ? *found : first);
}

/// Makes the dots for a range of a list of events (by `number_at`). Close events are folded.
template <class NumberAt>
void add_dots(Frame& frame, const FrameRow& row, std::size_t r, std::size_t begin, std::size_t end, const NumberAt& number_at) {
  const std::uint32_t self = frame.in.focus != nullptr ? frame.in.focus->event() : 0;
  const double cell = frame.units(kFold);
  for (std::size_t i = begin; i < end;) {
    const std::uint32_t number = number_at(i);
    const std::int64_t behind = behind_cell(frame.place(number), cell);
    std::size_t next =
        number == self ? i + 1 : gallop(i + 1, end, [&](std::size_t at) { return frame.place(number_at(at)) >= behind; });
    // The focused event is never folded.
    if (self > number && next > i + 1 && self <= number_at(next - 1)) {
      next = gallop(i + 1, next, [&](std::size_t at) { return number_at(at) >= self; });
    }
    const std::uint32_t final = number_at(next - 1);
    const sim::Timeline::Event& event = frame.timeline.event(number);
    const float x0 = frame.x(frame.place(number));
    if (next == i + 1) {
      frame.out.dots.push_back({x0, x0, row.middle, number, 1, event.kind, event.type, frame.kin(number)});
    } else {
      frame.out.dots.push_back({x0, frame.x(frame.place(final)), row.middle, number, static_cast<std::uint32_t>(next - i),
                                sim::RecordKind::deliver, 0, nearest_kin(frame, frame.akin[r], number, final)});
    }
    i = next;
  }
}

void add_stretches(Frame& frame, const FrameRow& row, const InSight& sight) {
  const auto& node = *row.index;
  const sim::Timeline& t = frame.timeline;
  const auto add = [&](std::uint32_t i) {
    const sim::Timeline::Event& event = t.events[i];
    if (event.cause == 0 || (event.kind != sim::RecordKind::timer && event.kind != sim::RecordKind::sync)) return;
    const std::int64_t begin = frame.place(event.cause);
    if (begin > frame.last) return;
    const float x0 = frame.x_cut(begin);
    const float x1 = frame.x_cut(frame.place(i + 1));
    if (x1 - x0 < kFold) return;
    const float lift = event.kind == sim::RecordKind::timer ? 6.0F : 3.0F;
    frame.out.stretches.push_back({x0, x1, row.y + frame.in.metrics.lane - lift, i + 1, event.kind, frame.kin(i + 1)});
  };
  for (std::size_t i = sight.begin; i < sight.end; ++i) add(node.events[i]);
  if (frame.out.horizon_x) return;
  // Activities that end beyond the right edge.
  for (std::size_t block = sight.end / SceneIndex::kBlock; block < node.first_causes.size(); ++block) {
    const std::uint32_t first = node.first_causes[block];
    if (first == sim::Timeline::kNone || frame.place(first) > frame.last) continue;
    const std::size_t end = std::min(node.events.size(), (block + 1) * SceneIndex::kBlock);
    for (std::size_t i = std::max(sight.end, block * SceneIndex::kBlock); i < end; ++i) add(node.events[i]);
  }
}

// -- Rates --

void add_rates(Frame& frame, const FrameRow& row, const InSight& sight) {
  constexpr double kColumn = 4;  // width in pixels
  const auto& node = *row.index;
  const auto& lost = frame.by_time() ? node.lost_ns : node.lost_columns;
  const double cell = frame.units(kColumn);
  const float base = row.y + frame.in.metrics.lane - 1;
  std::size_t i = sight.begin;
  auto l = static_cast<std::size_t>(std::lower_bound(lost.begin(), lost.end(), frame.first) - lost.begin());
  const auto lost_end = static_cast<std::size_t>(std::upper_bound(lost.begin(), lost.end(), frame.last) - lost.begin());
  while (i < sight.end || l < lost_end) {
    std::int64_t place = SceneIndex::kNever;
    if (i < sight.end) place = frame.place(node.events[i] + 1);
    if (l < lost_end) place = std::min(place, lost[l]);
    const std::int64_t behind = behind_cell(place, cell);
    const std::size_t next = gallop(i, sight.end, [&](std::size_t at) { return frame.place(node.events[at] + 1) >= behind; });
    const std::size_t next_lost = gallop(l, lost_end, [&](std::size_t at) { return lost[at] >= behind; });
    const double left = static_cast<double>(floor_of(static_cast<double>(place) / cell)) * cell;
    const auto cut = [&](double at) { return std::clamp(frame.in.axis.x(at), 0.0F, frame.right); };
    frame.out.rates.push_back(
        {cut(left), cut(left + cell), base, 0, 0, static_cast<std::uint32_t>(next - i), static_cast<std::uint32_t>(next_lost - l)});
    i = next;
    l = next_lost;
  }
}

struct RateRoom {
  std::size_t first = 0;
  float room = 0;
};

/// Scales the columns: the highest of all lanes is as high as its lane allows. `rooms` has the first column of each row, and its
/// maximum height.
void raise_rates(Frame& frame, const std::vector<RateRoom>& rooms) {
  std::uint32_t most = 1;
  for (const RateColumn& column : frame.out.rates) most = std::max(most, column.count + column.lost);
  auto next = rooms.begin();
  float room = 0;
  for (std::size_t i = 0; i < frame.out.rates.size(); ++i) {
    for (; next != rooms.end() && next->first <= i; ++next) room = next->room;
    RateColumn& column = frame.out.rates[i];
    column.height = room * static_cast<float>(column.count) / static_cast<float>(most);
    column.lost_height = room * static_cast<float>(column.lost) / static_cast<float>(most);
  }
}

}  // namespace

void add_leaders(Frame& frame, const LaneGroup& group, float y) {
  constexpr float kEdge = 2;
  if (!group.leaders.empty()) add_leads(frame, group.leaders, 1, y + kEdge, y + frame.in.metrics.group - kEdge);
}

void add_lanes(Frame& frame) {
  std::vector<InSight> sights(frame.rows.size());
  for (std::size_t r = 0; r < frame.rows.size(); ++r) {
    const FrameRow& row = frame.rows[r];
    if (!row.seen) continue;
    sights[r] = events_in_sight(frame, row);
    frame.out.events += sights[r].end - sights[r].begin;
    add_shades(frame, row);
    if (const Subject* subject = subject_in_ribbon(frame, row.node)) {
      add_phases(frame, row, *subject);
    } else if (row.lane->shows_leads()) {
      add_leads(frame, row.lane->led, frame.in.lanes->most_led, row.y, row.y + frame.in.metrics.ribbon);
    } else {
      add_ribbons(frame, row);
    }
    if (!row.lane->system) add_logs(frame, row);
    if (!row.lane->system) add_bars(frame, row);
  }
  add_fault_lines(frame);
  std::vector<RateRoom> rooms;
  const bool stretches = frame.out.detail == Detail::arrows && frame.out.events <= 2 * SceneInput::kMostArrows;
  for (std::size_t r = 0; r < frame.rows.size(); ++r) {
    const FrameRow& row = frame.rows[r];
    if (!row.seen) continue;
    if (frame.out.detail == Detail::rates) {
      // The columns must stay below a client's bars.
      rooms.push_back({frame.out.rates.size(),
                       frame.in.metrics.lane - (row.client ? bars_bottom(row) + 2 - row.y : frame.in.metrics.ribbon + 4)});
      add_rates(frame, row, sights[r]);
      const std::vector<std::uint32_t>& akin = frame.akin[r];
      const auto begin = std::lower_bound(akin.begin(), akin.end(), frame.first,
                                          [&](std::uint32_t number, std::int64_t place) { return frame.place(number) < place; });
      const auto end = std::upper_bound(begin, akin.end(), frame.last,
                                        [&](std::int64_t place, std::uint32_t number) { return place < frame.place(number); });
      add_dots(frame, row, r, static_cast<std::size_t>(begin - akin.begin()), static_cast<std::size_t>(end - akin.begin()),
               [&](std::size_t i) { return akin[i]; });
      continue;
    }
    const auto& events = row.index->events;
    add_dots(frame, row, r, sights[r].begin, sights[r].end, [&](std::size_t i) { return events[i] + 1; });
    if (stretches) add_stretches(frame, row, sights[r]);
  }
  raise_rates(frame, rooms);
}

}  // namespace viz
