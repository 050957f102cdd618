// Requests: every send, receive and collective is one, also a blocking one.
#pragma once

#include <optional>

#include "tools/programs/mpi/runtime/communicators.hpp"
#include "tools/programs/mpi/runtime/types.hpp"

namespace faultline::mpi {

inline constexpr int kLargestTag = (1 << 28) - 1;

struct Request {
  Frame frame{};  ///< what starts it, without the data
  Here made = self().here;
  std::shared_ptr<Comm> comm = self().comm;
  std::vector<Buffer> reads{};   ///< a piece of the frame each
  std::vector<Buffer> writes{};  ///< a piece of the result each
  std::optional<Reduction> reduction{};
  bool to_nobody = false;  ///< MPI_PROC_NULL
  bool persistent = false;

  bool active = false;
  bool abandoned = false;  ///< nobody will wait for it
  std::optional<Frame> result{};
  /// Of what it reads and what it writes, from when the program could change them.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> checksums{};
  std::optional<MPI_Status> status{};  ///< set once the result is in the program's buffers
};
using Pending = std::shared_ptr<Request>;

Pending send_of(Buffer buffer, int destination, int tag, MPI_Comm comm, Mode mode);
Pending receive_of(Buffer buffer, int source, int tag, MPI_Comm comm);
Pending start_barrier(Comm& comm);

Pending start(Pending request);
/// Waits for a request that the program does not know.
MPI_Status finish(const Pending& request);
/// The same, but the result stays as it has come.
Frame result_of(const Pending& request);
/// Whether the request is complete after a moment. If not, it is forgotten. For Mode::glance.
bool glance(const Pending& request);
MPI_Status status_of(const Frame& result);
void hand_out_request(MPI_Request* to, const Pending& request);
void report_open_requests();

/// The memory of MPI_Buffer_attach. Messages only count against its size.
struct Attached {
  void* address = nullptr;
  int size = 0;
  MPI_Aint used = 0;
};

}  // namespace faultline::mpi
