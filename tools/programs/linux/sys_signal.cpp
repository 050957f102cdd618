// Sending signals, and waiting for them. No signal leaves the guest.
#include <sys/signalfd.h>
#include <sys/syscall.h>

#include "tools/programs/linux/handlers.hpp"

namespace sim::kernel {

namespace {

/// The kernel sends it in the caller's name, so that a handler sees who did. `request` has each `vpid`. A null `thread` is any.
long send_signal(Call& call, const Request& request, Process& process, Thread* thread, int signal) {
  Signals& signals = call.kernel.signals;
  const bool is_for_zombie = thread != nullptr && thread->has_exited;
  if (is_for_zombie && (signal == SIGKILL || signal == SIGSTOP)) return 0;  // any other stays pending for ever
  if (process.is_init() && signal == SIGKILL) return 0;                     // only a process outside of its namespace can kill it
  if (signals.take_effect(process, signal)) return 0;
  const long result = call.execute(request);
  if (signal != 0 && thread != nullptr) signals.note(*thread);
  if (signal != 0 && thread == nullptr) signals.note(process);
  return result;
}

/// A thread that went on would take a signal for its own process, which is the main thread's.
Outcome after_sending(const Call& call, long result, bool reaches_own_process) {
  return {.result = result, .turn = reaches_own_process && !call.thread.is_main() ? Turn::ends : Turn::may_end};
}

Process* process_named(Call& call, pid_t id) {
  const Thread* const thread = call.kernel.processes.find_thread(id);
  return thread != nullptr ? thread->process : call.kernel.processes.find(id);
}

/// Without a PidNamespace, process 1 of a host is the tracer, which ignores all signals.
Outcome to_unknown_process(const Call& call, pid_t id) {
  return call.kernel.settings.is_host() && id == kInit ? returns(0) : fails(ESRCH);
}

Outcome signal_process(Call& call, Process& process, const Request& request, int signal) {
  const long result = send_signal(call, request, process, nullptr, signal);
  return after_sending(call, result, signal != 0 && &process == &call.process);
}

Outcome signal_group(Call& call, pid_t id, int signal) {
  const auto is_meant = [&](const Process& process) {
    if (process.state == Process::State::reaped) return false;
    if (id == -1) return &process != &call.process && !process.is_init();
    return process.group == (id == 0 ? call.process.group : -id);
  };
  long result = -ESRCH;
  const auto send_to = [&](Process& process) {
    result = send_signal(call, call.request.with(0, process.vpid), process, nullptr, signal);
  };
  for (Process& process : call.kernel.processes.all()) {
    if (is_meant(process) && &process != &call.process) send_to(process);
  }
  const bool is_member = is_meant(call.process);
  if (is_member && !call.thread.has_ended()) send_to(call.process);  // last, because it may end the caller
  return after_sending(call, result, is_member && signal != 0);
}

Outcome wait_for_signal(Call& call, Wait wait) {
  wait.on_signal = Wait::OnSignal::by_kernel;
  call.thread.may_have_signal = true;  // one that was blocked until now may be pending
  return call.kernel.scheduler.pass_when_ready(call.thread, std::move(wait));
}

}  // namespace

Outcome sys_kill(Call& call, pid_t id, int signal) {
  return id <= 0 ? signal_group(call, id, signal) : sys_rt_sigqueueinfo(call, id, signal);
}

Outcome sys_rt_sigqueueinfo(Call& call, pid_t process, int signal) {
  Process* const target = process_named(call, process);
  if (target == nullptr) return to_unknown_process(call, process);
  return signal_process(call, *target, call.request.with(0, target->vpid), signal);
}

Outcome sys_pidfd_send_signal(Call& call, int fd, int signal) {
  Process* const target = call.kernel.processes.find(call.pid_of_pidfd(fd));
  return target == nullptr ? fails(ESRCH) : signal_process(call, *target, call.request, signal);
}

Outcome sys_tkill(Call& call, pid_t thread, int signal) {
  Thread* const target = call.kernel.processes.find_thread(thread);
  if (target == nullptr) return fails(thread <= 0 ? EINVAL : ESRCH);
  return returns(send_signal(call, call.request.with(0, target->vtid), *target->process, target, signal));
}

Outcome sys_tgkill(Call& call, pid_t process, pid_t thread, int signal) {
  Thread* const target = call.kernel.processes.find_thread(thread);
  if (target == nullptr || target->process != call.kernel.processes.find(process))
    return fails(process <= 0 || thread <= 0 ? EINVAL : ESRCH);
  const Request request = call.request.with(0, target->process->vpid).with(1, target->vtid);
  return returns(send_signal(call, request, *target->process, target, signal));
}

Outcome sys_pause(Call& call) { return wait_for_signal(call, {}); }

Outcome sys_rt_sigsuspend(Call& call, Ptr<SignalSet> mask) { return wait_for_signal(call, {.mask = call.memory.read(mask)}); }

Outcome sys_rt_sigtimedwait(Call& call, Ptr<SignalSet> signals, Ptr<siginfo_t>, Ptr<timespec> timeout) {
  const std::int64_t span = call.read_timeout(timeout);
  return wait_for_signal(
      call, {.deadline = call.kernel.clock.after(span), .timeout_result = -EAGAIN, .awaited = call.memory.read(signals)});
}

Outcome sys_signalfd(Call& call, int fd, Ptr<SignalSet> signals) { return sys_signalfd4(call, fd, signals, sizeof(SignalSet), 0); }

Outcome sys_signalfd4(Call& call, int fd, Ptr<SignalSet> signals, size_t size, int flags) {
  if (size != sizeof(SignalSet) || (flags & ~(SFD_CLOEXEC | SFD_NONBLOCK)) != 0) return fails(EINVAL);
  const SignalSet set = call.memory.read(signals);
  if (fd == -1) return returns(call.kernel.signals.add_file(call.thread, set, flags));
  const OpenFile file = call.file(fd);
  if (file.kind != FileKind::signals) return fails(EINVAL);
  call.kernel.signals.change_file(file, set);
  return returns(fd);
}

}  // namespace sim::kernel
