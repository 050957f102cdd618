// Who may touch this rank's memory, and when: the buffers of open requests, and the memory of windows.
#pragma once

#include "tools/parallel/mpi/runtime/shadow.hpp"
#include "tools/parallel/mpi/runtime/types.hpp"

namespace faultline::mpi {

// ---- happens-before

/// From now on this rank's calls carry its clock.
void start_clock();
/// The clock for a call that others will hear of. What this rank does next is later.
VectorClock stamp();
/// What has happened before this clock has happened before all that this rank does from now on.
void learn(const VectorClock& clock);

// ---- buffers

/// Whether nothing was reported yet about these two sites.
bool first_report(std::uint64_t site, std::uint64_t other_site);
/// Throws if the buffers of one call name a byte twice.
void check_written_once(const std::vector<Buffer>& writes);
/// Whether a byte is in both.
bool overlap(const std::vector<Buffer>& some, const std::vector<Buffer>& others);

/// Reports a buffer that an open request forbids this call to read or write.
void check_against_loans(const Buffer& buffer, bool writes, const Here& call);
/// A blocking call reads or writes a buffer now, which may lie in a window.
void use_buffer(const Buffer& buffer, bool writes, const Here& call);
/// All checks for a call that reads or writes a buffer without a request, as MPI_Pack does.
void use_at_once(const Buffer& buffer, bool writes);

/// A buffer belongs to MPI for as long as one of these lives.
class Loan {
 public:
  struct Lent {
    Buffer buffer;
    Here call;
    Ranges bytes{};  ///< united; empty until they are needed
  };
  Loan(const Buffer& buffer, bool writes, const Here& call);
  Loan(Loan&& other) noexcept;
  Loan& operator=(Loan&&) = delete;
  ~Loan();

 private:
  bool writes_;
  std::optional<Intervals<Lent>::Handle> handle_;
  Shadow::Known access_;
};

// ---- windows

/// Memory is in a window for as long as one of these lives.
class Exposure {
 public:
  Exposure(const Range& bytes, const Here& by);
  Exposure(const Exposure&) = delete;
  Exposure& operator=(const Exposure&) = delete;
  ~Exposure();

  const Range range;
  const Here call;
  /// The program polls it with MPI_Win_sync, which the unified memory model allows. So its loads are no race.
  bool polled = false;
  /// Without instrumentation: its bytes as MPI knows them. Empty if it is too large.
  std::string copy;

  /// All ranks of the window have synchronised.
  void forget_ended() const;

 private:
  Intervals<Exposure*>::Handle handle_;
};
/// One that has memory in this range, or nullptr.
const Exposure* exposure_in(const Range& range);

/// A one-sided call that has started at `clock` touches these bytes.
void touch_window(const Ranges& ranges, const Shadow::Known& access, const VectorClock& clock);
/// MPI has written there, so that is no store of the program.
void note_written(const Range& range);
/// Finds the stores to windows since the program last called MPI, by what they have changed.
void notice_stores();
/// A load or a store of an instrumented program.
void see_access(const Range& range, bool writes, std::uint64_t site);

/// "rank 1 writes in MPI_Put at ring.c:12".
std::string access_text(const Access& access);

}  // namespace faultline::mpi
