// The causes of failure in a sweep's report for people, and the commands that show them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "tools/sweep/sweep_report.hpp"

namespace sim::cli {

/// The command that runs one seed of the sweep.
std::string command_for(const SweepReport& report, std::uint64_t seed);
/// Nil: the seed of that group has repeated for its bundle.
Value first_difference_in(const SweepReport& report, const explore::Group& group);

/// Lines that continue a part of the report, in the column after the labels.
std::string detail_lines(std::string_view text);
/// Its claim, its cause and a command. `bundle` may be empty.
std::string brief_cause_text(const SweepReport& report, const explore::Group& group, const std::string& bundle);
/// All new causes. The first is told in full, and so are the next ones as long as the text has at most `lines`.
std::string failures_text(const SweepReport& report, std::size_t lines);
/// The last lines of the report, for its first cause.
std::string reproduce_text(const SweepReport& report);

}  // namespace sim::cli
