// A space-time diagram as SVG elements. style.cpp gives their classes the colours.
#include <algorithm>
#include <array>

#include "sim/export/parts.hpp"
#include "sim/trace/cuts.hpp"

namespace sim::exports {

namespace {

constexpr std::size_t kMaxLabelLetters = 48;
constexpr std::int64_t kLetter10 = 65;       // width of a letter of 10.5 pixels, in tenths
constexpr std::int64_t kLabelLetter10 = 60;  // width of a letter of 10 pixels, in tenths

/// Pixels in tenths, the unit of this file.
constexpr std::int64_t px(int n) { return std::int64_t{n} * 10; }

std::string tenths(std::int64_t n) {
  const std::int64_t rest = n % 10 < 0 ? -(n % 10) : n % 10;
  return (n < 0 && n / 10 == 0 ? "-" : "") + number(n / 10) + (rest == 0 ? "" : "." + number(rest));
}

std::string attribute(std::string_view name, std::int64_t n10) { return " " + std::string(name) + "=\"" + tenths(n10) + "\""; }
std::string attribute(std::string_view name, std::string_view text) {
  return " " + std::string(name) + "=\"" + std::string(text) + "\"";
}

std::string line(std::string_view classes, std::int64_t x0, std::int64_t y0, std::int64_t x1, std::int64_t y1,
                 const std::string& more = "") {
  return "<line" + attribute("class", classes) + attribute("x1", x0) + attribute("y1", y0) + attribute("x2", x1) +
         attribute("y2", y1) + more;
}
std::string rect(std::string_view classes, std::int64_t x, std::int64_t y, std::int64_t width, std::int64_t height,
                 const std::string& more = "") {
  return "<rect" + attribute("class", classes) + attribute("x", x) + attribute("y", y) + attribute("width", width) +
         attribute("height", height) + more;
}
std::string words(std::string_view classes, std::int64_t x, std::int64_t y, std::string_view text, const std::string& more = "") {
  return "<text" + (classes.empty() ? "" : attribute("class", classes)) + attribute("x", x) + attribute("y", y) + more + ">" +
         xml(text) + "</text>\n";
}

/// A fixed distance from an x position. It stays the same when the page stretches the time axis.
std::string moved(std::int64_t dx10) { return " transform=\"translate(" + tenths(dx10) + ")\""; }

/// The text, if the span has room for it. Otherwise its beginning, or nothing.
std::string fitting(std::string_view text, std::int64_t width10) {
  const std::int64_t letters = (width10 - 60) / kLetter10;
  return letters < 4 ? "" : shortened(text, static_cast<std::size_t>(letters));
}

std::string_view class_of_fault(std::optional<FaultKind> kind) {
  const auto colour = colour_of_fault(kind);
  return colour == &Palette::down ? "crash" : colour == &Palette::paused ? "pause" : colour == &Palette::cut ? "parted" : "ill";
}

/// Draws one diagram's plot.
class Plot {
 public:
  Plot(const Diagram& d, Writer& out)
      : d_(d), s_(*d.selection), timeline_(*d.selection->timeline), out_(out), right_(px(d.width)) {}

  void draw() {
    draw_risk();
    draw_axis();
    for (const Diagram::Lane& lane : d_.lanes) {
      out_ += line("edge", 0, px(lane.top), right_, px(lane.top)) + "/>\n";
      draw_life(lane);
      draw_roles(lane);
    }
    draw_shades();  // above the ribbons, because a leader that is down does not lead
    for (const OperationBar& bar : d_.operations) draw_operation(bar);
    for (const Diagram::FaultBar& bar : d_.faults) draw_fault(bar);
    for (const std::uint32_t i : d_.messages) draw_message(i);
    for (const std::uint32_t n : s_.events) draw_event(n);
    for (const Cut& cut : cuts_of(timeline_)) draw_cut(cut);
    for (const std::uint32_t i : s_.asides) draw_aside(timeline_.asides[i]);
    draw_claims();
    out_ += labels_;
  }

 private:
  /// Ends an element. `title` is shown when the pointer rests on it.
  void end(std::string_view name, const std::string& title) {
    if (d_.scripted || !d_.titles) {
      out_ += "/>\n";
    } else {
      out_ += "><title>" + xml(title) + "</title></" + std::string(name) + ">\n";
    }
  }

  /// How much of a label fits depends on the zoom, so a page leaves that to its script.
  std::string label_for_script(std::string_view text) const { return d_.scripted ? attribute("data-label", xml(text)) : ""; }

  /// The line of a node. It is dotted before the node begins and after it has ended, which is not the same as being down.
  void draw_life(const Diagram::Lane& lane) {
    const Timeline::Node& node = timeline_.nodes[lane.node];
    const auto x = [&](Time at) { return at <= s_.from ? 0 : at >= s_.until ? right_ : d_.x10(at); };
    const std::int64_t begin = x(node.begin);
    const std::int64_t end = std::max(begin, x(node.end));
    const std::int64_t y = px(lane.middle);
    if (begin > 0) out_ += line("absent", 0, y, begin, y) + "/>\n";
    out_ += line("lane", begin, y, end, y) + "/>\n";
    if (end < right_) out_ += line("absent", end, y, right_, y) + "/>\n";
  }

  void draw_axis() {
    const std::int64_t wanted = std::max((s_.until - s_.from).ns, std::int64_t{1}) / std::max(d_.width / 110, 1);
    std::int64_t step = 1;
    for (int i = 0; step < wanted; ++i) step = i % 3 == 1 ? step / 2 * 5 : step * 2;  // 1, 2, 5, 10, 20, ...
    out_ += line("axis", 0, px(d_.axis), right_, px(d_.axis)) + "/>\n";
    for (std::int64_t t = (s_.from.ns + step - 1) / step * step; t <= s_.until.ns; t += step) {
      const std::int64_t x = d_.x10(Time{t});
      out_ += line("grid", x, px(d_.axis), x, px(d_.height - 6)) + "/>\n";
      const bool last = x + 10 * static_cast<std::int64_t>(to_text(Time{t}).size()) * 4 > right_;
      out_ += words("tick", x, px(d_.axis - 8), to_text(Time{t}),
                    attribute("text-anchor", x < 200 ? "start"
                                             : last  ? "end"
                                                     : "middle"));
    }
  }

  /// A step for each moment with a known risk, and a dot at each decisive event.
  void draw_risk() {
    if (d_.risk == 0) return;
    const auto top = [&](std::uint32_t percent) { return px(d_.risk) - px(d_.risk - 6) * percent / 100; };
    const std::vector<Timeline::Risk>& risk = timeline_.risk;
    for (std::size_t i = 0; i + 1 < risk.size(); ++i) {
      const std::int64_t x = d_.x10(risk[i].at);
      const std::int64_t width = d_.x10(risk[i + 1].at) - x;
      if (width == 0) continue;
      const std::int64_t y = top(risk[i].percent);
      out_ += rect("risk", x, y, width, px(d_.risk) - y) + "><title>" +
              xml("risk " + number(risk[i].percent) + " % at " + clock(risk[i].at) +
                  ": how often this failure comes if the run goes on from here with other random choices") +
              "</title></rect>\n";
    }
    for (const Timeline::Decisive& decisive : timeline_.decisive) {
      const Time at = timeline_.event(decisive.event).at;
      if (!s_.covers(at)) continue;
      out_ += "<circle" + attribute("class", "decisive") + attribute("cx", d_.x10(at)) +
              attribute("cy", top(timeline_.risk_after(decisive))) + attribute("r", 45) +
              attribute("data-e", number(decisive.event)) + "><title>" +
              xml("decisive: " + decisive.text() + ": " + timeline_.describe(decisive.event)) + "</title></circle>\n";
    }
  }

  void draw_shades() {
    for (const Diagram::Lane& lane : d_.lanes) {
      for (const Timeline::Ailment& ailment : timeline_.ailments_of(lane.node)) {
        if (!s_.overlaps(ailment.begin, ailment.end)) continue;
        const Timeline::Fault& fault = timeline_.faults[ailment.fault];
        const std::int64_t x0 = d_.x10(ailment.begin);
        const std::int64_t width = std::max(d_.x10(ailment.end) - x0, std::int64_t{15});
        out_ += rect("shade " + std::string(class_of_fault(fault.type())), x0, px(lane.top), width, px(lane.height));
        end("rect", fault.text + ", " + span_text(ailment.begin, ailment.end));
      }
    }
  }

  void draw_roles(const Diagram::Lane& lane) {
    const auto roles = timeline_.roles_of(lane.node);
    for (std::size_t i = 0; i < roles.size(); ++i) {
      const Time until = i + 1 < roles.size() ? roles[i + 1].begin : timeline_.end;
      if (roles[i].role == 0 || !s_.overlaps(roles[i].begin, until) || roles[i].begin >= until) continue;
      const std::int64_t x0 = d_.x10(roles[i].begin);
      const std::int64_t width = std::max(d_.x10(until) - x0, std::int64_t{8});
      const std::string text = timeline_.role_text(roles[i]);
      out_ += rect("role r" + number(d_.role_colors[roles[i].role]), x0, px(lane.top) + 10, width, 50, label_for_script(text));
      end("rect", name_of(timeline_, lane.node) + " is " + text + ", " + span_text(roles[i].begin, until));
      const std::string label = fitting(text, width);
      if (label.empty() || d_.scripted) continue;
      labels_ += words("small", x0, px(lane.top) + 160, label, moved(30));
      if (d_.labels) taken_.push_back({x0, px(lane.top) + 160, static_cast<std::int64_t>(label.size()) * kLetter10});
    }
  }

  void draw_operation(const OperationBar& bar) {
    const Timeline::Operation& o = timeline_.operations[bar.index];
    const Diagram::Lane& lane = d_.lanes[d_.lane_of[o.node]];
    const bool open = o.end_event == 0;
    const std::int64_t x0 = d_.x10(o.begin);
    const std::int64_t width = std::max(d_.x10(bar.until) - x0, std::int64_t{15});
    const std::int64_t y = px(lane.middle + 12 + static_cast<int>(bar.row) * 16);
    const std::string_view outcome = open ? "op open" : o.outcome == "fail" ? "op fail" : o.outcome == "info" ? "op info" : "op";
    out_ += rect(outcome, x0, y, width, 140,
                 attribute("rx", 20) + attribute("data-e", number(o.begin_event)) + label_for_script(operation_label(o)));
    end("rect", operation_text(timeline_, o));
    if (d_.scripted) return;
    if (const std::string label = fitting(operation_label(o), width); !label.empty())
      labels_ += words("small", x0, y + 105, label, moved(30));
  }

  void draw_fault(const Diagram::FaultBar& bar) {
    const Timeline::Fault& fault = timeline_.faults[bar.index];
    const std::int64_t x0 = d_.x10(fault.begin);
    const std::int64_t width = std::max(d_.x10(fault.end) - x0, std::int64_t{40});
    const std::int64_t y = px(d_.axis + 4 + bar.row * 18);
    out_ += rect("fault " + std::string(class_of_fault(fault.type())), x0, y, width, 150,
                 attribute("data-e", number(fault.begin_event)) + label_for_script(fault.text));
    end("rect", fault.text + ", " + span_text(fault.begin, fault.end));
    if (d_.scripted) return;
    const std::string label = fitting(fault.text, width);
    const bool beside = label.empty() && width < 200;
    if (!label.empty() || beside) out_ += words("small", x0, y + 112, beside ? fault.kind : label, moved(beside ? width + 20 : 30));
  }

  void draw_message(std::uint32_t i) {
    const Timeline::Message& m = timeline_.messages[i];
    const bool arrives = m.fate == MessageFate::delivered || m.fate == MessageFate::down || m.fate == MessageFate::corrupt;
    const std::int64_t y0 = px(d_.lanes[d_.lane_of[m.from]].middle);
    std::int64_t y1 = px(d_.lanes[d_.lane_of[m.to]].middle);
    const std::int64_t x0 = d_.x10(m.sent);
    const std::int64_t x1 = d_.x10(m.ended);
    // The cross of a message that a link lost is in the lane of its receiver, just short of the line.
    if (!arrives && y1 != y0) y1 += y1 > y0 ? -px(10) : px(10);
    const std::string color = number(d_.colors[m.type]);
    std::string classes = "m t" + color;
    if (m.fate != MessageFate::delivered) classes += " lost";
    if (m.again) classes += " again";
    if (m.late) classes += " late";
    // If the end of the range cuts an arrow, it has no head.
    const bool whole = m.fate == MessageFate::delivered && s_.covers(m.ended);
    const std::string label = shortened(timeline_.name_of(m), kMaxLabelLetters);
    std::string more = attribute("data-m", number(i)) + label_for_script(label);
    if (whole) more += attribute("marker-end", "url(#h" + color + ")");
    out_ += line(classes, x0, y0, x1, y1, more);
    end("line", message_text(timeline_, m));
    if (d_.labels && !d_.scripted) label_message(label, "label f" + color, {x0, x1}, {y0, y1});
  }

  /// Puts the label on a free place along the arrow. If there is none, there is no label.
  void label_message(const std::string& text, const std::string& classes, std::pair<std::int64_t, std::int64_t> x,
                     std::pair<std::int64_t, std::int64_t> y) {
    const auto width = static_cast<std::int64_t>(text.size()) * kLabelLetter10 + 50;
    for (const std::int64_t part : {6, 4, 8, 3, 9}) {
      const std::int64_t at_x = x.first + (x.second - x.first) * part / 12;
      const std::int64_t at_y = y.first + (y.second - y.first) * part / 12 - 10;
      if (text.empty() || at_x + width > right_ || !is_free(at_x, at_y, width)) continue;
      labels_ += words(classes, at_x, at_y, text, moved(50));
      return;
    }
  }
  /// Whether there is room for a label. If so, the place is now taken.
  bool is_free(std::int64_t x, std::int64_t y, std::int64_t width) {
    for (const Taken& other : taken_) {
      const bool apart = x + width < other.x || other.x + other.width < x || y - other.y >= 100 || other.y - y >= 100;
      if (!apart) return false;
    }
    taken_.push_back({x, y, width});
    return true;
  }

  void draw_event(std::uint32_t n) {
    const Timeline::Event& event = timeline_.event(n);
    if (event.node == Timeline::kNone) return;  // it is drawn among the faults
    const std::int64_t x = d_.x10(event.at);
    const std::int64_t y = px(d_.lanes[d_.lane_of[event.node]].middle);
    std::string classes = "e " + enum_name(event.kind);
    if (event.kind == RecordKind::deliver) classes += " f" + number(d_.colors[event.type]);
    const std::string number_of = attribute("data-e", number(n));
    const std::string title = clock(event.at) + ", event " + number(timeline_.number_in_run(n)) + ": " + timeline_.describe(n);
    if (event.kind == RecordKind::sync) {
      out_ += rect(classes, x, y - 25, 50, 50, moved(-25) + number_of);
      end("rect", title);
    } else {
      const std::int64_t radius = event.kind == RecordKind::start ? 45 : event.kind == RecordKind::timer ? 33 : 30;
      out_ +=
          "<circle" + attribute("class", classes) + attribute("cx", x) + attribute("cy", y) + attribute("r", radius) + number_of;
      end("circle", title);
    }
  }

  void draw_aside(const Timeline::Aside& aside) {
    const std::int64_t x = d_.x10(timeline_.event(aside.event).at);
    const std::int64_t y = px(d_.lanes[d_.lane_of[aside.node]].middle) - 110;
    out_ += rect(enum_name(aside.kind), x, y - 35, 70, 70,
                 moved(-35) + attribute("rx", aside.kind == RecordKind::mark ? 35 : 10) + attribute("data-e", number(aside.event)));
    end("rect", enum_name(aside.kind) + " of " + name_of(timeline_, aside.node) + " at " + clock(timeline_.event(aside.event).at) +
                    ": " + aside.text);
  }

  /// A line through the lanes, directly before the events of the cut. It is upright in each lane, and leans between them.
  void draw_cut(const Cut& cut) {
    constexpr int kUpright = 8;  // pixels above and below the middle of a lane
    const std::string beside = moved(-60);
    const auto piece = [&](std::int64_t x0, std::int64_t y0, std::int64_t x1, std::int64_t y1) {
      out_ += line("cut", x0, y0, x1, y1, beside);
      end("line", cut.text);
    };
    std::int64_t last_x = -1;
    std::int64_t last_y = 0;
    for (const Diagram::Lane& lane : d_.lanes) {
      const std::uint32_t event = cut.event_at(lane.node);
      if (event == 0 || !s_.covers(timeline_.event(event).at)) continue;
      const std::int64_t x = d_.x10(timeline_.event(event).at);
      const std::int64_t y = px(lane.middle - kUpright);
      if (last_x < 0) labels_ += words("small", x, px(lane.top) + 110, cut.text, moved(-20));
      if (last_x >= 0) piece(last_x, last_y, x, y);
      last_x = x;
      last_y = px(lane.middle + kUpright);
      piece(x, y, x, last_y);
    }
  }

  void draw_claims() {
    for (const Timeline::Claim& claim : timeline_.claims) {
      if (!has_moment(s_, claim)) continue;
      const bool violated = claim.status == "violated";
      const std::int64_t x = d_.x10(moment_of(timeline_, claim));
      out_ +=
          line(violated ? "violated" : "reached", x, px(d_.axis), x, px(d_.height - 4), attribute("data-e", number(claim.event)));
      end("line", claim_text(claim));
      if (!violated) continue;
      const bool left = x > right_ / 2;
      out_ += words("broken", x, px(d_.height - 6), "violated: " + claim.name,
                    attribute("text-anchor", left ? "end" : "start") + moved(left ? -50 : 50));
    }
  }

  std::string span_text(Time begin, Time until) const {
    if (begin == until) return "at " + clock(begin);
    return clock(begin) + " to " + (until >= timeline_.end ? "the end" : clock(until));
  }

  const Diagram& d_;
  const Selection& s_;
  const Timeline& timeline_;
  Writer& out_;
  std::int64_t right_;  // edge of the plot, in tenths of a pixel
  struct Taken {
    std::int64_t x, y, width;
  };
  std::vector<Taken> taken_;  // by labels
  std::string labels_;        // for ribbons and bars; they are drawn above arrows
};

/// Draws the entries of the legend, in as many rows as necessary.
class Legend {
 public:
  Legend(int width, std::string& out) : width10_(px(width)), out_(out) {}
  /// Makes room for a sign of that width and its text. x() and y() are then its position.
  void next(int sign, std::string_view text) {
    const std::int64_t needed = px(sign) + 60 + static_cast<std::int64_t>(text.size()) * 75 + 180;
    x_ = next_;
    if (x_ > 0 && x_ + needed > width10_) {
      x_ = 0;
      y_ += 180;
    }
    next_ = x_ + needed;
    out_ += words("", x_ + px(sign) + 60, y_ + 110, text);
  }
  void arrow(std::string_view text, int color, std::string_view classes) {
    next(26, text);
    const std::string c = number(color);
    const bool lost = classes.find("lost") != std::string_view::npos;
    out_ += line("m t" + c + std::string(classes), x_, y_ + 70, x_ + 240, y_ + 70,
                 lost ? "" : attribute("marker-end", "url(#h" + c + ")")) +
            "/>\n";
  }
  void box(std::string_view text, std::string_view classes) {
    next(16, text);
    out_ += rect(classes, x_, y_ + 10, 160, 110) + "/>\n";
  }
  void dot(std::string_view text, std::string_view classes) {
    next(8, text);
    out_ +=
        "<circle" + attribute("class", classes) + attribute("cx", x_ + 40) + attribute("cy", y_ + 70) + attribute("r", 35) + "/>\n";
  }
  void row() {
    if (next_ == 0) return;
    next_ = 0;
    y_ += 180;
  }
  int height() const { return static_cast<int>(y_ / 10) + (next_ == 0 ? 0 : 18); }

 private:
  std::int64_t width10_;
  std::string& out_;
  std::int64_t x_ = 0;
  std::int64_t y_ = 0;
  std::int64_t next_ = 0;
};

}  // namespace

std::string diagram_heads() {
  std::string out = "<defs>";
  for (int i = 0; i < kColors; ++i) {
    out += "<marker id=\"h" + number(i) +
           "\" viewBox=\"0 0 9 8\" refX=\"9\" refY=\"4\" markerWidth=\"8\" markerHeight=\"7\" markerUnits=\"userSpaceOnUse\" "
           "orient=\"auto\"><path class=\"f" +
           number(i) + "\" d=\"M0 0L9 4L0 8z\"/></marker>";
  }
  out +=
      "<marker id=\"cross\" viewBox=\"-5 -5 10 10\" markerWidth=\"10\" markerHeight=\"10\" markerUnits=\"userSpaceOnUse\">"
      "<path class=\"cross\" d=\"M-3.5 -3.5L3.5 3.5M-3.5 3.5L3.5 -3.5\"/></marker></defs>\n";
  return out;
}

void draw_names(const Diagram& d, Writer& out) {
  const std::size_t most = static_cast<std::size_t>(d.names - 32) / 7;
  if (d.risk != 0) out += words("group", 100, px(d.risk - 8), "risk");
  if (!d.faults.empty()) out += words("group", 100, px(d.axis + 15), "faults");
  for (const Diagram::Group& group : d.groups)
    out += words("group", 100, px(group.top + 16), shortened(one_line(group.title), most));
  for (const Diagram::Lane& lane : d.lanes) {
    const Timeline::Node& node = d.selection->timeline->nodes[lane.node];
    out += words("", 240, px(lane.middle + (node.zone.empty() ? 4 : -1)), shortened(one_line(node.name), most));
    if (!node.zone.empty()) out += words("tick small", 240, px(lane.middle + 12), shortened(one_line(node.zone), most));
  }
}

void draw_plot(const Diagram& diagram, Writer& out) { Plot(diagram, out).draw(); }

int draw_legend(const Diagram& d, int width, std::string& out) {
  const Timeline& timeline = *d.selection->timeline;
  Legend legend(width, out);
  for (const std::uint16_t type : d.types)
    legend.arrow(timeline.text(type).empty() ? "message" : shortened(one_line(timeline.text(type)), 30), d.colors[type], "");
  if (d.others) legend.next(0, "and others");
  legend.row();
  bool lost = false;
  bool again = false;
  bool late = false;
  for (const std::uint32_t i : d.messages) {
    const Timeline::Message& m = timeline.messages[i];
    lost = lost || m.fate != MessageFate::delivered;
    again = again || m.again;
    late = late || m.late;
  }
  if (lost) legend.arrow("lost", kColors - 1, " lost");
  if (again) legend.arrow("duplicate", kColors - 1, " again");
  if (late) legend.arrow("late", kColors - 1, " late");
  bool timer = false;
  bool sync = false;
  for (const std::uint32_t n : d.selection->events) {
    timer = timer || timeline.event(n).kind == RecordKind::timer;
    sync = sync || timeline.event(n).kind == RecordKind::sync;
  }
  if (timer) legend.dot("timer", "e timer");
  if (sync) legend.box("sync", "e sync");
  std::array<bool, 2> aside{};
  for (const std::uint32_t i : d.selection->asides) aside[timeline.asides[i].kind == RecordKind::mark ? 1 : 0] = true;
  if (aside[0]) legend.box("note", "note");
  if (aside[1]) legend.dot("mark", "mark");
  std::vector<std::uint16_t> roles;
  for (const Diagram::Lane& lane : d.lanes) {
    for (const Timeline::Role& role : timeline.roles_of(lane.node)) {
      if (role.role != 0 && role.begin <= d.selection->until && std::find(roles.begin(), roles.end(), role.role) == roles.end())
        roles.push_back(role.role);
    }
  }
  for (const std::uint16_t role : roles)
    legend.box(shortened(one_line(timeline.text(role)), 30), "role r" + number(d.role_colors[role]));
  std::vector<std::string_view> kinds;
  for (const Diagram::FaultBar& bar : d.faults) {
    const Timeline::Fault& fault = timeline.faults[bar.index];
    if (std::find(kinds.begin(), kinds.end(), fault.kind) != kinds.end()) continue;
    kinds.push_back(fault.kind);
    legend.box(shortened(one_line(fault.kind), 30), "fault " + std::string(class_of_fault(fault.type())));
  }
  return legend.height();
}

}  // namespace sim::exports
