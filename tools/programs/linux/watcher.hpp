// Watcher: the descriptors of this process at which the output of a host's programs arrives.
#pragma once

#include <sys/epoll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <span>
#include <system_error>

#include "tools/programs/ptrace/fd.hpp"

namespace sim::kernel {

class Watcher {
 public:
  Watcher() : epoll_(epoll_create1(EPOLL_CLOEXEC)) {}

  /// As epoll_ctl.
  void control(int operation, const Fd& file, std::int64_t key, std::uint32_t events) const {
    epoll_event event{.events = events, .data = {.u64 = static_cast<std::uint64_t>(key)}};
    if (epoll_ctl(epoll_.get(), operation, file.get(), &event) != 0)
      throw std::system_error(errno, std::generic_category(), "epoll_ctl");
  }

  /// Calls visit(key, events) in the order of the keys, which does not depend on the kernel. Negative ones come last.
  template <class Visit>
  void for_each_ready(const Visit& visit) const {
    constexpr int kMaxEvents = 1024;
    std::array<epoll_event, kMaxEvents> events;  // epoll_wait fills it
    const auto ready =
        std::span(events).first(static_cast<std::size_t>(std::max(0, epoll_wait(epoll_.get(), events.data(), kMaxEvents, 0))));
    std::sort(ready.begin(), ready.end(), [](const epoll_event& a, const epoll_event& b) { return a.data.u64 < b.data.u64; });
    for (const epoll_event& event : ready) visit(static_cast<std::int64_t>(event.data.u64), std::uint32_t{event.events});
  }

 private:
  Fd epoll_;
};

}  // namespace sim::kernel
