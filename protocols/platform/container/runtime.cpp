#include "protocols/platform/container/runtime.hpp"

#include <algorithm>
#include <array>

namespace protocols::container {

std::optional<Status> Runtime::state(const std::string& id) const {
  const auto found = containers.find(id);
  return found == containers.end() ? std::nullopt : std::optional(found->second);
}

bool Runtime::advance(const std::string& id, Status from, Status to, bool hook_fails) {
  if (state(id) != from) return false;
  containers[id] = to;
  if (hook_fails) containers.erase(id);
  return !hook_fails;
}

bool Runtime::finish_creating(const std::string& id, Hook failing) {
  return advance(id, Status::creating, Status::created, failing == Hook::prestart);
}

bool Runtime::start(const std::string& id, Hook failing) {
  return advance(id, Status::created, Status::running, failing == Hook::poststart);
}

void Runtime::reap(const std::string& id) {
  if (containers.contains(id)) containers[id] = Status::stopped;
}

std::optional<std::int32_t> signal_number(std::string_view name) {
  constexpr std::array<std::string_view, 31> kNames{"HUP",  "INT",    "QUIT", "ILL",   "TRAP", "ABRT", "BUS",  "FPE",
                                                    "KILL", "USR1",   "SEGV", "USR2",  "PIPE", "ALRM", "TERM", "STKFLT",
                                                    "CHLD", "CONT",   "STOP", "TSTP",  "TTIN", "TTOU", "URG",  "XCPU",
                                                    "XFSZ", "VTALRM", "PROF", "WINCH", "IO",   "PWR",  "SYS"};
  constexpr std::int32_t kFirstRealTime = 34;
  if (name.starts_with("SIG")) name.remove_prefix(3);
  for (std::int32_t n = 1; n <= 64; ++n) {
    const std::string word =
        n <= 31 ? std::string(kNames[static_cast<std::size_t>(n - 1)]) : "RTMIN+" + std::to_string(n - kFirstRealTime);
    if (name == word || name == std::to_string(n)) return n;
  }
  return std::nullopt;
}

std::optional<std::size_t> oom_victim(std::span<const Task> tasks, std::uint64_t limit) {
  const auto badness = [&](std::size_t i) {
    return static_cast<std::int64_t>(tasks[i].memory) + tasks[i].oom_score_adj * static_cast<std::int64_t>(limit / 1000);
  };
  std::optional<std::size_t> victim;
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    if (tasks[i].memory > 0 && tasks[i].oom_score_adj > -1000 && (!victim || badness(i) > badness(*victim))) victim = i;
  }
  return victim;
}

// 64 s times the square of the excess, for each batch of 64 pages (calculate_high_delay in memcontrol.c).
sim::Duration high_penalty(std::uint64_t used, std::uint64_t high, std::uint64_t pages) {
  __extension__ using Wide = unsigned __int128;
  if (high == 0 || used <= high) return {};
  const Wide millionths = std::min<Wide>(Wide{used - high} * 1'000'000 / high, 2'000'000);
  const auto ns = static_cast<std::int64_t>(std::min<Wide>(millionths * millionths * pages / 1000, 2'000'000'000));
  return {ns <= 10'000'000 ? 0 : ns};
}

}  // namespace protocols::container
