#include "tools/host/os/processor/bare.hpp"

namespace sim::processor {

constexpr std::array<std::uint64_t, 3> kAddressRelocations{UINT64_MAX, UINT64_MAX, UINT64_MAX};

void* stub_of_import(std::size_t /*index*/) { return nullptr; }

bool set_thread_pointer(void* /*pointer*/) { return false; }

}  // namespace sim::processor
