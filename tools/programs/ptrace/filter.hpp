// Filter: a seccomp program that says at which system calls a traced thread stops. Only for x86-64.
#pragma once

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <vector>

#include "tools/host/os/spawn.hpp"

namespace sim::guest {

class Filter {
 public:
  Filter() : Filter(SECCOMP_RET_TRACE) {}
  /// `foreign` is the verdict on calls of 32 bits.
  explicit Filter(std::uint32_t foreign) {
    load(offsetof(seccomp_data, arch));
    code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 1, 0, AUDIT_ARCH_X86_64});
    give(foreign);
    load(offsetof(seccomp_data, nr));
  }
  void stop_at(long call) {
    if (call == SYS_exit) {  // before exec nobody answers a stop, and the child must be able to end
      code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 4, SYS_exit});
      load(offsetof(seccomp_data, args));
      code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, cli::Spawn::kExecFailed});
      give(SECCOMP_RET_ALLOW);
      return give(SECCOMP_RET_TRACE);
    }
    const bool replaces = call == SYS_dup2 || call == SYS_dup3;
    const bool only_standard = replaces || call == SYS_close;
    code_.push_back(
        {BPF_JMP | BPF_JEQ | BPF_K, 0, static_cast<std::uint8_t>(only_standard ? 4 : 1), static_cast<std::uint32_t>(call)});
    if (only_standard) {
      load(offsetof(seccomp_data, args) + (replaces ? sizeof(std::uint64_t) : 0));
      code_.push_back({BPF_JMP | BPF_JGT | BPF_K, 0, 1, STDERR_FILENO});
      give(SECCOMP_RET_ALLOW);
    }
    give(SECCOMP_RET_TRACE);
  }
  void let_pass(long call) {
    code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, static_cast<std::uint32_t>(call)});
    give(SECCOMP_RET_ALLOW);
  }
  /// The verdict on this call and on all with a higher number.
  void give_from(std::uint32_t call, std::uint32_t verdict) {
    code_.push_back({BPF_JMP | BPF_JGE | BPF_K, 0, 1, call});
    give(verdict);
  }
  /// Stops only if that argument has one of these bits.
  void stop_at_flags(long call, std::size_t argument, std::uint32_t bits) {
    code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 4, static_cast<std::uint32_t>(call)});
    load(offsetof(seccomp_data, args) + argument * sizeof(std::uint64_t));
    code_.push_back({BPF_JMP | BPF_JSET | BPF_K, 1, 0, bits});
    give(SECCOMP_RET_ALLOW);
    give(SECCOMP_RET_TRACE);
  }
  /// Stops unless the bits `mask` of that argument have this value.
  void stop_unless(long call, std::size_t argument, std::uint32_t mask, std::uint32_t value) {
    code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 5, static_cast<std::uint32_t>(call)});
    load(offsetof(seccomp_data, args) + argument * sizeof(std::uint64_t));
    code_.push_back({BPF_ALU | BPF_AND | BPF_K, 0, 0, mask});
    code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, value});
    give(SECCOMP_RET_ALLOW);
    give(SECCOMP_RET_TRACE);
  }
  /// `others` is the verdict on all calls that were not named.
  sock_fprog finish(std::uint32_t others) {
    give(others);
    return {static_cast<unsigned short>(code_.size()), code_.data()};
  }

 private:
  void load(std::size_t offset) { code_.push_back({BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)}); }
  void give(std::uint32_t verdict) { code_.push_back({BPF_RET | BPF_K, 0, 0, verdict}); }
  std::vector<sock_filter> code_;
};

}  // namespace sim::guest
