// poll, select and epoll. The kernel gives their results, once it would not wait.
#include <sys/select.h>

#include "tools/programs/linux/handlers.hpp"

namespace sim::kernel {

namespace {

constexpr unsigned kMaxPolledFiles = 1U << 20U;

/// These calls never begin again after a handler.
Wait wait_of(const Call& call, std::int64_t span, Ptr<SignalSet> mask = {}) {
  Wait wait{.deadline = call.kernel.clock.after(span), .on_signal = mask ? Wait::OnSignal::by_kernel : Wait::OnSignal::fail};
  if (mask) wait.mask = call.memory.read(mask);
  return wait;
}

std::int64_t span_of(int milliseconds) { return milliseconds < 0 ? kNever : milliseconds * kMillisecond; }

Outcome poll_files(Call& call, Ptr<pollfd> address, unsigned count, Wait wait) {
  if (count > kMaxPolledFiles) return fails(EINVAL);
  std::vector<pollfd> files = call.memory.read_array(address, count);
  for (pollfd& file : files) {
    if (file.fd >= 0) call.kernel.descriptors.watch(wait, call.process, file.fd, file.events);
    file.revents = 0;
  }
  wait.then = [address, files = std::move(files)](Call& again, WaitEnd end) {
    if (end != WaitEnd::ready) again.memory.write_array(address, files);
    return std::nullopt;
  };
  return call.kernel.scheduler.pass_when_ready(call.thread, std::move(wait));
}

struct Selection {
  int count = 0;
  Ptr<char> readable{};
  Ptr<char> writable{};
  Ptr<char> exceptional{};

  std::size_t bytes() const { return static_cast<std::size_t>(count + NFDBITS - 1) / NFDBITS * sizeof(fd_mask); }
};

void watch_set(Call& call, Wait& wait, const Selection& selection, Ptr<char> set, short events) {
  if (!set) return;
  const std::string bits = call.memory.read_bytes(set, selection.bytes());
  for (int fd = 0; fd < selection.count; ++fd) {
    const bool is_set = (static_cast<unsigned char>(bits[static_cast<std::size_t>(fd / 8)]) >> (fd % 8) & 1) != 0;
    if (is_set) call.kernel.descriptors.watch(wait, call.process, fd, events);
  }
}

void write_time(const Call& call, Ptr<timeval> to, std::int64_t span) { call.memory.write(to, timeval_of(span)); }
void write_time(const Call& call, Ptr<timespec> to, std::int64_t span) { call.memory.write(to, timespec_of(span)); }

/// Its timeout counts down, and the kernel would subtract real time.
template <class Time>
Outcome select_files(Call& call, const Selection& selection, Ptr<Time> timeout, Ptr<SignalSet> mask) {
  if (selection.count < 0 || selection.count > static_cast<int>(kMaxPolledFiles)) return fails(EINVAL);
  const std::int64_t span = call.read_timeout(timeout);
  const bool counts_down = span != 0 && span != kNever;
  Wait wait = wait_of(call, span, mask);
  watch_set(call, wait, selection, selection.readable, POLLIN);
  watch_set(call, wait, selection, selection.writable, POLLOUT);
  wait.then = [=, deadline = wait.deadline](Call& again, WaitEnd end) -> std::optional<Outcome> {
    if (counts_down) write_time(again, timeout, again.kernel.clock.left(deadline));
    if (end != WaitEnd::timed_out) return std::nullopt;
    for (const Ptr<char> set : {selection.readable, selection.writable, selection.exceptional}) {
      if (set) again.memory.write_bytes(set, std::string(selection.bytes(), '\0'));
    }
    return returns(0);
  };
  const Outcome outcome = call.kernel.scheduler.pass_when_ready(call.thread, std::move(wait));
  if (outcome.turn != Turn::goes_on || !counts_down) return outcome;
  const long result = call.execute();
  write_time(call, timeout, span);
  return returns(result);
}

Outcome wait_for_epoll(Call& call, int fd, int count, Wait wait) {
  if (count <= 0) return fails(EINVAL);
  call.kernel.descriptors.watch(wait, call.process, fd, POLLIN);
  wait.then = [](Call& again, WaitEnd end) -> std::optional<Outcome> {
    if (end != WaitEnd::ready) return std::nullopt;
    // This is most of what a server does, and to handle the call again would only ask once more.
    again.kernel.clock.page()->readings = 0;
    return passes_at_once();
  };
  return call.kernel.scheduler.pass_when_ready(call.thread, std::move(wait));
}

}  // namespace

Outcome sys_poll(Call& call, Ptr<pollfd> files, unsigned count, int timeout) {
  return poll_files(call, files, count, wait_of(call, span_of(timeout)));
}

Outcome sys_ppoll(Call& call, Ptr<pollfd> files, unsigned count, Ptr<timespec> timeout, Ptr<SignalSet> mask) {
  return poll_files(call, files, count, wait_of(call, call.read_timeout(timeout), mask));
}

Outcome sys_select(Call& call, int count, Ptr<char> readable, Ptr<char> writable, Ptr<char> exceptional, Ptr<timeval> timeout) {
  if (timeout) {  // only this call takes a second or more as microseconds
    constexpr long kMicroseconds = kSecond / kMicrosecond;
    const timeval given = call.memory.read(timeout);
    if (given.tv_usec >= kMicroseconds)
      call.memory.write(timeout, {given.tv_sec + given.tv_usec / kMicroseconds, given.tv_usec % kMicroseconds});
  }
  return select_files(call, {count, readable, writable, exceptional}, timeout, {});
}

Outcome sys_pselect(Call& call, int count, Ptr<char> readable, Ptr<char> writable, Ptr<char> exceptional, Ptr<timespec> timeout,
                    Ptr<Ptr<SignalSet>> mask) {
  return select_files(call, {count, readable, writable, exceptional}, timeout, mask ? call.memory.read(mask) : Ptr<SignalSet>{});
}

Outcome sys_epoll_wait(Call& call, int fd, Ptr<epoll_event>, int count, int timeout) {
  return wait_for_epoll(call, fd, count, wait_of(call, span_of(timeout)));
}

Outcome sys_epoll_pwait(Call& call, int fd, Ptr<epoll_event>, int count, int timeout, Ptr<SignalSet> mask) {
  return wait_for_epoll(call, fd, count, wait_of(call, span_of(timeout), mask));
}

Outcome sys_epoll_pwait2(Call& call, int fd, Ptr<epoll_event>, int count, Ptr<timespec> timeout, Ptr<SignalSet> mask) {
  return wait_for_epoll(call, fd, count, wait_of(call, call.read_timeout(timeout), mask));
}

}  // namespace sim::kernel
