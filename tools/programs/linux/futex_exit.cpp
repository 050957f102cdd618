#include "tools/programs/linux/futex_exit.hpp"

#include <linux/futex.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>

namespace sim::kernel {

namespace {

/// A pointer in a robust list. Its lowest bit marks a mutex with priority inheritance, whose waiters watch the word themselves.
struct RobustLink {
  std::uint64_t bits = 0;

  Ptr<RobustLink> entry() const { return {bits & ~std::uint64_t{1}}; }
};

/// struct robust_list_head of get_robust_list(2).
struct RobustHead {
  RobustLink first{};
  std::uint64_t futex_offset = 0;
  RobustLink pending{};  ///< the mutex that it was locking or unlocking

  Ptr<std::uint32_t> word_of(RobustLink link) const { return {link.entry().address + futex_offset}; }
};

void wake_one(Call& call, Ptr<std::uint32_t> word) {
  call.kernel.futexes.wake(call.thread, {.word = word, .is_shared = true}, 1, FUTEX_BITSET_MATCH_ANY);
}

void mark_owner_dead(Call& call, Ptr<std::uint32_t> word) {
  const std::uint32_t value = call.memory.read(word);
  if ((value & FUTEX_TID_MASK) != static_cast<std::uint32_t>(call.thread.vtid)) return;
  const std::uint32_t waiters = value & FUTEX_WAITERS;
  call.memory.write(word, waiters | FUTEX_OWNER_DIED);
  if (waiters != 0) wake_one(call, word);
}

void release_robust_mutexes(Call& call) {
  Ptr<RobustHead> list;
  std::size_t size = 0;
  if (syscall(SYS_get_robust_list, call.thread.tid(), &list.address, &size) != 0) fail_with(errno);
  if (!list) return;
  const RobustHead head = call.memory.read(list);
  RobustLink link = head.first;
  for (int seen = 0; link.entry().address != list.address && seen < ROBUST_LIST_LIMIT; ++seen) {
    mark_owner_dead(call, head.word_of(link));
    link = call.memory.read(link.entry());
  }
  if (!head.pending.entry()) return;
  // It may have unlocked that one without waking anybody yet.
  const Ptr<std::uint32_t> pending = head.word_of(head.pending);
  if (call.memory.read(pending) == 0) wake_one(call, pending);
  mark_owner_dead(call, pending);
}

// Only the thread itself can ask for that address.
void clear_thread_id(Call& call) {
  using Address = Ptr<std::uint32_t>;
  const StackScratch room(call.thread, bytes_of(Address{}));
  const long result = call.execute(Request::of(SYS_prctl, PR_GET_TID_ADDRESS, room.pointer()));
  if (result < 0) fail_with(static_cast<int>(-result));
  const Address word = call.memory.read(room.pointer<Address>());
  if (!word) return;
  call.memory.write(word, 0);
  wake_one(call, word);
}

}  // namespace

// An exit cannot fail. Linux passes over a bad address too.
void release_futexes_at_exit(Call& call) {
  for (const auto release : {release_robust_mutexes, clear_thread_id}) {
    try {
      release(call);
    } catch (const SyscallError& error) {
      if (error.number == EFAULT) continue;
      call.kernel.findings.remark("has a main thread whose exit the other threads may not notice, because its futexes are unknown");
    }
  }
}

}  // namespace sim::kernel
