#include "tools/explain/timeline_story.hpp"

#include "sim/explain/layout.hpp"
#include "sim/explain/teller.hpp"
#include "tools/explain/story.hpp"

namespace sim::cli {

std::string timeline_story(const Timeline& timeline, std::size_t most) {
  std::string text = story::text_of(story::Teller(timeline).tell({.rows = most, .is_for_file = true}), story::kAnyWidth);
  const Timeline::Claim* violated = story::first_violated(timeline);
  if (violated == nullptr) return text;
  ClaimReport report;
  report.name = violated->name;
  report.message = violated->message;
  report.node = violated->node;
  return text + "\n" + violation_text(report);
}

}  // namespace sim::cli
