// The table of system calls: for each one, what becomes of it. The filters, the caveats and the page
// docs/reference/system-calls.md come from it.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "tools/programs/linux/settings.hpp"
#include "tools/programs/linux/wait.hpp"
#include "tools/programs/ptrace/filter.hpp"

namespace sim::kernel {

using Handler = Outcome (*)(Call&);

/// Of a host.
enum class Support : std::uint8_t {
  passes,  ///< the kernel makes it: it never waits, changes no file, and says nothing that differs between two runs
  simulated,
  partial,  ///< the note says what is missing
  refused,  ///< it fails, and is listed as not checked
  absent,   ///< it fails as on a kernel without it, or for a user without rights. Libraries expect that, so only a failure lists it
};

enum class Cost : std::uint8_t {
  timed,  ///< it takes Settings::call_takes, and counts towards the thread's slice
  free,   ///< it only asks about or changes the process itself, or is stopped only to hide something
};

struct Treatment {
  Handler handler = nullptr;  ///< null: the filter lets it pass
  Cost cost = Cost::timed;
  std::span<const ArgumentTest> passes_if{};
};

/// A way in which processes of one machine can talk, and the error that an isolated program gets instead.
struct Channel {
  std::string_view name;
  int error = 0;
};

struct Syscall {
  int number = 0;
  std::string_view name;
  Support support = Support::passes;
  std::string_view note{};
  int error = 0;  ///< of a refusal
  Treatment host{};
  Treatment container{};  ///< without a handler: that of a host
  Treatment program{};
  Treatment isolated_program{};
  Channel channel{};
  bool is_never_preempted = false;  ///< it manages memory, or is an event of ptrace
  bool reads_clock = false;
  bool is_preemption_point = false;  ///< it passes, but a host that can be preempted stops at it: races often lie around it

  const Treatment& treatment(Mode mode) const;
};

/// Those of this processor, in the order of their numbers.
std::span<const Syscall> all_syscalls();
const Syscall* find_syscall(long number);
std::string name_of_syscall(long number);

/// Whether a stop at this call takes no time and ends no slice.
bool is_free(const Settings& settings, long number);
/// Whether this call stops only so that something kept for speed is dropped: Kernel::drop_caches(). Such a stop is no part of the
/// run.
bool stops_only_for_caches(const Settings& settings, long number);
const Filter& filter_for(const Settings& settings);
/// It stops at exec, and nowhere else.
const Filter& exec_filter();

/// The tables of the manual, in Markdown.
std::string syscalls_page();

}  // namespace sim::kernel
