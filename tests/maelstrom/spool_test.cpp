#include "tools/programs/guest/spool.hpp"

#include <unistd.h>

#include <filesystem>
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
    CHECK(copy.spool.read([&](std::string_view record) { records.emplace_back(record); }));
    CHECK((records == copy.records));
  }
}

TEST_CASE("A spool says so if its file has lost records", "[maelstrom]") {
  sim::guest::Spool spool;
  spool.append(std::string(400'000, 'x'));
  int truncated = 0;
  for (const auto& descriptor : std::filesystem::directory_iterator("/proc/self/fd")) {
    const std::string file = std::filesystem::read_symlink(descriptor).filename();
    if (file.starts_with("faultline-") && file.ends_with(" (deleted)") && truncate(descriptor.path().c_str(), 0) == 0) ++truncated;
  }
  REQUIRE(truncated > 0);
  CHECK(!spool.read([](std::string_view) { FAIL("the record is gone"); }));
}
