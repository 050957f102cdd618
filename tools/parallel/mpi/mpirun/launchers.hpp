// The flags of the launchers of Open MPI and MPICH (Hydra). Each is carried out, named as having no effect, or refused by name.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tools/parallel/mpi/mpirun/command.hpp"

namespace sim::cli::mpi {

/// The first option when `simulate` was called as mpiexec or mpirun. Then all words after the program are the program's.
inline constexpr std::string_view kAsLauncher = "--as-launcher";

/// The most that one -n may ask for.
inline constexpr std::uint32_t kMostRanks = 4096;

/// The option of `simulate mpirun` that is spelt like this elsewhere, as "-n" for "-np". nullptr: there is none.
const char* own_spelling(std::string_view word);

class LauncherFlags {
 public:
  /// Takes the flag at the beginning of `words`, and returns the number of its words. 0: it is no flag of those launchers.
  std::size_t take(std::span<char* const> words);
  /// Takes the words after the first program: its arguments, and behind each colon the flags, name and arguments of another one.
  void take_parts(std::span<char* const> words, MpirunOptions& options);

  /// Why the command line cannot be carried out, or an empty text.
  const std::string& refusal() const { return refusal_; }

  /// Adds what the flags say to `options`, and finds the programs as those launchers do. False: a mistake was reported on stderr.
  bool apply(MpirunOptions& options) const;

 private:
  std::size_t take_variable(std::string_view flag, std::span<const std::string> values);
  void take_part(std::span<char* const> words);
  bool check_first_variables() const;

  std::string refusal_;
  std::vector<MpirunPart> parts_ =
      std::vector<MpirunPart>(1);         // of the first, only the environment and the directory. Flags are for the last
  std::vector<std::string> environment_;  // of all parts
  std::string search_path_;
  std::vector<std::string> without_effect_;
  std::string implies_ranks_;  // a flag from which a real launcher would work out the number of ranks
};

}  // namespace sim::cli::mpi
