// The race detector of the runtime, against a search of all pairs of accesses in the graph of happened-before.
#include "tools/programs/openmp/runtime/races.hpp"

#include <bitset>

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

  /// Until one of them sees a race.
  Verdicts run() {
    for (std::size_t step = 0; step < kSteps; ++step) {
      Both& by = live_[rng_.below(live_.size())];
      Both& lock = locks_[rng_.below(locks_.size())];
      const std::uint64_t what = rng_.below(20);
      if (what < 2) {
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
      } else if (const Verdicts out = access(by, step); out.fast || out.slow) {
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
    omp::Race race;
    Verdicts out;
    out.fast = !shadow_.add(by.strand, kBase + offset, size, {.pc = pc, .thread = 0, .callers = 0, .kind = kind}, race);
    for (const Made& it : made_) {
      const std::bitset<128> common = it.bytes & bytes_of(offset, size);
      const bool one_writes = ((it.kind | kind) & omp::kWrite) != 0;
      const bool both_atomic = (it.kind & kind & omp::kAtomic) != 0;
      if (common.none() || !one_writes || both_atomic || by.before[it.step]) continue;
      out.slow = true;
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
