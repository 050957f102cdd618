// The system calls of a traced guest that concern files, and the list of all calls at which it stops.
#ifdef __x86_64__

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "tools/programs/ptrace/traced.hpp"

namespace sim::guest {

namespace {

constexpr long kLongestTransfer = 1L << 26;
constexpr long kEpollPwait2 = 441;
constexpr long kFutexWaitv = 449;

std::int64_t milliseconds(int timeout) { return timeout < 0 ? kNever : timeout * kMillisecond; }

std::optional<std::uint64_t> mask_at(const Thread& t, long address) {
  return address == 0 ? std::nullopt : std::optional(t.get<std::uint64_t>(address));
}

/// The buffers of read and write, or of their vector forms.
std::vector<iovec> buffers_of(const Thread& t) {
  const long call = t.call();
  if (call == SYS_readv || call == SYS_writev) {
    std::vector<iovec> all(static_cast<std::size_t>(std::clamp(t.small(2), 0, IOV_MAX)));
    t.read(t.argument(1), all.data(), all.size() * sizeof(iovec));
    return all;
  }
  // NOLINTNEXTLINE(performance-no-int-to-ptr): it is an address of another process
  return {{reinterpret_cast<void*>(t.argument(1)), static_cast<std::size_t>(t.argument(2))}};
}

bool never_waits(const Thread& t, int file) {
  const long call = t.call();
  const int flags = call == SYS_recvfrom || call == SYS_sendto   ? t.small(3)
                    : call == SYS_recvmsg || call == SYS_sendmsg ? t.small(2)
                                                                 : 0;
  return (flags & MSG_DONTWAIT) != 0 || (fcntl(file, F_GETFL) & O_NONBLOCK) != 0;
}

}  // namespace

std::span<const Traced::Call> Traced::calls() {
  static const std::vector<Call> all = [] {
    std::vector<Call> out;
    const auto add = [&](Next (Traced::*handle)(Thread&), std::initializer_list<long> numbers) {
      for (const long number : numbers) out.push_back({number, handle});
    };
    add(&Traced::on_futex, {SYS_futex});
    add(&Traced::on_write, {SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg});
    add(&Traced::on_read, {SYS_read, SYS_readv, SYS_pread64, SYS_recvfrom, SYS_recvmsg, SYS_accept, SYS_accept4});
    add(&Traced::on_sleep, {SYS_nanosleep, SYS_clock_nanosleep});
    add(&Traced::on_epoll, {SYS_epoll_wait, SYS_epoll_pwait, kEpollPwait2});
    add(&Traced::on_poll, {SYS_poll, SYS_ppoll});
    add(&Traced::on_select, {SYS_select, SYS_pselect6});
    add(&Traced::on_yield, {SYS_sched_yield});
    add(&Traced::on_clock, {SYS_clock_gettime, SYS_gettimeofday, SYS_time});
    add(&Traced::on_open, {SYS_open, SYS_openat, SYS_creat});
    add(&Traced::on_close, {SYS_close, SYS_dup2, SYS_dup3, SYS_close_range});
    add(&Traced::on_network, {SYS_connect, SYS_bind});
    add(&Traced::on_machine,
        {SYS_getrandom, SYS_sched_getaffinity, SYS_sched_setaffinity, SYS_getcpu, SYS_getrusage, SYS_times, SYS_sysinfo});
    add(&Traced::on_alarm, {SYS_alarm, SYS_setitimer, SYS_getitimer});
    add(&Traced::on_new_timer, {SYS_timer_create, SYS_timerfd_create});
    add(&Traced::on_timer,
        {SYS_timer_settime, SYS_timer_gettime, SYS_timer_getoverrun, SYS_timer_delete, SYS_timerfd_settime, SYS_timerfd_gettime});
    add(&Traced::on_id, {SYS_getpid, SYS_gettid, SYS_getppid, SYS_getpgrp, SYS_getpgid, SYS_getsid, SYS_setpgid, SYS_setsid});
    add(&Traced::on_foreign_id, {SYS_prlimit64, SYS_pidfd_open, SYS_sched_getparam, SYS_sched_setparam, SYS_sched_getscheduler,
                                 SYS_sched_setscheduler, SYS_getpriority, SYS_setpriority});
    add(&Traced::on_kill, {SYS_kill, SYS_tkill, SYS_tgkill, SYS_rt_sigqueueinfo, SYS_rt_tgsigqueueinfo, SYS_pidfd_send_signal});
    add(&Traced::on_pause, {SYS_pause, SYS_rt_sigsuspend, SYS_rt_sigtimedwait});
    add(&Traced::on_wait, {SYS_wait4, SYS_waitid});
    add(&Traced::on_exit, {SYS_exit, SYS_exit_group});
    add(&Traced::on_absent,
        {SYS_rseq, SYS_io_uring_setup, SYS_splice, SYS_sendfile, SYS_copy_file_range, SYS_vmsplice, SYS_tee, SYS_preadv2,
         SYS_pwritev2, SYS_openat2, SYS_signalfd, SYS_signalfd4, SYS_io_setup, kFutexWaitv, SYS_adjtimex, SYS_clock_adjtime});
    return out;
  }();
  return all;
}

Fd Traced::copy_of(const Process& process, long fd) {
  Fd copy = process.copy_of(fd);
  if (!copy && (errno == EMFILE || errno == ENFILE)) end(end_by_lost_track(errno), true);
  return copy;
}

// `copy` is set if the descriptor had to be looked up, and always for Stream::waiting.
Stream Traced::stream_of(Process& process, int fd, Fd& copy) {
  Stream unkept = Stream::unknown;
  Stream& known = fd >= 0 && fd < 3 ? process.streams.at(static_cast<std::size_t>(fd)) : unkept;
  if (known != Stream::unknown && known != Stream::waiting) return known;
  copy = copy_of(process, fd);
  struct stat info {};
  if (fstat(copy.get(), &info) != 0) return Stream::prompt;
  if (S_ISCHR(info.st_mode) && (info.st_rdev == makedev(1, 8) || info.st_rdev == makedev(1, 9))) return known = Stream::random;
  if (S_ISREG(info.st_mode) || S_ISCHR(info.st_mode) || S_ISDIR(info.st_mode)) return known = Stream::prompt;
  const auto* const own = S_ISFIFO(info.st_mode) ? std::find(inodes_.begin(), inodes_.end(), info.st_ino) : inodes_.end();
  constexpr std::array streams{Stream::in, Stream::out, Stream::err, Stream::waiting};
  return known = streams.at(static_cast<std::size_t>(own - inodes_.begin()));
}

// The kernel knows whether a call would wait: it is asked about a copy of the descriptor. That works for epoll too.
void Traced::watch(Wait& wait, Process& process, int fd, short events) {
  if (fd == 0 && process.streams[0] == Stream::in) return wait.files.push_back({input_.reader(), events, 0});
  const Fd& copy = wait.copies.emplace_back(copy_of(process, fd));
  wait.files.push_back(copy ? pollfd{copy.get(), events, 0} : pollfd{out_.writer.get(), POLLOUT, 0});  // a closed one fails at once
}

long Traced::noise(const Thread& t, long address, long bytes) {
  const auto size = static_cast<std::size_t>(std::clamp(bytes, 0L, kLongestTransfer));
  std::vector<std::uint64_t> words(size / sizeof(std::uint64_t) + 1);
  for (std::uint64_t& word : words) word = chance_.next();
  t.write(address, words.data(), size);
  return static_cast<long>(size);
}

Traced::Next Traced::on_read(Thread& t) {
  Fd copy;
  const Stream stream = stream_of(*t.process, t.small(0), copy);
  if (stream == Stream::random) {
    long bytes = 0;
    for (const iovec& part : buffers_of(t))
      bytes += noise(t, reinterpret_cast<long>(part.iov_base), static_cast<long>(part.iov_len));
    t.answer(bytes);
    return Next::go;
  }
  const bool nothing = t.call() == SYS_pread64 || (t.call() == SYS_read && t.argument(2) == 0);
  if (nothing || (stream != Stream::in && stream != Stream::waiting)) return Next::first;
  const int file = stream == Stream::in ? input_.reader() : copy.get();
  Wait wait{.files = {{file, POLLIN, 0}}};
  wait.copies.push_back(std::move(copy));
  return wait_for(t, std::move(wait), never_waits(t, file) ? 0 : kNever);
}

Traced::Next Traced::on_write(Thread& t) {
  Fd copy;
  const Stream stream = stream_of(*t.process, t.small(0), copy);
  if (stream == Stream::out || stream == Stream::err) return take_output(t, stream);
  if (stream != Stream::waiting) return Next::first;
  const int file = copy.get();
  Wait wait{.files = {{file, POLLOUT, 0}}};
  wait.copies.push_back(std::move(copy));
  if (never_waits(t, file)) return wait_for(t, std::move(wait), 0);
  if (!any_ready(wait.files)) return wait_for(t, std::move(wait), kNever);
  // There may be room for only a part. Then the call returns that part, as after a signal.
  const int flags = fcntl(file, F_GETFL);
  fcntl(file, F_SETFL, flags | O_NONBLOCK);
  complete(t, t.regs);
  fcntl(file, F_SETFL, flags);
  return Next::go;
}

Traced::Next Traced::take_output(Thread& t, Stream stream) {
  constexpr std::uint64_t one_switch_in = 16;
  const bool out = stream == Stream::out;
  long written = 0;
  std::string bytes;
  for (const iovec& part : buffers_of(t)) {
    bytes.resize(std::min<std::size_t>(part.iov_len, kLongestTransfer));
    if (!t.read(reinterpret_cast<long>(part.iov_base), bytes.data(), bytes.size())) written = written == 0 ? -EFAULT : written;
    if (written < 0 || !end_.empty()) break;
    written += static_cast<long>(bytes.size());
    if (!(out ? out_lines_.add(bytes, clock_->now, step_.out) : err_lines_.add(bytes, clock_->now, step_.log)))
      end(end_by_flood(out ? "stdout" : "stderr"));
  }
  t.answer(written);
  if (out) t.polls = 0;
  if (out && !std::exchange(has_written_, true)) weigh_start(*t.process);
  return order_.below(one_switch_in) == 0 ? Next::other : Next::go;
}

Traced::Next Traced::on_poll(Thread& t) {
  const bool plain = t.call() == SYS_poll;
  std::vector<pollfd> files(static_cast<std::size_t>(std::clamp(t.small(1), 0, 4096)));
  t.read(t.argument(0), files.data(), files.size() * sizeof(pollfd));
  Wait wait{.mask = plain ? std::nullopt : mask_at(t, t.argument(3))};
  for (const pollfd& file : files) {
    if (file.fd >= 0) watch(wait, *t.process, file.fd, file.events);
  }
  return wait_for(t, std::move(wait), plain ? milliseconds(t.small(2)) : t.span(t.argument(2)));
}

Traced::Next Traced::on_select(Thread& t) {
  const bool plain = t.call() == SYS_select;
  const int count = std::clamp(t.small(0), 0, FD_SETSIZE);
  Wait wait{.mask = plain || t.argument(5) == 0 ? std::nullopt : mask_at(t, t.get<long>(t.argument(5)))};
  for (const auto& [n, events] : {std::pair<std::size_t, short>{1, POLLIN}, {2, POLLOUT}}) {
    fd_set set{};
    if (t.argument(n) != 0) t.read(t.argument(n), &set, static_cast<std::size_t>(count + 7) / 8);
    for (int fd = 0; fd < count; ++fd) {
      if (FD_ISSET(fd, &set)) watch(wait, *t.process, fd, events);
    }
  }
  const long timeout = t.argument(4);
  const std::int64_t span = t.span(timeout, plain ? kMicrosecond : 1);
  const Next next = wait_for(t, std::move(wait), span);
  if (next != Next::first || timeout == 0 || span == 0) return next;
  const auto given = t.get<timespec>(timeout);  // the kernel would subtract the real time of the call
  complete(t, t.regs);
  t.put(timeout, given);
  return Next::go;
}

Traced::Next Traced::on_epoll(Thread& t) {
  Wait wait{.mask = t.call() == SYS_epoll_wait ? std::nullopt : mask_at(t, t.argument(4))};
  watch(wait, *t.process, t.small(0), POLLIN);
  return wait_for(t, std::move(wait), t.call() == kEpollPwait2 ? t.span(t.argument(3)) : milliseconds(t.small(3)));
}

Traced::Next Traced::on_close(Thread& t) {
  t.process->streams = {};
  return Next::first;
}

Traced::Next Traced::on_open(Thread& t) {
  constexpr std::array<std::string_view, 5> changing{"/proc/sys/kernel/random/uuid", "/proc/uptime", "/proc/loadavg", "/proc/stat",
                                                     "/dev/hwrng"};
  const std::size_t first = t.call() == SYS_openat ? 1 : 0;
  const std::string path = t.text(t.argument(first));
  const bool writes = t.call() == SYS_creat || (t.small(first + 1) & O_ACCMODE) != O_RDONLY;
  // Two runs of a JVM would quarrel about the file of their process id. .NET would wait for a debugger at a named pipe.
  if (path.find("/hsperfdata_") != std::string::npos || path.find("/clr-debug-pipe-") != std::string::npos) {
    t.answer(-EACCES);
    return Next::go;
  }
  if (std::find(changing.begin(), changing.end(), path) != changing.end())
    remark("reads " + path + ", which does not follow the seed");
  if (writes && !files_ && !path.starts_with("/dev/") && !path.starts_with("/proc/"))
    remark("opens " + path + " for writing. Files are not simulated: all nodes share them, and they outlive crashes and runs");
  return Next::go;
}

Traced::Next Traced::on_network(Thread& t) {
  const auto family = t.get<sa_family_t>(t.argument(1));
  if (family == AF_NETLINK) return Next::go;  // asks the kernel for the machine's addresses
  const bool names = family == AF_UNIX && t.text(t.argument(1) + 2).find("/nscd/") != std::string::npos;  // glibc tries it
  if (!names) remark("tried to use a socket, which was refused: only its lines on stdin and stdout are simulated");
  t.answer(family == AF_UNIX ? -ENOENT : -ENETUNREACH);
  return Next::go;
}

// As on an old kernel. Libraries then use the plain calls.
Traced::Next Traced::on_absent(Thread& t) {
  if (t.call() == SYS_signalfd || t.call() == SYS_signalfd4)
    remark("asked for a signalfd, which was refused: use a signal handler");
  t.answer(-ENOSYS);
  return Next::go;
}

}  // namespace sim::guest

#endif
