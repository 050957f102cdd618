#include "tools/programs/linux/sleepers.hpp"

#include <fcntl.h>
#include <sys/epoll.h>

#include <array>
#include <cassert>
#include <cerrno>
#include <span>
#include <system_error>

#include "tools/programs/linux/processes.hpp"

namespace sim::kernel {

void Sleepers::add(Thread& thread) { awake_.emplace(thread.number, &thread); }

void Sleepers::remove(Thread& thread) {
  rouse(thread);
  awake_.erase(thread.number);
}

void Sleepers::clear() { *this = {}; }

void Sleepers::put_to_sleep(Thread& thread) {
  const Wait& wait = *thread.wait;
  assert(!wait.condition && awake_.contains(thread.number));
  awake_.erase(thread.number);
  Sleeper& sleeper = asleep_[thread.number];
  sleeper = {.thread = &thread, .deadline = wait.deadline};
  deadlines_like(wait.deadline).emplace(wait.deadline.at, thread.number);

  static_assert(POLLIN == EPOLLIN && POLLOUT == EPOLLOUT && POLLRDHUP == EPOLLRDHUP);
  for (const pollfd& file : wait.files) {
    if (!epoll_) epoll_ = Fd(epoll_create1(EPOLL_CLOEXEC));
    Fd copy(fcntl(file.fd, F_DUPFD_CLOEXEC, 0));
    epoll_event event{.events = static_cast<std::uint16_t>(file.events), .data = {.u64 = thread.number}};
    if (epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, copy.get(), &event) != 0) return rouse(thread);
    sleeper.files.push_back(std::move(copy));
    ++files_;
  }
}

void Sleepers::rouse(Thread& thread) {
  const auto entry = asleep_.extract(thread.number);
  if (entry.empty()) return;
  const Sleeper& sleeper = entry.mapped();
  deadlines_like(sleeper.deadline).erase({sleeper.deadline.at, thread.number});
  // To close a copy does not take it out, while the program has the file.
  for (const Fd& file : sleeper.files) epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, file.get(), nullptr);
  files_ -= sleeper.files.size();
  thread.wait->looks = 0;
  add(thread);
}

void Sleepers::rouse_readers() {
  constexpr int kMaxEvents = 64;
  std::array<epoll_event, kMaxEvents> events;  // epoll_wait fills it
  for (int count = kMaxEvents; files_ > 0 && count == kMaxEvents;) {
    count = epoll_wait(epoll_.get(), events.data(), kMaxEvents, 0);
    if (count < 0) throw std::system_error(errno, std::generic_category(), "epoll_wait");
    for (const epoll_event& event : std::span(events).first(static_cast<std::size_t>(count))) {
      const auto found = asleep_.find(std::uint64_t{event.data.u64});
      if (found != asleep_.end()) rouse(*found->second.thread);
    }
  }
}

std::int64_t Sleepers::rouse_due(const Deadlines& deadlines, const Clock& clock) {
  while (!deadlines.empty()) {
    const Sleeper& first = asleep_.at(deadlines.begin()->second);
    if (clock.left(first.deadline) > 0) return clock.next_look(first.deadline);
    rouse(*first.thread);
  }
  return kNever;
}

std::int64_t Sleepers::rouse_ready(const Clock& clock) {
  rouse_readers();
  return std::min(rouse_due(steady_deadlines_, clock), rouse_due(wall_deadlines_, clock));
}

}  // namespace sim::kernel
