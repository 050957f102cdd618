// SoftwareBreakpoints: instructions that trap, written into the code of a process while one of its threads runs.
//
// Only one thread runs at a time. So they are that thread's own, like debug registers, if they are removed whenever it stops.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "tools/programs/ptrace/memory.hpp"

namespace sim::kernel {

class SoftwareBreakpoints {
 public:
  /// In place of the earlier ones, which must have been removed. An address of 0 is none.
  void insert(Memory memory, std::span<const std::uint64_t> addresses);
  /// From the process, or from a copy that fork has made of it.
  void remove(Memory memory) const;
  void forget() { replaced_.clear(); }
  bool has(std::uint64_t address) const;

 private:
  struct Replaced {
    std::uint64_t address = 0;
    std::string code;
  };
  std::vector<Replaced> replaced_;
};

}  // namespace sim::kernel
