// The real files behind a Volume. A call that fails would make a verdict untrue, so it throws, which ends the host.
#pragma once

#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/volume.hpp"

namespace sim::kernel::real_files {

inline constexpr off_t kSector = 512;

void must_succeed(bool done, const char* what);
std::optional<struct stat> status_of(const std::string& path);
struct stat status_of(const Fd& file);
/// In the order of their names, because that of a directory differs between machines.
std::vector<std::string> paths_in(const std::string& folder);
Fd reopen(const Fd& file, int flags);
/// Without the zeros at its end.
std::string read_page(const Fd& file, off_t page);
/// Those that are not all zeros.
std::map<off_t, std::string> read_pages(const Fd& file);
/// Makes that part of `pages` equal to the file again. Returns what those that have changed were before.
std::map<off_t, std::string> update_pages(std::map<off_t, std::string>& pages, const Fd& file, ByteRange range);
/// The range from the beginning of its first page on, without long holes.
std::vector<ByteRange> data_in(const Fd& file, ByteRange range);
/// Writes that part of a page.
void restore(const Fd& file, off_t page, std::string content, ByteRange range);
/// Linux gives a file no name again once it has lost its last.
Fd make_copy(const Fd& original, const std::string& path);

}  // namespace sim::kernel::real_files
