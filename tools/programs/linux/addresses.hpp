// Where a process has its mappings, which must not depend on the kernel: the order of a set of objects follows their addresses.
//
// Without randomisation, every kernel takes the highest gap that fits. But some align large mappings for huge pages, which also
// depends on the file system, and each has a vDSO of another size.
#pragma once

#include "tools/programs/ptrace/image.hpp"

namespace sim::kernel {

/// No kernel aligns a shorter one.
inline constexpr std::uint64_t kLargeMapping = std::uint64_t{2} << 20U;

/// For the mappings that exec has made. False: the kernel has refused.
bool fix_first_mappings(TracedThread& thread, NewImage& image);

/// Makes a call of mmap or mremap, and returns its result.
long map_at_first_fit(TracedThread& thread, const Request& request);

}  // namespace sim::kernel
