// The data of the nodes, a row for each: a replicated log as a grid with the term of each entry, or else a line of text.
#include <algorithm>
#include <string>

#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kNames = 64;  // width
constexpr float kCell = 30;
constexpr float kGridRow = 21;

std::string entries_text(const LogGrid::Entries& entries) {
  if (entries.first == entries.last) return "entry " + sim::grouped(entries.first);
  return "entries " + sim::grouped(entries.first) + " to " + sim::grouped(entries.last);
}

void draw_centred(const Ui& ui, ImVec2 from, ImVec2 to, ImU32 colour, const std::string& words) {
  ImFont* font = ui.fonts.small;
  const float width = std::min(text_width(font, words), to.x - from.x);
  const ImVec2 at((from.x + to.x - width) / 2, (from.y + to.y - size_of(font)) / 2);
  draw_text(*ImGui::GetWindowDrawList(), font, at, colour, words, width + 1);
}

void draw_cell(const Ui& ui, const LogGrid::Cell& cell, const LogGrid::Entries& entries, ImVec2 from, ImVec2 to) {
  if (cell.kind == LogGrid::Cell::Kind::missing) return;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const bool held = cell.kind == LogGrid::Cell::Kind::held;
  const ImU32 hue = held ? ui.theme->hues[cell.term % kHues] : ui.theme->faint;
  // Several entries look like a pile.
  if (entries.first != entries.last) {
    list.AddLine(ImVec2(from.x + ui.em(0.5F), from.y + ui.em(2)), ImVec2(from.x + ui.em(0.5F), to.y - ui.em(2)), hue, ui.em(1));
    from.x += ui.em(3);
  }
  if (cell.committed) list.AddRectFilled(from, to, mixed(ui.theme->panel, hue, 0.45F), ui.em(2));
  list.AddRect(from, to, hue, ui.em(2));
  draw_centred(ui, from, to, ui.theme->text, held ? std::to_string(cell.term) : "S");
  if (!ImGui::IsWindowHovered() || !ImGui::IsMouseHoveringRect(from, to)) return;
  ImGui::BeginTooltip();
  text(ui.theme->text, entries_text(entries) + (held ? ", term " + std::to_string(cell.term) : ", in the snapshot"));
  text(ui.theme->dim, cell.committed ? "committed" : "not known here to be committed");
  ImGui::EndTooltip();
}

/// Above each column stands its last index, as long as that leaves room for the one after it.
void draw_indices(const Ui& ui, const LogGrid& grid, ImVec2 origin) {
  float free_until = origin.x + ui.em(kCell) * static_cast<float>(grid.columns.size() + 1);
  for (std::size_t column = grid.columns.size(); column-- > 0;) {
    const std::string words = std::to_string(grid.columns[column].last);
    const float width = text_width(ui.fonts.small, words);
    const float left = origin.x + ui.em(kCell) * (static_cast<float>(column) + 0.5F) - width / 2 - ui.em(1);
    if (left + width > free_until) continue;
    draw_text(*ImGui::GetWindowDrawList(), ui.fonts.small, ImVec2(left, origin.y + ui.em(3)), ui.theme->dim, words, width + 1);
    free_until = left - ui.em(4);
  }
}

void draw_holdings(Ui& ui, const std::vector<Sketch::Holding>& holdings) {
  constexpr std::size_t kMaxRows = 64;
  constexpr std::size_t kMaxBytes = 600;
  heading(ui, "What each node holds");
  ui.mark("cluster/holdings");
  for (std::size_t i = 0; i < std::min(holdings.size(), kMaxRows); ++i) {
    const std::string_view held = holdings[i].text;
    line(ui, ui.theme->dim, ui.timeline()->nodes[index(holdings[i].node)].name, ui.em(kNames - 4));
    ImGui::SameLine(ImGui::GetCursorStartPos().x + ui.em(kNames));
    line(ui, held.empty() ? ui.theme->dim : ui.theme->text, held.empty() ? "nothing" : held.substr(0, kMaxBytes));
  }
  if (holdings.size() > kMaxRows) text(ui.theme->dim, "and " + sim::grouped(holdings.size() - kMaxRows) + " more");
}

}  // namespace

void draw_node_data(Ui& ui, const Moment& moment) {
  if (!moment.holdings.empty()) draw_holdings(ui, moment.holdings);
  for (const Moment::Log& log : moment.logs) {
    if (ui.log.empty() || log.system.starts_with(ui.log)) draw_log_grid(ui, log);
  }
  if (moment.logs.empty()) return;
  push_font(ui.fonts.small);
  wrapped(ui.theme->dim,
          "Each cell has its term, and is filled up to the commit index. A pile is several entries; S is a snapshot.");
  ImGui::PopFont();
}

void draw_log_grid(Ui& ui, const Moment::Log& log) {
  heading(ui, ("Log of " + log.system).c_str());
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const ImVec2 size(ImGui::GetContentRegionAvail().x, ui.em(kGridRow) * static_cast<float>(log.copies.size() + 1));
  ImGui::Dummy(size);
  ui.mark("cluster/log/" + log.system);
  if (!ImGui::IsItemVisible()) return;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float left = at.x + ui.em(kNames);
  const LogGrid grid = grid_of(log.copies, static_cast<std::size_t>(std::max((size.x - ui.em(kNames)) / ui.em(kCell), 1.0F)));
  draw_text(list, ui.fonts.small, ImVec2(at.x, at.y + ui.em(3)), ui.theme->dim, "index", ui.em(kNames));
  draw_indices(ui, grid, ImVec2(left, at.y));
  for (std::size_t row = 0; row < log.copies.size(); ++row) {
    const float top = at.y + ui.em(kGridRow) * static_cast<float>(row + 1);
    const float bottom = top + ui.em(kGridRow - 3);
    const std::string& name = ui.timeline()->nodes[index(log.copies[row].node)].name;
    draw_text(list, ui.fonts.small, ImVec2(at.x, top + ui.em(2)), ui.theme->text, name, ui.em(kNames - 4));
    for (std::size_t column = 0; column < grid.columns.size(); ++column) {
      const float x = left + ui.em(kCell) * static_cast<float>(column);
      const float right = x + ui.em(kCell - 3);
      draw_cell(ui, grid.rows[row][column], grid.columns[column], ImVec2(x, top), ImVec2(right, bottom));
      if (grid.columns[column].last != log.copies[row].committed) continue;
      list.AddRectFilled(ImVec2(right, top - ui.em(1)), ImVec2(right + ui.em(3), bottom + ui.em(1)), ui.theme->self);
    }
  }
}

}  // namespace viz
