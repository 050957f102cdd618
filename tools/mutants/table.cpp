#include "tools/mutants/table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <sstream>

#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

constexpr std::string_view kTableBegin = "<!-- mutants: begin -->";
constexpr std::string_view kTableEnd = "<!-- mutants: end -->";

std::string markdown_of(const MutantRows& fresh) {
  std::string out = "|";
  for (const MutantRows::Title& title : fresh.titles) out += fmt::format(" {} |", title.text);
  out += "\n|";
  for (const MutantRows::Title& title : fresh.titles) out += title.number ? " ---: |" : " --- |";
  for (const std::vector<std::string>& row : fresh.rows) {
    out += "\n|";
    for (const std::string& cell : row) out += fmt::format(" {} |", cell);
  }
  return out + "\n";
}

std::vector<std::string> tsv_cells(const std::string& line) {
  std::vector<std::string> out;
  std::istringstream cells(line);
  for (std::string cell; std::getline(cells, cell, '\t');) out.push_back(cell);
  return out;
}

std::string tsv_line(std::vector<std::string> cells) {
  std::string out;
  for (std::string& cell : cells) {
    std::replace_if(
        cell.begin(), cell.end(), [](char c) { return c == '\t' || c == '\n'; }, ' ');
    const bool formula = cell.size() > 1 && std::string_view("=+-@").find(cell.front()) != std::string_view::npos;
    out += (&cell == cells.data() ? "" : "\t") + std::string(formula ? "'" : "") + cell;
  }
  return out + "\n";
}

/// The old rows with the fresh cells, in the order of their names. New columns come last.
std::string merged_tsv(const std::string& old, const MutantRows& fresh) {
  std::istringstream lines(old);
  std::string line;
  std::getline(lines, line);
  std::vector<std::string> titles = tsv_cells(line);
  std::map<std::string, std::vector<std::string>> rows;
  while (std::getline(lines, line)) {
    if (!line.empty()) rows[line.substr(0, line.find('\t'))] = tsv_cells(line);
  }
  for (std::size_t column = 0; column < fresh.titles.size(); ++column) {
    const auto place =
        static_cast<std::size_t>(std::find(titles.begin(), titles.end(), fresh.titles[column].text) - titles.begin());
    if (place == titles.size()) titles.push_back(fresh.titles[column].text);
    for (const std::vector<std::string>& row : fresh.rows) {
      std::vector<std::string>& cells = rows[row.front()];
      cells.resize(std::max(cells.size(), titles.size()));
      cells[place] = row[column];
    }
  }
  std::string out = tsv_line(titles);
  for (const auto& row : rows) out += tsv_line(row.second);
  return out;
}

}  // namespace

std::optional<MutantTable> MutantTable::read(const std::string& path) {
  MutantTable out;
  out.path_ = path;
  const bool data = path.ends_with(".tsv");
  if (std::error_code none; data && !std::filesystem::exists(path, none)) return out;
  const auto text = read_file(path);
  if (!text) {
    complain(fmt::format("{}: cannot read it: {}", path, text.error().what));
    return std::nullopt;
  }
  may_replace(path);
  if (data) {
    out.table_ = *text;
    if (text->empty() || text->starts_with("scenario\t")) return out;
    complain(path + ": this is no table of mutants: its first column is not \"scenario\"");
    return std::nullopt;
  }
  const std::size_t begin = text->find(std::string(kTableBegin) + "\n");
  const std::size_t end = text->find(kTableEnd, begin);
  if (end == std::string::npos) {
    complain(fmt::format("{}: found no place for the table, expected the lines {} and {}", path, kTableBegin, kTableEnd));
    return std::nullopt;
  }
  out.before_ = text->substr(0, begin + kTableBegin.size() + 1);
  out.table_ = text->substr(out.before_.size(), end - out.before_.size());
  out.after_ = text->substr(end);
  return out;
}

bool MutantTable::names(const std::string& scenario) const {
  return table_.find(path_.ends_with(".tsv") ? "\n" + scenario + "\t" : "| " + scenario + " |") != std::string::npos;
}

bool MutantTable::write(const MutantRows& fresh) const {
  return write_output(path_, path_.ends_with(".tsv") ? merged_tsv(table_, fresh) : before_ + markdown_of(fresh) + after_);
}

}  // namespace sim::cli
