// Table: the story of a failure, or all messages, log lines and faults, across the whole window. It follows the focus.
#include <algorithm>

#include "viz/panels/actions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

using Line = sim::Timeline::Story::Line;

void draw_choice_of_rows(Ui& ui, const sim::Timeline& timeline) {
  const auto offer = [&](Table::Rows rows, const std::string& label, const char* help) {
    if (chip(ui, ("table/" + label).c_str(), label, ui.table.rows == rows, ui.theme->accent)) ui.table.rows = rows;
    tip(help);
    ImGui::SameLine(0, ui.em(5));
  };
  if (timeline.violation() != nullptr) offer(Table::Rows::story, "Story", "What has led to the violation");
  offer(Table::Rows::all, "Everything", "Messages, log lines and faults. Find narrows them");
  offer(Table::Rows::logs, "Logs", "Only log lines and faults");
  if (chip(ui, "table/close", "Close (6)", false, ui.theme->accent)) ui.table.is_open = false;
}

void draw_choice_of_node(Ui& ui, const sim::Timeline& timeline, const SceneIndex& index) {
  constexpr int kMaxNodes = 24;
  int shown = 0;
  for (std::uint32_t node = 0; node < timeline.nodes.size() && shown < kMaxNodes; ++node) {
    if (index.notes_of(node).empty()) continue;
    if (shown++ > 0) ImGui::SameLine(0, ui.em(5));
    const std::string& name = timeline.nodes[node].name;
    const bool on = ui.log_node == node;
    if (chip(ui, ("log/node/" + name).c_str(), name, on, ui.theme->accent)) ui.log_node = on ? kNone : node;
  }
}

void draw_violation(const Ui& ui, const sim::Timeline& timeline) {
  const sim::Timeline::Claim* violation = timeline.violation();
  if (violation == nullptr) return;
  constexpr std::size_t kMaxBytes = 400;
  const std::string& headline = violation->headline();
  ImGui::SameLine(0, ui.em(12));
  const std::string words = violation->name + " is violated: " + headline.substr(0, headline.find('\n'));
  if (words.size() > kMaxBytes) {
    line(ui, ui.theme->bad, words);
  } else {
    wrapped(ui.theme->bad, words);
  }
  copyable(ui, violation->message);
}

ImU32 colour_of(const Theme& theme, Line::Kind kind) {
  if (kind == Line::Kind::fault || kind == Line::Kind::lost_message) return theme.bad;
  if (kind == Line::Kind::operation || kind == Line::Kind::role) return theme.accent;
  return kind == Line::Kind::timer ? theme.dim : theme.text;
}

/// The left edges of the columns after the first.
struct Columns {
  float time = 0;
  float node = 0;
  float text = 0;

  Columns(const Ui& ui, const sim::Timeline& timeline) {
    float widest_name = 0;
    for (const sim::Timeline::Node& one : timeline.nodes) widest_name = std::max(widest_name, text_width(ui.fonts.text, one.name));
    time = text_width(ui.fonts.text, sim::grouped(timeline.events.size())) + ui.em(12);
    node = time + clock_width(timeline.end) + ui.em(12);
    text = node + std::min(widest_name, ui.em(200)) + ui.em(12);
  }
};

/// A right click on the item that was drawn last copies the row, with tabs between its columns.
void copyable_row(const Ui& ui, const Line& row) {
  copyable(ui, std::to_string(row.event) + "\t" + sim::to_text(row.at) + "\t" + row.node + "\t" + row.text);
}

/// All but its text, which begins at the cursor afterwards.
void draw_place(Ui& ui, const Columns& columns, const std::string& id, const Line& row) {
  const auto event = static_cast<std::uint32_t>(row.event);
  if (ImGui::Selectable(("##" + id).c_str(), event == ui.focus.event()) && event != 0) {
    ui.trail.clear();
    select(ui, ui.active, event);
    ui.views[ui.active].followed["table"] = event;  // the list stays where it is
  }
  ui.mark(id);
  copyable_row(ui, row);
  ImGui::SameLine(0, 0);
  text(ui.theme->dim, sim::grouped(event));
  ImGui::SameLine(columns.time);
  text(ui.theme->dim, clock_text(row.at));
  ImGui::SameLine(columns.node);
  line(ui, ui.theme->text, row.node, columns.text - columns.node - ui.em(6));
  ImGui::SameLine(columns.text);
}

/// Whether the table must scroll to the focus. It is true once for each.
bool has_focus_moved(Ui& ui) {
  if (ImGui::IsWindowAppearing()) return false;  // a new window has no size yet
  std::uint32_t& followed = ui.views[ui.active].followed["table"];
  const bool has_moved = followed != ui.focus.event();
  followed = ui.focus.event();
  return has_moved;
}

void draw_story(Ui& ui, const Columns& columns) {
  View& view = ui.views[ui.active];
  if (!view.story) view.story = story_of(*ui.branch());
  const std::vector<Line>& lines = view.story->lines;
  const auto next = std::ranges::find_if(lines, [&](const Line& row) { return row.event >= ui.focus.event(); });
  const bool follows = has_focus_moved(ui) && ui.focus.event() != 0;
  for (auto row = lines.begin(); row != lines.end(); ++row) {
    draw_place(ui, columns, "story/" + std::to_string(row - lines.begin()), *row);
    wrapped(colour_of(*ui.theme, row->kind), row->text);
    copyable_row(ui, *row);  // its further lines
    if (follows && row == next) ImGui::SetScrollHereY();
  }
  if (!view.story->left_out.empty()) wrapped(ui.theme->dim, "Left out: " + view.story->left_out + ".");
  if (follows && next == lines.end()) ImGui::SetScrollHereY();
}

void draw_journal(Ui& ui, const Columns& columns, const sim::Timeline& timeline) {
  View& view = ui.views[ui.active];
  if (view.journal == nullptr) view.journal = std::make_unique<Journal>(timeline);
  Journal& journal = *view.journal;
  const bool has_labels = std::ranges::any_of(timeline.nodes, &sim::Timeline::Node::has_packets);
  if (!has_labels && ui.table.rows == Table::Rows::all) view.reader.request(*ui.branch());
  Filter filter = filter_for(ui, ui.active);
  filter.contents = view.reader.contents();
  if (ui.table.rows == Table::Rows::logs && ui.log_node != kNone) filter.nodes = {ui.log_node};
  const Journal::Rows rows = ui.table.rows == Table::Rows::logs ? Journal::Rows::logs : Journal::Rows::all;
  if (ImGui::GetTime() >= ui.found.wait_until && journal.choose(rows, filter)) view.followed["table"] = kNone;
  if (journal.size() == 0) return wrapped(ui.theme->dim, filter.everything() ? "This run has none." : "Find hides all of them.");
  if (has_focus_moved(ui)) {
    const float above = static_cast<float>(journal.row_of(ui.focus.event())) * ImGui::GetTextLineHeightWithSpacing();
    ImGui::SetScrollY(above - ImGui::GetWindowHeight() / 2);
  }
  ImGuiListClipper clipper;
  clipper.Begin(static_cast<int>(journal.size()));
  while (clipper.Step()) {
    for (int i = clipper.DisplayStart; i < clipper.DisplayEnd; ++i) {
      const Line row = journal.line(static_cast<std::size_t>(i));
      draw_place(ui, columns, "row/" + std::to_string(i), row);
      line(ui, colour_of(*ui.theme, row.kind), row.text);
    }
  }
}

}  // namespace

void draw_table(Ui& ui) {
  const sim::Timeline* timeline = ui.timeline();
  if (timeline == nullptr || !ui.views[ui.active].index) return;
  if (ui.table.rows == Table::Rows::story && timeline->violation() == nullptr) ui.table.rows = Table::Rows::all;
  const Table::Rows before = ui.table.rows;
  draw_choice_of_rows(ui, *timeline);
  draw_violation(ui, *timeline);
  if (ui.table.rows == Table::Rows::logs) draw_choice_of_node(ui, *timeline, *ui.views[ui.active].index);
  if (ui.table.rows != before) ui.views[ui.active].followed["table"] = kNone;
  ImGui::BeginChild(ui.table.rows == Table::Rows::story ? "story" : "rows");
  const Columns columns(ui, *timeline);
  if (ui.table.rows == Table::Rows::story) {
    draw_story(ui, columns);
  } else {
    draw_journal(ui, columns, *timeline);
  }
  ImGui::EndChild();
}

void draw_notes(Ui& ui) {
  ui.table.rows = Table::Rows::logs;
  draw_table(ui);
}

}  // namespace viz
