#include "tools/host/os/deferred_signal.hpp"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdio>
#include <ctime>

#include "tools/host/os/ending.hpp"

namespace sim::cli {

namespace {

struct NamedSignal {
  int number;
  const char* name;
};
constexpr std::array<NamedSignal, 4> kDeferred{
    {{SIGINT, "SIGINT"}, {SIGTERM, "SIGTERM"}, {SIGHUP, "SIGHUP"}, {SIGXCPU, "SIGXCPU"}}};
constexpr unsigned kSecondsToAcknowledge = 10;
/// timeout(1) sends its signal twice, to the program and to its process group. That is one request.
constexpr std::int64_t kSameRequestMs = 1'000;

std::atomic<int> g_deferred{0};
std::atomic<std::int64_t> g_deferred_at_ms{0};

std::int64_t monotonic_ms() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return std::int64_t{now.tv_sec} * 1'000 + now.tv_nsec / 1'000'000;
}

void defer(int signal) {
  if (g_deferred.load() != 0) {
    // The kernel repeats SIGXCPU each second.
    if (signal != SIGXCPU && monotonic_ms() - g_deferred_at_ms.load() > kSameRequestMs) end_now(signal);
    return;
  }
  g_deferred_at_ms.store(monotonic_ms());
  g_deferred.store(signal);
  std::signal(SIGALRM, [](int) { end_now(g_deferred.load()); });
  alarm(kSecondsToAcknowledge);
}

}  // namespace

DeferredSignal::DeferredSignal() {
  struct sigaction action {};
  action.sa_handler = defer;
  action.sa_flags = SA_RESTART;
  sigemptyset(&action.sa_mask);
  for (std::size_t i = 0; i < kDeferred.size(); ++i) {
    sigaction(kDeferred[i].number, nullptr, &before_[i]);
    if (before_[i].sa_handler != SIG_IGN) sigaction(kDeferred[i].number, &action, nullptr);  // as under nohup
  }
}

DeferredSignal::~DeferredSignal() {
  for (std::size_t i = 0; i < kDeferred.size(); ++i) sigaction(kDeferred[i].number, &before_[i], nullptr);
  if (!has_come()) return;
  std::fflush(nullptr);
  end_now(g_deferred.load());
}

bool DeferredSignal::has_come() { return g_deferred.load(std::memory_order_relaxed) != 0; }

std::string DeferredSignal::acknowledge() {
  alarm(0);
  return std::ranges::find(kDeferred, g_deferred.load(), &NamedSignal::number)->name;
}

}  // namespace sim::cli
