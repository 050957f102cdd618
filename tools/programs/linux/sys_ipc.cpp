// System V IPC. The kernel keeps the objects, in the host's own namespace. Their waits are tried again until they succeed.
#include <sys/msg.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/syscall.h>

#include <algorithm>

#include "tools/programs/linux/handlers.hpp"

namespace sim::kernel {

namespace {

/// `attempt` makes the call without waiting, and gives nothing if it would have. None of these calls begins again after a handler.
using Attempt = std::function<std::optional<long>(Call&)>;

Outcome try_until(Call& call, Deadline deadline, const Attempt& attempt) {
  if (const std::optional<long> result = attempt(call)) return returns(*result);
  if (call.kernel.clock.left(deadline) == 0) return fails(EAGAIN);
  const auto again = [deadline, attempt](Call& later, WaitEnd end) -> std::optional<Outcome> {
    if (end != WaitEnd::ready) return std::nullopt;
    const Outcome outcome = try_until(later, deadline, attempt);
    return outcome.result == -EINVAL ? fails(EIDRM) : outcome;  // it was there before
  };
  return call.block({.deadline = deadline,
                     .condition = call.kernel.scheduler.progress_of_others(),
                     .timeout_result = -EAGAIN,
                     .on_signal = Wait::OnSignal::fail,
                     .then = again});
}

Outcome try_without_waiting(Call& call, std::size_t flags_index, int flags, int would_wait) {
  if ((flags & IPC_NOWAIT) != 0) return passes();
  return try_until(call, {}, [=](Call& attempt) -> std::optional<long> {
    const long result = attempt.execute(attempt.request.with(flags_index, flags | IPC_NOWAIT));
    return result == -would_wait ? std::nullopt : std::optional(result);
  });
}

/// The kernel's record has real times.
template <class Status, class... Time>
Outcome without_times(Call& call, int command, Ptr<char> buffer, Time Status::*... times) {
  if (command != IPC_STAT) return passes();
  const long result = call.execute();
  if (result < 0) return returns(result);
  Status status = call.memory.read(buffer.as<Status>());
  const time_t shown = call.kernel.settings.epoch / kSecond;
  ((status.*times = status.*times == 0 ? 0 : shown), ...);
  call.memory.write(buffer.as<Status>(), status);
  return returns(result);
}

}  // namespace

Outcome sys_semop(Call& call, int id, uint64_t operations, size_t count) { return sys_semtimedop(call, id, operations, count, {}); }

Outcome sys_semtimedop(Call& call, int id, uint64_t operations, size_t count, Ptr<timespec> timeout) {
  constexpr size_t kMaxOperations = 500;  // SEMOPM
  if (count > kMaxOperations) return fails(E2BIG);
  std::vector<sembuf> changed = call.memory.read_array(Ptr<sembuf>{operations}, count);
  const bool may_wait =
      std::ranges::none_of(changed, [](const sembuf& operation) { return (operation.sem_flg & IPC_NOWAIT) != 0; });
  for (sembuf& operation : changed) operation.sem_flg |= IPC_NOWAIT;
  const std::int64_t span = call.read_timeout(timeout);
  return try_until(call, call.kernel.clock.after(may_wait ? span : 0), [=](Call& attempt) -> std::optional<long> {
    const StackScratch room(attempt.thread, {reinterpret_cast<const char*>(changed.data()), count * sizeof(sembuf)});
    const long result = attempt.execute(Request::of(SYS_semop, id, room.pointer(), count));
    return result == -EAGAIN ? std::nullopt : std::optional(result);
  });
}

Outcome sys_msgsnd(Call& call, int, uint64_t, size_t, int flags) { return try_without_waiting(call, 3, flags, EAGAIN); }

Outcome sys_msgrcv(Call& call, int, uint64_t, size_t, long, int flags) { return try_without_waiting(call, 4, flags, ENOMSG); }

Outcome sys_semctl(Call& call, int, int, int command, Ptr<char> buffer) {
  return without_times(call, command, buffer, &semid_ds::sem_otime, &semid_ds::sem_ctime);
}

Outcome sys_shmctl(Call& call, int, int command, Ptr<char> buffer) {
  return without_times(call, command, buffer, &shmid_ds::shm_atime, &shmid_ds::shm_dtime, &shmid_ds::shm_ctime);
}

Outcome sys_msgctl(Call& call, int, int command, Ptr<char> buffer) {
  return without_times(call, command, buffer, &msqid_ds::msg_stime, &msqid_ds::msg_rtime, &msqid_ds::msg_ctime);
}

}  // namespace sim::kernel
