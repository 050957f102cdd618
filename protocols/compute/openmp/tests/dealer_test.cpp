// The chunk rules of libgomp (iter.c) and LLVM (kmp_dispatch.cpp), and the bounds of Amdahl (1967) and Graham (1966).
#include "protocols/compute/openmp/dealer.hpp"

#include "sim/scenario/run.hpp"
#include "tests/unit/catalog_support.hpp"

namespace {

using namespace protocols::openmp;  // NOLINT(google-build-using-namespace)
using Numbers = std::vector<std::uint64_t>;

Dealer dealer_of(Runtime runtime, std::string_view schedule, std::uint64_t n, std::uint32_t threads) {
  const auto read = parse_schedule(schedule);
  REQUIRE(read);
  return {runtime, *read, n, threads};
}

Numbers sizes(Dealer dealer) {
  Numbers out;
  for (Chunk it = dealer.next(0); !it.empty(); it = dealer.next(static_cast<std::uint32_t>(out.size() % dealer.threads)))
    out.push_back(it.end - it.begin);
  return out;
}

std::int64_t measured(const std::string& scenario, const std::vector<std::string>& sets, const std::string& name) {
  const sim::Scenario loaded = catalog_support::scenario("openmp/" + scenario + ".json", sets);
  sim::Run run(loaded, 1, {.measures = true});
  while (run.step()) {
  }
  const sim::Report report = run.report();
  REQUIRE(report.violation() == nullptr);
  for (const sim::MeasureReport& it : run.measures()) {
    if (it.name.ends_with("." + name)) return *it.value.integer();
  }
  FAIL("no measure " << name);
  return 0;
}

}  // namespace

TEST_CASE("openmp: guided chunks of 100 iterations on four threads") {
  CHECK(sizes(dealer_of(Runtime::libgomp, "guided", 100, 4)) == Numbers{25, 19, 14, 11, 8, 6, 5, 3, 3, 2, 1, 1, 1, 1});
  CHECK(sizes(dealer_of(Runtime::libgomp, "guided,7", 100, 4)) == Numbers{25, 19, 14, 11, 8, 7, 7, 7, 2});
  Numbers llvm{12, 11, 9, 8, 7, 6, 5, 5, 4, 4, 3, 3, 2, 2, 2, 2};
  llvm.resize(31, 1);
  CHECK(sizes(dealer_of(Runtime::llvm, "guided", 100, 4)) == llvm);
  CHECK(sizes(dealer_of(Runtime::llvm, "guided,7", 100, 4)) == Numbers{12, 11, 9, 8, 7, 7, 7, 7, 7, 7, 7, 7, 4});
}

TEST_CASE("openmp: LLVM's guided share is what doubles give") {
  std::uint64_t differs = 0;
  std::uint64_t too_small = 0;
  for (std::uint64_t threads = 2; threads <= 300; ++threads) {
    for (std::uint64_t left = 1; left < 1'000'000'000; left += left < 8400 ? 1 : left / threads / 7 * threads) {
      const auto real = static_cast<std::uint64_t>(static_cast<double>(left) * (0.5 / static_cast<double>(threads)));
      differs += llvm_guided_share(left, threads) == real ? 0U : 1U;
      too_small += real < left / (2 * threads) ? 1U : 0U;
    }
  }
  CHECK(differs == 0);
  CHECK(too_small > 0);
}

TEST_CASE("openmp: static schedules give blocks, or chunks by turns") {
  CHECK(sizes(dealer_of(Runtime::libgomp, "static", 10, 4)) == Numbers{3, 3, 2, 2});
  Dealer dealer = dealer_of(Runtime::llvm, "static,2", 10, 3);
  CHECK(dealer.next(2) == Chunk{.begin = 4, .end = 6});
  CHECK(dealer.next(2).empty());
  CHECK(dealer.next(0) == Chunk{.begin = 0, .end = 2});
  CHECK(dealer.next(0) == Chunk{.begin = 6, .end = 8});
}

TEST_CASE("openmp: in LLVM a thief takes a quarter, one chunk of at most seven, or all of a thread that has not come") {
  Dealer small = dealer_of(Runtime::llvm, "dynamic,10", 100, 4);
  for (const std::uint32_t thread : {0U, 1U, 2U, 3U}) CHECK(small.next(thread).begin == Numbers{0, 30, 60, 80}[thread]);
  small.next(3);
  CHECK(small.next(3) == Chunk{.begin = 20, .end = 30, .stolen = true});
  for (const bool arrived : {true, false}) {
    Dealer large = dealer_of(Runtime::llvm, "dynamic", 42, 2);
    if (arrived) large.next(1);
    for (int i = 0; i < 21; ++i) large.next(0);
    CHECK(large.next(0).begin == (arrived ? 37U : 21U));
  }
  CHECK(dealer_of(Runtime::llvm, "monotonic:dynamic,10", 100, 4).next(3).begin == 0);
}

TEST_CASE("openmp: chunks cover each iteration once, in whatever order threads ask") {
  sim::Rng rng(1);
  for (int round = 0; round < 3000; ++round) {
    const Schedule schedule{.kind = static_cast<Kind>(rng.below(4)), .chunk = rng.below(9), .monotonic = rng.below(2) == 0};
    const auto runtime = static_cast<Runtime>(rng.below(2));
    std::vector<int> runs(rng.below(300));
    std::vector<std::uint32_t> asking(1 + rng.below(9));
    for (std::uint32_t i = 0; i < asking.size(); ++i) asking[i] = i;
    Numbers reached(asking.size());
    Dealer dealer(runtime, schedule, runs.size(), static_cast<std::uint32_t>(asking.size()));
    while (!asking.empty()) {
      const std::uint32_t thread = asking[rng.below(1 + rng.below(asking.size()))];
      const Chunk chunk = dealer.next(thread);
      if (chunk.empty()) std::erase(asking, thread);
      for (std::uint64_t i = chunk.begin; i < chunk.end; ++i) ++runs.at(i);
      if (schedule.monotonic && !chunk.empty()) REQUIRE(std::exchange(reached[thread], chunk.end) <= chunk.begin);
    }
    REQUIRE(runs == std::vector<int>(runs.size(), 1));
  }
}

TEST_CASE("openmp: the form of OMP_SCHEDULE") {
  CHECK(parse_schedule(" Monotonic : GUIDED , 12 ") == Schedule{.kind = Kind::guided, .chunk = 12, .monotonic = true});
  for (const char* wrong :
       {"", "dyn", "dynamic,", "dynamic,0", "dynamic,-1", "static,99999999999999999999", "guided 3", "monotonic"})
    CHECK_FALSE(parse_schedule(wrong));
}

TEST_CASE("openmp: with a serial twentieth, speed-up follows Amdahl's law") {
  for (const auto& [threads, percent] : {std::pair(2, 190), std::pair(4, 348), std::pair(8, 593), std::pair(16, 914)})
    CHECK(measured("amdahl", {"systems.0.nodes=" + std::to_string(threads)}, "speedup-percent") == percent);
}

TEST_CASE("openmp: blocks of a triangle take 2 - 1/p of the best time, and a greedy schedule stays within Graham's bound") {
  CHECK(measured("triangle", {}, "imbalance-percent") == 175);
  // The work is 1,000us, and no iteration takes more than 2us: at most work / p + (1 - 1/p) * longest.
  const std::int64_t greedy = measured(
      "triangle", {"systems.0.config.schedule=dynamic", "systems.0.config.chunk_cost=0s", "network.latency=0s"}, "makespan-us");
  CHECK(greedy >= 250);
  CHECK(greedy <= 251);
}

TEST_CASE("openmp: a slow core holds up a static schedule, but not a dynamic one") {
  CHECK(measured("slow-core", {"systems.0.config.schedule=static"}, "speedup-percent") == 200);
  CHECK(measured("slow-core", {}, "speedup-percent") > 330);
}
