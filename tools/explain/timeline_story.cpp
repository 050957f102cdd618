#include "tools/explain/timeline_story.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/core/utf8.hpp"
#include "sim/scenario/json.hpp"
#include "tools/explain/look_text.hpp"
#include "tools/explain/story.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

struct TimelineLine {
  std::uint32_t event = 0;
  std::uint32_t node = Timeline::kNone;  // none for a fault
  std::string words;                     // empty: those of the event itself, which are made only if the line is shown
};

std::string words_of_event(const Timeline& timeline, std::uint32_t number) {
  constexpr std::size_t width = 56;
  const Timeline::Event& event = timeline.event(number);
  if (event.kind == RecordKind::fault) return timeline.describe(number);
  if (event.kind == RecordKind::start) return "starts";
  std::string out = "timer ";
  if (event.kind == RecordKind::deliver) {
    const std::uint32_t from = timeline.messages[event.message].from;
    out = "from " + (from == event.node ? "itself" : timeline.nodes[from].name) + ": ";
  }
  out += timeline.text(event.type);
  const auto value = parse_json(exports::valid(timeline.value_of(number)));
  if (!value || value->map() == nullptr || value->map()->empty() || out.size() + 8 > width) return out;
  std::string fields = short_text(*value, width - out.size());
  if (fields.starts_with('{')) fields.erase(0, 1);
  if (fields.ends_with('}') && !fields.ends_with("...}")) fields.pop_back();
  return out + " " + fields;
}

std::string words_of_answer(const Timeline::Operation& op) {
  if (op.outcome == "fail") return "is told: it failed";
  if (op.outcome == "info") return "gives up: nobody knows what came of it";
  return "is answered: " + (op.output.empty() ? "ok" : op.output);
}

std::vector<TimelineLine> lines_of_timeline(const Timeline& timeline) {
  std::vector<TimelineLine> out;
  for (std::uint32_t n = 1; n <= timeline.events.size(); ++n) {
    const Timeline::Event& event = timeline.event(n);
    const bool first_start = event.kind == RecordKind::start && event.at == Time{};
    if (event.kind != RecordKind::sync && !first_start) out.push_back({n, event.node, {}});
  }
  for (const Timeline::Operation& op : timeline.operations) {
    out.push_back({op.begin_event, op.node, "begins: " + op.function + (op.input.empty() ? "" : " ") + op.input});
    out.push_back({op.end_event, op.node, words_of_answer(op)});
  }
  for (std::uint32_t node = 0; node < timeline.nodes.size(); ++node) {
    std::uint16_t before = 0;
    for (const Timeline::Role& role : timeline.roles_of(node)) {
      if (role.role == 0 || role.begin < timeline.complete_from) {
        before = role.role == 0 ? before : role.role;
      } else if (const std::uint16_t old = std::exchange(before, role.role); old != 0 && old != role.role) {
        out.push_back({role.event, node, bold("is " + timeline.text(role.role) + " now")});
      }
    }
  }
  for (const Timeline::Aside& aside : timeline.asides) {
    if (aside.kind == RecordKind::exit) out.push_back({aside.event, aside.node, "ends: " + aside.text});
  }
  std::erase_if(out, [&](const TimelineLine& line) { return line.event == 0 || line.event > timeline.events.size(); });
  std::stable_sort(out.begin(), out.end(), [](const TimelineLine& a, const TimelineLine& b) { return a.event < b.event; });
  return out;
}

/// By event: whether it happened before the violation, in Lamport's sense.
std::vector<bool> past_of(const Timeline& timeline, std::uint32_t violation) {
  std::vector<bool> out(timeline.events.size() + 1);
  std::vector<bool> matters(timeline.nodes.size());
  out[violation] = true;
  for (std::uint32_t n = violation; n != 0; --n) {
    const Timeline::Event& event = timeline.event(n);
    if (event.node == Timeline::kNone || (!out[n] && !matters[event.node])) continue;
    out[n] = out[event.cause] = matters[event.node] = true;
  }
  return out;
}

/// Faults get up to a quarter. So does the chain of causes of the violation, and then comes its past. Without a violation, the
/// first lines get a quarter. The last lines fill the rest.
std::vector<bool> lines_to_show(const Timeline& timeline, const std::vector<TimelineLine>& lines, std::size_t most) {
  std::vector<bool> is_cause(timeline.events.size() + 1);
  const Timeline::Claim* violation = timeline.violation();
  for (std::uint32_t n = violation == nullptr ? 0 : violation->event; n != 0; n = timeline.event(n).cause) is_cause[n] = true;
  const std::vector<bool> past = past_of(timeline, violation == nullptr ? 0 : violation->event);
  std::vector<bool> out(lines.size());
  std::size_t left = most;
  const auto show_last = [&](std::size_t room, const auto& fits) {
    for (std::size_t i = lines.size(); i-- > 0 && room > 0;) {
      if (out[i] || !fits(i)) continue;
      out[i] = true;
      --room;
      --left;
    }
  };
  show_last(most / 4, [&](std::size_t i) { return lines[i].node == Timeline::kNone; });
  show_last(most / 4, [&](std::size_t i) { return violation == nullptr && i < most / 4; });
  show_last(most / 4, [&](std::size_t i) { return static_cast<bool>(is_cause[lines[i].event]); });
  show_last(left, [&](std::size_t i) { return static_cast<bool>(past[lines[i].event]); });
  show_last(left, [](std::size_t) { return true; });
  return out;
}

}  // namespace

std::string timeline_story(const Timeline& timeline, std::size_t most) {
  const std::vector<TimelineLine> lines = lines_of_timeline(timeline);
  const std::vector<bool> shown = lines_to_show(timeline, lines, most);
  std::string out;
  std::size_t hidden = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    hidden += shown[i] ? 0 : 1;
    if (!shown[i]) continue;
    if (hidden > 0) out += folded_line(std::exchange(hidden, 0));
    const TimelineLine& line = lines[i];
    out += story_line(EventId{timeline.number_in_run(line.event)}, timeline.event(line.event).at,
                      line.node == Timeline::kNone ? "" : timeline.nodes[line.node].name,
                      line.words.empty() ? words_of_event(timeline, line.event) : line.words);
  }
  if (hidden > 0) out += folded_line(hidden);
  const auto violated = std::find_if(timeline.claims.begin(), timeline.claims.end(),
                                     [](const Timeline::Claim& claim) { return claim.status == "violated"; });
  if (violated == timeline.claims.end()) return out;
  const Timeline::Claim& first = timeline.violation() == nullptr ? *violated : *timeline.violation();
  ClaimReport report;
  report.name = first.name;
  report.message = first.message;
  report.node = first.node;
  return out + "\n" + violation_text(report);
}

}  // namespace sim::cli
