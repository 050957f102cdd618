// Filter: a seccomp program that says at which system calls a traced thread stops.
#pragma once

#include <linux/filter.h>

#include <cstdint>
#include <span>
#include <vector>

namespace sim::kernel {

/// A test of one argument of a call.
struct ArgumentTest {
  enum class Kind : std::uint8_t { equals, exceeds };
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
  };

  /// Calls of another architecture always stop. It throws a std::system_error if libseccomp fails.
  Filter(Action usual, const std::vector<Exception>& exceptions);

  std::span<const sock_filter> code() const { return code_; }

 private:
  std::vector<sock_filter> code_;
};

}  // namespace sim::kernel
