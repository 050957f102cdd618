// The formats of a file of arrivals, each as a table: CSV, access logs, JSON lines, and the answer to a query of Prometheus.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tools/host/files/arrivals_cells.hpp"

namespace sim::cli::cells {

enum class Format : std::uint8_t { csv, access_log, json };

/// The most names that the objects of a JSON file, or the fields of a log, may have between them.
inline constexpr std::size_t kMostColumns = 500;

struct Records {
  Format format = Format::csv;
  Table table{};  ///< unless it is CSV, its first row is the header
  std::vector<std::string> notes{};
};

/// Tells the format by the content of the text, which is in UTF-8.
Result<Records> records_of(std::string_view text);

}  // namespace sim::cli::cells
