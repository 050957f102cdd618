#include "tools/programs/linux/permissions.hpp"

#include <linux/capability.h>
#include <unistd.h>

#include <cstdlib>

#include "tools/programs/linux/real_files.hpp"

namespace sim::kernel {

namespace {

constexpr mode_t kAllExecute = S_IXUSR | S_IXGRP | S_IXOTH;

}  // namespace

Permissions::Permissions(Kernel& kernel, Inodes& inodes, const Mounts& mounts)
    : kernel_(kernel),
      inodes_(inodes),
      first_owners_(mounts.owners),
      mount_points_(mounts.mount_points),
      is_read_only_(mounts.is_read_only) {}

// ---- owners ---------------------------------------------------------------------------------------------------------

// An image may have 100,000 files. So a file's first owner is looked up by its path, when it is first needed.
Owner Permissions::owner_of(const Found& file) {
  std::optional<Owner>& owner = inodes_.owner_of(file.id());
  if (!owner) owner = value_at(first_owners_, file.path());
  return *owner;
}

Owner Permissions::owner_of(const Call& call, const FileName& name, const struct stat& status) {
  if (const std::optional<Owner>& known = inodes_.owner_of(FileId::of(status))) return *known;
  const Device device = inodes_.device_of(status.st_dev);
  if (device == Device::dev || device == Device::user_files) return {};
  if (device != Device::proc && !stores_files(device)) return call.thread.credentials.as_owner();
  const std::optional<Found> file = look_up(call, name);
  if (!file) return {};
  if (device != Device::proc) return owner_of(*file);
  const std::string in_proc = (file->path() + "/").substr(std::string_view("/proc/").size());
  const Thread* const subject = kernel_.processes.find_thread(std::atol(in_proc.c_str()));
  return subject == nullptr ? Owner{} : subject->credentials.as_owner();
}

void Permissions::note_creation(const Credentials& who, FileId file, const Found& folder) {
  if (!is_checked(folder)) return;
  Owner owner = who.as_owner();
  if ((folder.status.st_mode & S_ISGID) != 0) owner.gid = owner_of(folder).gid;
  inodes_.owner_of(file) = owner;
}

// Afterwards their paths would give other owners.
void Permissions::before_move(const Found& file) {
  if (!is_checked(file)) return;
  owner_of(file);
  if (!S_ISDIR(file.status.st_mode) || !settled_folders_.insert(file.id()).second) return;
  for (const std::string& path : real_files::paths_in(file.path())) {
    if (const std::optional<Found> child = found_at(AT_FDCWD, path)) before_move(*child);
  }
}

// An overlay copies a file of the image when it first changes. The copy has the old inode number only while the kernel keeps the
// file in its cache, so it is held. A file with several names gets a new number at once.
void Permissions::before_change(Found& file) {
  if (!is_checked(file)) return;
  const Owner owner = owner_of(file);
  if (S_ISDIR(file.status.st_mode)) return public_folders_.clear();
  if (!has_time_of_image(file.status) || copied_up_.contains(file.id())) return;
  const FileTimes same{file.status.st_atim, file.status.st_mtim};
  utimensat(file.file.get(), "", same.data(), AT_EMPTY_PATH);  // if the copy fails, so does the program's call
  file.status = real_files::status_of(file.file);
  inodes_.owner_of(file.id()) = owner;
  copied_up_[file.id()] = real_files::reopen(file.file, O_PATH);
}

void Permissions::note_exec(Thread& thread) {
  if (!kernel_.settings.is_container()) return;
  const std::optional<Found> program = found_as(Fd(open(path_in_proc(thread.tid(), "exe").c_str(), O_PATH | O_CLOEXEC)));
  if (program) thread.credentials.execute(owner_of(*program), program->status.st_mode);
}

// ---- checks ---------------------------------------------------------------------------------------------------------

bool Permissions::is_checked(const Found& file) const {
  return kernel_.settings.is_container() && stores_files(inodes_.device_of(file.status.st_dev));
}

bool Permissions::allows(const Credentials& who, const Found& file, int mode) {
  const mode_t bits = file.status.st_mode;
  if (who.is_capable(CAP_DAC_OVERRIDE)) return (mode & X_OK) == 0 || S_ISDIR(bits) || (bits & kAllExecute) != 0;
  const Owner owner = owner_of(file);
  mode_t granted = bits;
  if (who.is_in_group(owner.gid)) granted = bits >> 3U;
  if (who.user.file_system == owner.uid) granted = bits >> 6U;
  return (static_cast<mode_t>(mode) & ~granted & S_IRWXO) == 0;
}

void Permissions::require_search(const Credentials& who, const Found& file) {
  if (file.folders_searched == 0 || who.is_capable(CAP_DAC_OVERRIDE)) return;
  const std::string path = file.path();
  int level = 0;
  bool is_public = true;
  for (std::string_view above = parent_of(path); above != "/" && !public_folders_.contains(above); above = parent_of(above)) {
    const std::optional<Found> folder = found_at(AT_FDCWD, std::string(above));
    if (!folder) return;  // it is deleted
    ++level;
    if (level <= file.folders_searched && !allows(who, *folder, X_OK)) fail_with(EACCES);
    is_public = is_public && (folder->status.st_mode & kAllExecute) == kAllExecute;
  }
  if (is_public) public_folders_.emplace(parent_of(path));
}

void Permissions::require_writable(const Found& file) const {
  const bool is_stored = !S_ISFIFO(file.status.st_mode) && !S_ISSOCK(file.status.st_mode);
  if (is_stored && !is_read_only_.empty() && value_at(is_read_only_, file.path())) fail_with(EROFS);
}

void Permissions::require(const Credentials& who, const Found& file, int mode) {
  if (!is_checked(file)) return;
  require_search(who, file);
  if ((mode & W_OK) != 0) require_writable(file);
  if (!allows(who, file, mode)) fail_with(EACCES);
}

void Permissions::require_lookup(const Call& call, const FileName& name) {
  const Credentials& who = call.thread.credentials;
  if (!kernel_.settings.is_container() || who.is_capable(CAP_DAC_OVERRIDE)) return;
  if (const std::optional<FolderAndName> entry = look_up_entry(call, name)) require(who, entry->folder, X_OK);
}

void Permissions::require_entry(const Credentials& who, const FolderAndName& entry) {
  if (!is_checked(entry.folder)) return;
  require(who, entry.folder, W_OK | X_OK);
  std::optional<Found> file = entry.find();
  if (!file) return;
  if (mount_points_.contains(entry.path())) fail_with(EBUSY);
  require_writable(*file);
  const bool is_sticky = (entry.folder.status.st_mode & S_ISVTX) != 0;
  if (is_sticky && owner_of(entry.folder).uid != who.user.file_system) require_owner(who, *file);
  before_change(*file);
}

void Permissions::require_same_mount(const Found& one, const Found& other) const {
  if (!mount_points_.empty() && value_at(mount_points_, one.path()) != value_at(mount_points_, other.path())) fail_with(EXDEV);
}

void Permissions::require_owner(const Credentials& who, const Found& file) {
  if (!is_checked(file)) return;
  require(who, file, F_OK);
  require_writable(file);
  if (owner_of(file).uid != who.user.file_system && !who.is_capable(CAP_FOWNER)) fail_with(EPERM);
}

void Permissions::require_times(const Credentials& who, const Found& file, const FileTimes& times) {
  if (!is_checked(file)) return;
  const bool is_touch = times[0].tv_nsec == UTIME_NOW && times[1].tv_nsec == UTIME_NOW;
  if (is_touch && owner_of(file).uid != who.user.file_system) return require(who, file, W_OK);
  require_owner(who, file);
}

void Permissions::chown(const Credentials& who, Found& file, Owner wanted) {
  if (!is_checked(file)) return;
  require(who, file, F_OK);
  require_writable(file);
  const Owner old = owner_of(file);
  const Owner owner{.uid = wanted.uid == kSameId ? old.uid : wanted.uid, .gid = wanted.gid == kSameId ? old.gid : wanted.gid};
  const bool changes_nothing = wanted.uid == kSameId && wanted.gid == kSameId;
  const bool stays_own =
      old.uid == who.user.file_system && owner.uid == old.uid && (owner.gid == old.gid || who.is_in_group(owner.gid));
  if (!changes_nothing && !stays_own && !who.is_capable(CAP_CHOWN)) fail_with(EPERM);
  inodes_.owner_of(file.id()) = owner;
  if (!S_ISREG(file.status.st_mode) || (file.status.st_mode & (S_ISUID | S_ISGID)) == 0) return;
  before_change(file);
  real_files::must_succeed(fchownat(file.file.get(), "", kSameId, kSameId, AT_EMPTY_PATH) == 0, "chown");  // it clears those bits
}

}  // namespace sim::kernel
