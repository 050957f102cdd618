#include "tools/programs/compose/round_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "sim/explain/layout.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/words.hpp"

namespace sim::servers::compose {

namespace {

using cli::kLabelColumns;
using cli::kScreenColumns;
using Result = Cell::Result;

constexpr std::size_t kResultWidth = 12;

/// To a tenth.
double seconds_of(Duration duration) {
  const std::int64_t tenths = duration.ns / (100_ms).ns;
  return static_cast<double>(tenths) / 10;
}

std::string result_word(Result result) {
  constexpr std::array kWords{"ok", "VIOLATED", "known", "not judged"};
  return kWords.at(static_cast<std::size_t>(result));
}

std::string suffering_text(const Suffering& suffering, bool may_last) {
  const std::string text = suffering.service + ": " + suffering.what;
  const bool has_length = suffering.kind != Suffering::Kind::ended && !may_last;
  return has_length ? fmt::format("{} for {:.1f}s", text, seconds_of(suffering.ended - suffering.began)) : text;
}

/// The lines of the last column.
std::vector<std::string> story_of(const Cell& cell, const std::string& above) {
  Time last{};
  for (const Suffering& suffering : cell.sufferings) last = std::max(last, suffering.ended);
  std::vector<std::string> lines;
  for (const Suffering& suffering : cell.sufferings) {
    const bool may_last = cell.cause && suffering.ended + 10_s > last;
    const bool is_in_verdict = cell.cause && cell.verdict.starts_with(suffering.service + "-");
    if (!is_in_verdict) lines.push_back(suffering_text(suffering, may_last));
  }
  if (cell.cause) lines.push_back("never back: " + cell.verdict);
  if (cell.result == Result::not_judged) lines.push_back(cell.verdict == above ? "as above" : cell.verdict);
  if (lines.empty()) lines.emplace_back("nobody");
  return lines;
}

/// For the first fault that has led to a cause.
std::string advice_on(const PlainFault& fault) {
  if (fault.mishap == Mishap::kill && fault.side.size() > 1)
    return fmt::format("under Docker, a sidecar of {} has no network after this, until it is restarted too", fault.service->name);
  if (fault.mishap != Mishap::move) return {};
  return fmt::format(
      "something may keep the old address of {}. Look its name up for each new connection. nginx needs "
      "`resolver 127.0.0.11 valid=10s`, and a variable in proxy_pass",
      fault.service->name);
}

Value cell_json(const Cell& cell) {
  constexpr std::array kResults{"ok", "violated", "known", "not-judged"};
  Value::List suffered;
  for (const Suffering& suffering : cell.sufferings) {
    suffered.emplace_back(Value::Map{
        {"service", suffering.service}, {"what", suffering.what}, {"seconds", seconds_of(suffering.ended - suffering.began)}});
  }
  return Value::Map{{"fault", enum_name(cell.fault.mishap)},
                    {"service", cell.fault.service->name},
                    {"seconds", seconds_of(cell.fault.lasts)},
                    {"result", kResults.at(static_cast<std::size_t>(cell.result))},
                    {"suffered", std::move(suffered)},
                    {"why", cli::text_or_null(cell.verdict)},
                    {"claim", cli::text_or_null(cell.cause ? cell.cause->claim : "")},
                    {"message", cli::text_or_null(cell.cause ? cell.cause->cheapest.message : "")},
                    {"bundle", cli::text_or_null(cell.bundle)}};
}

cli::JunitCase junit_case(const Cell& cell, const std::string& program) {
  using As = cli::JunitCase::Result;
  cli::JunitCase test{.name = cell.fault.text(), .message = cell.verdict};
  if (cell.result == Result::ok) return test;
  test.result = cell.result == Result::violated ? As::failure : As::skipped;
  if (cell.result == Result::known) test.message = "a known failure: " + cell.verdict;
  if (test.result != As::failure) return test;
  test.story = cell.cause->cheapest.message + "\n\n" + cli::replay_command(program, cell.bundle);
  if (cell.told) test.story += "\n\n" + story::text_of(cell.told->story, story::kAnyWidth);
  return test;
}

}  // namespace

RoundTable::RoundTable(const Plan& plan) {
  for (const PlainFault& fault : plain_faults(plan)) width_ = std::max(width_, fault.text().size() + 2);
}

std::string RoundTable::heading() const {
  return fmt::format("{:<{}}{:<{}}who suffered, and for how long\n", "fault", width_, "result", kResultWidth);
}

std::string RoundTable::row(const Cell& cell, const std::string& above, bool has_colour) const {
  const std::string word = fmt::format("{:<{}}", result_word(cell.result), kResultWidth);
  const auto colour = cell.result == Result::ok ? cli::green : cell.result == Result::violated ? cli::red : cli::yellow;
  const std::size_t indent = width_ + kResultWidth;
  std::string out;
  for (const std::string& line : story_of(cell, above)) {
    out += out.empty() ? fmt::format("{:<{}}{}", cell.fault.text(), width_, has_colour ? colour(word) : word)
                       : std::string(indent, ' ');
    out += cli::wrapped(line, std::max(kScreenColumns, indent + kScreenColumns / 2), indent + 2, indent) + "\n";
  }
  return out;
}

std::string causes_text(const std::vector<Cell>& cells, const std::string& program) {
  std::string out;
  std::set<explore::GroupKey> shown;
  for (const Cell& cell : cells) {
    if (cell.result != Result::violated || !shown.insert(cell.cause->key()).second) continue;
    std::vector<std::string> faults;
    for (const Cell& other : cells) {
      if (other.cause && other.cause->key() == cell.cause->key()) faults.push_back(other.fault.text());
    }
    const auto indented = [](const std::string& text) {
      return cli::wrapped(text, kScreenColumns, kLabelColumns, kLabelColumns) + "\n";
    };
    const std::string margin(kLabelColumns, ' ');
    out += cli::red("VIOLATED") + "   " + indented(fmt::format("{}, after {}", cell.cause->claim, fmt::join(faults, ", ")));
    const std::string& message = cell.told ? cell.told->headline : cell.cause->cheapest.message;
    out += margin + cli::wrapped_message(message, kScreenColumns - kLabelColumns, kLabelColumns) + "\n";
    if (cell.told) out += cli::story_rows(cell.told->story);
    if (const std::string advice = advice_on(cell.fault); !advice.empty()) out += "advice     " + indented(advice);
    out += "replay     " + cli::replay_command(program, cell.bundle) + "\n\n";
  }
  return out;
}

void add_cells(cli::Prelude& prelude, const std::vector<Cell>& cells, const std::string& program) {
  Value::List rows;
  cli::JunitSuite suite{.name = "round"};
  std::vector<std::string> unjudged;
  for (const Cell& cell : cells) {
    rows.push_back(cell_json(cell));
    suite.cases.push_back(junit_case(cell, program));
    if (cell.result == Result::not_judged) unjudged.push_back(cell.fault.text());
  }
  prelude.members.emplace_back("round", std::move(rows));
  prelude.suites.push_back(std::move(suite));
  if (!unjudged.empty())
    prelude.caveats.add_not_checked({.what = fmt::format("{}", fmt::join(unjudged, ", ")), .why = "see the round"});
  const auto violated = std::ranges::count(cells, Result::violated, &Cell::result);
  if (violated > 0) prelude.violation = fmt::format("after {} of the {} faults of the round", violated, cells.size());
}

}  // namespace sim::servers::compose
