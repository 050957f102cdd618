// Questions from one rank's library to another's, for windows and files. The asked rank serves them whenever it is blocked.
#pragma once

#include <functional>

#include "tools/parallel/mpi/runtime/requests.hpp"

namespace faultline::mpi {

enum class Topic : std::uint8_t {
  put,
  get,
  accumulate,
  fetch,  ///< an accumulation whose answer has the old values
  compare_and_swap,
  flush,        ///< the asker's accesses so far are complete
  flush_reads,  ///< only its gets are
  lock,
  unlock,      ///< also a flush
  await_post,  ///< answered when the target has called MPI_Win_post
  await_complete,
  file_access,
  file_pointer,  ///< adds `number` to the shared pointer, or sets it. The answer has the old value
};

struct Question {
  Topic topic{};
  bool exclusive = false;   ///< of a lock. Of a file: it writes, or sets the pointer
  bool ends_alone = false;  ///< its request completes it, of which the target hears nothing
  MPI_Datatype basic = nullptr;
  MPI_Op op = nullptr;
  MPI_Count number = 0;  ///< of an access in a fence epoch: the number of that fence
};

/// A request, still to be started, whose `reads` go along and whose `writes` take the answer. `what` completes "waits for rank 1";
/// nullptr: it gets no answer.
Pending question_to(const Comm& comm, int member, const Question& question, const char* what, const Ranges& ranges = {});

/// A question, at the rank that is asked.
struct Asked : Question {
  std::uint32_t world_rank = 0;
  int member = 0;
  std::uint32_t request = 0;
  Here call{};
  VectorClock clock{};
  Ranges ranges{};
  std::vector<Bytes> data{};

  /// The asker does nothing before it has the answer, so its next tick will do for the end of what this question completes.
  Access::Moment answered() const { return {.rank = world_rank, .tick = clock.at(world_rank) + 1}; }
  void answer(const VectorClock& known = {}, std::string bytes = {}) const;
};

/// By the context of a window's or a file's communicator.
std::map<std::uint64_t, std::function<void(const Asked&)>>& servers();

}  // namespace faultline::mpi
