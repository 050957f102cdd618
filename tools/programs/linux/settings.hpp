// What a Kernel is asked to be.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/ratio.hpp"
#include "tools/programs/linux/detail/container_options.hpp"
#include "tools/programs/ptrace/time.hpp"

namespace sim::kernel {

enum class Mode : std::uint8_t {
  program,           ///< a program with lines on stdin and stdout, as a node of Maelstrom. It needs no namespace
  isolated_program,  ///< the same with files of its own. It reaches no other process
  host,              ///< a whole host, with a network and a disk. The tracer is process 1 of its namespaces
  container,         ///< a host whose root is an image. Its users and their rights are simulated
};

/// A loop that an earlier attempt at the same run has found (spins.hpp).
struct SpinHint {
  std::uint64_t resumption = 0;  ///< the thread that is resumed as this one of the run does not leave it
  std::uint64_t address = 0;
  SIM_DESCRIBE(SpinHint, resumption, address)
};

/// One system call, as two runs of a seed are compared (call_digest.hpp).
struct CallDigest {
  std::string program{};
  std::uint64_t digest = 0;
  SIM_DESCRIBE(CallDigest, program, digest)
};

/// 2023-11-14 22:13:20 UTC.
inline constexpr std::int64_t kDefaultEpoch = 1'700'000'000 * kSecond;

struct Settings {
  Mode mode = Mode::program;
  std::uint64_t seed = 0;
  std::uint32_t cpu_seconds = 5;       ///< the longest computation without a wait
  std::int64_t call_takes = 0;         ///< the virtual time of a system call
  Ratio preemption{};                  ///< of the system calls before which a thread loses the processor
  std::int64_t epoch = kDefaultEpoch;  ///< the wall time when the run begins
  std::string clock_file{};            ///< as for ClockPage
  std::vector<SpinHint> spins{};
  bool crashes_at_calls = false;  ///< these two: whether a host can get such traps, and so must know its places
  bool preempts_at_calls = false;
  bool shares_files = false;                   ///< it has a shared volume, and so must learn of each lock
  bool logs_calls = false;                     ///< into Findings
  bool relays_channels = false;                ///< sockets and named pipes on shared volumes reach other hosts
  std::optional<ContainerOptions> docker{};    ///< it is run as by Docker, with or without an image

  bool has_pid_namespace() const { return docker && docker->has_pid_namespace; }
  bool has_terminal() const { return docker && docker->tty; }
  bool is_host() const { return mode == Mode::host || is_container(); }
  bool is_container() const { return mode == Mode::container; }
  /// Whether each call of a program, even one that passes, may be the end of its thread's turn.
  bool stops_at_all_calls() const { return !is_host() && (call_takes > 0 || preemption.billionths > 0); }
};

}  // namespace sim::kernel
