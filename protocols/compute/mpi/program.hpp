// A rank's program, as its node sees it: a function from the replies so far to its next calls.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/compute/mpi/config.hpp"
#include "protocols/compute/mpi/wire.hpp"

namespace protocols::mpi {

/// The debug information of a program. It lives as long as the simulator.
class Source {
 public:
  virtual ~Source() = default;
  /// "ring.c:12", or with its callers "ring.c:12 (from ring.c:30, main.c:8)".
  virtual std::string place(std::uint64_t site) const = 0;
};

/// A call in the program. No digest has it, so that a run does not depend on the compiler.
struct Call {
  std::string function{};
  std::uint64_t site = 0;
  const Source* source = nullptr;
  VectorClock clock{};  ///< what has happened before it

  /// " at ring.c:12", or nothing.
  std::string at() const { return source == nullptr || site == 0 ? "" : " at " + source->place(site); }
  std::string text() const { return function + at(); }

  friend bool operator==(const Call& a, const Call& b) { return a.function == b.function && a.site == b.site; }
  friend void hash_into(sim::Digest&, const Call&) {}
  friend void json_into(std::string& out, const Call& call) { sim::append_json_string(out, call.text()); }
};

/// One execution of a program.
class Process {
 public:
  virtual ~Process() = default;
  /// Gives it a batch, and runs it until it blocks. If it ends in any way, the last frame is `exit` or `fail`.
  virtual std::vector<Frame> exchange(std::string_view replies) = 0;
  virtual const Source* source() const { return nullptr; }
};

/// What needs the operating system. tools/parallel/mpi has the implementation, and launcher.hpp the hook.
struct Launcher {
  std::unique_ptr<Process> (*start)(const Config& config, std::uint32_t rank);
  void (*give_up)(const std::string& why, bool differs);  ///< does not return
};

/// Without a launcher, the process fails at once and says why.
std::unique_ptr<Process> start_program(const Config& config, std::uint32_t rank);
/// Ends the simulator with a sentence, because a copy of a run cannot go on.
[[noreturn]] void cannot_repeat(const std::string& why, bool differs);

std::unique_ptr<Process> start_pattern(const Config& config, std::uint32_t rank, std::uint32_t ranks);

/// A process as a value: its state is the journal of its replies. Copies share the process. The first copy that goes
/// on keeps it, and any other starts a new one and repeats the journal.
class Guest {
 public:
  std::vector<Frame> exchange(const Config& config, std::uint32_t rank, std::uint32_t ranks, std::string_view replies);
  const Source* source() const { return source_; }
  std::uint64_t steps() const { return steps_; }

 private:
  struct Live;
  std::shared_ptr<Live> live_;
  std::uint64_t steps_ = 0;
  const Source* source_ = nullptr;
};

}  // namespace protocols::mpi
