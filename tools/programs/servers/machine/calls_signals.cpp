// The system calls of a machine's programs that concern signals.
#include <fcntl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>

#include <algorithm>
#include <csignal>

#include "tools/programs/servers/machine/machine.hpp"

namespace sim::servers {

void Machine::note_signal(const Process& process, pid_t thread) {
  Traced::note_signal(process, thread);
  if (!signal_files_.empty()) signalled_.insert(process.id);
}

// The kernel sends it, so that a handler sees who did. It arrives when its thread continues, which is a fixed place.
Machine::Next Machine::on_signal(Thread& t) {
  const bool two_ids = t.call() == SYS_tgkill;
  const int signal = t.small(two_ids ? 2 : 1);
  if (signal == SIGKILL || signal == SIGSTOP) return on_kill(t);
  if (signal == 0) return Next::go;
  const int target = t.small(0);
  const pid_t thread = two_ids ? t.small(1) : 0;
  const bool names_process = target > 0 && t.call() != SYS_tkill;
  complete(t, t.regs);
  for (const Process& process : processes_) {
    if (!process.dead && (!names_process || process.pid == target)) note_signal(process, thread);
  }
  return Next::go;
}

Machine::Next Machine::on_group(Thread& t) {
  complete(t, t.regs);
  for (Process& process : processes_) {
    if (!process.dead) process.group = getpgid(process.pid);
  }
  return Next::go;
}

Machine::Next Machine::on_signalfd(Thread& t) {
  const auto signals = t.get<std::uint64_t>(t.argument(1));
  long fd = t.small(0);
  const bool is_new = fd == -1;
  if (is_new) {
    const user_regs_struct asked = t.regs;
    const int flags = t.call() == SYS_signalfd4 ? t.small(3) : 0;  // they have the values of those of a socket
    t.regs.orig_rax = SYS_socket;
    t.set_argument(0, AF_UNIX);
    t.set_argument(1, SOCK_DGRAM | flags);
    t.set_argument(2, 0);
    fd = complete(t, asked);
  }
  const std::optional<File> file = fd < 0 ? std::nullopt : file_of(t, fd);
  if (!is_new && (!file || !signal_files_.contains(file->facts.st_ino))) return answer(t, -EINVAL);
  if (!file) return Next::go;
  SignalFile& made = signal_files_[file->facts.st_ino];
  made.process = t.process->id;
  made.signals = signals;
  signalled_.insert(made.process);
  if (!is_new) return answer(t, fd);
  made.name = "signals " + std::to_string(signal_files_made_++);
  give_name(file->copy.get(), made.name);
  return Next::go;
}

void Machine::update_signal_files() {
  if (signalled_.empty()) return;
  for (auto& [inode, file] : signal_files_) {
    if (file.readable || !signalled_.contains(file.process)) continue;
    const auto has_one = [&, &file = file](const Thread& t) {
      return !t.dead && t.process->id == file.process && (t.pending_signals() & file.signals) != 0;
    };
    if (std::ranges::any_of(threads_, has_one)) file.readable = post_to(file.name, "!");
  }
  signalled_.clear();
}

// The thread takes the signal with sigtimedwait, for which the buffer of its read has room.
Machine::Next Machine::read_signal(Thread& t, File file, SignalFile& signals) {
  if (t.call() != SYS_read || static_cast<std::size_t>(t.argument(2)) < sizeof(signalfd_siginfo)) return answer(t, -EINVAL);
  if (signals.process != t.process->id) remark("reads a signalfd that it has inherited, which is not simulated");
  char token = 0;
  recv(file.copy.get(), &token, 1, MSG_DONTWAIT);
  signals.readable = false;
  signalled_.insert(signals.process);
  if ((t.pending_signals() & signals.signals) == 0) return wait_until_ready(t, std::move(file), false, 0);

  const user_regs_struct asked = t.regs;
  const long buffer = t.argument(1);
  const long no_time = buffer + long{sizeof signals.signals};
  t.put(buffer, signals.signals);
  t.put(no_time, timespec{});
  t.regs.orig_rax = SYS_rt_sigtimedwait;
  t.set_argument(0, buffer);
  t.set_argument(2, no_time);
  t.set_argument(3, sizeof signals.signals);
  if (complete(t, asked) < 0) return Next::go;
  const auto info = t.get<siginfo_t>(buffer);
  signalfd_siginfo out{};
  out.ssi_signo = static_cast<std::uint32_t>(info.si_signo);
  out.ssi_code = info.si_code;
  out.ssi_pid = static_cast<std::uint32_t>(info.si_pid);
  out.ssi_uid = info.si_uid;
  if (info.si_signo == SIGCHLD) out.ssi_status = info.si_status;
  t.put(buffer, out);
  t.regs.rax = sizeof out;
  t.store_registers();
  return Next::go;
}

}  // namespace sim::servers
