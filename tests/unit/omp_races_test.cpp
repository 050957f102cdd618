// The race detector of the runtime, against a search of all pairs of accesses in the graph of happened-before.
#include "tools/parallel/openmp/runtime/races.hpp"

#include <bitset>
#include <set>

#include "sim/core/random.hpp"
#include "tests/unit/catch.hpp"

namespace {

constexpr std::size_t kSteps = 160;
constexpr std::uintptr_t kBase = (std::uintptr_t{1} << 20U) - 40;  // the memory lies across two pages of the shadow

/// A random program, run on both. The slow one knows for each strand and each lock the set of the steps before it.
class Trial {
 public:
  Trial(std::uint64_t seed, std::size_t most_idle) : rng_(seed), slots_(most_idle), writes_(rng_.below(30)) { begin({}); }

  struct Verdicts {
    bool fast = false;
    bool slow = false;
    bool names_a_rival = false;
  };

  /// Pairs of instructions that race.
  using Pairs = std::set<std::pair<std::uint64_t, std::uint64_t>>;
  Pairs fast_pairs;
  Pairs slow_pairs;

  /// Until one of them sees a race, or to the end.
  Verdicts run(bool past_races = false) {
    if (past_races) shadow_.keep_every_place();
    for (std::size_t step = 0; step < kSteps; ++step) {
      Both& by = live_[rng_.below(live_.size())];
      Both& lock = locks_[rng_.below(locks_.size())];
      const std::uint64_t what = rng_.below(20);
      if (rng_.below(100) == 0) {
        barrier();
      } else if (what < 2) {
        Both child;
        release(by, child);
        begin(child);
      } else if (what < 4 && live_.size() > 1) {
        slots_.end(by.strand);
        acquire(lock, by);
        std::swap(by, live_.back());
        live_.pop_back();
      } else if (what < 8) {
        release(by, lock);
      } else if (what < 12) {
        acquire(by, lock);
      } else if (what < 13) {
        const std::size_t offset = rng_.below(80);
        forget(offset, rng_.below(30));
      } else if (const Verdicts out = access(by, step); !past_races && (out.fast || out.slow)) {
        return out;
      }
    }
    return {};
  }

 private:
  struct Both {
    omp::Strand strand;
    std::bitset<kSteps> before;
  };
  struct Made {
    std::size_t step;
    std::uint64_t pc;
    unsigned kind;
    std::bitset<128> bytes;
  };

  static std::bitset<128> bytes_of(std::size_t offset, std::size_t size) { return ~(~std::bitset<128>() << size) << offset; }
  static void release(Both& by, Both& into) {
    by.strand.release(into.strand.clock);
    into.before |= by.before;
  }
  static void acquire(Both& by, const Both& from) {
    by.strand.acquire(from.strand.clock);
    by.before |= from.before;
  }
  void begin(const Both& child) { slots_.begin(live_.emplace_back(child).strand); }
  /// All strands meet, also those that have ended.
  void barrier() {
    Both gathered = locks_[0];
    acquire(gathered, locks_[1]);
    for (Both& it : live_) release(it, gathered);
    for (Both& it : live_) acquire(it, gathered);
    shadow_.forget_all();
  }
  void forget(std::size_t offset, std::size_t size) {
    shadow_.forget(kBase + offset, size);
    for (Made& it : made_) it.bytes &= ~bytes_of(offset, size);
  }

  Verdicts access(Both& by, std::size_t step) {
    const std::size_t offset = rng_.below(80);
    const std::size_t size = 1 + rng_.below(rng_.below(4) == 0 ? 20 : 4);
    unsigned kind = rng_.below(100) < writes_ ? omp::kWrite : omp::kRead;
    if (rng_.below(3) == 0) kind += omp::kAtomic;
    const std::uint64_t pc = rng_.below(3);
    const omp::Access access{.pc = pc, .thread = 0, .callers = 0, .kind = kind};
    std::vector<omp::Race> races;
    if (size > 8 || !shadow_.add_quickly(by.strand, kBase + offset, static_cast<unsigned>(size), access))
      shadow_.add(by.strand, kBase + offset, size, access, [&](const omp::Race& it) { races.push_back(it); });
    for (const omp::Race& it : races) fast_pairs.insert(std::minmax(it.earlier.pc, pc));
    Verdicts out;
    out.fast = !races.empty();
    const omp::Race race = out.fast ? races.front() : omp::Race{};
    for (const Made& it : made_) {
      const std::bitset<128> common = it.bytes & bytes_of(offset, size);
      const bool one_writes = ((it.kind | kind) & omp::kWrite) != 0;
      const bool both_atomic = (it.kind & kind & omp::kAtomic) != 0;
      if (common.none() || !one_writes || both_atomic || by.before[it.step]) continue;
      out.slow = true;
      slow_pairs.insert(std::minmax(it.pc, pc));
      if (out.fast && it.pc == race.earlier.pc && it.kind == race.earlier.kind && common[race.address - kBase])
        out.names_a_rival = true;
    }
    made_.push_back({.step = step, .pc = pc, .kind = kind, .bytes = bytes_of(offset, size)});
    by.before[step] = true;
    return out;
  }

  sim::Rng rng_;
  omp::Slots slots_;
  std::uint64_t writes_;  // in percent
  omp::Shadow shadow_;
  std::vector<Both> live_;
  std::array<Both, 2> locks_;
  std::vector<Made> made_;
};

constexpr std::uint64_t kTrials = 3000;

}  // namespace

TEST_CASE("openmp: the detector finds the first race of a random program at the same access as a search of all pairs") {
  std::uint64_t racy = 0;
  for (std::uint64_t seed = 1; seed <= kTrials; ++seed) {
    const Trial::Verdicts verdicts = Trial(seed, 256).run();
    INFO("seed " << seed);
    REQUIRE(verdicts.fast == verdicts.slow);
    REQUIRE(verdicts.names_a_rival == verdicts.fast);
    racy += verdicts.slow ? 1 : 0;
  }
  CHECK(racy > kTrials / 5);
  CHECK(racy < kTrials * 4 / 5);
}

TEST_CASE("openmp: a detector that is short of slots misses some races, and invents none") {
  std::uint64_t missed = 0;
  for (std::uint64_t seed = 1; seed <= kTrials; ++seed) {
    const Trial::Verdicts verdicts = Trial(seed, 0).run();
    INFO("seed " << seed);
    REQUIRE(verdicts.names_a_rival == verdicts.fast);
    missed += verdicts.slow && !verdicts.fast ? 1 : 0;
  }
  CHECK(missed > 0);
}

TEST_CASE("openmp: a detector that keeps every place finds the same pairs of instructions as a search of all pairs") {
  std::size_t pairs = 0;
  for (std::uint64_t seed = 1; seed <= kTrials; ++seed) {
    Trial trial(seed, 256);
    trial.run(true);
    INFO("seed " << seed);
    REQUIRE(trial.fast_pairs == trial.slow_pairs);
    pairs += trial.slow_pairs.size();
  }
  CHECK(pairs > kTrials);
}

TEST_CASE("openmp: the detector forgets an access for good, however many barriers follow") {
  omp::Slots slots;
  std::array<omp::Strand, 2> strands;
  for (omp::Strand& it : strands) slots.begin(it);
  omp::Shadow shadow;
  int races = 0;
  const auto write = [&](const omp::Strand& by) {
    shadow.add(by, kBase, 8, {.pc = 1, .thread = 0, .callers = 0, .kind = omp::kWrite}, [&](const omp::Race&) { ++races; });
  };
  shadow.forget_all();
  write(strands[0]);
  for (int i = 0; i < 65'535; ++i) shadow.forget_all();
  write(strands[1]);
  CHECK(races == 0);
  write(strands[0]);
  CHECK(races == 1);
}
