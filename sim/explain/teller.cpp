#include "sim/explain/teller.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>

#include "sim/core/numerals.hpp"
#include "sim/core/scan.hpp"
#include "sim/explain/entry_words.hpp"

namespace sim::story {

namespace {

using Line = Timeline::Story::Line;

/// Each line of a topic costs the next one so many points.
constexpr int kRepetition = 7;
/// A log tells one thing in several lines.
constexpr int kRepetitionOfLog = 3;

/// For a line that says the same as one that is shown, at another time.
constexpr int kSameText = 22;

/// With three digits, as "1.53s".
std::string rounded_text(Duration duration) {
  std::int64_t unit = 1;
  while (duration.ns / unit >= 1'000) unit *= 10;
  return to_text(Duration{(duration.ns + unit / 2) / unit * unit});
}

std::string enumerated(const std::vector<std::string>& parts) {
  std::string text;
  for (std::size_t i = 0; i < parts.size(); ++i) text += (i == 0 ? "" : i + 1 == parts.size() ? " and " : ", ") + parts[i];
  return text;
}

}  // namespace

/// The passages that are chosen so far.
class Teller::Draft {
 public:
  Draft(const Teller& teller, const Room& room) : teller_(teller), timeline_(*teller.timeline_), room_(room) {
    for (const Entry& entry : teller.entries_) ++totals_[static_cast<std::size_t>(line_kind_of(entry.kind))];
    for (const Entry& entry : teller.entries_) {
      if (is_told_by_other_end(entry)) --totals_[static_cast<std::size_t>(line_kind_of(entry.kind))];
    }
  }

  void add(const Passage& passage) { chosen_.emplace(passage.first, passage); }

  /// False: there is no room for it.
  bool try_to_add(const Passage& passage) {
    add(passage);
    if (fits()) return true;
    chosen_.erase(passage.first);
    return false;
  }

  /// Gives the fields back to the lines that had to spare some, the later lines first.
  void use_free_rows() {
    for (auto line = chosen_.rbegin(); line != chosen_.rend() && !room_.is_for_file; ++line) {
      const Passage& passage = line->second;
      const std::string before = text_of(passage);
      texts_[passage.first] = text_in_rows(passage, kMaxRowsOfLine);
      if (!fits()) texts_[passage.first] = before;
    }
  }

  Timeline::Story story() {
    Timeline::Story story;
    std::array left_out = totals_;
    const Entry* previous = nullptr;
    for (const auto& [first, passage] : chosen_) {
      const Entry& entry = teller_.entries_[first];
      if (!is_told_by_other_end(entry)) left_out[static_cast<std::size_t>(line_kind_of(entry.kind))] -= passage.count;
      const bool ends_previous = previous != nullptr && previous->kind == EntryKind::invocation &&
                                 entry.kind == EntryKind::response && previous->item == entry.item;
      if (ends_previous) story.lines.pop_back();
      const bool follows_from_previous = previous != nullptr && previous->event == entry.event && previous->node == entry.node &&
                                         entry.kind == EntryKind::role && previous->kind <= EntryKind::start && passage.count == 1;
      if (follows_from_previous) {
        story.lines.back().text += "; " + text_of(passage);
      } else {
        story.lines.push_back(line_of(passage));
      }
      previous = passage.count == 1 ? &entry : nullptr;
    }
    story.left_out = left_out_text(left_out);
    return story;
  }

 private:
  static constexpr std::size_t kKinds = static_cast<std::size_t>(Line::Kind::log) + 1;
  static constexpr std::size_t kMaxRowsOfLine = 4;
  using Counts = std::array<std::size_t, kKinds>;

  /// An operation and a fault count once.
  bool is_told_by_other_end(const Entry& entry) const {
    if (entry.kind == EntryKind::invocation) return timeline_.operations[entry.item].end_event != 0;
    return entry.kind == EntryKind::fault && timeline_.fault_events[entry.item].phase == FaultPhase::ends;
  }

  std::string left_out_text(const Counts& counts) const {
    constexpr std::array<std::string_view, kKinds> kNouns{"fault",   "lost message", "role change", "operation",
                                                          "message", "timer",        "log line"};
    std::vector<std::string> parts;
    for (std::size_t kind = 0; kind < kKinds; ++kind) {
      if (counts[kind] > 0) parts.push_back(plural(counts[kind], kNouns[kind]));
    }
    if (timeline_.complete_from > Time{} || !timeline_.numbers.empty()) parts.emplace_back("the earlier part of the run");
    return enumerated(parts);
  }

  bool fits() { return (room_.is_for_file ? chosen_.size() : rows_of(story(), room_.columns).size()) <= room_.rows; }

  std::string text_in_rows(const Passage& passage, std::size_t rows) const {
    constexpr std::size_t kPlaceWidth = 22;
    const Entry& entry = teller_.entries_[passage.first];
    const std::size_t width = room_.columns - std::min(room_.columns / 2, kPlaceWidth);
    // Rows break at blanks, so they are not full.
    const std::size_t max_bytes = room_.is_for_file ? kWhole : rows * (width - width / 10);
    std::string text =
        words_of(timeline_, entry, fields_of(timeline_, entry), teller_.field_words_, max_bytes) + conflict_text(entry);
    if (passage.count > 1) text += " (" + grouped(passage.count) + " times until " + rounded_text(passage.until - Time{}) + ")";
    return text;
  }

  const std::string& text_of(const Passage& passage) {
    const auto [known, is_new] = texts_.try_emplace(passage.first);
    if (is_new) known->second = text_in_rows(passage, passage.points >= Passage::kEssential ? 3 : 2);
    return known->second;
  }

  /// The violation names two operations in words, and more by their numbers.
  std::string conflict_text(const Entry& entry) const {
    const std::vector<std::uint32_t>& conflicts = teller_.scene_.conflicts;
    if (!entry.is_operation() || is_told_by_other_end(entry) || conflicts.size() <= 2) return {};
    const auto place = static_cast<std::size_t>(std::ranges::find(conflicts, entry.item) - conflicts.begin());
    if (place == conflicts.size()) return {};
    return " (operation " + std::to_string(teller_.scene_.violation->conflicts[place].number) + ")";
  }

  /// For the beginning of a fault whose end has no line.
  std::string length_text(const Entry& entry) const {
    if (entry.kind != EntryKind::fault || is_told_by_other_end(entry)) return {};
    const Timeline::Fault& fault = timeline_.faults[timeline_.fault_events[entry.item].fault];
    const auto is_its_end = [&](const auto& other) {
      const Entry& end = teller_.entries_[other.first];
      return end.kind == EntryKind::fault && end.event == fault.end_event;
    };
    if (scan::contains(fault.text, " for ")) return {};  // it says so itself
    const bool has_ended = fault.end_event > entry.event && fault.end_event <= teller_.scene_.last_event;
    return has_ended && std::ranges::none_of(chosen_, is_its_end) ? ", for " + rounded_text(fault.end - entry.at) : "";
  }

  Line line_of(const Passage& passage) {
    const Entry& entry = teller_.entries_[passage.first];
    return {.kind = line_kind_of(entry.kind),
            .event = timeline_.number_in_run(entry.event),
            .at = entry.at,
            .node = entry.node == Timeline::kNone ? "" : timeline_.nodes[entry.node].name,
            .text = text_of(passage) + length_text(entry)};
  }

  const Teller& teller_;
  const Timeline& timeline_;
  Room room_;
  Counts totals_{};
  std::map<std::uint32_t, Passage> chosen_;     // by first entry
  std::map<std::uint32_t, std::string> texts_;  // the same
};

Teller::Teller(const Timeline& timeline, std::span<const EventId> decisive)
    : timeline_(&timeline), entries_(entries_of(timeline)), scene_(scene_of(timeline, entries_)), field_words_(scene_.clues) {
  std::vector<std::uint32_t> events;
  for (const EventId event : decisive) events.push_back(timeline.number_here(index(event)));
  passages_ = passages_of(timeline, entries_, scene_, events, field_words_);
}

Timeline::Story Teller::tell(const Room& room) const {
  // Later candidates have fewer points, and would only fill a last row with whatever is short.
  constexpr int kMaxMisfits = 3;
  constexpr std::size_t kMaxCandidates = 4'000;
  Draft draft(*this, room);
  if (room.is_for_file && entries_.size() <= room.rows) {
    for (std::uint32_t i = 0; i < entries_.size(); ++i) draft.add({.first = i});
    return draft.story();
  }
  std::vector<Passage> candidates(passages_.rbegin(), passages_.rend());  // among equals, the later one is nearer
  if (!room.is_for_file) std::erase_if(candidates, [](const Passage& passage) { return passage.points < Passage::kMinPoints; });
  std::ranges::stable_sort(candidates, std::greater(), &Passage::points);
  candidates.resize(std::min(candidates.size(), std::max(kMaxCandidates, room.rows)));
  std::map<std::uint32_t, int> penalties;  // by topic
  std::set<std::uint32_t> said;            // of real servers, by Passage::text
  const auto points_left = [&](const Passage& passage) {
    const auto penalty = penalties.find(passage.topic);
    const int points = passage.points - (said.contains(passage.text) ? kSameText : 0);
    return points - (penalty == penalties.end() || passage.points >= Passage::kEssential ? 0 : penalty->second);
  };
  for (int misfits = 0; !candidates.empty() && misfits < kMaxMisfits;) {
    const auto best = std::ranges::max_element(candidates, {}, points_left);
    const EntryKind kind = entries_[best->first].kind;
    const bool is_background =
        entries_[best->first].node != Timeline::kNone && timeline_->nodes[entries_[best->first].node].has_packets;
    // Each event of a short run is needed. But a real server does much beside its bug.
    if (!room.is_for_file && is_background && points_left(*best) < Passage::kMinPoints) break;
    if (!draft.try_to_add(*best)) {
      ++misfits;
    } else if (kind != EntryKind::fault) {
      penalties[best->topic] += kind == EntryKind::log ? kRepetitionOfLog : kRepetition;
      if (is_background && kind != EntryKind::role && kind != EntryKind::disk_loss) said.insert(best->text);
    }
    candidates.erase(best);
  }
  draft.use_free_rows();
  return draft.story();
}

Timeline::Story story_for_window(const Timeline& timeline) {
  constexpr std::size_t kColumns = 160;
  return Teller(timeline).tell({.columns = kColumns});
}

}  // namespace sim::story
