#include "tools/programs/linux/page_tracking.hpp"

#include <fcntl.h>
#include <linux/userfaultfd.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>

#include <array>
#include <span>

#include "tools/programs/linux/descriptors.hpp"

namespace sim::kernel {

namespace {

// The headers of older kernels lack these.
constexpr int kUserModeOnly = 1;                       // UFFD_USER_MODE_ONLY, which needs no rights
constexpr std::uint64_t kAsyncProtection = 1U << 15U;  // UFFD_FEATURE_WP_ASYNC
constexpr std::uint64_t kCheckAsyncProtection = 2;     // PM_SCAN_CHECK_WPASYNC
constexpr std::uint64_t kPageIsWritten = 1U << 1U;
constexpr std::uint64_t kPageIsPresent = 1U << 3U;
constexpr std::uint64_t kPageIsSwapped = 1U << 4U;  // also one that is protected before its first use

/// uffdio_writeprotect
struct WriteProtect {
  uffdio_range range{};
  std::uint64_t mode = 1;  // UFFDIO_WRITEPROTECT_MODE_WP
};

/// page_region
struct PageRegion {
  std::uint64_t start = 0;
  std::uint64_t end = 0;
  std::uint64_t categories = 0;
};

/// pm_scan_arg
struct PagemapScan {
  std::uint64_t size = sizeof(PagemapScan);
  std::uint64_t flags = 0;
  std::uint64_t start = 0;
  std::uint64_t end = 0;
  std::uint64_t walk_end = 0;
  PageRegion* vec = nullptr;
  std::uint64_t vec_len = 0;
  std::uint64_t max_pages = 0;
  std::uint64_t category_inverted = 0;
  std::uint64_t category_mask = 0;
  std::uint64_t category_anyof_mask = 0;
  std::uint64_t return_mask = 0;
};

constexpr unsigned long kWriteProtect = _IOWR(UFFDIO, 6, WriteProtect);
constexpr unsigned long kPagemapScan = _IOWR('f', 16, PagemapScan);

uffdio_range as_uffdio_range(AddressRange range) { return {.start = range.start, .len = range.end - range.start}; }

/// Beside that of the tracer, and those that the tracer has itself.
bool has_own_filter(const Thread& thread) {
  const std::uint64_t of_tracer = status_field(read_text(guest::own_proc() + "self/status"), "Seccomp_filters");
  return status_field(thread.proc_file("status"), "Seccomp_filters") > of_tracer + 1;
}

}  // namespace

// A userfaultfd is about the memory of whoever has made it.
std::optional<PageTracking> PageTracking::of_process_of(Thread& thread) {
  if (has_own_filter(thread)) return std::nullopt;  // which may kill it for a call that it never makes
  const long fd = thread.execute(Request::of(SYS_userfaultfd, O_CLOEXEC | kUserModeOnly));
  if (fd < 0) return std::nullopt;
  Fd userfaultfd = Descriptors::copy_of(*thread.process, static_cast<int>(fd));
  thread.execute(Request::of(SYS_close, fd));
  uffdio_api api{.api = UFFD_API, .features = kAsyncProtection, .ioctls = 0};
  if (ioctl(userfaultfd.get(), UFFDIO_API, &api) != 0) return std::nullopt;
  Fd pagemap(open(path_in_proc(thread.tid(), "pagemap").c_str(), O_RDONLY | O_CLOEXEC));
  if (!pagemap) return std::nullopt;
  return PageTracking(std::move(userfaultfd), std::move(pagemap));
}

bool PageTracking::add(AddressRange mapping) const {
  uffdio_register request{.range = as_uffdio_range(mapping), .mode = UFFDIO_REGISTER_MODE_WP, .ioctls = 0};
  return ioctl(userfaultfd_.get(), UFFDIO_REGISTER, &request) == 0;
}

// If it fails, they count as written.
void PageTracking::protect(AddressRange pages) const {
  WriteProtect request{.range = as_uffdio_range(pages)};
  ioctl(userfaultfd_.get(), kWriteProtect, &request);
}

// It asks for the protected pages. Kernels differ in whether they call a page written that has no entry in the page tables.
std::optional<std::vector<AddressRange>> PageTracking::unprotected(AddressRange pages) const {
  std::array<PageRegion, 256> regions{};
  PagemapScan scan{.flags = kCheckAsyncProtection,
                   .start = pages.start,
                   .end = pages.end,
                   .vec = regions.data(),
                   .vec_len = regions.size(),
                   .category_inverted = kPageIsWritten,
                   .category_mask = kPageIsWritten,
                   .category_anyof_mask = kPageIsPresent | kPageIsSwapped,
                   .return_mask = kPageIsWritten};
  std::vector<AddressRange> gaps;
  std::uint64_t known_up_to = pages.start;
  while (scan.start < scan.end) {
    const int count = ioctl(pagemap_.get(), kPagemapScan, &scan);
    if (count < 0) return std::nullopt;
    for (const PageRegion& region : std::span(regions).first(static_cast<std::size_t>(count))) {
      if (known_up_to < region.start) gaps.push_back({known_up_to, region.start});
      known_up_to = region.end;
    }
    scan.start = std::max(scan.walk_end, known_up_to);
  }
  if (known_up_to < pages.end) gaps.push_back({known_up_to, pages.end});
  return gaps;
}

}  // namespace sim::kernel
