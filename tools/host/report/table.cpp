#include "tools/host/report/table.hpp"

#include <algorithm>
#include <cassert>
#include <string_view>

namespace sim::cli {

namespace {

constexpr std::size_t kColumnGap = 2;
constexpr std::size_t kNarrowestProse = 24;
constexpr std::size_t kNarrowestKey = 16;
constexpr std::size_t kNoteIndent = 5;

/// A column of the table, with the room that it gets.
struct Placed {
  std::size_t index = 0;
  std::size_t width = 0;
};
/// Columns that stand side by side.
using Block = std::vector<Placed>;
using CellLines = std::vector<std::string>;

CellLines cell_lines(std::string_view text) {
  CellLines out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    out.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

std::size_t widest_line(std::string_view text) {
  std::size_t out = 0;
  for (const std::string& line : cell_lines(text)) out = std::max(out, columns_of(line));
  return out;
}

class TableLayout {
 public:
  TableLayout(const Table& table, std::size_t width) : table_(table), width_(width) {}

  std::vector<Block> blocks() const {
    Block all;
    for (std::size_t i = 0; i < table_.columns.size(); ++i) all.push_back({.index = i, .width = width_for(i, width_)});
    Block whole = all;
    shrink_prose(whole);
    shrink_key(whole, kNarrowestKey);
    if (excess(whole) == 0 || all.size() <= table_.keys) return {whole};

    Block keys(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(table_.keys));
    keys.front().width = std::min(keys.front().width, std::max(width_ / 2, heading_width(0)));
    std::vector<Block> out{keys};
    for (std::size_t i = table_.keys; i < all.size(); ++i) {
      Block longer = out.back();
      longer.push_back(all[i]);
      shrink_prose(longer);
      if (excess(longer) > 0 && out.back().size() > keys.size()) out.push_back(keys);
      out.back().push_back(all[i]);
    }
    for (Block& block : out) {
      shrink_prose(block);
      shrink_key(block, 0);
    }
    return out;
  }

  std::string head(const Block& block) const {
    std::vector<CellLines> cells;
    std::size_t height = 0;
    for (const Placed& column : block) {
      cells.push_back(cell_lines(table_.columns[column.index].heading));
      height = std::max(height, cells.back().size());
    }
    for (CellLines& cell : cells) cell.insert(cell.begin(), height - cell.size(), "");  // each ends above its column
    return side_by_side(block, cells);
  }

  std::string row(const Block& block, const Table::Row& row) const {
    assert(row.cells.size() == table_.columns.size());
    std::vector<CellLines> cells;
    for (const Placed& column : block) {
      const std::string& cell = row.cells[column.index];
      cells.push_back(cell_lines(is_prose(column.index) ? wrapped(cell, column.width, 0) : cell));
    }
    std::string above;
    if (widest_line(row.cells.front()) > block.front().width && !is_prose(0)) {
      above = std::string(table_.indent, ' ') + row.cells.front() + "\n";
      cells.front().clear();
    }
    return above + side_by_side(block, cells);
  }

  std::string note(const Table::Row& row) const {
    if (row.note.empty()) return {};
    const std::size_t indent = table_.indent + kNoteIndent;
    return std::string(indent, ' ') + wrapped(row.note, width_, indent, indent) + "\n";
  }

 private:
  bool is_prose(std::size_t column) const { return table_.columns[column].kind == TableColumn::Kind::prose; }

  std::size_t heading_width(std::size_t column) const { return widest_line(table_.columns[column].heading); }

  /// The width of a column, if its prose is broken at `most`. A longer word stays whole.
  std::size_t width_for(std::size_t column, std::size_t most) const {
    std::size_t out = std::max(table_.columns[column].least, heading_width(column));
    for (const Table::Row& row : table_.rows) {
      const std::string& cell = row.cells[column];
      out = std::max(out, widest_line(is_prose(column) ? wrapped(cell, most, 0) : cell));
    }
    return out;
  }

  /// By how much a block is too wide.
  std::size_t excess(const Block& block) const {
    std::size_t needed = table_.indent + kColumnGap * (block.size() - 1);
    for (const Placed& column : block) needed += column.width;
    return needed - std::min(needed, width_);
  }

  void shrink_prose(Block& block) const {
    for (Placed& column : block) {
      if (!is_prose(column.index) || excess(block) == 0) continue;
      const std::size_t room = column.width - std::min(column.width, excess(block));
      column.width = width_for(column.index, std::max(room, kNarrowestProse));
    }
  }

  void shrink_key(Block& block, std::size_t narrowest) const {
    Placed& key = block.front();
    const std::size_t room = key.width - std::min(key.width, excess(block));
    key.width = std::min(key.width, std::max({room, narrowest, heading_width(0)}));
  }

  std::string side_by_side(const Block& block, const std::vector<CellLines>& cells) const {
    std::size_t height = 0;
    for (const CellLines& cell : cells) height = std::max(height, cell.size());
    std::string out;
    for (std::size_t line = 0; line < height; ++line) {
      std::string text(table_.indent, ' ');
      for (std::size_t i = 0; i < block.size(); ++i) {
        const std::string part = line < cells[i].size() ? cells[i][line] : "";
        const std::string blanks(block[i].width - std::min(block[i].width, columns_of(part)), ' ');
        const bool right = table_.columns[block[i].index].kind == TableColumn::Kind::number;
        text += right ? blanks + part : part + blanks;
        text.append(kColumnGap, ' ');
      }
      text.erase(text.find_last_not_of(' ') + 1);
      out += text + "\n";
    }
    return out;
  }

  const Table& table_;
  std::size_t width_;
};

}  // namespace

std::vector<std::string> Table::items(std::size_t width) const {
  assert(keys >= 1 && keys <= columns.size());
  const TableLayout layout(*this, width);
  const std::vector<Block> blocks = layout.blocks();
  std::vector<std::string> out;
  for (const Block& block : blocks) {
    std::string head = (out.empty() ? "" : "\n") + layout.head(block);
    if (rows.empty()) out.push_back(head);
    for (const Row& row : rows) {
      out.push_back(head + layout.row(block, row));
      if (&block == &blocks.back()) out.back() += layout.note(row);
      head.clear();
    }
  }
  return out;
}

std::string Table::text(std::size_t width) const {
  std::string out;
  for (const std::string& item : items(width)) out += item;
  return out;
}

}  // namespace sim::cli
