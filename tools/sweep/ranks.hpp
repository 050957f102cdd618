// Ranks: the processes of one `mpirun`, which share the work of a sweep.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "tools/host/os/launcher.hpp"
#include "tools/sweep/mpi/wire.hpp"

namespace sim::cli {

/// The constructor joins the other processes, and the destructor leaves them. A process may create only one such object. If
/// mpirun did not start the process, or started only one, it is rank 0 of 1 and does not use MPI. Use it only in the main thread.
/// If it cannot join the others, the program ends with a sentence.
class Ranks {
 public:
  Ranks();
  ~Ranks();
  Ranks(const Ranks&) = delete;
  Ranks& operator=(const Ranks&) = delete;

  int rank() const { return rank_; }
  int size() const { return size_; }

  /// Sends a text from rank 0 to all others. All ranks return it.
  std::string share(std::string text);

  /// A text that came from another rank.
  using Letter = Wire::Letter;
  void send(int to, std::string_view text);
  /// The next letter, if one has come.
  std::optional<Letter> poll();
  /// Waits for the next letter, without using the processor.
  Letter wait();

 private:
  std::unique_ptr<Wire> wire_;  // nullptr: this process is alone
  int rank_ = 0;
  int size_ = 1;
};

}  // namespace sim::cli
