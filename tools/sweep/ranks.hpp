// Ranks: the processes of one `mpirun`, which share the work of a sweep.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "tools/host/os/launcher.hpp"
#include "tools/sweep/mpi/wire.hpp"

namespace sim::cli {

/// The constructor joins the other processes, and the destructor leaves them. A process may create only one such object. If
/// mpirun did not start the process, or started only one, it is rank 0 of 1 and does not use MPI. One thread may use it at a time.
/// If it cannot join the others, the program ends with a sentence.
class Ranks {
 public:
  /// Between two looks for a letter. MPI itself would wait with a busy loop.
  static constexpr unsigned kNapMicroseconds = 500;

  Ranks();
  /// Rank 0 of 1, also under mpirun.
  struct Alone {};
  explicit Ranks(Alone /*unused*/) {}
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

  /// Waits until all have called it. From then on, each is rank 0 of 1.
  void leave();

  /// By rank, the number of results that it has sent to this one.
  const std::map<int, std::uint64_t>& runs() const { return runs_; }
  void count_run(int rank) { ++runs_[rank]; }

 private:
  std::unique_ptr<Wire> wire_;  // nullptr: this process is alone
  int rank_ = 0;
  int size_ = 1;
  std::map<int, std::uint64_t> runs_;
};

}  // namespace sim::cli
