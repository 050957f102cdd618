#include "tools/programs/maelstrom/json_text.hpp"

#include <algorithm>

#include "sim/core/parse_json.hpp"
#include "sim/core/random.hpp"
#include "tests/unit/catch.hpp"

namespace json = sim::maelstrom::json;

namespace {

// Whether taking a text apart gives the parts of its tree.
bool same_parts(std::string_view text, const sim::Value& tree) {
  const auto members = json::members(text);
  const auto elements = json::elements(text);
  if (const sim::Value::Map* map = tree.map()) {
    return std::equal(members.begin(), members.end(), map->begin(), map->end(), [](const auto& mine, const auto& theirs) {
      return json::text(mine.first) == theirs.first && same_parts(mine.second, theirs.second);
    });
  }
  if (const sim::Value::List* list = tree.list())
    return std::equal(elements.begin(), elements.end(), list->begin(), list->end(), same_parts);
  return members.empty() && elements.empty() && *sim::parse_json(text) == tree;
}

}  // namespace

TEST_CASE("JSON as text agrees with nlohmann-json about damaged messages", "[maelstrom]") {
  const std::string whole =
      R"( {"src": "n\"1\\", "body": {"txn": [["r", -1.5e+1, null], [], {}], "t,:]}": true, "\u00e4\n": [0, false]}})";
  constexpr std::string_view signs = "{}[]\",:\\ \t-+.01eEun";
  sim::Rng rng(1, "damage", 0);
  int accepted = 0;
  for (int i = 0; i < 20'000; ++i) {
    std::string text = whole;
    for (std::uint64_t edits = rng.below(3); edits > 0; --edits)
      text.replace(rng.below(text.size()), rng.below(3), rng.below(2), signs[rng.below(signs.size())]);
    const auto tree = sim::parse_json(text);
    const auto compact = json::compact(text);
    INFO(text);
    REQUIRE(compact.has_value() == tree.ok());
    if (compact) REQUIRE(same_parts(*compact, *tree));
    accepted += compact ? 1 : 0;
  }
  CHECK(accepted > 7'000);
  CHECK(accepted < 15'000);
}

TEST_CASE("numbers keep their digits, and equal objects become equal texts", "[maelstrom]") {
  CHECK(json::compact("[ 18446744073709551617 ,\t1.0 ]\r") == "[18446744073709551617,1.0]");
  CHECK(json::canonical(R"([{"b":{"y":1,"x":2},"a":"{"}])") == R"([{"a":"{","b":{"x":2,"y":1}}])");
  CHECK_FALSE(json::compact(std::string(100'000, '[')));
}

TEST_CASE("A list of naturals is what nlohmann-json reads", "[maelstrom]") {
  for (const char* text : {"[0]", "[7,0,10]", "[999999999999999999,1]"}) {
    const auto numbers = json::naturals(text);
    REQUIRE(numbers);
    CHECK(sim::Value(sim::Value::List(numbers->begin(), numbers->end())) == *sim::parse_json(text));
  }
  for (const char* text : {"", "[", "[]", "[1,]", "[,1]", "[01]", "[-1]", "[1.5]", "[1]2]", "[[1]]", "[9999999999999999999]"})
    CHECK_FALSE(json::naturals(text));
}
