// Requests: every send, receive and collective is one, also a blocking one.
#pragma once

#include <optional>
#include <span>

#include "tools/parallel/mpi/runtime/communicators.hpp"
#include "tools/parallel/mpi/runtime/conflicts.hpp"

namespace faultline::mpi {

inline constexpr int kLargestTag = (1 << 28) - 1;
inline constexpr MPI_Status kEmptyStatus{MPI_ANY_SOURCE, MPI_ANY_TAG, MPI_SUCCESS, 0, 0};

struct Request {
  Frame frame{};  ///< what starts it, without the data
  Here made = self().here;
  std::shared_ptr<Comm> comm = self().comm;
  std::vector<Buffer> reads{};   ///< a piece of the frame each
  std::vector<Buffer> writes{};  ///< a piece of the result each
  std::optional<Reduction> reduction{};
  bool to_nobody = false;  ///< MPI_PROC_NULL
  bool persistent = false;
  bool unanswered = false;               ///< a question that is complete once it has left
  std::unique_ptr<Frame> transferred{};  ///< of a collective call on a file: the data and the count, in place of the result's

  bool active = false;
  bool abandoned = false;  ///< nobody will wait for it
  std::optional<Frame> result{};
  /// Of what it reads and what it writes, from when the program could change them.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> checksums{};
  std::vector<Loan> loans{};
  std::optional<MPI_Status> status{};  ///< set once the result is in the program's buffers
};
using Pending = std::shared_ptr<Request>;
Handles<MPI_Request, Request>& requests();

Pending send_of(Buffer buffer, int destination, int tag, MPI_Comm comm, Mode mode);
Pending receive_of(Buffer buffer, int source, int tag, MPI_Comm comm);
/// `argument`: what all ranks must have in common, in words.
Pending start_barrier(Comm& comm, std::string argument = {});
/// One of which the node knows nothing.
Pending completed_request(MPI_Count bytes);

Pending start(Pending request);
/// Blocks, or polls, until all or any of the requests have their result.
void await(std::span<const Pending> list, Mode mode);
/// Lets other ranks go on, as a poll that fails does.
void poll_for_nothing();
/// Gives the program the result of a request that has one.
MPI_Status settle(Request& request);
/// Waits for a request that the program does not know.
MPI_Status finish(const Pending& request);
void finish_all(const std::vector<Pending>& list);
/// The same, but the result stays as it has come.
Frame result_of(const Pending& request);
/// Whether the request is complete after a moment. If not, it is forgotten. For Mode::glance.
bool glance(const Pending& request);
MPI_Status status_of(const Frame& result);
/// From now until it is finished, the program must leave its buffers alone.
void lend_buffers(Request& request);
void hand_out_request(MPI_Request* to, const Pending& request);
void report_open_requests();

/// The program's place for one status or several; nullptr if it ignores them.
MPI_Status* status_place(MPI_Status* status, int count = 1);
void give_status(MPI_Status* to, const MPI_Status& status);

/// A poll that has failed fails again until the node speaks. So a loop need not pay for the checks of its arguments each time.
class Poll {
 public:
  /// Its arguments: handles, numbers and pointers.
  template <class... Words>
  explicit Poll(Words... words) {
    (add(std::uint64_t(words)), ...);
  }
  Poll& of(int count, const MPI_Request* list) {
    for (int i = 0; list != nullptr && i < count; ++i) add(reinterpret_cast<std::uintptr_t>(list[i]));
    return *this;
  }
  bool fails_again() const;
  /// Returns its argument.
  bool has(bool succeeded) const;

 private:
  void add(std::uint64_t word) { key_ = std::rotl((key_ + word) * 0x9E3779B97F4A7C15U, 29); }
  std::uint64_t key_ = 1;
};
inline int failed_poll(int* flag) {
  *flag = 0;
  return MPI_SUCCESS;
}

/// The memory of MPI_Buffer_attach. Messages only count against its size.
struct Attached {
  void* address = nullptr;
  int size = 0;
  MPI_Aint used = 0;
  std::optional<Loan> loan{};
};

}  // namespace faultline::mpi
