// Scenarios of one process share nothing that bears on a verdict.
#include "sim/check/remarks.hpp"
#include "sim/scenario/run.hpp"
#include "sim/shrink/tally.hpp"
#include "tests/support/program_scenarios.hpp"
#include "tests/support/real_data.hpp"
#include "tests/unit/catch.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/programs/maelstrom/spec.hpp"

namespace {

using namespace sim;
using verdicts::Remark;

/// One node that answers `init`, and then writes the content of the file `word` to its disk once a second.
Scenario node_in(const testing::Folder& folder, const Registry& registry, bool real_time = false) {
  const std::string script = folder.write("node", R"(read -r init
echo '{"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'
while read -r word <"${0%/*}/word"; do
  echo '{"src":"n1","dest":"disk","body":{"type":"save","value":"'$word'"}}'
  sleep 1
done
)");
  folder.write("word", "first\n");
  const Value config = Value::Map{{"bin", "/bin/sh"}, {"args", Value::List{script}}, {"real_time", real_time}};
  return testing::one_system("maelstrom", config, real_time ? "100ms" : "5s", registry);
}

Report report_of(const Scenario& scenario) {
  Run run(scenario, 1);
  run.finish();
  return run.report();
}

bool was_refused(const Report& report) {
  return report.violation() != nullptr && report.violation()->message.find("may not be started") != std::string::npos;
}

}  // namespace

TEST_CASE("A scenario runs only the programs of its own context", "[maelstrom]") {
  const testing::Folder folder;
  const Registry trusting = testing::registry_of(faultline_add_maelstrom, {"/bin/sh"});
  const Registry wary = testing::registry_of(faultline_add_maelstrom, {});
  const Scenario allowed = node_in(folder, trusting, true);
  const Scenario refused = node_in(folder, wary, true);
  CHECK(!was_refused(report_of(allowed)));
  CHECK(was_refused(report_of(refused)));
}

TEST_CASE("A scenario has what the command line had allowed when it was loaded", "[maelstrom]") {
  const testing::Folder folder;
  Registry registry = testing::registry_of(faultline_add_maelstrom, {});
  registry.make_program_contexts_with({});
  const Scenario earlier = node_in(folder, registry, true);
  cli::allow_program("/bin/sh");
  const Scenario later = node_in(folder, registry, true);
  CHECK(was_refused(report_of(earlier)));
  CHECK(!was_refused(report_of(later)));
}

TEST_CASE("Remarks stay with their run, and reach a tally through another process", "[maelstrom]") {
  const testing::Folder folder;
  const Registry registry = testing::registry_of(faultline_add_maelstrom, {"/bin/sh"});
  const Scenario in_real_time = node_in(folder, registry, true);
  const auto claims = explore::claims_of(in_real_time);
  explore::Tally tally(claims);
  for (const std::uint64_t seed : {1U, 2U}) {
    Run run(in_real_time, seed);
    run.finish();
    const auto received = explore::outcome_from(to_value(explore::outcome_of(run, claims)));
    REQUIRE(received.ok());
    tally.add(*received);
    CHECK(tally.remarks() == run.report().remarks);
  }
  CHECK(has_remark(tally.remarks(), Remark::Kind::real_time));
  CHECK(has_remark(tally.remarks(), Remark::Kind::uncontrolled));

  const Registry wary = testing::registry_of(faultline_add_maelstrom, {});
  CHECK(report_of(node_in(folder, wary, true)).remarks.empty());
}

TEST_CASE("A program that diverges ends its own run as undecided, and no other", "[maelstrom]") {
  const testing::Folder folder;
  const Registry registry = testing::registry_of(faultline_add_maelstrom, {"/bin/sh"});
  const Scenario scenario = node_in(folder, registry);
  verdicts::Remarks announced;
  scenario.program_context->listener = [&](const Remark& remark) { announced.push_back(remark); };
  Run first(scenario, 1);
  while (first.world().now() < Time{} + 1500_ms && first.step()) continue;
  if (has_remark(announced, Remark::Kind::real_time)) return real_data::skip("programs cannot be traced here");
  Run copy = first;
  first.finish();  // it takes the process, so the copy must repeat the steps
  folder.write("word", "second\n");
  copy.finish();

  const Report report = copy.report();
  CHECK(report.verdict() == "undecided");
  const auto claim = std::ranges::find(report.claims, verdicts::Limit::diverged, &ClaimReport::limit);
  REQUIRE(claim != report.claims.end());
  CHECK(claim->message.find("n1 is not deterministic: with the same inputs, its step 1 ") != std::string::npos);
  CHECK(has_remark(report.remarks, Remark::Kind::diverged));
  CHECK(has_remark(announced, Remark::Kind::diverged));
  CHECK(!has_remark(first.report().remarks, Remark::Kind::diverged));
}

TEST_CASE("A list of remarks is bounded, and says so", "[maelstrom]") {
  verdicts::Remarks all;
  for (int i = 0; i < 200; ++i) {
    for (const Remark::Kind kind : {Remark::Kind::uncontrolled, Remark::Kind::diverged})
      verdicts::add_remark(all, {.kind = kind, .text = std::to_string(i / 2)});
  }
  CHECK(std::ranges::count(all, Remark::Kind::diverged, &Remark::kind) == 1);
  CHECK(std::ranges::count(all, Remark::Kind::uncontrolled, &Remark::kind) == 51);
  CHECK(all.back().text == "more of what the programs did, which is not listed");
}
