#include "tools/programs/guest/spool.hpp"

#include <string>
#include <vector>

#include "sim/core/random.hpp"
#include "tests/unit/catch.hpp"

TEST_CASE("Each copy of a spool has its own records, in memory and in files", "[maelstrom]") {
  struct Copy {
    sim::guest::Spool spool;
    std::vector<std::string> records;
  };
  std::vector<Copy> copies(4);
  sim::Rng rng(1, "spool", 0);
  for (int i = 0; i < 1000; ++i) {
    Copy& copy = copies[rng.below(copies.size())];
    if (rng.below(20) == 0) copy = copies[rng.below(copies.size())];
    const std::size_t max_size = rng.below(20) == 0 ? 400'000 : 10;
    copy.records.emplace_back(rng.below(max_size), static_cast<char>(i));
    copy.spool.append(copy.records.back());
  }
  for (const Copy& copy : copies) {
    std::vector<std::string> records;
    copy.spool.read([&](std::string_view record) { records.emplace_back(record); });
    CHECK((records == copy.records));
  }
}
