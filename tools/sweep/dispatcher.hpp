// Dispatcher: the side of rank 0 in a job. Without workers it does nothing.
#pragma once

#include <map>
#include <optional>

#include "sim/shrink/ledger.hpp"
#include "tools/sweep/job.hpp"
#include "tools/sweep/ranks.hpp"

namespace sim::cli {

/// The numbers of a job and their results. The dispatcher calls it from a thread of its own.
class Backlog {
 public:
  Backlog() = default;
  Backlog(const Backlog&) = delete;
  Backlog& operator=(const Backlog&) = delete;
  virtual ~Backlog() = default;

  /// The next numbers, in ascending order. Empty: there are none now.
  virtual std::optional<explore::SeedRange> take(std::uint64_t most) = 0;
  virtual void receive(std::uint64_t number, Value result) = 0;
  /// A worker that crashes in a higher number waits with its report, since this one may crash too.
  virtual std::uint64_t first_open() const { return UINT64_MAX; }
};

class Dispatcher {
 public:
  /// Sends the job to the workers. If one of them cannot make the same runs as this rank, the program ends with a sentence.
  Dispatcher(Ranks& ranks, const Job& job);

  /// The workers work on the backlog until `own_work` returns. Call it once. If a worker is lost, the program ends.
  void share(Backlog& backlog, const std::function<void()>& own_work);

 private:
  struct Worker {
    std::optional<Value> unanswered{};  // its last letter
    double silent_seconds = 0;
  };

  void await_fingerprints();
  bool fingerprints_match(const Task& task, const Value& control) const;
  void collect_letters();
  /// Without a backlog, the answer is that the job is over.
  void answer_letters(Backlog* backlog);
  Value trade(int rank, Value& letter, Backlog& backlog);
  void end_job();

  Ranks& ranks_;
  std::map<int, Worker> workers_;  // by rank; those that have not left the job
};

/// Tells the workers that no job follows, and leaves them.
void dismiss_workers(Ranks& ranks);

}  // namespace sim::cli
