#include "tools/programs/ptrace/software_breakpoints.hpp"

#include <algorithm>

#include "tools/host/os/processor/processor.hpp"

namespace sim::kernel {

void SoftwareBreakpoints::insert(Memory memory, std::span<const std::uint64_t> addresses) {
  const std::string_view trap = processor::kAbi.breakpoint_instruction;
  forget();
  for (const std::uint64_t address : addresses) {
    if (address == 0 || has(address)) continue;
    std::string code = memory.read_code(address, trap.size());
    if (memory.try_write_code(address, trap)) replaced_.push_back({.address = address, .code = std::move(code)});
  }
}

// A compiler in the process may have written new code there.
void SoftwareBreakpoints::remove(Memory memory) const {
  const std::string_view trap = processor::kAbi.breakpoint_instruction;
  for (const Replaced& replaced : replaced_) {
    if (memory.read_code(replaced.address, trap.size()) == trap) memory.try_write_code(replaced.address, replaced.code);
  }
}

bool SoftwareBreakpoints::has(std::uint64_t address) const {
  return std::ranges::count(replaced_, address, &Replaced::address) > 0;
}

}  // namespace sim::kernel
