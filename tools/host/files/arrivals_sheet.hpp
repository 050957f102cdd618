// Sheet: a table of arrivals, with its header found and its columns known.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/value.hpp"
#include "tools/host/files/arrivals_formats.hpp"
#include "tools/host/files/arrivals_series.hpp"

namespace sim::cli::cells {

using Column = std::optional<std::size_t>;

Error at_row(const Row& row, std::string what);
std::string in_quotes(std::string_view cell);
bool is_missing(std::string_view cell);

/// The title of a column.
struct Heading {
  std::string name;
  std::int64_t unit = 0;

  explicit Heading(std::string_view cell);
};

struct Sheet {
  const Value* options = nullptr;
  Format format = Format::csv;
  char separator = ',';
  std::vector<Row> rows{};
  Row header{};  ///< without cells if the file has none
  std::size_t width = 0;
  Column time{}, end{}, date{}, duration{}, function{}, app{};
  Column amount{};  ///< if it is a series
  Series series{};
  bool of_requests = false;  ///< it is certain that each row is one request
  std::vector<std::string> notes{};

  /// `options`: the object "arrivals". The sheet has at least one row, and a column of times or of ends.
  static Result<Sheet> of(Records records, const Value& options);

  bool given(std::string_view key) const { return options->find(key) != nullptr; }
  std::string option(std::string_view key) const;
  std::string title(std::size_t column) const;
  std::string titles(const std::vector<std::size_t>& columns) const;
  std::vector<std::size_t> unused() const;
  /// The column that this option names.
  Result<std::size_t> column_of(std::string_view key) const;
};

}  // namespace sim::cli::cells
