// The operations of futex(2).
#include <linux/futex.h>

#include <algorithm>
#include <limits>

#include "tools/programs/linux/handlers.hpp"

namespace sim::kernel {

namespace {

constexpr int kLockPi2 = 13;  // FUTEX_LOCK_PI2, since Linux 5.14
constexpr long kAllWaiters = std::numeric_limits<long>::max();

Deadline deadline_of(const Call& call, Ptr<timespec> timeout, ClockKind clock) {
  return timeout ? call.kernel.clock.at(clock, nanoseconds_of(call.memory.read(timeout))) : Deadline{};
}

Outcome wait_at(Call& call, Futex futex, uint32_t value, uint32_t bits, Deadline deadline) {
  if (bits == 0) return fails(EINVAL);
  if (call.memory.read(futex.word) != value) return fails(EAGAIN);
  if (call.kernel.clock.left(deadline) == 0) return yield(call, -ETIMEDOUT);
  call.kernel.futexes.add_waiter(call.thread, futex, value, bits);
  const auto leave = [](Call& again, WaitEnd) {
    again.kernel.futexes.remove_waiter(again.thread);
    return std::nullopt;
  };
  return call.block({.deadline = deadline,
                     .timeout_result = -ETIMEDOUT,
                     .on_signal = deadline.at == kNever ? Wait::OnSignal::restart : Wait::OnSignal::fail,
                     .then = leave});
}

long wake_at(Call& call, Futex futex, long max_waiters, uint32_t bits = FUTEX_BITSET_MATCH_ANY) {
  if (bits == 0) fail_with(EINVAL);
  return call.kernel.futexes.wake(call.thread, futex, std::max(1L, max_waiters), bits);
}

/// FUTEX_WAKE_OP: changes the word, and returns whether its old value passes the test.
bool operate_on(Call& call, Ptr<uint32_t> word, uint32_t encoded) {
  const auto twelve_bits = [](uint32_t bits) { return static_cast<std::int32_t>(bits << 20U) >> 20; };
  const uint32_t operation = encoded >> 28U;
  auto operand = static_cast<uint32_t>(twelve_bits(encoded >> 12U));
  if ((operation & FUTEX_OP_OPARG_SHIFT) != 0) operand = 1U << (operand & 31U);
  const uint32_t old = call.memory.read(word);
  const std::array results{operand, old + operand, old | operand, old & ~operand, old ^ operand};
  const auto order = static_cast<std::int32_t>(old) <=> twelve_bits(encoded);
  const std::array tests{std::is_eq(order),   std::is_neq(order), std::is_lt(order),
                         std::is_lteq(order), std::is_gt(order),  std::is_gteq(order)};
  const uint32_t result = operation & ~uint32_t{FUTEX_OP_OPARG_SHIFT};
  const uint32_t test = encoded >> 24U & 15U;
  if (result >= results.size() || test >= tests.size()) fail_with(ENOSYS);
  call.memory.write(word, results[result]);
  return tests[test];
}

// No thread has a priority here. So such a lock is a plain one, whose word is the id of its owner.
Outcome lock_with_priority(Call& call, Ptr<uint32_t> word, std::optional<Deadline> deadline) {
  const auto self = static_cast<uint32_t>(call.thread.vtid);
  const uint32_t value = call.memory.read(word);
  const uint32_t owner = value & FUTEX_TID_MASK;
  if (owner == self) return fails(EDEADLK);
  if (owner == 0) {
    call.memory.write(word, value | self);
    return returns(0);
  }
  const Thread* const holder = call.kernel.processes.find_thread(owner);
  if (holder == nullptr || holder->has_exited) return fails(ESRCH);
  if (!deadline) return fails(EAGAIN);
  const auto has_new_owner = [memory = call.memory, word, owner] {
    uint32_t now = 0;
    memory.try_read(word.as<char>(), &now, sizeof now);
    return (now & FUTEX_TID_MASK) != owner;
  };
  return call.block({.deadline = *deadline, .condition = has_new_owner, .timeout_result = -ETIMEDOUT});
}

Outcome unlock_with_priority(Call& call, Ptr<uint32_t> word) {
  if ((call.memory.read(word) & FUTEX_TID_MASK) != static_cast<uint32_t>(call.thread.vtid)) return fails(EPERM);
  call.memory.write(word, 0);
  return returns(0);
}

}  // namespace

Outcome sys_futex(Call& call, Ptr<uint32_t> word, int operation, uint32_t value, Ptr<timespec> timeout, Ptr<uint32_t> word2,
                  uint32_t value3) {
  const Futex futex{.word = word, .is_shared = (operation & FUTEX_PRIVATE_FLAG) == 0};
  const ClockKind clock = (operation & FUTEX_CLOCK_REALTIME) != 0 ? ClockKind::realtime : ClockKind::monotonic;
  const auto count = static_cast<int>(value);
  if (word.address % sizeof value != 0) return fails(EINVAL);
  switch (operation & FUTEX_CMD_MASK) {
    case FUTEX_WAIT: {
      const std::int64_t span = call.read_timeout(timeout);
      return wait_at(call, futex, value, FUTEX_BITSET_MATCH_ANY, call.kernel.clock.after(span));
    }
    case FUTEX_WAIT_BITSET: return wait_at(call, futex, value, value3, deadline_of(call, timeout, clock));
    case FUTEX_WAKE: return returns(wake_at(call, futex, count));
    case FUTEX_WAKE_BITSET: return returns(wake_at(call, futex, count, value3));
    case FUTEX_WAKE_OP: {
      const bool wakes_second = operate_on(call, word2, value3);
      const long woken = wake_at(call, futex, count);
      return returns(woken + (wakes_second ? wake_at(call, {word2, futex.is_shared}, static_cast<int>(timeout.address)) : 0));
    }
    case FUTEX_CMP_REQUEUE:
      if (call.memory.read(word) != value3) return fails(EAGAIN);
      [[fallthrough]];
    case FUTEX_REQUEUE: return returns(wake_at(call, futex, kAllWaiters));  // a waiter may always wake too early
    case FUTEX_LOCK_PI: return lock_with_priority(call, word, deadline_of(call, timeout, ClockKind::realtime));
    case kLockPi2: return lock_with_priority(call, word, deadline_of(call, timeout, clock));
    case FUTEX_TRYLOCK_PI: return lock_with_priority(call, word, std::nullopt);
    case FUTEX_UNLOCK_PI: return unlock_with_priority(call, word);
    case FUTEX_WAIT_REQUEUE_PI:
    case FUTEX_CMP_REQUEUE_PI: throw Unsupported{"uses FUTEX_WAIT_REQUEUE_PI, which is not simulated"};
    default: return fails(ENOSYS);
  }
}

}  // namespace sim::kernel
