// Amounts: tells a series from a table with a row for each request, and asks where the file does not say which it is.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/host/files/arrivals_sheet.hpp"

namespace sim::cli::cells {

/// Sets the sheet's column of amounts and its meaning, if an option or a title leaves no doubt.
std::optional<Error> find_amount(Sheet& sheet);

/// For a sheet without that column: an error if its rows look like a series. `dated`: its times are no plain offsets.
std::optional<Error> ask_about_series(const Sheet& sheet, const Spacing& spacing, bool dated);

/// For a column that was found by its title: an error if the rows look like those of a log, or of a counter.
std::optional<Error> ask_about_title(const Sheet& sheet, const std::vector<Request>& rows);

/// For the report: "counts in ...".
std::string amount_text(const Sheet& sheet);

}  // namespace sim::cli::cells
