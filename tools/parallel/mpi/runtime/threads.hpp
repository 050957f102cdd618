// The threads of a rank: the levels of MPI_Init_thread, and all that a program gets from the OpenMP runtime, if it has that. There
// threads run one at a time, computing is counted, and loads and stores are seen.
#pragma once

#include <span>

#include "tools/parallel/mpi/runtime/rank.hpp"

namespace faultline::mpi {

struct Request;
struct Buffer;

/// Once, when the node has spoken.
void attach_threads();
bool instrumented();
/// The loads and stores in this range go to see_access() of conflicts.hpp.
void watch_memory(std::uintptr_t begin, std::uintptr_t end);

/// While one lives, no other OpenMP thread runs unless this one waits.
class InLibrary {
 public:
  InLibrary();
  InLibrary(const InLibrary&) = delete;
  InLibrary& operator=(const InLibrary&) = delete;
  ~InLibrary();
};

/// Sets the level that the program gets.
void grant_thread_level(int required);
/// Whether this thread has called MPI_Init.
bool is_main_thread();
/// Ends the rank if the level does not allow this thread this call.
void check_thread_level(const Here& here);
/// The running call reads or writes this buffer now, which must not race with another thread.
void note_thread_access(const Buffer& buffer, bool writes);
/// The running call starts a collective. Reports it if nothing orders that after another thread's on this communicator.
void check_order_of_collectives(const Comm& comm);
/// Puts the threads that have run unchecked beside the verdict. Call it as late as possible.
void name_unchecked_threads();
/// What a deadlock's report should say of the other threads. Mostly nothing.
std::string remark_on_threads();

/// Whether other OpenMP threads could run now.
bool others_can_run();
/// Whether a call that blocks must leave the rank to the other threads.
bool waits_among_threads();
/// Lets the other threads run, until all or any of the requests have their result.
void await_among_threads(std::span<const std::shared_ptr<Request>> requests, Mode mode);

/// With the setting compute_time: what the running thread has computed since the node last let time pass, in nanoseconds.
std::int64_t uncharged_work();
/// The program reads the clock. If its thread does little else, that skips ahead in time.
void hasten_loop_on_clock();
/// Lets the uncharged work's time pass. Call it before anything that other ranks can see.
void charge_work();
/// The node has let the running thread go on.
void note_resumed();

}  // namespace faultline::mpi
