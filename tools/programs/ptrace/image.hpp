// NewImage: a program that has just been executed, whose thread stands before its first instruction.
#pragma once

#include <elf.h>

#include <string>
#include <string_view>
#include <vector>

#include "tools/programs/ptrace/clock_page.hpp"
#include "tools/programs/ptrace/traced_thread.hpp"

namespace sim::kernel {

class NewImage {
 public:
  /// Until finish(), the program begins with an instruction that makes a system call.
  explicit NewImage(TracedThread& thread);

  template <class... T>
  long execute(long number, T... arguments) {
    return thread_.execute_at(thread_.registers().pc(), Request::of(number, arguments...));
  }
  /// It becomes the vDSO. If that fails, the program asks for the time by system calls.
  void map_clock_page(const guest::ClockPage& clock);
  /// A further one, which its children inherit.
  void add_filter(const Filter& filter);
  void set_random_bytes(std::string_view bytes) const;

  /// Of the auxiliary vector; 0 if it has no such entry.
  std::uint64_t value(std::uint64_t type) const;
  void set_value(std::uint64_t type, std::uint64_t value);

  /// Writes the auxiliary vector to the stack, and returns its bytes.
  std::string finish();

  std::vector<Elf64_auxv_t> auxiliary_vector;  ///< without AT_NULL

 private:
  TracedThread& thread_;
  std::string first_instruction_;
  std::vector<std::uint64_t> arguments_;  // argc, argv and envp, which precede the auxiliary vector
  std::uint64_t end_of_vector_ = 0;
};

}  // namespace sim::kernel
