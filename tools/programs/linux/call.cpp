#include "tools/programs/linux/call.hpp"

#include <sys/syscall.h>

#include <cerrno>

#include "tools/programs/linux/handlers.hpp"

namespace sim::kernel {

long Call::pid_of_pidfd(int fd) const {
  const std::string info = read_text(path_in_guest_proc(thread.vtid, "fdinfo/" + std::to_string(fd)));
  if (info.find("\nPid:") == std::string::npos) fail_with(EBADF);
  return static_cast<long>(status_field(info, "Pid"));
}

void Call::remark_on_limit() const {
  const Syscall& syscall = *find_syscall(request.number);
  assert(syscall.support == Support::partial);
  kernel.findings.remark(
      std::string("used a part of ").append(syscall.name).append(" that is not simulated: ").append(syscall.note));
}

Outcome refuse(Call& call) {
  const Syscall* const syscall = find_syscall(call.request.number);
  const std::string name = "the system call " + name_of_syscall(call.request.number);
  if (syscall == nullptr || syscall->support == Support::refused)
    call.kernel.findings.remark("was refused " + name + ", which is not simulated");
  call.kernel.findings.note_missing(name);
  return fails(syscall == nullptr ? ENOSYS : syscall->error);
}

Outcome dispatch(Kernel& kernel, Thread& thread) {
  thread.require_64_bit();
  Call call(kernel, thread);
  const Syscall* const syscall = find_syscall(call.request.number);
  if (syscall == nullptr) return refuse(call);
  if (syscall->number == SYS_close) kernel.descriptors.before_closing(call.request);
  const Treatment& treatment = syscall->treatment(kernel.settings.mode);
  if (treatment.handler == nullptr) return passes();
  if (treatment.cost == Cost::timed && !syscall->reads_clock) kernel.clock.page()->readings = 0;
  return catching_errors([&] { return treatment.handler(call); });
}

Turn finish(Thread& thread, const Outcome& outcome) {
  if (thread.has_ended()) return Turn::ends;
  if (outcome.result) {
    thread.set_result(*outcome.result);
  } else if (outcome.turn != Turn::ends && thread.is_after_syscall()) {
    thread.repeat_syscall();
  }
  return thread.process->state == Process::State::stopped ? Turn::ends : outcome.turn;
}

long result_or_errno(long result) { return result < 0 ? -errno : result; }

}  // namespace sim::kernel
