#include "tools/programs/linux/volume.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "tools/programs/linux/real_files.hpp"

namespace sim::kernel {

using namespace real_files;

namespace {

/// Writes through a mapping count as this much older than they are, at most.
constexpr std::int64_t kCompareEvery = 5 * kSecond;

/// A page that changes again is written whole by the next sync.
void redirty(std::map<off_t, std::string>& unwritten, std::map<off_t, std::string>& dirty, ByteRange range) {
  auto page = unwritten.lower_bound(range.from / kPageBytes * kPageBytes);
  while (range.from < range.to && page != unwritten.end() && page->first < range.to) {
    dirty[page->first] = std::move(page->second);
    page = unwritten.erase(page);
  }
}

}  // namespace

// ---- changes of content ---------------------------------------------------------------------------------------------

void Volume::advance(std::int64_t now) {
  now_ = std::max(now_, now);
  const auto is_young = [&](const Entry& entry) { return entry.at + kWriteBack > now_; };
  commit_entries(static_cast<std::size_t>(std::ranges::find_if(journal_, is_young) - journal_.begin()));
  if (now_ >= next_write_back_) write_back();
}

// Linux writes a whole file when its oldest change has expired.
void Volume::write_back() {
  next_write_back_ = now_ + kWriteBack;
  for (auto& [inode, tracked] : tracked_) {
    compare_mapped(tracked);
    if (!tracked.undos.empty() && tracked.undos.front().since + kWriteBack <= now_) {
      tracked.undos.clear();
      tracked.unwritten_end = {};
    }
    if (!tracked.undos.empty()) next_write_back_ = std::min(next_write_back_, tracked.undos.front().since + kWriteBack);
    if (tracked.mapped && status_of(tracked.file).st_nlink == 0) tracked.mapped.reset();
    if (tracked.mapped) next_write_back_ = std::min(next_write_back_, now_ + kCompareEvery);
  }
  std::erase_if(tracked_, [](const auto& entry) { return entry.second.is_durable(); });
}

Volume::Tracked& Volume::track(const Fd& file, ino_t inode) {
  Tracked& tracked = tracked_[inode];
  if (!tracked.file) tracked.file = reopen(file, O_RDONLY);
  return tracked;
}

Volume::Undo& Volume::open_undo(Tracked& tracked, off_t size, std::int64_t since) {
  if (tracked.undos.empty() || tracked.undos.back().sealed)
    tracked.undos.push_back({.number = ++changes_, .since = since, .size = size, .least_size = size});
  return tracked.undos.back();
}

void Volume::before_write(const Fd& file, const struct stat& status, ByteRange range) {
  Tracked& tracked = track(file, status.st_ino);
  Undo& undo = open_undo(tracked, status.st_size, now_);
  redirty(tracked.unwritten, undo.pages, range);
  if (tracked.mapped && range.from < range.to) tracked.written.push_back(range);
  // Beyond least_size, all old pages were saved when the file was cut.
  const off_t end = std::min(range.to, undo.least_size);
  for (off_t page = range.from / kPageBytes * kPageBytes; page < end && range.from < end; page += kPageBytes) {
    if (undo.pages.contains(page)) continue;
    if (!tracked.mapped) {
      undo.pages[page] = read_page(tracked.file, page);
    } else {
      const auto known = tracked.mapped->find(page);
      undo.pages[page] = known == tracked.mapped->end() ? "" : known->second;
    }
  }
}

void Volume::note_resize(ino_t file, off_t size) {
  Undo& undo = tracked_.at(file).undos.back();
  undo.least_size = std::min(undo.least_size, size);
}

void Volume::before_mapping(const Fd& file, const struct stat& status) {
  Tracked& tracked = track(file, status.st_ino);
  if (tracked.mapped) return;
  tracked.mapped = read_pages(tracked.file);
  tracked.compared_at = now_;
  next_write_back_ = std::min(next_write_back_, now_ + kCompareEvery);
}

bool Volume::has_mapped(const Flush& flush, bool (*test)(const struct stat&)) const {
  const auto passes = [&](const auto& entry) {
    const auto& [inode, tracked] = entry;
    return tracked.mapped && flush.file.value_or(inode) == inode && test(status_of(tracked.file));
  };
  return std::ranges::any_of(tracked_, passes);
}

void Volume::compare_mapped(Tracked& tracked) {
  if (!tracked.mapped) return;
  Pages before;
  for (const ByteRange range : take_mapped_writes(tracked.file)) before.merge(update_pages(*tracked.mapped, tracked.file, range));
  for (const ByteRange range : tracked.written) before.merge(update_pages(*tracked.mapped, tracked.file, range));
  tracked.written.clear();
  const std::int64_t since = std::exchange(tracked.compared_at, now_);
  if (before.empty()) return;
  Undo& undo = open_undo(tracked, status_of(tracked.file).st_size, since);
  before.erase(before.lower_bound(undo.least_size), before.end());
  undo.pages.merge(before);  // the oldest content stays
  if (tracked.unwritten.empty()) return;
  for (const auto& [page, content] : undo.pages) redirty(tracked.unwritten, undo.pages, {page, page + kPageBytes});
}

void Volume::end_mappings() {
  for (auto& [inode, tracked] : tracked_) {
    compare_mapped(tracked);
    tracked.mapped.reset();
  }
}

// ---- syncs ----------------------------------------------------------------------------------------------------------

Volume::Flush Volume::begin_flush(std::optional<ino_t> file, std::optional<ByteRange> range) {
  for (auto& [inode, tracked] : tracked_) {
    if (file && inode != *file) continue;
    compare_mapped(tracked);
    if (!tracked.undos.empty()) tracked.undos.back().sealed = true;
  }
  return {.file = file, .range = range, .up_to = changes_};
}

// A range that needs a new size makes all of the file durable.
void Volume::finish_content(Tracked& tracked, const Flush& flush) {
  std::deque<Undo>& undos = tracked.undos;
  const auto is_covered = [&](const Undo& undo) { return undo.number <= flush.up_to; };
  const auto has_other_size = [&, size = status_of(tracked.file).st_size](const Undo& undo) {
    return is_covered(undo) && undo.least_size < std::min(flush.range->to, size);
  };
  if (std::ranges::any_of(undos, is_covered)) tracked.unwritten_end = {};
  if (!flush.range || std::ranges::any_of(undos, has_other_size)) {
    std::erase_if(undos, is_covered);
    return;
  }
  for (Undo& undo : undos) {
    if (is_covered(undo))
      undo.pages.erase(undo.pages.lower_bound(flush.range->from / kPageBytes * kPageBytes),
                       undo.pages.lower_bound(flush.range->to));
  }
  const off_t size = status_of(tracked.file).st_size;
  std::erase_if(undos, [&](const Undo& undo) { return undo.pages.empty() && undo.least_size == size && undo.size == size; });
}

void Volume::finish(const Flush& flush) {
  for (auto& [inode, tracked] : tracked_) {
    if (!flush.file || inode == *flush.file) finish_content(tracked, flush);
  }
  std::erase_if(tracked_, [](const auto& entry) { return entry.second.is_durable(); });
  finish_entries(flush);
}

std::vector<UnsyncedFile> Volume::unsynced() const {
  std::vector<UnsyncedFile> files;
  for (const auto& [inode, tracked] : tracked_) {
    const struct stat status = status_of(tracked.file);
    if ((tracked.undos.empty() && tracked.unwritten.empty()) || status.st_nlink == 0) continue;
    off_t durable_size = status.st_size;
    std::set<off_t> pages;
    for (const auto& [page, content] : tracked.unwritten) pages.insert(page);
    for (const Undo& undo : tracked.undos) {
      durable_size = std::min(durable_size, undo.least_size);
      for (const auto& [page, content] : undo.pages) pages.insert(page);
    }
    UnsyncedFile file{
        .path = read_link(tracked.file.proc_path()), .size = status.st_size, .appended = status.st_size - durable_size};
    for (const off_t page : pages) file.overwritten += std::clamp<off_t>(durable_size - page, 0, kPageBytes);
    files.push_back(std::move(file));
  }
  std::ranges::sort(files, {}, &UnsyncedFile::path);
  return files;
}

// ---- losses ---------------------------------------------------------------------------------------------------------

Volume::Undo Volume::merge_undos(Tracked& tracked) {
  Undo all = std::move(tracked.undos.front());
  for (std::size_t i = 1; i < tracked.undos.size(); ++i) {
    all.pages.merge(tracked.undos[i].pages);  // the oldest content stays
    all.least_size = std::min(all.least_size, tracked.undos[i].least_size);
  }
  tracked.undos.clear();
  return all;
}

// Each range lies within one page, and gets its old content back.
void Volume::roll_back(const Tracked& tracked, const Pages& old_pages, const std::vector<ByteRange>& ranges, off_t size) {
  const Fd file = reopen(tracked.file, O_WRONLY);
  const struct stat before = status_of(file);
  must_succeed(ftruncate(file.get(), size) == 0, "ftruncate");
  std::optional<ByteRange> changed;
  for (const ByteRange range : ranges) {
    const off_t page = range.from / kPageBytes * kPageBytes;
    if (range.from >= std::min(range.to, size)) continue;
    std::string lost = read_page(tracked.file, page);
    restore(file, page, old_pages.at(page), {range.from, std::min(range.to, size)});
    std::string left = read_page(tracked.file, page);
    if (lost == left) continue;
    lost.resize(kPageBytes);
    left.resize(kPageBytes);
    if (!changed) changed = ByteRange{.from = page + (std::ranges::mismatch(lost, left).in1 - lost.begin())};
    changed->to = page + (lost.rend() - std::mismatch(lost.rbegin(), lost.rend(), left.rbegin()).first);
  }
  if (before.st_nlink == 0) return;
  const std::string path = read_link(file.proc_path());
  if (changed) losses_.push_back(fmt::format("writes within bytes {} to {} of {}", changed->from, changed->to, path));
  if (size < before.st_size) losses_.push_back(fmt::format("bytes {} to {} of {}", size, before.st_size, path));
  if (size > before.st_size) losses_.push_back(fmt::format("the truncation of {} from {} to {} bytes", path, size, before.st_size));
}

// A truncation is a change of the inode, and does not fail with the data.
bool Volume::fail_writes(ino_t file) {
  const auto found = tracked_.find(file);
  if (found == tracked_.end() || found->second.undos.empty()) return false;
  Tracked& tracked = found->second;
  compare_mapped(tracked);
  Undo all = merge_undos(tracked);
  const off_t size = status_of(tracked.file).st_size;
  if (size > all.least_size) {
    for (off_t page = all.least_size / kPageBytes * kPageBytes; page < size; page += kPageBytes) {
      if (!all.pages.contains(page)) all.pages[page] = page < all.least_size ? read_page(tracked.file, page) : "";
      std::string& content = all.pages[page];
      content.resize(static_cast<std::size_t>(std::clamp<off_t>(all.least_size - page, 0, std::ssize(content))));
    }
    const bool continues = tracked.unwritten_end.to == all.least_size;
    tracked.unwritten_end = {continues ? tracked.unwritten_end.from : all.least_size, size};
  }
  all.pages.erase(all.pages.lower_bound(size), all.pages.end());
  tracked.unwritten.merge(all.pages);
  return true;
}

// The size on the disk grows only with data that has arrived there, as in XFS.
void Volume::evict_unwritten() {
  for (auto& [inode, tracked] : tracked_) {
    if (tracked.unwritten.empty()) continue;
    compare_mapped(tracked);
    std::vector<ByteRange> ranges;
    for (const auto& [page, content] : tracked.unwritten) ranges.push_back({page, page + kPageBytes});
    const ByteRange end = std::exchange(tracked.unwritten_end, {});
    off_t size = status_of(tracked.file).st_size;
    while (end.from < size && size <= end.to && tracked.undos.empty() &&
           tracked.unwritten.contains((size - 1) / kPageBytes * kPageBytes))
      size = std::max(end.from, (size - 1) / kPageBytes * kPageBytes);
    roll_back(tracked, std::exchange(tracked.unwritten, {}), ranges, size);
    if (tracked.mapped) tracked.mapped = read_pages(tracked.file);
  }
}

void Volume::damage(Tracked& tracked, Rng& rng) {
  const Undo all = merge_undos(tracked);
  std::vector<ByteRange> ranges;
  if (rng.below(2) == 0) {  // nothing has reached the disk, which is the usual case
    for (const auto& [page, content] : all.pages) ranges.push_back({page, page + kPageBytes});
    return roll_back(tracked, all.pages, ranges, all.size);
  }
  const off_t size = status_of(tracked.file).st_size;
  const off_t old_part = std::min(all.least_size, size);
  for (const auto& [page, content] : all.pages) {
    // The first sectors of a page are new. It is old, new or torn, each as often.
    const std::uint64_t fate = rng.below(3);
    constexpr std::uint64_t sectors = kPageBytes / kSector;
    const std::uint64_t new_sectors = fate == 0 ? 0 : fate == 1 ? sectors : rng.below(sectors);
    ranges.push_back({page + static_cast<off_t>(new_sectors) * kSector, std::min(page + kPageBytes, old_part)});
  }
  const off_t reached = old_part + static_cast<off_t>(rng.below(static_cast<std::uint64_t>(size - old_part + kSector)));
  roll_back(tracked, all.pages, ranges, reached >= size ? size : std::max(old_part, reached / kSector * kSector));
}

Volume::Copies Volume::lose_power(Rng& rng) {
  end_mappings();
  for (auto& [inode, tracked] : tracked_) {
    if (!tracked.undos.empty()) damage(tracked, rng);
  }
  evict_unwritten();
  tracked_.clear();
  return lose_entries(rng);
}

}  // namespace sim::kernel
