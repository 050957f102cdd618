// Random histories of a few transactions against the definitions, tried out order by order.
#include "check_transactions_random.hpp"
#include "check_transactions_oracle.hpp"

using namespace txn_support;

namespace {

struct Strong {
  Consistency model;
  bool snapshot;
  Beyond keep;
};
constexpr Strong kStrong[] = {
    {Consistency::serializable, false, Beyond::data},
    {Consistency::strong_session_serializable, false, Beyond::session},
    {Consistency::strict_serializable, false, Beyond::realtime},
    {Consistency::snapshot_isolation, true, Beyond::data},
    {Consistency::strong_session_snapshot_isolation, true, Beyond::session},
    {Consistency::strong_snapshot_isolation, true, Beyond::realtime},
};

// Judges random logs by the strong models; the numbers of valid and invalid ones.
std::pair<int, int> compare_strong(const Shape& shape, std::uint64_t first, std::uint64_t last) {
  std::pair<int, int> counts;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    const Log log = Random(shape, seed).log();
    INFO("seed " << seed << "\n" << shown(log));
    Oracle oracle(log, shape.kind);
    for (const Strong& s : kStrong) {
      INFO(to_text(s.model));
      const auto judged = judge(log, shape.kind, s.model);
      REQUIRE(judged.ok());
      INFO(judged->explanation);
      const bool expected = s.snapshot ? oracle.snapshot(s.keep) : oracle.serializable(s.keep);
      REQUIRE(std::string(to_text(judged->verdict)) == (expected ? "valid" : "invalid"));
      (expected ? counts.first : counts.second) += 1;
      if (expected && !s.snapshot) REQUIRE(oracle.is_serial(judged->order, s.keep));
      if (!expected) {
        REQUIRE_FALSE(judged->explanation.empty());
        const auto again = judge(log.part(judged->core), shape.kind, s.model);
        REQUIRE(again.ok());
        REQUIRE(again->verdict == Verdict::invalid);
      }
      REQUIRE(*judge(log, shape.kind, s.model) == *judged);
    }
  }
  return counts;
}

constexpr Consistency kWeak[] = {
    Consistency::read_committed,     Consistency::read_atomic,      Consistency::causal,
    Consistency::causal_convergence, Consistency::causal_memory,    Consistency::read_your_writes,
    Consistency::monotonic_reads,    Consistency::monotonic_writes, Consistency::writes_follow_reads,
};

void compare_weak(const Shape& shape, std::uint64_t first, std::uint64_t last, bool sessions) {
  std::map<Consistency, std::pair<int, int>> counts;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    Log log = Random(shape, seed).log();
    log.sessions_in_models = sessions;
    INFO("seed " << seed << "\n" << shown(log));
    Oracle oracle(log, shape.kind);
    // A transaction that contradicts itself, or was read half done, is judged for that alone.
    const auto strict = judge(log, shape.kind);
    REQUIRE(strict.ok());
    if (has(*strict, "internal") || has(*strict, "G1b") || has(*strict, "future-read") || has(*strict, "incompatible-order"))
      continue;
    for (const Consistency model : kWeak) {
      const auto judged = judge(log, shape.kind, model);
      REQUIRE(judged.ok());
      const auto brief = judge(log, shape.kind, model, {.details_if_valid = false});
      REQUIRE(brief->verdict == judged->verdict);
      REQUIRE(brief->explanation == judged->explanation);
      if (shape.kind == Kind::list_append && model == Consistency::read_committed) continue;
      INFO(to_text(model));
      INFO(judged->explanation);
      const bool expected = oracle.weak(model);
      REQUIRE(std::string(to_text(judged->verdict)) == (expected ? "valid" : "invalid"));
      (expected ? counts[model].first : counts[model].second) += 1;
      if (!expected) {
        const auto again = judge(log.part(judged->core), shape.kind, model);
        REQUIRE(again.ok());
        REQUIRE(again->verdict == Verdict::invalid);
      }
    }
  }
  for (const Consistency model : kWeak) {
    // Without sessions, only dirty reads break read committed.
    if ((shape.kind == Kind::list_append || !sessions) && model == Consistency::read_committed) continue;
    INFO(to_text(model) << " " << counts[model].first << " " << counts[model].second);
    CHECK(counts[model].first > 0);
    CHECK(counts[model].second > 0);
  }
}

}  // namespace

TEST_CASE("transactions on lists: strong models against every order", "[check][transactions]") {
  const auto [valid, invalid] = compare_strong({Kind::list_append, 5, 3, 2, 4, true}, 1, 700);
  CHECK(valid > 300);
  CHECK(invalid > 300);
}

TEST_CASE("transactions on lists without failures: strong models against every order", "[check][transactions]") {
  compare_strong({Kind::list_append, 5, 4, 3, 4, false}, 1, 700);
}

TEST_CASE("transactions on registers: strong models against every order", "[check][transactions]") {
  const auto [valid, invalid] = compare_strong({Kind::rw_register, 5, 3, 2, 4, true}, 1, 700);
  CHECK(valid > 300);
  CHECK(invalid > 300);
}

TEST_CASE("transactions on registers without failures: strong models against every order", "[check][transactions]") {
  compare_strong({Kind::rw_register, 6, 4, 2, 3, false}, 1, 500);
}

TEST_CASE("transactions of one access: strong models against every order", "[check][transactions]") {
  compare_strong({Kind::rw_register, 7, 4, 2, 1, true}, 1, 400);
}

TEST_CASE("transactions on registers: models of sessions against every order", "[check][causal]") {
  compare_weak({Kind::rw_register, 6, 3, 3, 4, true}, 1, 900, false);
}

TEST_CASE("transactions on registers: models of sessions that all keep sessions", "[check][causal]") {
  compare_weak({Kind::rw_register, 6, 3, 3, 4, true}, 5001, 5900, true);
}

TEST_CASE("transactions on lists: models of sessions against every order", "[check][causal]") {
  compare_weak({Kind::list_append, 6, 3, 3, 4, true}, 1, 600, false);
}
