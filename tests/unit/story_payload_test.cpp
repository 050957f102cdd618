// The line of a message in a story: which empty fields it shows.
#include "sim/scenario/json.hpp"
#include "tests/unit/catch.hpp"
#include "tools/explain/payload_words.hpp"

namespace {

using sim::cli::PayloadWords;

/// The text of the first of these messages, with " / " before its second line.
std::string told(const std::vector<std::string>& messages, const PayloadWords::Wish& wish) {
  PayloadWords words;
  for (const std::string& json : messages) words.see("Vote", *sim::parse_json(json));
  const PayloadWords::Text text = words.text("Vote", *sim::parse_json(messages.front()), wish);
  CHECK(text.line.size() <= wish.width);
  return text.more.empty() ? text.line : text.line + " / " + text.more;
}

const char* const kVote = R"({"term": 2, "last_index": 0, "last_term": 0, "granted": false})";

}  // namespace

TEST_CASE("a story shows a 0 wherever there is room", "[story]") {
  CHECK(told({kVote}, {.width = 60}) == "Vote term 2, last_index 0, last_term 0, granted false");
  CHECK(told({R"({"id": {"script": 0, "step": 0}})"}, {.width = 60}) == "Vote id {script 0, step 0}");
}

TEST_CASE("a story keeps the 0 of a field that varies, and marks what it leaves out", "[story]") {
  CHECK(told({kVote}, {.width = 46}) == "Vote term 2, last_index 0, granted false, ...");
  CHECK(told({kVote, R"({"last_term": 1})"}, {.width = 46}) == "Vote term 2, last_term 0, granted false, ...");
}

TEST_CASE("a story never leaves out a 0 that the violation names or that is in its event", "[story]") {
  CHECK(told({kVote}, {.width = 32, .violation = "its last term is too old"}) == "Vote term 2, granted false, ... / last_term 0");
  CHECK(told({kVote}, {.width = 32, .decisive = true}) == "Vote term 2, granted false / last_index 0, last_term 0");
}

TEST_CASE("a story shows an empty list or text if the run has others", "[story]") {
  const char* const empty = R"({"term": 1, "entries": [], "note": ""})";
  CHECK(told({empty}, {.width = 60}) == "Vote term 1");
  CHECK(told({empty, R"({"entries": [1]})"}, {.width = 60}) == "Vote term 1, entries []");
}
