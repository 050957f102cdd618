// Where the program makes a call. The simulator turns a site into source lines.
#pragma once

#include <cstdint>
#include <vector>

namespace faultline::mpi {

inline constexpr std::size_t kMostCallers = 6;

void note_program_image();
/// The site of the call that returns to this address, without its callers. 0: it is not in the program's file.
std::uint64_t plain_site(std::uintptr_t return_address);
/// The site with its callers. `frame` is that of the called function.
std::uint64_t site_of(const void* return_address, const void* frame);
/// Adds the places of the stack that are in the program's file, the innermost first. With room for kMostCallers, it allocates
/// nothing.
void add_stack(std::vector<std::uint32_t>& addresses);

}  // namespace faultline::mpi
