// The cases that skipping.sh gives to ctest. Two of them must fail.
#include "tests/support/real_data.hpp"
#include "tests/unit/catch.hpp"

TEST_CASE("has its data") { CHECK_FALSE(real_data::skipped_without(real_data::folder() / "present")); }

TEST_CASE("lacks its data") {
  if (real_data::skipped_without(real_data::folder() / "absent")) return;
  FAIL("it should have been skipped");
}

TEST_CASE("fails and then lacks its data") {
  FAIL_CHECK("on purpose");
  CHECK(real_data::skipped_without(real_data::folder() / "absent"));
}

// Catch2 2 then exits with the code that means "skipped" for a script.
TEST_CASE("lacks its data and fails 77 times") {
  CHECK(real_data::skipped_without(real_data::folder() / "absent"));
  for (int i = 0; i < 77; ++i) FAIL_CHECK("on purpose");
}
