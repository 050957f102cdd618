#include "viz/model/detail/journal.hpp"

#include <algorithm>
#include <optional>

#include "sim/explain/entry_words.hpp"
#include "sim/explain/recording.hpp"
#include "sim/explain/teller.hpp"
#include "viz/model/contents.hpp"
#include "viz/model/query.hpp"
#include "viz/model/session.hpp"

namespace viz {

using sim::Timeline;
using sim::story::Entry;
using sim::story::EntryKind;

Timeline::Story story_of(const Branch& branch) {
  // To repeat a longer run would stop the window for seconds. Its messages go without their fields.
  constexpr std::size_t kMaxRepeatedEvents = 500'000;
  const Timeline& timeline = branch.timeline();
  const bool is_repeated =
      branch.live() && sim::story::needs_fields(*branch.wish().scenario) && timeline.events.size() <= kMaxRepeatedEvents;
  Timeline::Story story = sim::story::story_for_window(
      is_repeated ? sim::story::record_again(*branch.wish().scenario, branch.wish().decisions, *branch.report()) : timeline);
  for (Timeline::Story::Line& line : story.lines) line.event = timeline.number_here(line.event);
  return story;
}

struct Journal::State {
  explicit State(const Timeline& of) : timeline(of), entries(sim::story::entries_of(of)), clues(of), field_words(clues) {}

  std::string text_of(const Entry& entry) const {
    std::string_view fields = sim::story::fields_of(timeline, entry);
    const Timeline::Message* message = sim::story::message_of(timeline, entry);
    if (filter.contents != nullptr && entry.kind == EntryKind::timer) fields = filter.contents->fields_of(entry.event);
    if (filter.contents != nullptr && message != nullptr && timeline.label_of(*message).empty())
      fields = filter.contents->fields_of(*message);
    return sim::story::words_of(timeline, entry, fields, field_words, sim::story::kWhole);
  }

  bool is_shown(const Entry& entry) const {
    const bool is_fault = entry.kind == EntryKind::fault || entry.kind == EntryKind::disk_loss;
    if (rows == Rows::logs && entry.kind != EntryKind::log && !is_fault) return false;
    if (const Timeline::Message* message = sim::story::message_of(timeline, entry)) return filter.shows(timeline, *message);
    if (entry.kind == EntryKind::timer || entry.kind == EntryKind::fault) return filter.passes(timeline, entry.event);
    const bool is_of_chosen_node = filter.nodes.empty() || std::ranges::count(filter.nodes, entry.node) > 0;
    return is_of_chosen_node && (filter.text.empty() || matches_query(filter.text, text_of(entry)));
  }

  const Timeline& timeline;
  std::vector<Entry> entries;
  sim::story::Clues clues;
  sim::story::FieldWords field_words;
  std::optional<Rows> rows;
  Filter filter;
  std::vector<std::uint32_t> shown;  // indices into `entries`
};

Journal::Journal(const Timeline& timeline) : state_(std::make_unique<State>(timeline)) {}
Journal::~Journal() = default;

bool Journal::choose(Rows rows, const Filter& filter) {
  if (state_->rows == rows && state_->filter == filter) return false;
  state_->rows = rows;
  state_->filter = filter;
  state_->shown.clear();
  for (std::uint32_t i = 0; i < state_->entries.size(); ++i) {
    if (state_->is_shown(state_->entries[i])) state_->shown.push_back(i);
  }
  return true;
}

std::size_t Journal::size() const { return state_->shown.size(); }

Timeline::Story::Line Journal::line(std::size_t row) const {
  const Entry& entry = state_->entries[state_->shown[row]];
  return {.kind = sim::story::line_kind_of(entry.kind),
          .event = entry.event,
          .at = entry.at,
          .node = entry.node == Timeline::kNone ? "" : state_->timeline.nodes[entry.node].name,
          .text = state_->text_of(entry)};
}

std::size_t Journal::row_of(std::uint32_t event) const {
  const auto precedes = [&](std::uint32_t i) { return state_->entries[i].event < event; };
  return static_cast<std::size_t>(std::ranges::partition_point(state_->shown, precedes) - state_->shown.begin());
}

}  // namespace viz
