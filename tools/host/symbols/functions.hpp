// The entries of the debug information for the functions around an address. Internal to tools/host/symbols.
#pragma once

#include <elfutils/libdw.h>

#include <cstdint>
#include <functional>
#include <string>

namespace sim::cli {

/// Calls `use` with the function whose code has this address, which is never an inlined one. If none is known, it is not called.
void with_function_at(const std::string& binary, std::uint64_t address, const std::function<void(Dwarf_Die&)>& use);

}  // namespace sim::cli
