// The story of a failure: what it has, what it leaves out, and how it words the fields of a message.
#include "sim/core/parse_json.hpp"
#include "sim/explain/layout.hpp"
#include "sim/explain/teller.hpp"
#include "tests/unit/timeline_support.hpp"

namespace {

using sim::Timeline;
using Kind = Timeline::Story::Line::Kind;

/// The first of these messages in so many bytes.
std::string told(const std::vector<std::string>& messages, std::size_t max_bytes, const std::string& violation = {}) {
  Timeline timeline;
  for (const char* name : {"n1", "n2"}) timeline.nodes.emplace_back().name = name;
  sim::story::Clues clues(timeline);
  clues.add(violation);
  sim::story::FieldWords words(clues);
  for (const std::string& json : messages) words.see("Vote", *sim::parse_json(json));
  return words.text("Vote", *sim::parse_json(messages.front()), max_bytes);
}

timeline_support::Recorded first_failure(const std::string& mutant) {
  const sim::Scenario scenario = catalog_support::scenario("mutants/" + mutant + ".json");
  for (std::uint64_t seed = 1;; ++seed) {
    REQUIRE(seed < 500);
    sim::Run run(scenario, seed);
    run.finish();
    if (run.report().violation() != nullptr) return timeline_support::record(scenario, seed, {.values = true});
  }
}

const char* const kVote = R"({"term": 2, "last_index": 0, "last_term": 0, "granted": false})";

}  // namespace

TEST_CASE("a story shows a 0 wherever there is room", "[story]") {
  CHECK(told({kVote}, 60) == "term 2, last_index 0, last_term 0, granted false");
}

TEST_CASE("a field that never changes gives way first, and dots say so", "[story]") {
  CHECK(told({kVote, R"({"term": 3, "last_index": 0, "last_term": 1, "granted": true})"}, 40) ==
        "term 2, last_term 0, granted false, ...");
}

TEST_CASE("a story never cuts a value that the violation names", "[story]") {
  const char* const promise = R"({"ballot": {"round": 4, "owner": "n1"}, "restaurant": "Casablanca", "size": 77})";
  CHECK(told({promise}, 80) == "ballot 4-n1, restaurant Casablanca, size 77");
  CHECK(told({promise}, 10, "anna goes to Casablanca") == "restaurant Casablanca, ...");
}

TEST_CASE("a story keeps the keys of a map", "[story]") {
  CHECK(told({R"({"came": {"n1": 5, "n2": 4}})"}, 80) == "came {n1 5, n2 4}");
}

TEST_CASE("a story fits its room, is in the order of time, and is the same from a trace", "[story]") {
  for (const char* mutant : {"raft-vote-not-persisted", "raft-votes-not-voters", "raft-read-no-quorum"}) {
    INFO(mutant);
    const timeline_support::Recorded recorded = first_failure(mutant);
    const sim::story::Teller teller(recorded.timeline);
    for (const sim::story::Room room : {sim::story::Room{.rows = 8}, sim::story::Room{}, sim::story::Room{.columns = 60}}) {
      const Timeline::Story story = teller.tell(room);
      const std::vector<sim::story::Row> rows = sim::story::rows_of(story, room.columns);
      CHECK(rows.size() <= room.rows);
      for (const sim::story::Row& row : rows) CHECK(row.place.size() + row.text.size() <= room.columns);
      CHECK(std::ranges::is_sorted(story.lines, {}, &Timeline::Story::Line::at));
      CHECK(story.lines.back().event == recorded.timeline.violation()->event);
      CHECK_FALSE(story.left_out.empty());
    }
    const Timeline stored = timeline_support::read(recorded.trace, {.values = true});
    CHECK(sim::story::text_of(sim::story::Teller(stored).tell(), 80) == sim::story::text_of(teller.tell(), 80));
  }
}

TEST_CASE("a story has the fault before the violation, and the operations that conflict", "[story]") {
  const Timeline forgetful = first_failure("raft-vote-not-persisted").timeline;
  const std::string crash = "crash " + forgetful.violation()->node;
  CHECK(sim::story::text_of(sim::story::Teller(forgetful).tell(), 80).find(crash) != std::string::npos);

  const Timeline stale = first_failure("quorum-no-write-back").timeline;
  const Timeline::Story story = sim::story::Teller(stale).tell();
  REQUIRE(stale.violation()->conflicts.size() >= 2);
  for (const Timeline::Conflict& conflict : stale.violation()->conflicts) {
    const Timeline::Operation& operation = *std::ranges::find(stale.operations, conflict.event, &Timeline::Operation::begin_event);
    const auto tells_it = [&](const Timeline::Story::Line& line) {
      return line.kind == Kind::operation && (line.event == operation.begin_event || line.event == operation.end_event);
    };
    CHECK(std::ranges::any_of(story.lines, tells_it));
  }
}
