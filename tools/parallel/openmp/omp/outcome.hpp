// Outcome: one run of an OpenMP program in a child process, and what the runtime has logged of it
// (tools/parallel/openmp/runtime/log.hpp).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/check/caveats.hpp"
#include "sim/core/ratio.hpp"
#include "sim/core/time.hpp"
#include "tools/parallel/openmp/omp/binary.hpp"

namespace sim::programs::openmp {

struct Setup {
  std::vector<std::string> arguments;
  std::string input;
  std::uint32_t threads = 0;  ///< 0: the seed chooses
  bool llvm = false;
  Duration access_cost;
  Duration block_cost;
  Duration chunk_cost;
  Duration cpu_limit;
  std::map<std::uint32_t, Ratio> speeds;
  bool states = false;
  bool chunks = false;
  bool first_race = false;                  ///< it ends the run
  bool counted_clock = false;               ///< clocks show the same in all seeds
  bool fixed_addresses = true;              ///< a schedule can depend on them: std::barrier hashes that of the thread
  std::vector<std::string> suppressions{};  ///< of races: a variable, or FILE:LINE
};

/// What is wrong with a run.
struct Finding {
  /// A thread's part in it.
  struct Party {
    std::uint32_t thread = 0;
    std::string does;  ///< "writes", "waits at the barrier"
    cli::SourcePlace place;
    std::string more{};                      ///< follows the place
    std::vector<std::uint32_t> waits_for{};  ///< threads
  };
  std::string kind;  ///< data-race, deadlock, crash, endless, misuse, exit, output or unsupported
  std::string text;
  std::string variable{};
  std::vector<Party> parties{};
  std::optional<std::size_t> states_before{};  ///< of a race: how many of Outcome::states the run had reached
};

struct Outcome {
  struct Thread {
    Duration work;  ///< at full speed
    Duration busy;
    Duration overhead;
    Duration waited;
    std::uint64_t chunks = 0;
  };
  /// A thread begins something else.
  struct State {
    std::uint32_t thread = 0;
    Duration at;
    std::string doing;
    std::uint64_t pc = 0;
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    std::uint32_t waker = 0;  ///< itself if no other thread woke it
    Duration woken;
  };
  struct Chunk {
    std::uint32_t thread = 0;
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
  };
  struct Loop {
    std::string schedule;
    std::uint64_t iterations = 0;
    std::uint64_t pc = 0;
    std::vector<Chunk> chunks;
  };

  std::uint64_t seed = 0;
  std::uint32_t team = 0;  ///< what omp_get_max_threads() gives at first
  std::string output;
  std::string errors;
  std::optional<Finding> finding;  ///< the first of `findings`
  std::vector<Thread> threads;
  Duration time;
  Duration parallel;  ///< the length of the outermost parallel regions
  Duration busiest;   ///< the sum of the busiest thread of each
  Duration mean;      ///< the sum of the mean thread of each
  std::uint64_t regions = 0;
  std::uint64_t tasks = 0;
  std::uint64_t steals = 0;
  std::vector<State> states;
  bool states_cut = false;
  std::map<std::uint64_t, Loop> loops;    ///< in the order of their beginnings
  std::vector<Finding> findings;          ///< the distinct races, and then what has ended the run
  std::set<std::string> suppressions;     ///< those of the setup that have hidden a race
  std::set<std::string> unchecked_calls;  ///< of libraries, from parallel regions
  check::Caveats caveats;                 ///< all others
  bool reads_clock = false;
  bool prints_in_parallel = false;
  std::vector<std::uint64_t>
      pieces{};              ///< offsets in `output` at which a call in a parallel region began to print, or the region ended
  bool pieces_lost = false;  ///< some of those are unknown
  std::vector<std::uint64_t> turns{};  ///< those of them at which another task began to print

  void add(Finding found);
  /// Whether one of the findings is of this kind.
  bool has(std::string_view kind) const;
  /// The sum of all threads.
  Thread all() const;
};

inline constexpr std::uint64_t kMostStates = 200'000;
inline constexpr std::uint64_t kMostChunks = 100'000;

/// Error: the program did not reach the runtime.
Result<Outcome> run(Binary& binary, const Setup& setup, std::uint64_t seed);

}  // namespace sim::programs::openmp
