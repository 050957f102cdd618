// Table: the one way to print rows and columns. A table fits the terminal, and no cell is cut.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tools/host/os/terminal.hpp"

namespace sim::cli {

struct TableColumn {
  enum class Kind : unsigned char {
    text,    ///< aligned left
    number,  ///< aligned right
    prose,   ///< aligned left, and broken at spaces if there is too little room
  };
  std::string heading{};  ///< it may have several lines. If no column has one, the table has no head
  Kind kind = Kind::text;
  std::size_t least = 0;  ///< its smallest width, so that several tables line up
};

/// If it is too wide, first its prose is broken into lines. Then long cells of its first column get a line of their own. If that is
/// not enough, its columns are spread over several tables, which all repeat the keys.
struct Table {
  struct Row {
    std::vector<std::string> cells{};  ///< one for each column; they may have colours
    std::string note{};                ///< prose below the row
  };

  std::vector<TableColumn> columns{};
  std::vector<Row> rows{};
  std::size_t keys = 1;  ///< so many of the first columns name a row
  std::size_t indent = 0;

  /// The lines of each row. The head belongs to the first one.
  std::vector<std::string> items(std::size_t width) const;
  std::string text(std::size_t width = terminal_columns()) const;
};

}  // namespace sim::cli
