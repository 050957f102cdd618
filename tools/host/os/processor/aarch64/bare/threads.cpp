#include <elf.h>

#include "tools/host/os/processor/bare.hpp"

namespace sim::processor {

constexpr std::array<std::uint64_t, 3> kAddressRelocations{R_AARCH64_JUMP_SLOT, R_AARCH64_GLOB_DAT, R_AARCH64_ABS64};

void* stub_of_import(std::size_t /*index*/) { return nullptr; }

bool set_thread_pointer(void* pointer) {
  __asm__ volatile("msr tpidr_el0, %0" : : "r"(pointer) : "memory");
  return true;
}

}  // namespace sim::processor
