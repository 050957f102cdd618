// A log for ShiViz: each event of a node is one line, with its vector clock.
//
// The clocks are exact: they tell which of the written events happened before which. Events of omitted nodes and faults are not
// written. They pass on causality, but they do not count in the clocks.
#include <algorithm>
#include <map>
#include <set>

#include "sim/export/parts.hpp"

namespace sim::exports {

namespace {

using Clock = std::vector<std::uint32_t>;  // by node

void raise(Clock& clock, const Clock& other) {
  for (std::size_t i = 0; i < clock.size(); ++i) clock[i] = std::max(clock[i], other[i]);
}

/// Goes through the events of the range, and computes the clock of each.
class VectorClocks {
 public:
  explicit VectorClocks(const Selection& s) : s_(s), clocks_(s.timeline->nodes.size(), Clock(s.timeline->nodes.size(), 0)) {}

  /// The clock of the next event. The numbers must be ascending.
  const Clock& next(std::uint32_t n) {
    const Timeline& timeline = *s_.timeline;
    const Timeline::Event& event = timeline.event(n);
    const bool no_ones = event.node == Timeline::kNone;
    if (no_ones) nobodys_.assign(timeline.nodes.size(), 0);
    Clock& clock = no_ones ? nobodys_ : clocks_[event.node];
    if (const auto cause = pending_.find(event.cause); cause != pending_.end()) {
      raise(clock, cause->second.clock);
      if (--cause->second.effects == 0) pending_.erase(cause);
    }
    if (!no_ones && s_.has(n)) ++clock[event.node];
    if (const std::size_t effects = timeline.effects_of(n).size(); effects > 0) pending_[n] = {clock, effects};
    return clock;
  }

 private:
  struct Pending {
    Clock clock;
    std::size_t effects = 0;  // number of effects that are still to come
  };
  const Selection& s_;
  std::vector<Clock> clocks_;  // by node
  Clock nobodys_;
  std::map<std::uint32_t, Pending> pending_;  // by the number of the event
};

/// Whether JavaScript's \S does not match it, or it is a control.
bool is_blank(char32_t code) {
  return code <= ' ' || (code >= 0x7FU && code <= 0xA0U) || (code >= 0x2000U && code <= 0x200AU) ||
         std::u32string_view(U"\u1680\u2028\u2029\u202F\u205F\u3000\uFEFF").find(code) != std::u32string_view::npos;
}

/// Names with only the characters that the first line's expression accepts: letters of any script, digits, "-" and ".". All are
/// different.
std::vector<std::string> host_names(const Timeline& timeline) {
  std::vector<std::string> out;
  std::set<std::string> taken;
  for (const Timeline::Node& node : timeline.nodes) {
    std::string name;
    for (std::string_view rest = node.name; !rest.empty();) {
      const char32_t c = take_code(rest);
      const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.';
      append_code(name, plain || (c >= 0x80U && !is_blank(c)) ? c : U'_');
    }
    if (name.empty()) name = "_";
    const std::string base = name;
    for (std::size_t i = 2; !taken.insert(name).second; ++i) name = base + "_" + number(std::uint64_t{i});
    out.push_back(name);
  }
  return out;
}

}  // namespace

std::string write_shiviz(const Selection& s, Writer& out) {
  const Timeline& timeline = *s.timeline;
  // The first line is the expression for the other lines. The second line is the separator between executions; it is empty.
  out += "(?<host>\\S+) (?<clock>\\{[^{}]*\\}) (?<event>.*)\n\n";
  const std::vector<std::string> hosts = host_names(timeline);
  std::multimap<std::uint32_t, std::string> asides;
  for (const std::uint32_t i : s.asides)
    asides.emplace(timeline.asides[i].event, enum_name(timeline.asides[i].kind) + ": " + timeline.asides[i].text);
  for (const std::uint32_t i : s.messages) {
    const Timeline::Message& m = timeline.messages[i];
    if (m.fate != MessageFate::delivered)
      asides.emplace(m.cause, timeline.name_of(m) + " to " + name_of(timeline, m.to) + " is lost (" + enum_name(m.fate) + ")");
  }
  VectorClocks clocks(s);
  for (std::uint32_t n = s.events.empty() ? 1 : s.events.front(); !s.events.empty() && n <= s.events.back(); ++n) {
    const Clock& clock = clocks.next(n);
    const std::uint32_t node = timeline.event(n).node;
    if (node == Timeline::kNone || !s.has(n)) continue;
    std::string line = hosts[node] + " {";
    for (std::size_t i = 0; i < clock.size(); ++i) {
      if (clock[i] > 0) line += (line.back() == '{' ? "\"" : ",\"") + hosts[i] + "\":" + number(clock[i]);
    }
    line += "} " + one_line(timeline.describe(n)) + " at " + exports::clock(timeline.event(n).at);
    const auto [begin, end] = asides.equal_range(n);
    for (auto aside = begin; aside != end; ++aside) line += "; " + one_line(aside->second);
    out += line + "\n";
  }
  return s.notice;
}

}  // namespace sim::exports
