#include "tools/sweep/causes_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/core/numerals.hpp"
#include "tools/explain/telling.hpp"
#include "tools/host/files/unrepeatable.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/together.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace {

/// Not wrapped, so that it can be copied.
std::string verbatim_line(const std::string& text) { return std::string(kLabelColumns, ' ') + text + "\n"; }

std::string bundle_of_group(const SweepReport& report, std::size_t i) { return report.bundles.empty() ? "" : report.bundles[i]; }

std::string cause_title(const explore::Group& group) {
  return fmt::format("  {}  {}, first {}\n", bold(group.claim), plural(group.seeds, "seed"), group.first);
}

std::string cause_warnings(const SweepReport& report, const explore::Group& group) {
  std::string out;
  // These can be what makes a listed cause a new failure.
  if (report.baseline != nullptr && !group.also.empty())
    out += detail_lines(fmt::format("also violated: {}", fmt::join(group.also, ", ")));
  if (const Value difference = first_difference_in(report, group); !difference.is_nil())
    out += detail_lines(difference_warning(difference));
  return out;
}

RunCall call_of_seed(const SweepReport& report, std::uint64_t seed) {
  return {.program = report.options.program, .path = report.options.path, .seed = seed, .sets = report.options.sets};
}

std::string decisive_lines(const SweepReport& report, std::size_t i) {
  std::string out;
  for (const std::string& line : report.decisive[i].lines) out += detail_lines("decisive: " + line);
  // A story tells why real servers have failed, and needs the room.
  if (!report.decisive[i].is_partial || report.scenario.has(&check::SystemTraits::has_real_files)) return out;
  const bool has_one_file = taken_with(report.options.path).size() == 1;  // `why` takes no more
  if (!has_one_file) return out + detail_lines("the search for decisive events was cut short; `why` does all of it for a bundle");
  out += verbatim_line("the search for decisive events was cut short; this does all of it:");
  return out + verbatim_line(run_command(call_of_seed(report, report.groups[i].cheapest.seed), "why"));
}

std::string full_cause_text(const SweepReport& report, std::size_t i) {
  const explore::Group& group = report.groups[i];
  const explore::Outcome& best = group.cheapest;
  const std::string bundle = bundle_of_group(report, i);
  std::string out = cause_title(group);
  if (const auto story = report.stories.find(best.seed); story != report.stories.end()) {
    out += detail_lines(report.options.verbose ? best.message : report.summaries.at(best.seed)) + story_rows(story->second);
  } else {
    out += detail_lines(best.message);
  }
  out += verbatim_line(
      fmt::format("cheapest: seed {}, {}{}", best.seed, plural(best.events, "event"), bundle.empty() ? "" : ", kept in"));
  if (!bundle.empty()) out += verbatim_line(bundle);
  out += cause_warnings(report, group);
  if (i < report.decisive.size()) out += decisive_lines(report, i);
  if (report.groups.size() > 1) out += verbatim_line(command_for(report, best.seed));  // else `reproduce` says it
  return out;
}

}  // namespace

std::string command_for(const SweepReport& report, std::uint64_t seed) { return run_command(call_of_seed(report, seed)); }

Value first_difference_in(const SweepReport& report, const explore::Group& group) {
  const auto found = report.first_differences.find(group.cheapest.seed);
  return found == report.first_differences.end() ? Value() : found->second;
}

std::string detail_lines(std::string_view text) {
  std::string out(kLabelColumns, ' ');
  for (const char c : wrapped_message(text, kScreenColumns - kLabelColumns, 0)) {
    out += c;
    if (c == '\n') out.append(kLabelColumns, ' ');
  }
  return out + "\n";
}

std::string brief_cause_text(const SweepReport& report, const explore::Group& group, const std::string& bundle) {
  const std::string command =
      bundle.empty() ? command_for(report, group.cheapest.seed) : replay_command(report.options.program, bundle);
  return cause_title(group) + detail_lines(group.cause) + cause_warnings(report, group) + verbatim_line(command);
}

std::string failures_text(const SweepReport& report, std::size_t lines) {
  const std::size_t causes = report.groups.size();
  if (causes == 0) return {};
  std::vector<std::string> items{
      fmt::format("failures   {}, {}\n", plural(report.swept.tally.failed(), "seed"), plural(causes, "cause")) +
      full_cause_text(report, 0)};
  for (std::size_t i = 1; i < causes; ++i) items.push_back(brief_cause_text(report, report.groups[i], bundle_of_group(report, i)));
  std::size_t used = 0;
  for (const std::string& item : items) used += lines_in(item);
  for (std::size_t i = 1; i < causes; ++i) {
    std::string full = full_cause_text(report, i);
    used = used - lines_in(items[i]) + lines_in(full);
    if (used > lines) break;
    items[i] = std::move(full);
  }
  return fmt::format("{}", fmt::join(items, ""));
}

std::string reproduce_text(const SweepReport& report) {
  const std::vector<std::uint64_t>& undecided = report.swept.tally.undecided_seeds();
  if (report.groups.empty()) return undecided.empty() ? "" : "see why    " + command_for(report, undecided.front()) + "\n";
  const std::string bundle = bundle_of_group(report, 0);
  std::string out = "reproduce  " + command_for(report, report.groups.front().cheapest.seed) + "\n";
  if (!bundle.empty()) out += verbatim_line(replay_command(report.options.program, bundle));
  return out;
}

}  // namespace sim::cli
