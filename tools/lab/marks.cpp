#include "tools/lab/marks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/junit.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/progress.hpp"

namespace sim::cli::lab {

namespace {

/// Why a submission has not all points.
std::string first_reason(const Marks& marks) {
  if (!marks.trouble.empty()) return marks.trouble;
  const auto first = std::find_if(marks.stages.begin(), marks.stages.end(), [](const Mark& m) { return !m.solved; });
  return first == marks.stages.end() ? "" : fmt::format("stage {}: {}", first - marks.stages.begin() + 1, first->why);
}

std::string with_notes(std::string text, const Marks& marks) {
  for (const std::string& note : marks.notes) text += fmt::format("{}Note: {}", text.empty() ? "" : ". ", note);
  return text;
}

Value language_json(const Marks& marks) {
  if (!marks.lab || marks.lab->kind != Kind::build) return {};
  return marks.lab->language ? Value(marks.lab->language->name) : Value("c++");
}

Value marks_json(const Marks& marks) {
  Value::List stages;
  for (const Mark& mark : marks.stages) {
    stages.emplace_back(mark.caveats.added_to({{"name", mark.stage->name},
                                               {"solved", mark.solved},
                                               {"points", count(mark.points())},
                                               {"of", count(mark.stage->points)},
                                               {"why", mark.why}}));
  }
  return Value::Map{{"submission", marks.name},
                    {"lab", marks.lab ? Value(marks.lab->name()) : Value()},
                    {"points", marks.lab ? Value(count(marks.points())) : Value()},
                    {"of", count(marks.lab ? marks.lab->points() : 0)},
                    {"trouble", marks.trouble},
                    {"stages", std::move(stages)},
                    {"language", language_json(marks)},
                    {"notes", Value::List(marks.notes.begin(), marks.notes.end())},
                    {"edition", marks.lab ? Value(count(marks.lab->edition)) : Value()},
                    {"format", Value(kLabFormat)}};
}

JunitSuite junit_suite(const Marks& marks) {
  JunitSuite suite{.name = marks.name, .seconds = marks.seconds};
  if (!marks.lab) {  // without a test, a CI system would show the suite as passed
    suite.cases.push_back(
        {.name = "submission", .result = JunitCase::Result::error, .message = marks.trouble, .story = marks.trouble});
    return suite;
  }
  suite.properties.push_back({.name = "edition", .value = std::to_string(marks.lab->edition)});
  check::Caveats caveats;
  for (const Mark& mark : marks.stages) caveats.add(mark.caveats);
  for (const check::Caveat& assumption : caveats.assumed)
    suite.properties.push_back({.name = "assumed", .value = assumption.text()});
  for (const Mark& mark : marks.stages) {
    const auto result = mark.solved ? JunitCase::Result::passed : JunitCase::Result::failure;
    suite.cases.push_back(
        {.name = mark.stage->name, .result = result, .message = mark.why, .story = mark.story, .classname = marks.lab->name()});
  }
  return suite;
}

}  // namespace

std::string table_text(const std::vector<Marks>& all) {
  Table table{.columns = {{.least = 10}, {}, {}}};
  for (const Marks& marks : all) {
    std::string stages;
    for (const Mark& mark : marks.stages) {
      if (!stages.empty()) stages += "  ";
      stages += mark.solved ? green("ok") : yellow("- ");
    }
    const std::string points = marks.lab ? fmt::format("{} of {} points", marks.points(), marks.lab->points()) : "not graded";
    table.rows.push_back({.cells = {bold(marks.name), stages, points}, .note = with_notes(first_reason(marks), marks)});
  }
  return table.text();
}

std::string json_text(const std::vector<Marks>& all) {
  Value::List out;
  for (const Marks& marks : all) out.push_back(marks_json(marks));
  return Value(std::move(out)).to_json() + "\n";
}

std::string junit_text(const std::vector<Marks>& all) {
  std::vector<JunitSuite> suites(all.size());
  std::transform(all.begin(), all.end(), suites.begin(), junit_suite);
  return junit_xml(std::move(suites), {});
}

// Without "output_format", Gradescope takes a compiler's <...> for HTML.
std::string gradescope_text(const Marks& marks) {
  // An empty list of tests would add up to a score.
  if (!marks.lab) return Value(Value::Map{{"output", marks.trouble}, {"output_format", "text"}}).to_json() + "\n";
  Value::List tests;
  for (const Mark& mark : marks.stages) {
    tests.emplace_back(Value::Map{{"name", mark.stage->title},
                                  {"score", count(mark.points())},
                                  {"max_score", count(mark.stage->points)},
                                  {"status", mark.solved ? "passed" : "failed"},
                                  {"output", mark.solved ? "" : mark.why + (mark.story.empty() ? "" : "\n\n" + mark.story)},
                                  {"output_format", "text"},
                                  {"visibility", "visible"}});
  }
  return Value(Value::Map{{"score", count(marks.points())},
                          {"output", with_notes(marks.trouble, marks)},
                          {"output_format", "text"},
                          {"tests", std::move(tests)}})
             .to_json() +
         "\n";
}

}  // namespace sim::cli::lab
