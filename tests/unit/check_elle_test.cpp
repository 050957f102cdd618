// Elle's further models, against their definitions on random histories, and on the anomalies that name them.
#include <set>

#include "check_transactions_oracle.hpp"
#include "check_transactions_random.hpp"
#include "sim/consistency/elle.hpp"
#include "sim/consistency/question.hpp"

using namespace txn_support;

namespace {

Judgement judged_as(const Log& log, Kind kind, std::string_view model) {
  const auto named = consistency_named(model);
  REQUIRE(named.has_value());
  auto judged = judge(log, kind, *named);
  REQUIRE(judged.ok());
  return *std::move(judged);
}

bool holds(const Log& log, Kind kind, std::string_view model) { return judged_as(log, kind, model).verdict == Verdict::valid; }

}  // namespace

TEST_CASE("each further model of Elle has its names", "[check][elle]") {
  for (const ElleModel& model : elle_models()) {
    INFO(model.text);
    CHECK(elle_model(model.name()) == &model);
    CHECK(to_text(model.name()) == model.text);
    CHECK((model.adya.empty() || consistency_named(model.adya) == model.name()));
    const Question question{.model = ModelName::rw_register, .consistency = model.name()};
    CHECK(question_named(to_text(question)) == question);
    CHECK_FALSE(question_named(std::string(model.text) + "-queue").has_value());
  }
  CHECK_FALSE(consistency_named("").has_value());
}

TEST_CASE("lost updates, read skew and write skew part Elle's models", "[check][elle]") {
  const Log lost = concurrent_log({"[[:r :x nil] [:w :x 1]]", "[[:r :x nil] [:w :x 2]]"});
  const Log read_skew = concurrent_log({"[[:w :x 1] [:w :y 1]]", "[[:r :x nil] [:r :y 1]]"});
  const Log write_skew = concurrent_log({"[[:r :x nil] [:w :y 1]]", "[[:r :y nil] [:w :x 1]]"});
  const auto allowed = [&](std::string_view model) {
    std::string out;
    for (const Log* log : {&lost, &read_skew, &write_skew}) out += holds(*log, Kind::rw_register, model) ? 'y' : 'n';
    return out;
  };
  CHECK(allowed("monotonic-view") == "yyy");
  CHECK(allowed("cursor-stability") == "nyy");
  CHECK(allowed("consistent-view") == "nny");
  CHECK(allowed("causal-cerone") == "yny");
  CHECK(allowed("update-atomic") == "nny");
  CHECK(has(judged_as(read_skew, Kind::rw_register, "PL-2+"), "G-single"));
  CHECK(judged_as(lost, Kind::rw_register, "prefix").assumed.size() == 1);
}

TEST_CASE("Elle's further models against every order", "[check][elle]") {
  std::map<std::string, std::set<bool>> verdicts;
  for (const Kind kind : {Kind::list_append, Kind::rw_register}) {
    for (std::uint64_t seed = 1; seed <= 400; ++seed) {
      const Log log = Random({kind, 5, 3, 2, 4, true}, seed).log();
      INFO(to_text(kind) << ", seed " << seed << "\n" << shown(log));
      const Judgement strict = judged_as(log, kind, "strict-serializable");
      if (has(strict, "internal") || has(strict, "G1b") || has(strict, "future-read") || has(strict, "incompatible-order"))
        continue;
      Oracle oracle(log, kind);
      const auto agrees = [&](const std::string& model, bool expected) {
        INFO(model);
        REQUIRE(holds(log, kind, model) == expected);
        verdicts[model].insert(expected);
      };
      agrees("read-committed", oracle.isolated(true));
      agrees("monotonic-atomic-view", oracle.monotonic_view());
      agrees("strong-session-read-uncommitted", oracle.isolated(false, Beyond::session));
      agrees("strong-session-read-committed", oracle.isolated(true, Beyond::session));
      agrees("strong-read-uncommitted", oracle.isolated(false, Beyond::realtime));
      agrees("strong-read-committed", oracle.isolated(true, Beyond::realtime));
      // These lie between two models that the oracle has.
      for (const char* model : {"cursor-stability", "consistent-view", "update-atomic"}) {
        INFO(model);
        if (oracle.snapshot(Beyond::data)) REQUIRE(holds(log, kind, model));
        if (!oracle.isolated(true)) REQUIRE_FALSE(holds(log, kind, model));
      }
      if (has(strict, "G-single")) REQUIRE_FALSE(holds(log, kind, "consistent-view"));
    }
  }
  for (const auto& [model, seen] : verdicts) {
    INFO(model);
    CHECK(seen.size() == 2);
  }
}
