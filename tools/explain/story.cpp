#include "tools/explain/story.hpp"

#include <fmt/format.h>

#include <utility>

#include "sim/explain/teller.hpp"
#include "tools/explain/telling.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

std::string story_text(Run& run, std::size_t most, std::size_t columns, const std::vector<EventId>& kept) {
  const Timeline timeline = recorded_to_end(run);
  return story_rows(story::Teller(timeline, kept).tell({.rows = most, .columns = columns}), columns);
}

StoryExcerpts story_excerpts(Run& run, std::size_t most, std::size_t columns) {
  const Timeline timeline = recorded_to_end(run);
  const story::Teller teller(timeline);
  StoryExcerpts excerpts{.texts = {}, .lines = teller.entries()};
  for (std::size_t rows = 1; rows <= most; ++rows) {
    const Timeline::Story story = teller.tell({.rows = rows, .columns = columns});
    std::string text = story_rows(story, columns);
    const bool is_new = excerpts.texts.empty() || excerpts.texts.back() != text;
    if (is_new && !story.lines.empty()) excerpts.texts.push_back(std::move(text));
  }
  return excerpts;
}

std::string story_line(EventId event, Time at, const std::string& node, const std::string& words) {
  return fmt::format("{:>5} {:>8.4f}s  {}  {}\n", index(event), static_cast<double>(at.ns) / 1e9, bold(fmt::format("{:<3}", node)),
                     words);
}

std::string folded_line(std::size_t hidden, const std::string& about) {
  return faint(fmt::format("{:>15}  {} more{}{}\n", "...", grouped(hidden), about.empty() ? "" : ": ", about));
}

std::string violation_text(const ClaimReport& violation) {
  return fmt::format("violation of {}{}\n           {}\n", red(violation.name),
                     violation.node.empty() ? "" : " at " + violation.node, wrapped_message(violation.message, 69, 11));
}

}  // namespace sim::cli
