#include "tools/programs/linux/mapped_writes.hpp"

#include <unistd.h>

#include <algorithm>

namespace sim::kernel {

namespace {

/// Those of this machine, which may be larger than kPageBytes.
off_t rounded_up_to_pages(off_t bytes) {
  static const off_t page = sysconf(_SC_PAGESIZE);
  return (bytes + page - 1) / page * page;
}

ByteRange bytes_at(const Mapping& mapping, AddressRange pages) {
  return {static_cast<off_t>(mapping.offset + pages.start - mapping.start),
          static_cast<off_t>(mapping.offset + pages.end - mapping.start)};
}

AddressRange pages_with(const Mapping& mapping, ByteRange bytes) {
  return {mapping.start + static_cast<std::uint64_t>(bytes.from) - mapping.offset,
          mapping.start + static_cast<std::uint64_t>(rounded_up_to_pages(bytes.to)) - mapping.offset};
}

}  // namespace

bool MappedWrites::is_worth_tracking(const struct stat& status) {
  constexpr off_t kMinBytes = off_t{1} << 20U;
  return status.st_blocks * S_BLKSIZE >= kMinBytes;
}

void MappedWrites::admit(Thread& thread) {
  if (!admitted_.contains(thread.process->id)) admitted_.emplace(thread.process->id, PageTracking::of_process_of(thread));
}

void MappedWrites::distrust(const Process& process) {
  std::erase_if(watches_, [&](const auto& entry) { return std::ranges::count(entry.second.processes, process.id) > 0; });
}

void MappedWrites::forget(const Process& process) {
  distrust(process);
  admitted_.erase(process.id);
}

void MappedWrites::clear() {
  watches_.clear();
  admitted_.clear();
}

// Also those that are read-only now, since mprotect makes no stop.
std::vector<MappedWrites::View> MappedWrites::views_in(const std::vector<long>& processes, FileId file) {
  std::vector<View> views;
  for (const long id : processes) {
    const Process* const process = processes_.find(id);
    if (process == nullptr) continue;
    for (Mapping& mapping : parse_mappings(read_text(path_in_proc(process->pid, "maps")))) {
      if (mapping.is_shared() && mapping.file == file) views.push_back({id, std::move(mapping)});
    }
  }
  return views;
}

const PageTracking* MappedWrites::tracking_of(const View& view) const {
  const auto found = admitted_.find(view.process);
  return found == admitted_.end() || !found->second ? nullptr : &*found->second;
}

// Without any view there is no watch: /proc may have hidden them.
void MappedWrites::begin_watch(const Fd& file, const struct stat& status) {
  if (std::ranges::none_of(admitted_, [](const auto& entry) { return entry.second.has_value(); })) return;
  std::vector<long> all;
  for (const Process& process : processes_.all()) {
    if (process.is_alive()) all.push_back(process.id);
  }
  Watch watch{.processes = {}, .views = views_in(all, FileId::of(status))};
  for (const View& view : watch.views) {
    const PageTracking* const tracking = tracking_of(view);
    if (tracking == nullptr || !tracking->add({view.mapping.start, view.mapping.end})) return;
    if (!take_from(view, file, status.st_size)) return;
    if (std::ranges::count(watch.processes, view.process) == 0) watch.processes.push_back(view.process);
  }
  if (!watch.views.empty()) watches_[status.st_ino] = std::move(watch);
}

// Holes stay unprotected, since a database may map a terabyte of them.
std::optional<std::vector<ByteRange>> MappedWrites::take_from(const View& view, const Fd& file, off_t size) const {
  const Mapping& mapping = view.mapping;
  const PageTracking& tracking = *tracking_of(view);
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

std::vector<ByteRange> MappedWrites::take(const Fd& file) {
  const struct stat status = real_files::status_of(file);
  if (!is_worth_tracking(status)) return {kWholeFile};
  if (std::optional<std::vector<ByteRange>> written = take_watched(file, status)) return *std::move(written);
  watches_.erase(status.st_ino);
  begin_watch(file, status);
  return {kWholeFile};
}

std::optional<std::vector<ByteRange>> MappedWrites::take_watched(const Fd& file, const struct stat& status) {
  const auto found = watches_.find(status.st_ino);
  if (found == watches_.end()) return std::nullopt;
  const Watch& watch = found->second;
  if (views_in(watch.processes, FileId::of(status)) != watch.views) return std::nullopt;
  std::vector<ByteRange> written;
  for (const View& view : watch.views) {
    const std::optional<std::vector<ByteRange>> part = take_from(view, file, status.st_size);
    if (!part) return std::nullopt;
    written.insert(written.end(), part->begin(), part->end());
  }
  return written;
}

}  // namespace sim::kernel
