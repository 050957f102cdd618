// PerNode keeps its values without their type. So it is compared with a std::map.
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "sim/check/per_node.hpp"
#include "sim/core/random.hpp"
#include "tests/unit/catch.hpp"

namespace per_node_test {

using sim::NodeId;
using sim::check::PerNode;

struct Memory {
  std::string text = "a first value that is too long to stay in the string";
  std::uint64_t visits = 0;
};

TEST_CASE("a PerNode and its copies hold what a map holds, in whatever order the nodes come", "[core]") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    sim::Rng rng(seed, "nodes", 0);
    PerNode<Memory> memories;
    PerNode<std::uint32_t> numbers;
    std::map<NodeId, Memory> expected;
    for (int i = 0; i < 200; ++i) {
      const NodeId id{static_cast<std::uint32_t>(seed % 3 * 40 + rng.below(seed))};
      REQUIRE(memories[id].text == expected[id].text);
      REQUIRE(numbers[id]++ == expected[id].visits++);
      memories[id].text = expected[id].text = std::to_string(rng.next());
      if (rng.below(10) != 0) continue;
      PerNode<Memory> copy = memories;
      memories[id].text = "only in the original";
      memories = std::move(copy);
    }
  }
}

TEST_CASE("a PerNode destroys each of its values", "[core]") {
  const auto shared = std::make_shared<int>(0);
  {
    PerNode<std::shared_ptr<int>> owners;
    for (const std::uint32_t node : {7U, 90U, 0U}) owners[NodeId{node}] = shared;
    PerNode<std::shared_ptr<int>> copy;
    copy[NodeId{1}] = shared;
    copy = owners;
    CHECK(shared.use_count() == 7);
  }
  CHECK(shared.use_count() == 1);
}

}  // namespace per_node_test
