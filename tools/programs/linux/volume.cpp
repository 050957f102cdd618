#include "tools/programs/linux/volume.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstdio>
#include <filesystem>
#include <system_error>

namespace sim::kernel {

namespace {

constexpr off_t kPage = 4096;
constexpr off_t kSector = 512;
/// Writes through a mapping count as this much older than they are, at most.
constexpr std::int64_t kCompareEvery = 5 * kSecond;
/// Each may hold a descriptor. ext4 too commits early when its journal is full.
constexpr std::size_t kMaxEntries = 2048;

/// A failure would make a verdict untrue, so it ends the host.
void must_succeed(bool done, const char* what) {
  if (!done) throw std::system_error(errno, std::generic_category(), std::string("its disk failed in ") + what);
}

std::optional<struct stat> status_of(const std::string& path) {
  struct stat status {};
  return lstat(path.c_str(), &status) == 0 ? std::optional(status) : std::nullopt;
}

struct stat status_of(const Fd& file) {
  struct stat status {};
  must_succeed(fstat(file.get(), &status) == 0, "fstat");
  return status;
}

Fd reopen(const Fd& file, int flags) {
  Fd again(open(file.proc_path().c_str(), flags | O_CLOEXEC));
  must_succeed(static_cast<bool>(again), "open");
  return again;
}

std::string read_page(const Fd& file, off_t page) {
  std::array<char, kPage> content{};
  must_succeed(pread(file.get(), content.data(), content.size(), page) >= 0, "pread");
  const std::string_view all(content.data(), content.size());
  return std::string(all.substr(0, all.find_last_not_of('\0') + 1));
}

/// Those that are not all zeros.
std::map<off_t, std::string> read_pages(const Fd& file) {
  std::map<off_t, std::string> pages;
  for (off_t data = lseek(file.get(), 0, SEEK_DATA); data >= 0;) {
    const off_t hole = lseek(file.get(), data, SEEK_HOLE);
    for (off_t page = data / kPage * kPage; page < hole; page += kPage) {
      if (std::string content = read_page(file, page); !content.empty()) pages.emplace_hint(pages.end(), page, std::move(content));
    }
    data = lseek(file.get(), hole, SEEK_DATA);
  }
  return pages;
}

void restore(const Fd& file, off_t page, std::string content, ByteRange range) {
  if (range.from >= range.to) return;
  content.resize(kPage);
  const off_t size = range.to - range.from;
  must_succeed(pwrite(file.get(), content.data() + (range.from - page), static_cast<std::size_t>(size), range.from) == size,
               "pwrite");
}

/// Linux gives a file no name again once it has lost its last.
Fd make_copy(const Fd& original, const std::string& path) {
  const struct stat status = status_of(original);
  if (S_ISLNK(status.st_mode)) {
    std::array<char, PATH_MAX> target{};
    must_succeed(readlinkat(original.get(), "", target.data(), target.size() - 1) >= 0, "readlink");
    must_succeed(symlink(target.data(), path.c_str()) == 0, "symlink");
  } else {
    must_succeed(mknod(path.c_str(), status.st_mode, 0) == 0 && chmod(path.c_str(), status.st_mode) == 0, "mknod");
  }
  Fd copy(open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  if (!S_ISREG(status.st_mode)) return copy;
  const Fd writer = reopen(copy, O_WRONLY);
  must_succeed(ftruncate(writer.get(), status.st_size) == 0, "ftruncate");
  for (const auto& [page, content] : read_pages(reopen(original, O_RDONLY)))
    restore(writer, page, content, {page, page + std::ssize(content)});
  return copy;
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
    if (!tracked.undos.empty() && tracked.undos.front().since + kWriteBack <= now_) tracked.undos.clear();
    if (!tracked.undos.empty()) next_write_back_ = std::min(next_write_back_, tracked.undos.front().since + kWriteBack);
    if (tracked.mapped && status_of(tracked.file).st_nlink == 0) tracked.mapped.reset();
    if (tracked.mapped) next_write_back_ = std::min(next_write_back_, now_ + kCompareEvery);
  }
  std::erase_if(tracked_, [](const auto& entry) { return entry.second.undos.empty() && !entry.second.mapped; });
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

Volume::Undo& Volume::save_pages(const Fd& file, const struct stat& status, ByteRange range) {
  Tracked& tracked = track(file, status.st_ino);
  Undo& undo = open_undo(tracked, status.st_size, now_);
  // Beyond least_size, all old pages were saved when the file was cut.
  const off_t end = std::min(range.to, undo.least_size);
  for (off_t page = range.from / kPage * kPage; page < end && range.from < end; page += kPage) {
    if (undo.pages.contains(page)) continue;
    if (!tracked.mapped) {
      undo.pages[page] = read_page(tracked.file, page);
    } else {
      const auto known = tracked.mapped->find(page);
      undo.pages[page] = known == tracked.mapped->end() ? "" : known->second;
    }
  }
  return undo;
}

void Volume::before_write(const Fd& file, const struct stat& status, ByteRange range) { save_pages(file, status, range); }

void Volume::before_resize(const Fd& file, const struct stat& status, off_t size) {
  Undo& undo = save_pages(file, status, {size, status.st_size});
  undo.least_size = std::min(undo.least_size, size);
}

void Volume::before_mapping(const Fd& file, const struct stat& status) {
  Tracked& tracked = track(file, status.st_ino);
  if (tracked.mapped) return;
  tracked.mapped = read_pages(tracked.file);
  tracked.compared_at = now_;
  next_write_back_ = std::min(next_write_back_, now_ + kCompareEvery);
}

void Volume::compare_mapped(Tracked& tracked) {
  if (!tracked.mapped) return;
  const Pages before = std::exchange(*tracked.mapped, read_pages(tracked.file));
  const std::int64_t since = std::exchange(tracked.compared_at, now_);
  if (before == *tracked.mapped) return;
  Undo& undo = open_undo(tracked, status_of(tracked.file).st_size, since);
  for (const auto& [page, content] : before) {
    const auto now = tracked.mapped->find(page);
    if (page < undo.least_size && (now == tracked.mapped->end() || now->second != content)) undo.pages.try_emplace(page, content);
  }
  for (const auto& [page, content] : *tracked.mapped) {
    if (page < undo.least_size && !before.contains(page)) undo.pages.try_emplace(page);
  }
}

void Volume::end_mappings() {
  for (auto& [inode, tracked] : tracked_) {
    compare_mapped(tracked);
    tracked.mapped.reset();
  }
}

// ---- changes of directories -----------------------------------------------------------------------------------------

// A descriptor by its present name would hold its folder too. So it gets another name, for a moment.
Fd Volume::keep_unnamed(const std::string& path, const struct stat& status) const {
  const std::string name = undo_dir_ + "/kept";
  if (status.st_nlink == 1 && watched_.contains(status.st_ino)) {
    make_copy(Fd(open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC)), name);
  } else {
    must_succeed(link(path.c_str(), name.c_str()) == 0, "link");
  }
  Fd kept(open(name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  must_succeed(static_cast<bool>(kept), "open");
  must_succeed(unlink(name.c_str()) == 0, "unlink");
  return kept;
}

Volume::Entry Volume::prepare(Entry::Kind kind, std::string path, std::string from) {
  Entry entry{.kind = kind, .path = std::move(path), .from = std::move(from), .at = now_, .number = ++changes_};
  const bool replaces = kind == Entry::Kind::removed || kind == Entry::Kind::renamed;
  const std::optional<struct stat> before = replaces ? status_of(entry.path) : std::nullopt;
  if (before && S_ISDIR(before->st_mode)) {
    entry.folder = before->st_mode;
  } else if (before) {
    entry.kept = keep_unnamed(entry.path, *before);
    entry.inode = before->st_ino;
  }
  return entry;
}

void Volume::record(Entry entry) {
  if (auto tracked = tracked_.extract(entry.inode)) {
    tracked.key() = status_of(entry.kept).st_ino;
    tracked.mapped().file = reopen(entry.kept, O_RDONLY);
    tracked_.insert(std::move(tracked));
  }
  for (const std::string* name : {&entry.path, &entry.from}) {
    const auto folder = name->empty() ? std::nullopt : status_of(std::filesystem::path(*name).parent_path());
    if (folder) entry.durable_by.push_back(folder->st_ino);
  }
  if (const auto own = status_of(entry.path); own && !posix_) entry.durable_by.push_back(own->st_ino);
  journal_.push_back(std::move(entry));
  if (journal_.size() > kMaxEntries) commit_entries(1);
}

off_t Volume::hidden_bytes() const {
  std::map<ino_t, off_t> deleted;
  const auto add = [&](const Fd& file) {
    if (!file) return;
    if (const struct stat status = status_of(file); status.st_nlink == 0) deleted[status.st_ino] = status.st_blocks * kSector;
  };
  for (const Entry& entry : journal_) add(entry.kept);
  for (const auto& [inode, tracked] : tracked_) add(tracked.file);
  off_t bytes = 0;
  for (const auto& [inode, size] : deleted) bytes += size;
  return bytes;
}

// ---- syncs ----------------------------------------------------------------------------------------------------------

void Volume::commit_entries(std::size_t count) {
  journal_.erase(journal_.begin(), journal_.begin() + static_cast<std::ptrdiff_t>(count));
}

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
  if (!flush.range || std::ranges::any_of(undos, has_other_size)) {
    std::erase_if(undos, is_covered);
    return;
  }
  for (Undo& undo : undos) {
    if (is_covered(undo)) undo.pages.erase(undo.pages.lower_bound(flush.range->from), undo.pages.lower_bound(flush.range->to));
  }
  const off_t size = status_of(tracked.file).st_size;
  std::erase_if(undos, [&](const Undo& undo) { return undo.pages.empty() && undo.least_size == size && undo.size == size; });
}

void Volume::finish_entries(const Flush& flush) {
  const auto is_covered = [&](const Entry& entry) {
    return entry.number <= flush.up_to && (!flush.file || std::ranges::count(entry.durable_by, *flush.file) > 0);
  };
  const auto end = std::find_if(journal_.rbegin(), journal_.rend(), is_covered).base();
  if (posix_ && !std::all_of(journal_.begin(), end, is_covered)) was_kinder_than_posix_ = true;
  journal_.erase(journal_.begin(), end);
}

void Volume::finish(const Flush& flush) {
  for (auto& [inode, tracked] : tracked_) {
    if (!flush.file || inode == *flush.file) finish_content(tracked, flush);
  }
  std::erase_if(tracked_, [](const auto& entry) { return entry.second.undos.empty() && !entry.second.mapped; });
  finish_entries(flush);
}

// ---- a power loss ---------------------------------------------------------------------------------------------------

void Volume::damage(Tracked& tracked, Rng& rng) {
  Undo all = std::move(tracked.undos.front());
  for (std::size_t i = 1; i < tracked.undos.size(); ++i) {
    all.pages.merge(tracked.undos[i].pages);  // the oldest content stays
    all.least_size = std::min(all.least_size, tracked.undos[i].least_size);
  }
  const Fd file = reopen(tracked.file, O_WRONLY);
  if (rng.below(2) == 0) {  // nothing has reached the disk, which is the usual case
    must_succeed(ftruncate(file.get(), all.size) == 0, "ftruncate");
    for (const auto& [page, content] : all.pages) restore(file, page, content, {page, std::min(page + kPage, all.size)});
    return;
  }
  const off_t size = lseek(file.get(), 0, SEEK_END);
  const off_t old_part = std::min(all.least_size, size);
  for (const auto& [page, content] : all.pages) {
    // The first sectors of a page are new. It is old, new or torn, each as often.
    const std::uint64_t fate = rng.below(3);
    constexpr std::uint64_t sectors = kPage / kSector;
    const std::uint64_t new_sectors = fate == 0 ? 0 : fate == 1 ? sectors : rng.below(sectors);
    restore(file, page, content, {page + static_cast<off_t>(new_sectors) * kSector, std::min(page + kPage, old_part)});
  }
  const off_t reached = old_part + static_cast<off_t>(rng.below(static_cast<std::uint64_t>(size - old_part + kSector)));
  const off_t kept = reached >= size ? size : std::max(old_part, reached / kSector * kSector);
  must_succeed(ftruncate(file.get(), kept) == 0, "ftruncate");
}

// All later entries are undone already, so the paths are as they were just after this one.
void Volume::undo(const Entry& entry, std::map<ino_t, Fd>& copies) {
  const char* path = entry.path.c_str();
  switch (entry.kind) {
    case Entry::Kind::created: std::filesystem::remove_all(entry.path); break;  // a folder may still have a socket
    case Entry::Kind::removed: break;
    case Entry::Kind::renamed: must_succeed(rename(path, entry.from.c_str()) == 0, "rename"); break;
    case Entry::Kind::exchanged:
      must_succeed(renameat2(AT_FDCWD, path, AT_FDCWD, entry.from.c_str(), RENAME_EXCHANGE) == 0, "rename");
      break;
  }
  if (entry.folder || entry.kept) std::filesystem::remove(entry.path);  // a socket may have taken the name
  if (entry.folder) must_succeed(mkdir(path, *entry.folder) == 0, "mkdir");
  if (!entry.kept) return;
  const Fd& source = copies.contains(entry.inode) ? copies.at(entry.inode) : entry.kept;
  if (status_of(source).st_nlink == 0) {
    copies[entry.inode] = make_copy(entry.kept, entry.path);
  } else {
    must_succeed(linkat(AT_FDCWD, source.proc_path().c_str(), AT_FDCWD, path, AT_SYMLINK_FOLLOW) == 0, "link");
  }
}

Volume::Copies Volume::lose_power(Rng& rng) {
  end_mappings();
  for (auto& [inode, tracked] : tracked_) {
    if (!tracked.undos.empty()) damage(tracked, rng);
  }
  tracked_.clear();
  commit_entries(rng.below(2) == 0 ? 0 : rng.below(journal_.size() + 1));
  std::map<ino_t, Fd> files;
  for (; !journal_.empty(); journal_.pop_back()) undo(journal_.back(), files);
  Copies copies;
  for (const auto& [inode, file] : files) copies[inode] = status_of(file).st_ino;
  return copies;
}

}  // namespace sim::kernel
