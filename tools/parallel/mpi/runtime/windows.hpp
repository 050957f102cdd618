// Windows (MPI 3.1, chapter 11). An access travels at once and is carried out when it arrives, in the order of its origin. But its
// buffers belong to MPI, and it counts as running, until the call that completes it. Each call that may block does.
#pragma once

#include <deque>
#include <list>

#include "tools/parallel/mpi/runtime/questions.hpp"

namespace faultline::mpi {

/// What other ranks do to this rank's part of a window.
class Target {
 public:
  std::list<Exposure> memory;  ///< one part, or those that are attached
  MPI_Aint base = 0;           ///< 0 in a dynamic window, whose displacements are addresses

  void serve(const Asked& asked);
  /// MPI_Win_post and MPI_Win_wait, for one origin.
  void post_to(int origin, const VectorClock& clock);
  void end_exposure_to(int origin, const VectorClock& clock);
  /// The call that promises with MPI_MODE_NOPUT that nobody writes in the epoch of this fence; 0: of MPI_Win_post.
  void promise_no_put(MPI_Count fence, bool promised);
  /// MPI_Win_sync.
  void observe();

 private:
  Ranges addresses_of(const Asked& asked) const;
  void access(const Asked& asked);
  void end_accesses(int origin, Access::Moment end, bool only_reads);
  void grant_locks();
  void unlock(const Asked& asked);

  std::map<int, std::vector<Shadow::Known>> running_;  // by origin
  std::vector<std::weak_ptr<Access>> unobserved_;
  std::map<MPI_Count, Here> no_put_;
  VectorClock accumulated_;  // who fetches a value learns what has happened before the accumulations so far
  VectorClock written_;      // the same for who polls the memory

  std::deque<Asked> wanting_lock_;
  int sharers_ = 0;
  bool held_exclusively_ = false;
  VectorClock released_;
  VectorClock released_exclusively_;

  std::map<int, Asked> starting_;      // origins that wait for MPI_Win_post
  std::map<int, VectorClock> posted_;  // those that need not
};

struct Window {
  struct Member {
    MPI_Aint size = 0;
    MPI_Aint unit = 1;
  };
  struct Lock {
    bool exclusive = false;
    bool taken = false;  ///< not with MPI_MODE_NOCHECK
  };
  /// The accesses to one target that are not complete.
  struct Running {
    std::vector<Pending> requests;  ///< those not even complete at the origin
    bool reads = false;
  };

  std::shared_ptr<Comm> comm;  ///< its own, with its error handler, name and attributes
  Here made;
  int flavor = MPI_WIN_FLAVOR_CREATE;
  int model = MPI_WIN_UNIFIED;
  void* base = nullptr;
  MPI_Aint size = 0;
  int unit = 1;
  std::vector<Member> members;
  Target target;

  MPI_Count fences = 0;
  bool fence_open = false;
  std::optional<Here> unfenced;  ///< the first access since the last fence
  std::map<int, Lock> locks;
  bool locked_all = false;
  std::optional<std::vector<int>> started;  ///< the targets
  std::optional<std::vector<int>> posted;   ///< the origins
  std::vector<Pending> completions;         ///< of those
  std::map<int, Asked> awaiting_complete;   ///< by target
  Here access_epoch;                        ///< the latest lock or start
  Here exposure_epoch;
  std::map<int, Running> running;

  int checked_target(int rank) const;
  /// What is still open, as "the epoch of MPI_Win_lock at a.c:3 is open". Empty: nothing.
  std::string unfinished() const;
};

Handles<MPI_Win, Window>& windows();
/// The window of the running call, whose error handler counts from now on.
Window& window_of(MPI_Win handle);
/// For MPI_Finalize: other ranks may still use the windows that the program has not freed.
void leave_windows();

}  // namespace faultline::mpi
