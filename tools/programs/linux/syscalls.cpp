#include "tools/programs/linux/syscalls.hpp"

#include <sys/syscall.h>

#include <sys/mman.h>
#include <algorithm>
#include <bit>
#include <map>
#include <mutex>
#include <tuple>

#include "tools/host/os/spawn.hpp"
#include "tools/programs/linux/descriptors.hpp"
#include "tools/programs/linux/portability.hpp"

namespace sim::kernel {

namespace {

bool is_exec(long number) { return number == SYS_execve || number == SYS_execveat; }

/// It has one of the higher bits. A comparison would also take the upper half of the register, which the kernel ignores.
constexpr auto kFirstIsNeverKept = [] {
  static_assert(std::has_single_bit(Descriptors::kKeptBelow));
  std::array<ArgumentTest, 13> tests{};  // up to fs.nr_open
  std::uint64_t bit = Descriptors::kKeptBelow;
  for (ArgumentTest& test : tests) {
    test = {.argument = 0, .value = bit, .mask = bit};
    bit *= 2;
  }
  return tests;
}();

constexpr std::array kMakesNoHole{ArgumentTest{.argument = 2, .value = MADV_REMOVE, .kind = ArgumentTest::Kind::differs}};

Filter make_filter(const Settings& settings) {
  const bool stops_at_all_calls = settings.stops_at_all_calls();
  // Before exec nobody answers a stop, and the child must be able to end.
  static constexpr std::array kFailedExec{ArgumentTest{.argument = 0, .value = cli::Spawn::kExecFailed}};
  std::vector<Filter::Exception> passing{{SYS_exit, kFailedExec}};
  for (const Syscall& syscall : all_syscalls()) {
    if (settings.preempts_at_calls && syscall.is_preemption_point) continue;
    if (stops_only_for_caches(settings, syscall.number)) {
      if (syscall.number == SYS_close) passing.push_back({SYS_close, kFirstIsNeverKept});
      if (syscall.number == SYS_madvise) passing.push_back({SYS_madvise, kMakesNoHole});
      continue;
    }
    if (settings.shares_files && syscall.number == SYS_fcntl) continue;
    if (settings.has_terminal() && syscall.number == SYS_ioctl) continue;
    const Treatment& treatment = syscall.treatment(settings.mode);
    const bool is_needed = treatment.handler != nullptr && !is_exec(syscall.number);
    if (stops_at_all_calls ? syscall.is_never_preempted : !is_needed) {
      passing.push_back({syscall.number});
    } else if (!stops_at_all_calls && !treatment.passes_if.empty()) {
      passing.push_back({syscall.number, treatment.passes_if});
    }
  }
  for (Filter::Exception& exception : passing) Portability::narrow(exception);
  return {Filter::Action::stop, passing};
}

}  // namespace

const Treatment& Syscall::treatment(Mode mode) const {
  if (mode == Mode::host) return host;
  if (mode == Mode::container) return container.handler != nullptr ? container : host;
  return mode == Mode::isolated_program && isolated_program.handler != nullptr ? isolated_program : program;
}

const Syscall* find_syscall(long number) {
  const std::span<const Syscall> all = all_syscalls();
  // The numbers have no gap at first.
  if (number >= 0 && number < std::ssize(all) && all[static_cast<std::size_t>(number)].number == number)
    return &all[static_cast<std::size_t>(number)];
  const auto found = std::ranges::lower_bound(all, number, {}, &Syscall::number);
  return found != all.end() && found->number == number ? &*found : nullptr;
}

std::string name_of_syscall(long number) {
  const Syscall* const syscall = find_syscall(number);
  return syscall == nullptr ? "number " + std::to_string(number) : std::string(syscall->name);
}

bool is_free(const Settings& settings, long number) {
  const Syscall* const syscall = find_syscall(number);
  if (syscall == nullptr) return !settings.is_host() && !settings.stops_at_all_calls();
  if (settings.stops_at_all_calls()) return syscall->is_never_preempted;
  return syscall->treatment(settings.mode).cost == Cost::free;
}

bool stops_only_for_caches(const Settings& settings, long number) {
  if (!settings.is_host()) return false;
  if (number == SYS_close) return !settings.preempts_at_calls;
  if (number == SYS_madvise || number == SYS_mremap) return true;
  static const std::optional<int> dup2 = number_of_syscall("dup2");
  return number == dup2 || number == SYS_dup3 || number == SYS_close_range;
}

const Filter& filter_for(const Settings& settings) {
  static std::mutex mutex;
  static std::map<std::tuple<Mode, bool, bool, bool, bool>, Filter> filters;
  const std::lock_guard lock(mutex);
  const std::tuple key(settings.mode, settings.stops_at_all_calls(), settings.preempts_at_calls, settings.shares_files,
                       settings.has_terminal());
  if (!filters.contains(key)) filters.emplace(key, make_filter(settings));
  return filters.at(key);
}

const Filter& exec_filter() {
  static const Filter filter(Filter::Action::pass, {{SYS_execve}, {SYS_execveat}});
  return filter;
}

}  // namespace sim::kernel
