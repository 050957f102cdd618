#include "tools/replay/stored_events.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "sim/scenario/trace_line.hpp"
#include "sim/trace/jsonl.hpp"
#include "sim/trace/packets.hpp"

namespace sim::cli {

namespace {

/// With its line break.
std::string_view take_stored_line(std::string_view& text) {
  const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
  text.remove_prefix(line.size());
  return line;
}

/// Takes a member from the beginning of a line, or returns 0. To parse all of each line would cost more than a simulated run.
std::uint64_t take_member(std::string_view& line, std::string_view key) {
  std::uint64_t number = 0;
  if (line.starts_with(key)) line = {std::from_chars(line.begin() + key.size(), line.end(), number).ptr, line.end()};
  return number;
}

bool begins_with_kind_of_event(std::string_view rest) {
  constexpr std::array<std::string_view, 5> kKinds{R"(,"kind":"deliver")", R"(,"kind":"timer")", R"(,"kind":"sync")",
                                                   R"(,"kind":"start")", R"(,"kind":"fault")"};
  return std::ranges::any_of(kKinds, [&](std::string_view kind) { return rest.starts_with(kind); });
}

/// A later release may add members to a line.
bool has_all_members_of(std::string_view stored, std::string_view today) {
  const Result<Value> stored_line = parse_json(stored);
  const Result<Value> todays_line = parse_json(today);
  if (!stored_line || !todays_line) return false;
  return std::ranges::all_of(tree::members(*stored_line), [&](const auto& member) {
    const Value* const found = todays_line->find(member.first);
    return found != nullptr && *found == member.second;
  });
}

}  // namespace

StoredEvents::StoredEvents(const Bundle& bundle) {
  if (!bundle.run) return;
  auto trace = bundle.run->trace();
  is_damaged_ = !trace || (!bundle.digest.empty() && bundle.digest != bundle.run->digest);
  if (!is_damaged_) trace_ = *std::move(trace);
}

std::uint64_t StoredEvents::violation_of(const std::string& claim) const {
  const std::size_t found = trace_.rfind(R"("kind":"claim","claim":)" + Value(claim).to_json());
  if (found == std::string::npos) return 0;
  std::string_view rest = std::string_view(trace_).substr(trace_.rfind('\n', found) + 1);
  const auto line = TraceLine::cut(take_stored_line(rest));
  return line && line->text("status") == "violated" ? line->number("event") : 0;
}

void StoredEvents::expect(StopAt stop, std::size_t count) {
  expected_.clear();
  matches_ = 0;
  for (std::string_view lines = trace_; !lines.empty();) {
    const std::string_view line = take_stored_line(lines);
    std::string_view rest = line;
    const std::uint64_t event = take_member(rest, R"({"event":)");
    take_member(rest, R"(,"cause":)");
    const Time at{static_cast<std::int64_t>(take_member(rest, R"(,"t":)"))};
    if (!begins_with_kind_of_event(rest)) continue;
    if (event > stop.event || at > stop.time) return;
    expected_.push_back({.event = event, .text = line});
    if (expected_.size() > count) expected_.pop_front();
  }
}

void StoredEvents::compare(const Record& event, std::span<const std::string> names) {
  if (expected_.empty() || expected_.front().event != index(event.event)) return;
  std::string line;
  append_line(line, event, names);
  const std::string_view stored = expected_.front().text;
  const std::string today(exports::valid(line));
  if (!packets::is_same_line(stored, today) && !has_all_members_of(stored, today)) return;
  expected_.pop_front();
  ++matches_;
}

}  // namespace sim::cli
