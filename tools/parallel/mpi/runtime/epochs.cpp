// The calls that open and close the epochs of a window, and complete its accesses.
#include <numeric>

#include "tools/parallel/mpi/runtime/threads.hpp"
#include "tools/parallel/mpi/runtime/windows.hpp"

namespace faultline::mpi {

namespace {

void check_assertion(int assertion) {
  constexpr int kAll = MPI_MODE_NOCHECK | MPI_MODE_NOPRECEDE | MPI_MODE_NOPUT | MPI_MODE_NOSTORE | MPI_MODE_NOSUCCEED;
  if ((assertion & ~kAll) != 0) wrong(MPI_ERR_ASSERT, "assertion", assertion, "that is no sum of the MPI_MODE flags of windows");
}

[[noreturn]] void out_of_epoch(const std::string& why) { throw Mistake{MPI_ERR_RMA_SYNC, why}; }

/// `beside_locks`: locks of different targets may be held together.
void check_no_access_epoch(const Window& window, bool beside_locks) {
  if (window.unfenced) out_of_epoch("while " + window.unfinished());
  if (window.started || window.locked_all || (!beside_locks && !window.locks.empty()))
    out_of_epoch("while the epoch of " + window.access_epoch.text() + " is open");
}

template <class Map>
std::vector<int> keys_of(const Map& map) {
  std::vector<int> out;
  out.reserve(map.size());
  for (const auto& entry : map) out.push_back(entry.first);
  return out;
}

std::vector<int> members_of(const Window& window, MPI_Group group) {
  std::vector<int> out;
  for (const int world_rank : *groups()[group]) {
    out.push_back(place_in(window.comm->group, world_rank));
    if (out.back() == MPI_UNDEFINED) throw Mistake{MPI_ERR_GROUP, "with a group that is no part of the window's"};
  }
  return out;
}

/// Completes the accesses to these targets at the origin, and with `remotely` at the targets too. Returns false if there were none.
/// `waits` are waited for as well.
bool complete_accesses(Window& window, const std::vector<int>& targets, bool remotely, std::vector<Pending> waits = {}) {
  for (const int target : targets) {
    const auto it = window.running.find(target);
    if (it == window.running.end()) continue;
    Window::Running& running = it->second;
    const Topic topic = remotely ? Topic::flush : Topic::flush_reads;
    waits.insert(waits.end(), running.requests.begin(), running.requests.end());
    const bool asks = remotely || running.reads;
    running = {};
    if (remotely) window.running.erase(it);
    if (asks) waits.push_back(start(question_to(*window.comm, target, {.topic = topic}, "to complete its accesses")));
  }
  finish_all(waits);
  return !waits.empty();
}

void fence(int assertion, Window& window) {
  check_assertion(assertion);
  const std::optional<Here> first = std::exchange(window.unfenced, std::nullopt);
  if (const std::string open = window.unfinished(); !open.empty()) out_of_epoch("while " + open);
  if (first && (assertion & MPI_MODE_NOPRECEDE) != 0) out_of_epoch("with MPI_MODE_NOPRECEDE, but after " + first->text());
  complete_accesses(window, keys_of(window.running), true);
  window.target.promise_no_put(++window.fences, (assertion & MPI_MODE_NOPUT) != 0);
  // If one rank asserts one of these two, all must.
  constexpr std::array kCommon{"neither MPI_MODE_NOPRECEDE nor MPI_MODE_NOSUCCEED", "MPI_MODE_NOPRECEDE", "MPI_MODE_NOSUCCEED",
                               "MPI_MODE_NOPRECEDE and MPI_MODE_NOSUCCEED"};
  window.fence_open = (assertion & MPI_MODE_NOSUCCEED) == 0;
  finish(start_barrier(*window.comm, kCommon[((assertion & MPI_MODE_NOPRECEDE) != 0 ? 1 : 0) + (window.fence_open ? 0 : 2)]));
  for (const Exposure& part : window.target.memory) part.forget_ended();
}

void lock_targets(Window& window, const std::vector<int>& targets, bool exclusive, int assertion) {
  check_assertion(assertion);
  window.access_epoch = self().here;
  std::vector<Pending> grants;
  for (const int target : targets) {
    const Window::Lock lock{.exclusive = exclusive, .taken = (assertion & MPI_MODE_NOCHECK) == 0};
    window.locks[target] = lock;
    if (lock.taken)
      grants.push_back(start(question_to(*window.comm, target, {.topic = Topic::lock, .exclusive = exclusive},
                                         "to grant the lock of its window, which another rank holds")));
  }
  finish_all(grants);
}

void unlock_targets(Window& window, const std::vector<int>& targets) {
  // The buffers may lie in this rank's own window, so they are given back while the locks still protect them.
  std::vector<Pending> waits;
  for (const int target : targets) {
    const auto running = window.running.find(target);
    if (running == window.running.end()) continue;
    const std::vector<Pending> requests = std::exchange(running->second.requests, {});
    waits.insert(waits.end(), requests.begin(), requests.end());
  }
  finish_all(std::exchange(waits, {}));
  for (const int target : targets) {
    const Window::Lock lock = window.locks.extract(target).mapped();
    if (!lock.taken) continue;
    window.running.erase(target);
    const Question unlock{.topic = Topic::unlock, .exclusive = lock.exclusive};
    waits.push_back(start(question_to(*window.comm, target, unlock, "to release the lock of its window")));
  }
  complete_accesses(window, targets, true, std::move(waits));
}

/// Without a `target`: all.
void flush(MPI_Win handle, std::optional<int> target, bool remotely) {
  Window& window = window_of(handle);
  if (target == MPI_PROC_NULL) return;
  if (target ? !window.locks.contains(window.checked_target(*target)) : window.locks.empty())
    out_of_epoch("without a lock" + (target ? " on rank " + to_string(*target) : ""));
  // Programs call it for progress while they poll their window.
  if (!complete_accesses(window, target ? std::vector{*target} : keys_of(window.running), remotely)) poll_for_nothing();
}

bool end_exposure(Window& window, Mode mode) {
  if (!window.posted) out_of_epoch("without MPI_Win_post");
  await(window.completions, mode);
  if (std::any_of(window.completions.begin(), window.completions.end(), [](const Pending& it) { return !it->result; }))
    return false;
  finish_all(std::exchange(window.completions, {}));
  const VectorClock now = stamp();
  for (const int origin : *window.posted) window.target.end_exposure_to(origin, now);
  window.posted.reset();
  window.target.promise_no_put(0, false);
  return true;
}

}  // namespace

}  // namespace faultline::mpi

using namespace faultline::mpi;

int MPI_Win_fence(int assertion, MPI_Win window) {
  return run(HERE, [&] { fence(assertion, window_of(window)); });
}

int MPI_Win_lock(int type, int target, int assertion, MPI_Win handle) {
  return run(HERE, [&] {
    Window& window = window_of(handle);
    if (type != MPI_LOCK_EXCLUSIVE && type != MPI_LOCK_SHARED)
      wrong(MPI_ERR_LOCKTYPE, "type", type, "that is neither MPI_LOCK_EXCLUSIVE nor MPI_LOCK_SHARED");
    if (target == MPI_PROC_NULL) return;
    check_no_access_epoch(window, true);
    if (window.locks.contains(window.checked_target(target))) out_of_epoch("while it has the lock on rank " + to_string(target));
    lock_targets(window, {target}, type == MPI_LOCK_EXCLUSIVE, assertion);
  });
}

int MPI_Win_unlock(int target, MPI_Win handle) {
  return run(HERE, [&] {
    Window& window = window_of(handle);
    if (target == MPI_PROC_NULL) return;
    if (!window.locks.contains(window.checked_target(target)) || window.locked_all)
      out_of_epoch("without MPI_Win_lock on rank " + to_string(target));
    unlock_targets(window, {target});
  });
}

int MPI_Win_lock_all(int assertion, MPI_Win handle) {
  return run(HERE, [&] {
    Window& window = window_of(handle);
    check_no_access_epoch(window, false);
    std::vector<int> all(window.comm->size());
    std::iota(all.begin(), all.end(), 0);
    lock_targets(window, all, false, assertion);
    window.locked_all = true;
  });
}

int MPI_Win_unlock_all(MPI_Win handle) {
  return run(HERE, [&] {
    Window& window = window_of(handle);
    if (!std::exchange(window.locked_all, false)) out_of_epoch("without MPI_Win_lock_all");
    unlock_targets(window, keys_of(window.locks));
  });
}

int MPI_Win_flush(int target, MPI_Win window) {
  return run(HERE, [&] { flush(window, target, true); });
}

int MPI_Win_flush_all(MPI_Win window) {
  return run(HERE, [&] { flush(window, std::nullopt, true); });
}

int MPI_Win_flush_local(int target, MPI_Win window) {
  return run(HERE, [&] { flush(window, target, false); });
}

int MPI_Win_flush_local_all(MPI_Win window) {
  return run(HERE, [&] { flush(window, std::nullopt, false); });
}

int MPI_Win_sync(MPI_Win handle) {
  return run(HERE, [&] {
    Window& window = window_of(handle);
    poll_for_nothing();
    window.target.observe();
  });
}

int MPI_Win_post(MPI_Group group, int assertion, MPI_Win handle) {
  return run(HERE, [&] {
    Window& window = window_of(handle);
    check_assertion(assertion);
    if (window.posted) out_of_epoch("while the epoch of " + window.exposure_epoch.text() + " is open");
    if (window.unfenced) out_of_epoch("while " + window.unfinished());
    window.posted = members_of(window, group);
    window.exposure_epoch = self().here;
    window.target.promise_no_put(0, (assertion & MPI_MODE_NOPUT) != 0);
    for (const int origin : *window.posted) {
      // In this order, the origin has the question before its epoch can begin.
      window.completions.push_back(
          start(question_to(*window.comm, origin, {.topic = Topic::await_complete}, "to call MPI_Win_complete")));
      window.target.post_to(origin, stamp());
    }
  });
}

int MPI_Win_start(MPI_Group group, int assertion, MPI_Win handle) {
  return run(HERE, [&] {
    Window& window = window_of(handle);
    check_assertion(assertion);
    check_no_access_epoch(window, false);
    window.started = members_of(window, group);
    window.access_epoch = self().here;
    std::vector<Pending> posts;
    for (const int target : *window.started)
      posts.push_back(start(question_to(*window.comm, target, {.topic = Topic::await_post}, "to call MPI_Win_post")));
    finish_all(posts);
  });
}

int MPI_Win_complete(MPI_Win handle) {
  return run(HERE, [&] {
    Window& window = window_of(handle);
    if (!window.started) out_of_epoch("without MPI_Win_start");
    charge_work();
    complete_accesses(window, *window.started, false);
    for (const int target : *window.started) window.awaiting_complete.extract(target).mapped().answer(stamp());
    window.running.clear();  // MPI_Win_wait completes them at their targets
    window.started.reset();
  });
}

int MPI_Win_wait(MPI_Win window) {
  return run(HERE, [&] { end_exposure(window_of(window), Mode::all); });
}

int MPI_Win_test(MPI_Win window, int* flag) {
  return run(HERE, [&] { give(flag, end_exposure(window_of(window), Mode::poll_all)); });
}
