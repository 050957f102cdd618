// What Linux can say of the pages that a process has written, from 6.7 on: see userfaultfd(2) and PAGEMAP_SCAN(2const). The process
// notices nothing of it.
#pragma once

#include <optional>
#include <vector>

#include "tools/programs/linux/processes.hpp"

namespace sim::kernel {

struct AddressRange {
  std::uint64_t start = 0;
  std::uint64_t end = 0;
};

class PageTracking {
 public:
  /// The thread stands at a call, which then counts as made. Nothing: the kernel is too old, or refuses.
  static std::optional<PageTracking> of_process_of(Thread& thread);

  /// For a whole mapping. False if it cannot be tracked.
  bool add(AddressRange mapping) const;
  /// These pages of such a mapping count as unwritten, until the next write.
  void protect(AddressRange pages) const;
  /// The pages that may have been written since they were protected, or that never were. Nothing: a part is not tracked.
  std::optional<std::vector<AddressRange>> unprotected(AddressRange pages) const;

 private:
  PageTracking(Fd userfaultfd, Fd pagemap) : userfaultfd_(std::move(userfaultfd)), pagemap_(std::move(pagemap)) {}

  Fd userfaultfd_;
  Fd pagemap_;
};

}  // namespace sim::kernel
