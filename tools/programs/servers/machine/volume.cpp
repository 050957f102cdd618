#include "tools/programs/servers/machine/volume.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <cstdio>
#include <filesystem>
#include <system_error>

namespace sim::servers {

namespace {

constexpr off_t kPageBytes = 4096;
constexpr off_t kSectorBytes = 512;

/// A failure would make a verdict untrue, so it ends the machine.
void must_succeed(bool done, const char* what) {
  if (!done) throw std::system_error(errno, std::generic_category(), std::string("its disk failed in ") + what);
}

std::optional<struct stat> facts_of(const std::string& path) {
  struct stat facts {};
  return lstat(path.c_str(), &facts) == 0 ? std::optional(facts) : std::nullopt;
}

void restore(int file, off_t page, std::string content, off_t from, off_t to) {
  if (from >= to) return;
  content.resize(kPageBytes);
  must_succeed(pwrite(file, content.data() + (from - page), static_cast<std::size_t>(to - from), from) == to - from, "pwrite");
}

}  // namespace

// ---- changes --------------------------------------------------------------------------------------------------------

void Volume::advance(std::int64_t now) {
  now_ = std::max(now_, now);
  const auto is_young = [&](const Entry& entry) { return entry.at + kWriteBack > now_; };
  commit_entries(static_cast<std::size_t>(std::find_if(journal_.begin(), journal_.end(), is_young) - journal_.begin()));
  if (now_ < next_write_back_) return;
  // Linux writes a whole file when its oldest change has expired.
  std::erase_if(dirty_, [&](const auto& it) { return it.second.undos.front().since + kWriteBack <= now_; });
  next_write_back_ = now_ + kWriteBack;
  for (const auto& [inode, dirty] : dirty_) next_write_back_ = std::min(next_write_back_, dirty.undos.front().since + kWriteBack);
}

Volume::Undo& Volume::save_pages(int file, const struct stat& facts, off_t from, off_t to) {
  modified_[facts.st_ino] = now_;
  Dirty& dirty = dirty_[facts.st_ino];
  if (!dirty.file) dirty.file = guest::Fd(open(("/proc/self/fd/" + std::to_string(file)).c_str(), O_RDWR | O_CLOEXEC));
  must_succeed(static_cast<bool>(dirty.file), "open");
  if (dirty.undos.empty() || dirty.undos.back().sealed)
    dirty.undos.push_back({.number = ++changes_, .since = now_, .size = facts.st_size, .least_size = facts.st_size});
  Undo& undo = dirty.undos.back();
  // Beyond least_size, all old pages were saved when the file was cut.
  const off_t end = std::min(to, undo.least_size);
  for (off_t page = from / kPageBytes * kPageBytes; page < end && from < end; page += kPageBytes) {
    if (undo.pages.contains(page)) continue;
    std::string content(kPageBytes, '\0');
    must_succeed(pread(dirty.file.get(), content.data(), content.size(), page) >= 0, "pread");
    undo.pages[page] = content.substr(0, content.find_last_not_of('\0') + 1);
  }
  return undo;
}

void Volume::before_write(int file, const struct stat& facts, off_t from, off_t to) { save_pages(file, facts, from, to); }

void Volume::before_resize(int file, const struct stat& facts, off_t size) {
  Undo& undo = save_pages(file, facts, size, facts.st_size);
  undo.least_size = std::min(undo.least_size, size);
}

Volume::Entry Volume::prepare(Entry::Kind kind, std::string path, std::string from) {
  Entry entry{.kind = kind, .path = std::move(path), .from = std::move(from), .at = now_, .number = ++changes_};
  const bool replaces = kind == Entry::Kind::removed || kind == Entry::Kind::renamed;
  const std::optional<struct stat> before = replaces ? facts_of(entry.path) : std::nullopt;
  if (before && S_ISDIR(before->st_mode)) {
    entry.folder = before->st_mode;
  } else if (before) {
    entry.kept = attic_ + "/" + std::to_string(entry.number);
    must_succeed(link(entry.path.c_str(), entry.kept.c_str()) == 0, "link");
  }
  return entry;
}

void Volume::record(Entry entry) {
  for (const std::string* name : {&entry.path, &entry.from}) {
    const auto folder = name->empty() ? std::nullopt : facts_of(std::filesystem::path(*name).parent_path());
    if (!folder) continue;
    entry.durable_by.push_back(folder->st_ino);
    modified_[folder->st_ino] = now_;
  }
  if (const auto own = facts_of(entry.path)) {
    if (!posix_) entry.durable_by.push_back(own->st_ino);
    modified_.try_emplace(own->st_ino, now_);
  }
  journal_.push_back(std::move(entry));
}

void Volume::abandon(const Entry& entry) {
  if (!entry.kept.empty()) must_succeed(unlink(entry.kept.c_str()) == 0, "unlink");
}

std::int64_t Volume::modified(ino_t file) const {
  const auto found = modified_.find(file);
  return found == modified_.end() ? 0 : found->second;
}

// ---- syncs ----------------------------------------------------------------------------------------------------------

void Volume::commit_entries(std::size_t count) {
  for (; count > 0; --count) {
    abandon(journal_.front());
    journal_.pop_front();
  }
}

Volume::Flush Volume::begin_flush(std::optional<ino_t> file) {
  for (auto& [inode, dirty] : dirty_) {
    if (!file || inode == *file) dirty.undos.back().sealed = true;
  }
  return {file, changes_};
}

void Volume::finish(const Flush& flush) {
  for (auto at = dirty_.begin(); at != dirty_.end();) {
    std::deque<Undo>& undos = at->second.undos;
    const bool meant = !flush.file || at->first == *flush.file;
    while (meant && !undos.empty() && undos.front().number <= flush.up_to) undos.pop_front();
    at = undos.empty() ? dirty_.erase(at) : std::next(at);
  }
  const auto is_covered = [&](const Entry& entry) {
    return entry.number <= flush.up_to && (!flush.file || std::ranges::count(entry.durable_by, *flush.file) > 0);
  };
  commit_entries(static_cast<std::size_t>(journal_.rend() - std::find_if(journal_.rbegin(), journal_.rend(), is_covered)));
}

// ---- a power loss ---------------------------------------------------------------------------------------------------

void Volume::damage(Dirty& dirty, Rng& luck) {
  Undo all = std::move(dirty.undos.front());
  for (std::size_t i = 1; i < dirty.undos.size(); ++i) {
    all.pages.merge(dirty.undos[i].pages);  // the oldest content stays
    all.least_size = std::min(all.least_size, dirty.undos[i].least_size);
  }
  const int file = dirty.file.get();
  if (luck.below(2) == 0) {  // nothing has reached the disk, which is the usual case
    must_succeed(ftruncate(file, all.size) == 0, "ftruncate");
    for (const auto& [page, content] : all.pages) restore(file, page, content, page, std::min(page + kPageBytes, all.size));
    return;
  }
  const off_t size = lseek(file, 0, SEEK_END);
  const off_t old_part = std::min(all.least_size, size);
  for (const auto& [page, content] : all.pages) {
    // The first sectors of a page are new. It is old, new or torn, each as often.
    const std::uint64_t fate = luck.below(3);
    constexpr std::uint64_t sectors = kPageBytes / kSectorBytes;
    const std::uint64_t new_sectors = fate == 0 ? 0 : fate == 1 ? sectors : luck.below(sectors);
    restore(file, page, content, page + static_cast<off_t>(new_sectors) * kSectorBytes, std::min(page + kPageBytes, old_part));
  }
  const off_t reached = old_part + static_cast<off_t>(luck.below(static_cast<std::uint64_t>(size - old_part + kSectorBytes)));
  const off_t kept = reached >= size ? size : std::max(old_part, reached / kSectorBytes * kSectorBytes);
  must_succeed(ftruncate(file, kept) == 0, "ftruncate");
}

// All later entries are undone already, so the paths are as they were just after this one.
void Volume::undo(const Entry& entry) {
  const char* path = entry.path.c_str();
  switch (entry.kind) {
    case Entry::Kind::created: std::filesystem::remove_all(entry.path); break;  // a folder may still have a socket
    case Entry::Kind::removed: break;
    case Entry::Kind::renamed: must_succeed(rename(path, entry.from.c_str()) == 0, "rename"); break;
    case Entry::Kind::exchanged:
      must_succeed(renameat2(AT_FDCWD, path, AT_FDCWD, entry.from.c_str(), RENAME_EXCHANGE) == 0, "rename");
      break;
  }
  if (!entry.kept.empty()) must_succeed(rename(entry.kept.c_str(), path) == 0, "rename");
  if (entry.folder) must_succeed(mkdir(path, *entry.folder) == 0, "mkdir");
}

void Volume::lose_power(Rng& luck) {
  for (auto& [inode, dirty] : dirty_) damage(dirty, luck);
  dirty_.clear();
  commit_entries(luck.below(2) == 0 ? 0 : luck.below(journal_.size() + 1));
  for (; !journal_.empty(); journal_.pop_back()) undo(journal_.back());
}

}  // namespace sim::servers
