// Failure screen: what `lab check` says about a stage that is not solved, on one screen of 80 x 24.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "tools/lab/here.hpp"
#include "tools/lab/judge.hpp"

namespace sim::cli::lab {

/// The number of rows that a text takes on that screen. A long line takes several.
std::size_t screen_rows(std::string_view text);

/// The text below the line of stage `number`, which counts from 0. What was expected, what happened, the story and the commands
/// fit the last screen. `kept` is the file of the short run.
std::string failure_screen(const Here& here, std::size_t number, const Failure& failure, const std::string& kept);

}  // namespace sim::cli::lab
