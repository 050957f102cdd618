// Whether a program prints the same in all seeds that give it the same number of threads.
#pragma once

#include <map>

#include "tools/parallel/openmp/omp/outcome.hpp"

namespace sim::programs::openmp {

/// What it takes to call two texts the same. Nothing: they are equal, or differ by more than the rounding of their numbers.
std::optional<check::Caveat> assumed_rounding(const std::string& first, const std::string& second);
/// Adds those of one more seed. An assumption keeps its first example, since each seed may have another.
void add_seed_caveats(check::Caveats& all, check::Caveats seed);

/// What a run has printed. The members are as in Outcome.
struct Printout {
  explicit Printout(const Outcome& run)
      : text(run.output), in_parallel(run.prints_in_parallel), pieces(run.pieces), pieces_lost(run.pieces_lost), turns(run.turns) {}

  std::string text;
  bool in_parallel;
  std::vector<std::uint64_t> pieces;
  bool pieces_lost;
  std::vector<std::uint64_t> turns;
};

class Outputs {
 public:
  Outputs(Binary& binary, Setup setup) : binary_(binary), setup_(std::move(setup)) {}

  /// Adds a finding to a run that has none, if its output differs from that of the first such run. It may run the program again.
  void judge(Outcome& run);

 private:
  struct First {
    std::uint64_t seed = 0;
    Printout output;
    std::optional<Printout> untimed;  ///< the output with a counted clock
    std::optional<bool> repeats;      ///< whether this seed always prints the same
  };

  /// How a seed is run again, to see what its output depends on.
  struct Rerun {
    bool counted_clock = false;
    bool random_addresses = false;
  };

  /// Empty: that run has failed.
  std::optional<Printout> output_of(std::uint64_t seed, Rerun how);

  Binary& binary_;
  Setup setup_;
  std::map<std::uint32_t, First> firsts_;  ///< by the size of the team
};

}  // namespace sim::programs::openmp
