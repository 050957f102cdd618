// The claims of the text and of the LWW register against slow and obviously right ones.
#include <algorithm>
#include <cstdint>
#include <numeric>
#include <string>
#include <vector>

#include "protocols/eventual/crdt/models.hpp"
#include "protocols/eventual/crdt/text_claims.hpp"
#include "protocols/eventual/crdt/types/lww_register.hpp"
#include "sim/core/random.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catalog_support.hpp"
#include "tests/unit/catch.hpp"

using namespace protocols::crdt;  // NOLINT(google-build-using-namespace)

namespace {

using List = std::vector<std::uint32_t>;

/// Whether the elements of a list have the same order in `order`, which has all elements.
bool agrees(const List& order, const List& list) {
  auto at = order.begin();
  return std::all_of(list.begin(), list.end(), [&](std::uint32_t element) {
    at = std::find(at, order.end(), element);
    return at != order.end();
  });
}

/// Whether one of all possible orders agrees with all lists.
bool one_order(const std::vector<List>& lists, std::uint32_t elements) {
  List order(elements);
  std::iota(order.begin(), order.end(), 0U);
  do {
    if (std::all_of(lists.begin(), lists.end(), [&](const List& list) { return agrees(order, list); })) return true;
  } while (std::next_permutation(order.begin(), order.end()));
  return false;
}

}  // namespace

TEST_CASE("crdt claims: one order agrees with all lists, or none does, as trying all orders says", "[crdt][text]") {
  constexpr std::uint32_t kElements = 6;
  std::uint64_t agreed = 0;
  std::uint64_t refused = 0;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    INFO("seed " << seed);
    sim::Rng rng(seed, "order", 0);
    OneOrder order;
    std::vector<List> lists;
    for (int i = 0; i < 6; ++i) {
      List list(kElements);
      std::iota(list.begin(), list.end(), 0U);
      // Mostly in one order, with some elements left out and sometimes two of them exchanged.
      if (rng.below(3) == 0) std::swap(list[rng.below(kElements)], list[0]);
      std::erase_if(list, [&](std::uint32_t) { return rng.below(5) < 2; });
      lists.push_back(list);
      const bool expected = one_order(lists, kElements);
      REQUIRE(order.add(list) == expected);
      (expected ? agreed : refused) += 1;
      if (!expected) break;
    }
  }
  CHECK(agreed > 100);
  CHECK(refused > 100);
}

// Operations waited forever for one that was lost with its source's disk.
TEST_CASE("crdt: seeds that once violated a claim hold", "[crdt]") {
  const sim::Scenario all_types = catalog_support::scenario("crdt/all-types.json");
  for (const std::uint64_t seed : {42000105U, 42000222U, 42000294U}) {
    INFO("seed " << seed);
    sim::Run run(all_types, seed);
    run.finish();
    CHECK(run.report().verdict() == "ok");
  }
}

TEST_CASE("crdt claims: the model of the LWW register accepts just the writes with the greatest timestamp", "[crdt]") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    sim::Rng rng(seed);
    std::vector<VersionVector> known(3);
    std::vector<Edited> writes;
    std::vector<sim::Time> stamps;
    for (int i = 0; i < 40; ++i) {
      const auto site = static_cast<std::uint32_t>(rng.below(known.size()));
      if (rng.below(3) == 0) known[site].join(known[rng.below(known.size())]);
      const ReplicaId writer{sim::NodeId{site}, 1};
      const sim::Time clock{static_cast<std::int64_t>(rng.below(20))};
      sim::Time stamp = std::max(clock, sim::Time{1});
      for (std::size_t earlier = 0; earlier < writes.size(); ++earlier) {
        if (known[site].has(writes[earlier].dot)) stamp = std::max(stamp, stamps[earlier] + sim::Duration{1});
      }
      stamps.push_back(stamp);
      writes.push_back({{writer, known[site].of(writer) + 1}, known[site], WriteEdit{std::to_string(i)}, clock});
      known[site].raise(writer, writes.back().dot.n);
    }
    // As after a partition: all writes come at once, writer by writer, and so before those that they depend on.
    std::vector<const Edited*> news;
    for (const Edited& write : writes) news.push_back(&write);
    std::sort(news.begin(), news.end(), [](const Edited* a, const Edited* b) { return a->dot < b->dot; });
    Model model = model_of<LwwRegister>();
    model(news, empty<LwwRegister>());
    const sim::Time greatest = *std::max_element(stamps.begin(), stamps.end());
    for (std::size_t i = 0; i < writes.size(); ++i) {
      INFO("seed " << seed << ", write " << i);
      AnyCrdt shown = empty<LwwRegister>();
      shown.apply(LwwRegister{std::to_string(i), sim::Time{1}, {}});
      REQUIRE(model({}, shown).has_value() == (stamps[i] != greatest));
    }
  }
}
