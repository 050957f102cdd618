#include "tools/programs/linux/mapped_writes.hpp"

#include <linux/kcmp.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>

namespace sim::kernel {

namespace {

ByteRange bytes_at(const Mapping& mapping, AddressRange pages) {
  return {static_cast<off_t>(mapping.offset + pages.start - mapping.start),
          static_cast<off_t>(mapping.offset + pages.end - mapping.start)};
}

AddressRange pages_with(const Mapping& mapping, ByteRange bytes) {
  return {mapping.start + static_cast<std::uint64_t>(bytes.from) - mapping.offset,
          mapping.start + whole_pages(static_cast<std::uint64_t>(bytes.to)) - mapping.offset};
}

/// It protects them again. Holes stay unprotected, since a database may map a terabyte of them.
std::optional<std::vector<ByteRange>> take_written_pages(const PageTracking& tracking, const Mapping& mapping, const Fd& file,
                                                         off_t size) {
  ByteRange shown = bytes_at(mapping, {mapping.start, mapping.end});
  shown.to = std::clamp(size, shown.from, shown.to);
  const std::optional<std::vector<AddressRange>> unprotected = tracking.unprotected(pages_with(mapping, shown));
  if (!unprotected) return std::nullopt;
  std::vector<ByteRange> written;
  for (const AddressRange pages : *unprotected) {
    written.push_back(bytes_at(mapping, pages));
    for (const ByteRange data : real_files::data_in(file, written.back())) tracking.protect(pages_with(mapping, data));
  }
  return written;
}

/// So that no page is compared twice.
std::vector<ByteRange> without_overlaps(std::vector<ByteRange> ranges) {
  std::ranges::sort(ranges, {}, &ByteRange::from);
  std::vector<ByteRange> joined;
  for (const ByteRange range : ranges) {
    if (joined.empty() || joined.back().to < range.from) joined.push_back(range);
    joined.back().to = std::max(joined.back().to, range.to);
  }
  return joined;
}

bool waits_before_call(const Thread& thread) {
  return thread.wait && thread.wait->purpose == Wait::Purpose::call && thread.is_before_syscall() && !thread.has_exited;
}

}  // namespace

bool MappedWrites::View::begins_like(const View& other) const {
  return process == other.process && mapping.start == other.mapping.start && mapping.offset == other.mapping.offset;
}

ByteRange MappedWrites::View::range() const { return bytes_at(mapping, {mapping.start, mapping.end}); }

bool MappedWrites::is_worth_tracking(const struct stat& status) {
  constexpr off_t kMinBytes = off_t{1} << 20U;
  return status.st_blocks * S_BLKSIZE >= kMinBytes;
}

// The parent of a pool of workers has their mappings, and never syncs.
void MappedWrites::admit(Thread& thread) {
  if (!admitted_.contains(thread.process->id)) admitted_.emplace(thread.process->id, PageTracking::of_process_of(thread));
  if (missed_.empty()) return;
  for (Thread& other : processes_.threads()) {
    const Process& process = *other.process;
    const bool is_wanted = missed_.contains(process.id) && !admitted_.contains(process.id);
    if (!is_wanted || other.has_ended() || process.state != Process::State::running || !waits_before_call(other)) continue;
    admitted_.emplace(process.id, PageTracking::of_process_of(other));
    other.stand_before_syscall();
  }
  missed_.clear();
}

void MappedWrites::clear() {
  watches_.clear();
  admitted_.clear();
  missed_.clear();
}

// ---- new mappings ---------------------------------------------------------------------------------------------------

void MappedWrites::note_mmap(const Process& process, ino_t file, ByteRange range) {
  const auto found = watches_.find(file);
  if (found == watches_.end()) return;
  found->second.processes.insert(process.id);
  found->second.noted.push_back(range);
}

// What it moves is a view that has gone. So only what it adds must be noted.
void MappedWrites::note_mremap(const Thread& thread) {
  if (watches_.empty()) return;
  const auto [address, old_length, length, flags, target, unused] = thread.request().arguments;
  const std::optional<Mapping> mapping = mapping_at(thread, address);
  if (!mapping || !mapping->is_shared()) return;
  const bool keeps_old = (flags & ~std::uint64_t{MREMAP_MAYMOVE | MREMAP_FIXED}) != 0;  // MREMAP_DONTUNMAP
  const std::uint64_t first_added = keeps_old ? 0 : old_length;
  if (first_added >= length) return;
  note_mmap(*thread.process, mapping->file.inode, bytes_at(*mapping, {address + first_added, address + length}));
}

// The child of vfork writes through the page tables of its parent.
void MappedWrites::note_fork(const Process& parent, const Process& child) {
  for (auto& [inode, watch] : watches_) {
    if (!watch.processes.contains(parent.id)) continue;
    watch.processes.insert(child.id);
    if (syscall(SYS_kcmp, parent.pid, child.pid, KCMP_VM, 0, 0) == 0) continue;
    for (const View& view : watch.views) watch.noted.push_back(view.range());
  }
}

// ---- taking ---------------------------------------------------------------------------------------------------------

// Also those that are read-only now, since mprotect makes no stop. Nothing: /proc hides some.
std::optional<std::vector<MappedWrites::View>> MappedWrites::views_in(const std::set<long>& processes, FileId file) {
  std::vector<View> views;
  for (const long id : processes) {
    const Process* const process = processes_.find(id);
    if (process == nullptr || !process->is_alive()) continue;
    std::vector<Mapping> mappings = parse_mappings(read_text(path_in_proc(process->pid, "maps")));
    if (mappings.empty()) return std::nullopt;
    for (Mapping& mapping : mappings) {
      if (mapping.is_shared() && mapping.file == file) views.push_back({id, std::move(mapping)});
    }
  }
  return views;
}

const PageTracking* MappedWrites::tracking_of(long process) {
  const auto found = admitted_.find(process);
  if (found == admitted_.end()) missed_.insert(process);
  return found == admitted_.end() || !found->second ? nullptr : &*found->second;
}

std::optional<std::vector<ByteRange>> MappedWrites::renew(Watch& watch, const Fd& file, const struct stat& status) {
  std::optional<std::vector<View>> views = views_in(watch.processes, FileId::of(status));
  if (!views) return std::nullopt;
  const auto is_untracked = [this](const View& view) { return tracking_of(view.process) == nullptr; };
  if (std::ranges::count_if(*views, is_untracked) > 0) return std::nullopt;

  std::vector<ByteRange> written = std::move(watch.noted);
  for (const View& old : watch.views) {
    const auto continues = [&](const View& view) { return view.begins_like(old) && view.mapping.end >= old.mapping.end; };
    if (std::ranges::none_of(*views, continues)) written.push_back(old.range());
  }
  Watch next;
  for (const View& view : *views) {
    const PageTracking& tracking = *tracking_of(view.process);
    const bool is_known = std::ranges::any_of(watch.views, [&](const View& old) { return old.begins_like(view); });
    const auto pages = is_known ? take_written_pages(tracking, view.mapping, file, status.st_size) : std::nullopt;
    if (pages) {
      written.insert(written.end(), pages->begin(), pages->end());
    } else {
      if (!tracking.add({view.mapping.start, view.mapping.end})) return std::nullopt;
      take_written_pages(tracking, view.mapping, file, status.st_size);
      written.push_back(view.range());
    }
    next.processes.insert(view.process);
  }
  next.views = *std::move(views);
  watch = std::move(next);
  return without_overlaps(std::move(written));
}

std::vector<ByteRange> MappedWrites::take(const Fd& file) {
  const struct stat status = real_files::status_of(file);
  const bool tracks_any = std::ranges::any_of(admitted_, [](const auto& entry) { return entry.second.has_value(); });
  auto known = watches_.extract(status.st_ino);
  if (!tracks_any || !is_worth_tracking(status)) return {kWholeFile};
  if (known) {
    std::optional<std::vector<ByteRange>> written = renew(known.mapped(), file, status);
    if (written) watches_.insert(std::move(known));
    return std::move(written).value_or(std::vector{kWholeFile});
  }
  // A watch begins only with a view: on some overlays, /proc gives the file another number.
  Watch watch;
  for (const Process& process : processes_.all()) watch.processes.insert(process.id);
  if (renew(watch, file, status) && !watch.views.empty()) watches_.emplace(status.st_ino, std::move(watch));
  return {kWholeFile};
}

}  // namespace sim::kernel
