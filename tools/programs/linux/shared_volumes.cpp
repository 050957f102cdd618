#include "tools/programs/linux/shared_volumes.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "tools/host/os/within.hpp"
#include "tools/programs/linux/real_files.hpp"

namespace sim::kernel {

using namespace real_files;

namespace {

/// A file that changes is compared whole after each step.
constexpr off_t kMaxSharedFileBytes = off_t{256} << 20U;

std::string content_of(const Found& file) {
  if (!S_ISREG(file.status.st_mode)) return {};
  if (file.status.st_size > kMaxSharedFileBytes)
    throw Unsupported{"changes " + file.path() + ", which has more than 256 MiB and lies on a shared volume"};
  std::string content(static_cast<std::size_t>(file.status.st_size), '\0');
  must_succeed(pread(reopen(file.file, O_RDONLY).get(), content.data(), content.size(), 0) == file.status.st_size, "pread");
  return content;
}

/// At most one extent for each page.
shared::Written difference(std::string known, std::string_view content) {
  shared::Written written{.size = std::ssize(content)};
  known.resize(content.size());
  for (std::size_t page = 0; page < content.size(); page += kPageBytes) {
    std::string_view now = content.substr(page, kPageBytes);
    const std::string_view before = std::string_view(known).substr(page, kPageBytes);
    if (now == before) continue;
    const auto same = static_cast<std::size_t>(std::ranges::mismatch(now, before).in1 - now.begin());
    while (now.back() == before[now.size() - 1]) now.remove_suffix(1);
    written.extents.push_back({.offset = static_cast<std::int64_t>(page + same), .bytes = std::string(now.substr(same))});
  }
  return written;
}

bool write_extents(const Found& file, const shared::Written& written) {
  const Fd writer(S_ISREG(file.status.st_mode) ? open(file.file.proc_path().c_str(), O_WRONLY | O_CLOEXEC) : -1);
  const auto write = [&](const shared::Extent& extent) {
    return pwrite(writer.get(), extent.bytes.data(), extent.bytes.size(), extent.offset) == std::ssize(extent.bytes);
  };
  return ftruncate(writer.get(), written.size) == 0 && std::ranges::all_of(written.extents, write);
}

bool make_entry(const std::string& path, const shared::Created& created) {
  if (S_ISLNK(created.mode)) return symlink(created.target.c_str(), path.c_str()) == 0;
  return (S_ISDIR(created.mode) ? mkdir(path.c_str(), created.mode) : mknod(path.c_str(), created.mode, 0)) == 0;
}

}  // namespace

SharedVolumes::SharedVolumes(Kernel& kernel, Inodes& inodes, Permissions& permissions, std::vector<SharedMount> mounts,
                             std::uint32_t host)
    : kernel_(kernel), inodes_(inodes), permissions_(permissions), mounts_(std::move(mounts)), host_(host) {
  std::ranges::sort(mounts_, std::greater(), &SharedMount::path);  // an inner one comes first
  inodes.on_change = [this](ino_t number) {
    if (tracked_.contains(number)) dirty_.insert(number);
  };
}

// ---- changes of this host -------------------------------------------------------------------------------------------

const SharedMount& SharedVolumes::mount_of(const std::string& path) const {
  const auto mount =
      std::ranges::find_if(mounts_, [&](const SharedMount& candidate) { return cli::is_within(path, candidate.path); });
  if (mount == mounts_.end()) throw Unsupported{"has moved a folder above a shared volume, which is not simulated"};
  return *mount;
}

void SharedVolumes::report(const std::string& path, decltype(shared::Change::what) what) {
  changes_.push_back({.volume = mount_of(path).volume, .path = within_volume(path), .what = std::move(what)});
}

// The newest descriptor is kept: the name of an earlier one may be gone.
void SharedVolumes::before_change(const Found& file) {
  if (!is_shared(file.status)) return;
  const auto [entry, is_new] = tracked_.try_emplace(inodes_.number_of(file.id()));
  entry->second.file = reopen(file.file, O_PATH);
  if (is_new) entry->second.content = content_of(file);
}

void SharedVolumes::note_write(const OpenFile& file) {
  if (is_shared(file.status)) inodes_.note_write(file.id());
}

void SharedVolumes::note_mapping(const OpenFile& file) {
  if (is_shared(file.status)) mapped_.insert(inodes_.number_of(file.id()));
}

SharedLocks& SharedVolumes::locks_of(const Fd& file, FileId id) {
  const ino_t number = inodes_.number_of(id);
  if (!locked_.contains(number)) locked_.emplace(number, Locked{.file = reopen(file, O_PATH), .locks = SharedLocks(file)});
  return locked_.at(number).locks;
}

void SharedVolumes::note_lock(const OpenFile& file) {
  if (is_shared(file.status)) locks_of(file.copy, file.id());
}

void SharedVolumes::note_creation(const Found& file) {
  if (!is_shared(file.status)) return;
  const std::string path = file.path();
  report(path, shared::Created{.mode = file.status.st_mode, .target = S_ISLNK(file.status.st_mode) ? read_link(path) : ""});
  const ino_t number = inodes_.number_of(file.id());
  tracked_[number] = {.file = reopen(file.file, O_PATH)};
  dirty_.insert(number);
}

void SharedVolumes::note_link(const Found& file, const FolderAndName& to) {
  if (!is_shared(file.status)) return;
  if (file.status.st_nlink == 0) return note_creation(*to.find());  // it is of O_TMPFILE
  report(to.path(), shared::Linked{within_volume(file.path())});
}

void SharedVolumes::note_rename(const FolderAndName& from, const FolderAndName& to, unsigned flags) {
  if (is_shared(to.folder.status)) report(to.path(), shared::Renamed{.from = within_volume(from.path()), .flags = flags});
}

void SharedVolumes::note_removal(const FolderAndName& entry) {
  if (is_shared(entry.folder.status)) report(entry.path(), shared::Removed{});
}

void SharedVolumes::require_relays(const Found& file) const {
  if (kernel_.settings.relays_channels || !foreign_channels_.contains(file.id())) return;
  throw Unsupported{"uses " + file.path() +
                    R"( of another node, but sockets and named pipes on a shared volume work only between servers)"};
}

SharedPipe& SharedVolumes::pipe_of(const Found& file) {
  const ino_t number = inodes_.number_of(file.id());
  if (!pipes_.contains(number)) pipes_.emplace(number, SharedPipe(reopen(file.file, O_PATH)));
  return pipes_.at(number);
}

void SharedVolumes::open_pipe(const Found& pipe, bool for_writing) {
  require_relays(pipe);
  if (kernel_.settings.relays_channels && is_shared(pipe.status)) pipe_of(pipe).note_open(for_writing);
}

std::optional<std::uint32_t> SharedVolumes::host_of_socket(const Found& socket) const {
  require_relays(socket);
  const auto maker = foreign_channels_.find(socket.id());
  if (maker == foreign_channels_.end() || maker->second == host_ || !S_ISSOCK(socket.status.st_mode)) return std::nullopt;
  return maker->second;
}

std::string SharedVolumes::shared_name_of(const Found& file) const {
  return mount_of(file.path()).volume + '\0' + within_volume(file.path());
}

std::string SharedVolumes::path_of(const std::string& shared_name) const {
  const std::size_t end = shared_name.find('\0');
  const auto mount = std::ranges::find(mounts_, shared_name.substr(0, end), &SharedMount::volume);
  return mount == mounts_.end() ? "" : mount->path + shared_name.substr(end + 1);
}

// What was written comes first, or its reader would meet the end of the file.
void SharedVolumes::report_pipes() {
  for (auto& [number, pipe] : pipes_) {
    std::optional<shared::Piped> written = pipe.take_written();
    const std::optional<shared::PipeEnds> ends = pipe.take_ends(kernel_.processes);
    if (!written && !ends) continue;
    const std::string path = name_of(*found_as(reopen(pipe.file(), O_PATH)));
    if (path.empty())
      kernel_.findings.remark("uses a named pipe of a shared volume after it was deleted, which no other node sees");
    if (written && !path.empty()) report(path, *std::move(written));
    if (ends && !path.empty()) report(path, *ends);
  }
  std::erase_if(pipes_, [](const auto& entry) { return entry.second.is_idle(); });
}

void SharedVolumes::begin_step() {
  populate_from_image();
  for (auto& [number, pipe] : pipes_) pipe.stand_in_for_others();
}

void SharedVolumes::report_tree(const std::string& folder) {
  for (const std::string& path : paths_in(folder)) {
    const Found file = *found_at(AT_FDCWD, path);
    if (!is_shared(file.status) || within_volume(path).empty()) continue;
    note_creation(file);
    if (S_ISDIR(file.status.st_mode)) report_tree(path);
  }
}

void SharedVolumes::populate_from_image() {
  for (SharedMount& mount : mounts_) {
    if (!mount.is_from_image) continue;
    mount.is_from_image = false;
    const Found root = *found_at(AT_FDCWD, mount.path);
    before_change(root);
    dirty_.insert(inodes_.number_of(root.id()));
    report_tree(mount.path);
  }
}

// Empty: it has none. The name by which it was opened may be gone while another one is left.
std::string SharedVolumes::name_of(const Found& file) const {
  if (file.status.st_nlink == 0) return {};
  const auto is_its_name = [&](const std::string& path) {
    const std::optional<struct stat> status = status_of(path);
    return status && FileId::of(*status) == file.id();
  };
  if (std::string path = file.path(); is_its_name(path)) return path;
  std::set<std::string> names;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(mount_of(file.path()).path)) {
    if (is_its_name(entry.path())) names.insert(entry.path());
  }
  return names.empty() ? "" : *names.begin();
}

void SharedVolumes::report_file(ino_t number) {
  const auto tracked = tracked_.find(number);
  if (tracked == tracked_.end()) return;
  const Found file = *found_as(reopen(tracked->second.file, O_PATH));
  const std::string path = name_of(file);
  if (path.empty()) {
    tracked_.erase(tracked);
    mapped_.erase(number);
    return;
  }
  std::string content = content_of(file);
  std::string& known = tracked->second.content;
  if (content != known) report(path, difference(std::move(known), content));
  tracked->second.content = std::move(content);
  if (!dirty_.contains(number)) return;
  const timespec modified = inodes_.shown(file.status).st_mtim;
  report(path, shared::Attributes{.mode = file.status.st_mode,
                                  .owner = permissions_.owner_of(file),
                                  .modified = modified.tv_sec * kSecond + modified.tv_nsec});
}

// A lock on a deleted file protects nothing, and its release could not be reported. So each host forgets it.
std::vector<shared::Change> SharedVolumes::take_changes() {
  std::set<ino_t> files = dirty_;
  files.insert(mapped_.begin(), mapped_.end());
  for (const ino_t number : files) report_file(number);
  dirty_.clear();
  for (auto& [number, locked] : locked_) {
    std::optional<shared::Locks> locks = locked.locks.take_change();
    const std::string path = locks ? name_of(*found_as(reopen(locked.file, O_PATH))) : "";
    if (!path.empty()) report(path, *std::move(locks));
  }
  forget_needless_locks();
  report_pipes();
  return std::exchange(changes_, {});
}

void SharedVolumes::forget_processes() {
  mapped_.clear();
  for (auto& [number, locked] : locked_) locked.locks.take_change();
  for (auto& [number, pipe] : pipes_) pipe.forget_processes();
}

void SharedVolumes::forget_needless_locks() {
  std::erase_if(locked_,
                [](const auto& entry) { return entry.second.locks.is_empty() || status_of(entry.second.file).st_nlink == 0; });
}

// ---- changes of the others ------------------------------------------------------------------------------------------

// A holder that is killed wakes nobody.
std::int64_t SharedVolumes::next_look() const {
  if (std::ranges::any_of(pipes_, [](const auto& entry) { return entry.second.has_work(); })) return 0;
  const bool has_foreign_locks = std::ranges::any_of(locked_, [](const auto& entry) { return entry.second.locks.has_foreign(); });
  return has_foreign_locks || !pipes_.empty() ? kSecond / 10 : kNever;
}

void SharedVolumes::note_write_above(const std::string& path) {
  if (const auto folder = status_of(std::string(parent_of(path)))) inodes_.note_write(FileId::of(*folder));
}

bool SharedVolumes::repeat_on_name(std::uint32_t host, const std::string& root, const shared::Change& change) {
  const std::string path = root + change.path;
  note_write_above(path);
  if (const auto* linked = std::get_if<shared::Linked>(&change.what)) return link((root + linked->from).c_str(), path.c_str()) == 0;
  if (const auto* renamed = std::get_if<shared::Renamed>(&change.what)) {
    note_write_above(root + renamed->from);
    return renameat2(AT_FDCWD, (root + renamed->from).c_str(), AT_FDCWD, path.c_str(), renamed->flags) == 0;
  }
  const auto* created = std::get_if<shared::Created>(&change.what);
  if (created == nullptr) return remove(path.c_str()) == 0;
  if (!make_entry(path, *created)) return false;
  if (S_ISSOCK(created->mode) || S_ISFIFO(created->mode)) foreign_channels_[FileId::of(*status_of(path))] = host;
  return true;
}

bool SharedVolumes::repeat_on_file(std::uint32_t host, const std::string& path, const shared::Change& change) {
  std::optional<Found> file = found_at(AT_FDCWD, path);
  if (!file) return false;
  if (const auto* locks = std::get_if<shared::Locks>(&change.what)) {
    locks_of(file->file, file->id()).set(host, *locks);
    return true;
  }
  if (const auto* ends = std::get_if<shared::PipeEnds>(&change.what)) {
    pipe_of(*file).set_ends(host, *ends);
    return true;
  }
  if (const auto* piped = std::get_if<shared::Piped>(&change.what)) {
    if (piped->to == host_) pipe_of(*file).receive(piped->bytes);
    return true;
  }
  if (const auto* attributes = std::get_if<shared::Attributes>(&change.what)) {
    permissions_.before_change(*file);
    inodes_.owner_of(file->id()) = attributes->owner;
    inodes_.set_times(file->id(), {{{0, UTIME_OMIT}, timespec_of(attributes->modified)}});
    return attributes->mode == file->status.st_mode || chmod(path.c_str(), attributes->mode) == 0;
  }
  if (!write_extents(*file, std::get<shared::Written>(change.what))) return false;
  file->status = status_of(file->file);
  if (const auto tracked = tracked_.find(inodes_.number_of(file->id())); tracked != tracked_.end())
    tracked->second.content = content_of(*file);
  return true;
}

void SharedVolumes::apply(const shared::Changes& changes) {
  const std::set<ino_t> own = dirty_;
  if (changes.changes.empty()) {
    for (auto& [number, locked] : locked_) locked.locks.set(changes.host, {});
    for (auto& [number, pipe] : pipes_) pipe.set_ends(changes.host, {});
  }
  for (const shared::Change& change : changes.changes) {
    const auto mount = std::ranges::find(mounts_, change.volume, &SharedMount::volume);
    if (mount == mounts_.end()) continue;
    if (!change.path.empty() && mount->is_from_image) {
      mount->is_from_image = false;
      std::error_code is_mounted;
      for (const std::string& path : paths_in(mount->path)) std::filesystem::remove_all(path, is_mounted);
    }
    const bool is_done = change.is_of_name() ? repeat_on_name(changes.host, mount->path, change)
                                             : repeat_on_file(changes.host, mount->path + change.path, change);
    if (!is_done)
      kernel_.findings.remark("misses changes of the volume " + change.volume + ", in which another node has other mounts");
  }
  forget_needless_locks();
  dirty_ = own;
}

}  // namespace sim::kernel
