// Filter: a seccomp program that says at which system calls a traced thread stops.
#pragma once

#include <linux/filter.h>

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace sim::kernel {

/// On this processor. Nothing: it has no such call, or libseccomp is older than the call.
std::optional<int> number_of_syscall(const char* name);

/// A test of one argument of a call.
struct ArgumentTest {
  enum class Kind : std::uint8_t { equals, differs, exceeds, is_below };
  unsigned argument = 0;
  std::uint64_t value = 0;
  Kind kind = Kind::equals;
  std::uint64_t mask = 0xffff'ffff;  ///< for `equals`. The upper half of an int is undefined
};

class Filter {
 public:
  enum class Action : std::uint8_t { pass, stop };
  /// The call gets the action that the others do not get, if any test holds or there is none.
  struct Exception {
    int syscall = 0;
    std::span<const ArgumentTest> tests{};
    std::vector<ArgumentTest> needs{};  ///< all these must hold too. They are about other arguments
  };

  /// Calls of another architecture always stop. It throws a std::system_error if libseccomp fails.
  Filter(Action usual, const std::vector<Exception>& exceptions);

  std::span<const sock_filter> code() const { return code_; }

 private:
  std::vector<sock_filter> code_;
};

}  // namespace sim::kernel
