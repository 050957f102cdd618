// Which system calls of a machine's programs go to the kernel, which are simulated, and which are refused. Reads and writes.
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/sysinfo.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>

#include <algorithm>
#include <climits>

#include "tools/programs/servers/machine/machine.hpp"
#include "tools/programs/servers/machine/root.hpp"

namespace sim::servers {

using guest::kNever;

namespace {

// clang-format off
/// These never wait, change no content or name of a file, and say nothing that differs between two runs.
constexpr std::array kHarmlessCalls{
    // memory
    SYS_munmap, SYS_mprotect, SYS_madvise, SYS_brk, SYS_mremap, SYS_mlock, SYS_munlock, SYS_mlockall, SYS_munlockall, SYS_membarrier,
    SYS_memfd_create, SYS_shmget, SYS_shmat, SYS_shmdt, SYS_shmctl,
    // processes. Those that begin a thread or a program are events of ptrace
    SYS_clone, SYS_clone3, SYS_fork, SYS_vfork, SYS_execve, SYS_execveat, SYS_arch_prctl, SYS_prctl, SYS_set_tid_address,
    SYS_set_robust_list, SYS_prlimit64, SYS_getrlimit, SYS_setrlimit, SYS_getpid, SYS_gettid, SYS_getppid, SYS_getpgrp, SYS_getpgid,
    SYS_getsid, SYS_pidfd_open, SYS_uname, SYS_clock_getres, SYS_getpriority, SYS_setpriority, SYS_sched_getparam,
    SYS_sched_getscheduler, SYS_sched_get_priority_min, SYS_sched_get_priority_max,
    // users
    SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getgroups, SYS_getresuid, SYS_getresgid, SYS_setuid, SYS_setgid,
    SYS_setreuid, SYS_setregid, SYS_setresuid, SYS_setresgid, SYS_setgroups, SYS_capget,
    // signals
    SYS_rt_sigprocmask, SYS_rt_sigaction, SYS_rt_sigreturn, SYS_rt_sigpending, SYS_sigaltstack,
    // descriptors
    SYS_close, SYS_close_range, SYS_dup, SYS_dup2, SYS_dup3, SYS_fcntl, SYS_ioctl, SYS_pipe, SYS_pipe2, SYS_eventfd, SYS_eventfd2,
    SYS_socketpair, SYS_shutdown, SYS_epoll_ctl, SYS_epoll_create, SYS_epoll_create1, SYS_inotify_init, SYS_inotify_init1,
    SYS_inotify_add_watch, SYS_inotify_rm_watch,
    // files. sync_file_range promises nothing
    SYS_lseek, SYS_pread64, SYS_preadv, SYS_access, SYS_faccessat, SYS_faccessat2, SYS_getdents64, SYS_getcwd, SYS_chdir, SYS_fchdir,
    SYS_readlink, SYS_readlinkat, SYS_chmod, SYS_fchmod, SYS_fchmodat, SYS_chown, SYS_fchown, SYS_lchown, SYS_fchownat, SYS_umask,
    SYS_fadvise64, SYS_readahead, SYS_sync_file_range, SYS_getxattr, SYS_lgetxattr, SYS_fgetxattr, SYS_listxattr, SYS_llistxattr,
    SYS_flistxattr};

/// Libraries try these, and do the same with plain calls on an older kernel. So their refusal is no news.
constexpr std::array kOptionalCalls{
    SYS_rseq, SYS_statx, SYS_openat2, SYS_copy_file_range, SYS_splice, SYS_preadv2, SYS_pwritev2, SYS_sendmmsg, SYS_recvmmsg,
    SYS_pkey_alloc, SYS_get_mempolicy, SYS_set_mempolicy, SYS_mbind, SYS_mincore};
// clang-format on

std::string name_of_call(long number) {
  static const std::map<long, std::string> names{
#include "syscall_names.inc"
  };
  const auto found = names.find(number);
  return found == names.end() ? "number " + std::to_string(number) : found->second;
}

bool is_random_device(const struct stat& facts) {
  return S_ISCHR(facts.st_mode) && (facts.st_rdev == makedev(1, 8) || facts.st_rdev == makedev(1, 9));
}

/// SO_RCVTIMEO or SO_SNDTIMEO, which the kernel keeps. Other files have none.
std::int64_t time_limit_of(int file, bool writes) {
  timeval limit{};
  socklen_t size = sizeof limit;
  getsockopt(file, SOL_SOCKET, writes ? SO_SNDTIMEO : SO_RCVTIMEO, &limit, &size);
  const std::int64_t span = limit.tv_sec * guest::kSecond + limit.tv_usec * guest::kMicrosecond;
  return span == 0 ? kNever : span;
}

/// Whether a read with MSG_WAITALL would wait in the kernel for the rest.
bool has_only_a_part(const guest::Thread& t, int file) {
  std::size_t wanted = 0;
  for (const auto& [address, size] : buffers_in_call(t)) wanted += size;
  int available = 0;
  pollfd state{file, POLLRDHUP, 0};
  const bool more_may_come = poll(&state, 1, 0) == 0;
  return more_may_come && ioctl(file, FIONREAD, &available) == 0 &&
         static_cast<std::size_t>(available) < std::min<std::size_t>(wanted, Sockets::kBufferBytes / 4);
}

}  // namespace

int message_flags(const guest::Thread& t) {
  switch (t.call()) {
    case SYS_recvfrom:
    case SYS_sendto: return t.small(3);
    case SYS_recvmsg:
    case SYS_sendmsg: return t.small(2);
    default: return 0;
  }
}

std::vector<std::pair<long, std::size_t>> buffers_in_call(const guest::Thread& t) {
  long vector = t.argument(1);
  auto count = static_cast<std::size_t>(t.argument(2));
  if (t.call() == SYS_sendmsg || t.call() == SYS_recvmsg) {
    const auto message = t.get<msghdr>(t.argument(1));
    vector = reinterpret_cast<long>(message.msg_iov);
    count = message.msg_iovlen;
  } else if (t.call() != SYS_readv && t.call() != SYS_writev && t.call() != SYS_pwritev) {
    return {{t.argument(1), count}};
  }
  std::vector<iovec> parts(std::min<std::size_t>(count, IOV_MAX));
  t.read(vector, parts.data(), parts.size() * sizeof(iovec));
  std::vector<std::pair<long, std::size_t>> out;
  out.reserve(parts.size());
  for (const iovec& part : parts) out.emplace_back(reinterpret_cast<long>(part.iov_base), part.iov_len);
  return out;
}

sock_fprog Machine::build_filter(guest::Filter& filter) {
  filter.stop_at_flags(SYS_mmap, 3, MAP_SHARED);
  for (const long call : kHarmlessCalls) filter.let_pass(call);
  filter.stop_at(SYS_exit);
  return filter.finish(SECCOMP_RET_TRACE);
}

Machine::Next Machine::handle_call(Thread& t) {
  constexpr std::uint64_t long_mode = 0x33;
  if (t.regs.cs != long_mode || t.call() == SYS_clock_gettime) return Traced::handle_call(t);
  clock_->readings = 0;
  // clang-format off
  switch (t.call()) {
    case SYS_read: case SYS_readv: case SYS_recvfrom: case SYS_recvmsg: return on_transfer(t, false);
    case SYS_write: case SYS_writev: case SYS_pwrite64: case SYS_pwritev: case SYS_sendto: case SYS_sendmsg: case SYS_sendfile:
      return on_transfer(t, true);
    case SYS_nanosleep: case SYS_clock_nanosleep: return on_short_sleep(t);
    case SYS_socket: return on_socket(t);
    case SYS_bind: case SYS_listen: case SYS_connect: case SYS_accept: case SYS_accept4: case SYS_getsockname: case SYS_getpeername:
    case SYS_getsockopt: case SYS_setsockopt: return on_socket_call(t);
    case SYS_open: case SYS_openat: case SYS_creat: return on_open_file(t);
    case SYS_mkdir: case SYS_mkdirat: case SYS_rmdir: case SYS_unlink: case SYS_unlinkat: case SYS_link: case SYS_linkat:
    case SYS_symlink: case SYS_symlinkat: case SYS_rename: case SYS_renameat: case SYS_renameat2: return on_entry(t);
    case SYS_truncate: case SYS_ftruncate: case SYS_fallocate: return on_resize(t);
    case SYS_fsync: case SYS_fdatasync: case SYS_sync: case SYS_syncfs: return on_sync(t);
    case SYS_mmap: case SYS_msync: return on_map(t);
    case SYS_flock: return on_lock(t);
    case SYS_stat: case SYS_lstat: case SYS_fstat: case SYS_newfstatat: return on_stat(t);
    case SYS_statfs: case SYS_fstatfs: return on_statfs(t);
    case SYS_utimensat: return on_set_times(t);
    case SYS_kill: case SYS_tkill: case SYS_tgkill: return on_signal(t);
    case SYS_setsid: case SYS_setpgid: return on_group(t);
    case SYS_signalfd: case SYS_signalfd4: return on_signalfd(t);
    case SYS_restart_syscall: return answer(t, -EINTR);
    default: break;
  }
  // clang-format on
  if (t.call() == SYS_sysinfo) {
    struct sysinfo shown {};
    shown.uptime = (clock_->now + clock_->steady_origin) / guest::kSecond;
    shown.totalram = shown.freeram = kMemoryBytes;
    shown.mem_unit = 1;
    t.put(t.argument(0), shown);
    return answer(t, 0);
  }
  const auto is_simulated = [&](const Call& it) { return it.number == t.call() && it.handle != &Machine::on_absent; };
  return std::ranges::any_of(calls(), is_simulated) ? Traced::handle_call(t) : on_unknown(t);
}

Machine::Next Machine::on_unknown(Thread& t) {
  if (std::ranges::count(kOptionalCalls, t.call()) == 0)
    remark("was refused the system call " + name_of_call(t.call()) + ", which is not simulated");
  return answer(t, -ENOSYS);
}

Machine::Next Machine::answer(Thread& t, long result) {
  t.answer(result);
  return Next::go;
}

void Machine::time_out(Thread& t) {
  constexpr std::array transfers{SYS_read,   SYS_readv,   SYS_recvfrom, SYS_recvmsg, SYS_write,  SYS_writev,
                                 SYS_sendto, SYS_sendmsg, SYS_sendfile, SYS_accept,  SYS_accept4};
  if (t.call() == SYS_connect) return t.answer(-EINPROGRESS);
  if (std::ranges::count(transfers, t.call()) > 0) return t.answer(-EAGAIN);
  Traced::time_out(t);
}

// For a call whose end the kernel cannot foretell.
Machine::Next Machine::try_again_soon(Thread& t) {
  t.wait = guest::Wait{.until = clock_->now + guest::kMillisecond, .polls = true, .uninterruptible = true};
  return Next::other;
}

// A sleep may always last longer. Go's monitor asks for 20 us again and again, which would be most of all stops.
Machine::Next Machine::on_short_sleep(Thread& t) {
  constexpr std::int64_t slack = 2 * guest::kMillisecond;
  const bool plain = t.call() == SYS_nanosleep;
  const std::int64_t span = t.span(t.argument(plain ? 0 : 2));
  if (span == 0 || span >= guest::kMillisecond || (!plain && (t.small(1) & TIMER_ABSTIME) != 0)) return on_sleep(t);
  return wait_for(t, {}, span + static_cast<std::int64_t>(order_.below(slack)));
}

// Nothing: the descriptor is not open, which the kernel will say.
std::optional<Machine::File> Machine::file_of(const Thread& t, long fd) {
  File file{.copy = copy_of(*t.process, fd)};
  if (fstat(file.copy.get(), &file.facts) != 0) return std::nullopt;
  return file;
}

Machine::Next Machine::on_transfer(Thread& t, bool writes) {
  std::optional<File> file = file_of(t, t.small(0));
  if (!file) return Next::go;
  const struct stat facts = file->facts;
  if (!writes && is_random_device(facts)) {
    long bytes = 0;
    for (const auto& [address, size] : buffers_in_call(t)) bytes += noise(t, address, static_cast<long>(size));
    return answer(t, bytes);
  }
  if (S_ISREG(facts.st_mode) && writes && on_disk(facts)) return write_file(t, *file);
  if (S_ISREG(facts.st_mode) || S_ISCHR(facts.st_mode) || S_ISDIR(facts.st_mode)) return Next::go;
  if (t.call() == SYS_pwrite64 || t.call() == SYS_pwritev) return Next::go;  // it fails at once

  if (const auto found = signal_files_.find(facts.st_ino); S_ISSOCK(facts.st_mode) && found != signal_files_.end())
    return writes ? answer(t, -EINVAL) : read_signal(t, *std::move(file), found->second);
  if (Socket* socket = sockets_.find(facts); socket != nullptr) {
    if (socket->udp) return transfer_datagram(t, *std::move(file), *socket, writes);
    if (socket->state == Socket::State::fresh || socket->state == Socket::State::listening)
      return answer(t, writes ? -EPIPE : -ENOTCONN);
    char next = 0;
    if (socket->error != 0 && (writes || recv(file->copy.get(), &next, 1, MSG_PEEK | MSG_DONTWAIT) <= 0))
      return answer(t, -std::exchange(socket->error, 0));
  }
  return wait_until_ready(t, *std::move(file), writes, message_flags(t));
}

// No call may wait in the kernel. So the thread stays stopped until the file is ready, and the call then takes what there is.
Machine::Next Machine::wait_until_ready(Thread& t, File file, bool writes, int flags) {
  const int copy = file.copy.get();
  const int mode = fcntl(copy, F_GETFL);
  if ((mode & O_NONBLOCK) != 0 || (flags & MSG_DONTWAIT) != 0) return Next::go;
  guest::Wait wait{.files = {{copy, static_cast<short>(writes ? POLLOUT : POLLIN), 0}}};
  wait.copies.push_back(std::move(file.copy));
  if (!guest::any_ready(wait.files)) return wait_for(t, std::move(wait), time_limit_of(copy, writes));
  const bool wants_all = !writes && (flags & MSG_WAITALL) != 0;
  if (!writes && !wants_all) return Next::first;
  if (wants_all && has_only_a_part(t, copy)) return try_again_soon(t);
  // There may be room for only a part. Then the call returns that part, as after a signal.
  fcntl(copy, F_SETFL, mode | O_NONBLOCK);
  complete(t, t.regs);
  fcntl(copy, F_SETFL, mode);
  return Next::go;
}

}  // namespace sim::servers
