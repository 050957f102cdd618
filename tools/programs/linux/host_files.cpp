#include "tools/programs/linux/host_files.hpp"

#include <dirent.h>
#include <linux/magic.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "sim/core/digest.hpp"
#include "tools/programs/linux/fifo.hpp"
#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/host.hpp"

namespace sim::kernel {

namespace {

using EntryKind = Volume::Entry::Kind;

/// The greatest position that all file systems accept.
constexpr off_t kEndOfFolder = 0x7fff'ffff;

/// A folder is listed by a hash of its names, as in ext4. So a position stays valid while entries come and go. /proc lists its
/// numbers last, and in order.
off_t position_of(const std::string& name, bool is_in_proc) {
  constexpr off_t kHashes = 0x4000'0000;
  if (name == "." || name == "..") return std::ssize(name) - 1;
  if (is_in_proc && name.find_first_not_of("0123456789") == std::string::npos) return kHashes + 2 + std::atol(name.c_str());
  return 2 + static_cast<off_t>(digest_of_text(name) % kHashes);
}

/// Whether tmpfs knows O_DIRECT depends on the kernel, and it would change nothing.
Request without_direct(const Call& call, OpenHow how) {
  return how.flags_index ? call.request.with(*how.flags_index, how.flags & ~O_DIRECT) : call.request;
}

/// Images log to /proc/1/fd/1, but without a PidNamespace their main process is not process 1.
Outcome open_log(Call& call, FileName name) {
  const StackScratch path(call.thread, path_in_proc(call.process.task, "fd/2") + '\0');
  return returns(call.execute(call.request.with(name.path.index, path.pointer())));
}

bool kernel_lets_write(const Call& call, const Found& found) {
  return call.kernel.settings.is_container() || (found.status.st_mode & S_IWUSR) != 0;
}

/// As R_OK and W_OK. A call that must fail for another reason needs neither.
int rights_to_open(const Found& found, int flags) {
  const int access = flags & O_ACCMODE;
  const bool writes = access != O_RDONLY || (flags & O_TRUNC) != 0;
  const bool is_wrong_kind = S_ISDIR(found.status.st_mode) ? writes : (flags & O_DIRECTORY) != 0;
  if ((flags & O_PATH) != 0 || (flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL) || is_wrong_kind) return F_OK;
  return (access == O_WRONLY ? 0 : R_OK) | (writes ? W_OK : 0);
}

/// glibc makes fstat as fstatat with an empty path.
bool is_fstat(const Call& call, FileName name) {
  if (call.request.number == SYS_fstat) return true;
  if (call.request.number != SYS_newfstatat || call.request.arguments[3] != AT_EMPTY_PATH || name.folder < 0) return false;
  char first = 0;
  return call.memory.try_read(name.path.text, &first, 1) && first == 0;
}

}  // namespace

// ---- opening --------------------------------------------------------------------------------------------------------

void HostFiles::vet(Call& call, const Found& found) {
  if (inodes_.device_of(found.status.st_dev) != Device::proc) return;
  const std::string path = found.path();
  if (procfs_.shows(path)) return;
  call.kernel.findings.note_missing("the file " + Procfs::general_name(path));
  fail_with(ENOENT);
}

// Nothing: the call names no such path.
std::optional<long> HostFiles::execute_on_provided(Call& call, FileName name, const Request& request) const {
  const auto provided = provided_.find(name.read_path(call.memory).value_or(""));
  if (provided == provided_.end()) return std::nullopt;
  const StackScratch file(call.thread, provided->second + '\0');
  return call.execute(request.with(name.path.index, file.pointer()));
}

Outcome HostFiles::access(Call& call, FileName name, int mode) {
  const std::optional<Found> found = call.kernel.settings.is_container() ? look_up(call, name) : std::nullopt;
  if (!found || !stores_files(inodes_.device_of(found->status.st_dev)))
    return {.result = execute_on_provided(call, name, call.request)};
  if ((mode & ~(R_OK | W_OK | X_OK)) != 0) return fails(EINVAL);
  const Credentials& who = call.thread.credentials;
  permissions_.require(name.by_effective_ids ? who : who.with_real_ids(), *found, mode);
  return returns(0);
}

Outcome HostFiles::chdir(Call& call, FileName name) {
  const std::optional<Found> found = look_up(call, name);
  if (found && S_ISDIR(found->status.st_mode)) permissions_.require(call.thread.credentials, *found, X_OK);
  return passes();
}

Outcome HostFiles::open(Call& call, FileName name, OpenHow how) {
  std::optional<Found> found = look_up(call, name);
  const bool is_unnamed = (how.flags & O_TMPFILE) == O_TMPFILE;
  const bool lacks_init = call.kernel.settings.is_container() && !call.kernel.settings.has_pid_namespace();
  if (found && found->is_output_of_init && lacks_init) return open_log(call, name);
  if (found && !is_unnamed) return open_existing(call, *found, how);
  if ((how.flags & O_CREAT) != 0 || is_unnamed) return create_file(call, name, how);
  if (const std::optional<long> fd = execute_on_provided(call, name, call.request)) return returns(*fd);
  permissions_.require_lookup(call, name);
  if (const std::string path = *name.read_path(call.memory); path.starts_with("/sys/") || path.starts_with("/dev/"))
    call.kernel.findings.note_missing("the file " + path);
  return (how.flags & O_TRUNC) == 0 ? passes() : passes_at_once();
}

Outcome HostFiles::open_existing(Call& call, Found& found, OpenHow how) {
  vet(call, found);
  const int rights = rights_to_open(found, how.flags);
  permissions_.require(call.thread.credentials, found, rights);
  if (rights != F_OK && S_ISFIFO(found.status.st_mode)) shared_.open_pipe(found, (rights & W_OK) != 0);
  if ((rights & W_OK) != 0 && S_ISREG(found.status.st_mode)) before_change(found);
  const bool is_named_pipe = inodes_.is_named_pipe(found.status);
  if (is_named_pipe && (how.flags & (O_NONBLOCK | O_PATH)) == 0 && (how.flags & O_ACCMODE) != O_RDWR) return open_fifo(call, how);
  if (S_ISCHR(found.status.st_mode) && inodes_.device_of(found.status.st_dev) == Device::terminals)
    call.kernel.findings.remark("uses a pseudo-terminal, which the kernel serves in real time");

  const bool is_exclusive = (how.flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL);
  if ((how.flags & O_TRUNC) != 0 && !is_exclusive && S_ISREG(found.status.st_mode)) {
    if (is_on_disk(found)) {
      call.host().traps.before_change(call, found.file);
      const long fd = disk_.resize(found.file, found.status, 0, [&] { return call.execute(without_direct(call, how)); });
      return {.result = fd, .turn = (how.flags & O_DIRECT) != 0 ? Turn::may_end : Turn::goes_on};
    }
    if (kernel_lets_write(call, found)) inodes_.note_write(found.id());
  }
  if ((how.flags & O_DIRECT) != 0) return returns(call.execute(without_direct(call, how)));
  return (how.flags & (O_CREAT | O_TRUNC)) == 0 ? passes() : passes_at_once();
}

// The name may be a link to a file that is yet to be made. So the new file says where it is.
Outcome HostFiles::create_file(Call& call, FileName name, OpenHow how) {
  const std::optional<FolderAndName> entry = look_up_entry(call, name);
  const std::optional<Found> home_of_unnamed = (how.flags & O_TMPFILE) == O_TMPFILE ? look_up(call, name) : std::nullopt;
  if (home_of_unnamed) permissions_.require(call.thread.credentials, *home_of_unnamed, W_OK | X_OK);
  if (entry && !entry->status()) permissions_.require_entry(call.thread.credentials, *entry);
  if (entry && is_on_disk(entry->folder)) {
    call.host().traps.before_change(call, [&] { return entry->path(); });
    disk_.need_room();
  }
  const long fd = call.execute(without_direct(call, how));
  if (fd < 0) return returns(fd);
  const Found file = *found_as(Descriptors::copy_of(call.process, static_cast<int>(fd)));
  const std::string path = file.path();
  const std::optional<Found> folder = found_at(AT_FDCWD, std::string(parent_of(path)));
  if (!folder) return returns(fd);
  note_creation(call, file, *folder);
  if (file.status.st_nlink == 0) return returns(fd);
  inodes_.note_write(folder->id());
  if (is_on_disk(file)) disk_.volume.record(disk_.volume.prepare(EntryKind::created, path));
  return returns(fd);
}

// ---- looking --------------------------------------------------------------------------------------------------------

// The kernel checks the rights. Its answer goes to the program's buffer, which has room for a stat in any case.
Outcome HostFiles::stat(Call& call, FileName name, StatBuffer buffer) {
  if (is_fstat(call, name)) return show_status(call, name, buffer, call.file(name.folder).status);  // it needs no rights
  const auto room = std::visit([](auto pointer) { return pointer.template as<struct stat>(); }, buffer);
  const int flags = (name.follows ? 0 : AT_SYMLINK_NOFOLLOW) | (name.may_be_empty ? AT_EMPTY_PATH : 0);
  const bool is_plain = std::holds_alternative<Ptr<struct stat>>(buffer);
  if (!is_plain && !name.has_path) return fails(EFAULT);  // as before Linux 6.11. Rust tries that, to see whether there is statx
  permissions_.require_lookup(call, name);
  const Request request = is_plain ? call.request : Request::of(SYS_newfstatat, name.folder, name.path.text, room, flags);
  long result = call.execute(request);
  if (result == -ENOENT) result = execute_on_provided(call, name, request).value_or(result);
  return result == 0 ? show_status(call, name, buffer, call.memory.read(room)) : returns(result);
}

Outcome HostFiles::show_status(Call& call, FileName name, StatBuffer buffer, const struct stat& real) {
  const Device device = inodes_.device_of(real.st_dev);
  if (device == Device::proc) {
    if (const std::optional<Found> found = look_up(call, name)) vet(call, *found);
  }
  struct stat shown = inodes_.shown(real);
  if (call.kernel.settings.is_container()) {
    const Owner owner = permissions_.owner_of(call, name, real);
    shown.st_uid = owner.uid;
    shown.st_gid = owner.gid;
  }
  if (device == Device::disk) shown.st_blocks = std::max(shown.st_blocks, disk_.reserved_bytes(real.st_ino) / S_BLKSIZE);
  const FileKind kind = call.kernel.descriptors.kind_of(real);
  if (kind == FileKind::timer || kind == FileKind::signals) shown.st_mode &= ~static_cast<mode_t>(S_IFMT);
  if (call.host().terminal.is_one_of_its(FileId::of(real))) Terminal::disguise(shown);
  write_status(call.memory, buffer, shown, device == Device::user_files ? shown.st_mtim : inodes_.birth_of(FileId::of(real)));
  return returns(0);
}

Outcome HostFiles::statfs(Call& call, FileName name, Ptr<struct statfs> buffer) {
  if (const long result = call.execute(); result != 0) return returns(result);
  const std::optional<Found> found = look_up(call, name);
  const Device device = found ? inodes_.device_of(found->status.st_dev) : Device::disk;
  const bool is_ext4 = device == Device::disk || device == Device::user_files || device == Device::shared;
  constexpr long kValidFlags = 0x20;  // ST_VALID
  struct statfs shown {};
  shown.f_type = is_ext4 ? EXT4_SUPER_MAGIC : call.memory.read(buffer).f_type;
  shown.f_bsize = kPageBytes;
  shown.f_frsize = kPageBytes;
  shown.f_namelen = NAME_MAX;
  shown.f_flags = kValidFlags | ST_RELATIME | (device == Device::user_files ? ST_RDONLY : 0);
  if (is_ext4 || shown.f_type == TMPFS_MAGIC) {
    shown.f_blocks = kDiskBytes / kPageBytes;
    shown.f_files = shown.f_blocks;
    shown.f_ffree = shown.f_blocks;
    shown.f_bfree = is_ext4 ? static_cast<fsblkcnt_t>(disk_.free_bytes() / kPageBytes) : shown.f_blocks;
    shown.f_bavail = shown.f_bfree;
  }
  const struct statfs real = call.memory.read(buffer);
  if (call.kernel.settings.docker && (device == Device::shm || device == Device::run)) {  // these have sizes of their own
    shown.f_blocks = real.f_blocks;
    shown.f_bfree = real.f_bfree;
    shown.f_bavail = real.f_bavail;
  }
  call.memory.write(buffer, shown);
  return returns(0);
}

// A link in /proc may have the number of an inode, as in "pipe:[7]".
Outcome HostFiles::readlink(Call& call, FileName name, Ptr<char> buffer, int size) {
  const std::optional<Found> link = look_up(call, name);
  if (size <= 0 || !link || !S_ISLNK(link->status.st_mode) || inodes_.device_of(link->status.st_dev) != Device::proc)
    return passes();
  std::string target = read_link(link->path());
  const std::size_t bracket = target.find(":[");
  if (target.starts_with('/') || bracket == std::string::npos || target.starts_with("anon_inode:")) return passes();
  name.follows = true;
  const std::optional<Found> file = look_up(call, name);
  if (!file) return passes();
  const FileKind kind = call.kernel.descriptors.kind_of(file->status);
  target = kind == FileKind::timer     ? "anon_inode:[timerfd]"
           : kind == FileKind::signals ? "anon_inode:[signalfd]"
                                       : target.substr(0, bracket) + ":[" + std::to_string(inodes_.number_of(file->id())) + "]";
  target.resize(std::min(target.size(), static_cast<std::size_t>(size)));
  call.memory.write_bytes(buffer, target);
  return returns_size(target.size());
}

// With real inodes.
std::vector<std::pair<off_t, FolderEntry>> HostFiles::list(const OpenFile& folder, off_t position) {
  const bool is_in_proc = inodes_.device_of(folder.status.st_dev) == Device::proc;
  const std::string path = is_in_proc ? read_link(folder.copy.proc_path()) : "";
  std::vector<std::pair<off_t, FolderEntry>> entries;
  alignas(dirent64) std::array<char, 32768> records;  // getdents64 fills it
  lseek(folder.fd, 0, SEEK_SET);
  for (long size = 0; (size = result_or_errno(syscall(SYS_getdents64, folder.fd, records.data(), records.size()))) != 0;) {
    if (size < 0) fail_with(static_cast<int>(-size));
    for (long offset = 0; offset < size;) {
      const auto* const record = reinterpret_cast<const dirent64*>(records.data() + offset);
      offset += record->d_reclen;
      if (unlisted_.contains({folder.status.st_dev, record->d_ino})) continue;
      FolderEntry entry{.name = record->d_name, .type = record->d_type, .inode = record->d_ino};
      const off_t place = position_of(entry.name, is_in_proc);
      const bool is_shown = !is_in_proc || place < 2 || procfs_.shows(path + "/" + entry.name);
      if (place >= position && is_shown) entries.emplace_back(place, std::move(entry));
    }
  }
  std::ranges::sort(
      entries, [](const auto& a, const auto& b) { return std::tie(a.first, a.second.name) < std::tie(b.first, b.second.name); });
  return entries;
}

Outcome HostFiles::getdents(Call& call, int fd, Ptr<char> buffer, unsigned size) {
  const OpenFile folder = call.file(fd);
  const off_t position = lseek(folder.fd, 0, SEEK_CUR);
  if (!S_ISDIR(folder.status.st_mode) || position < 0) return passes();
  if (position == kEndOfFolder) return returns(0);
  std::vector<std::pair<off_t, FolderEntry>> entries = list(folder, position);

  std::string records;
  off_t next = position;
  std::size_t whole = 0;  // names with one hash stay together
  for (std::size_t i = 0; i < entries.size(); ++i) {
    auto& [place, entry] = entries[i];
    const off_t after = i + 1 < entries.size() ? entries[i + 1].first : kEndOfFolder;
    entry.inode = inodes_.number_of({folder.status.st_dev, entry.inode});
    records += dirent_of(entry, after);
    if (records.size() > size) break;
    if (after == place) continue;
    whole = records.size();
    next = after;
  }
  lseek(folder.fd, next, SEEK_SET);
  if (whole == 0 && !entries.empty()) return fails(EINVAL);
  call.memory.write_bytes(buffer, std::string_view(records).substr(0, whole));
  inodes_.note_read(folder.id());
  return returns_size(whole);
}

// ---- changing folders -----------------------------------------------------------------------------------------------

long HostFiles::change_entry(Call& call, EntryKind kind, const FolderAndName& entry, const FolderAndName* from) {
  const bool must_fail = entry.status() ? kind == EntryKind::created : kind == EntryKind::removed;
  if (!must_fail) permissions_.require_entry(call.thread.credentials, entry);
  if (from != nullptr) permissions_.require_entry(call.thread.credentials, *from);
  if (is_on_disk(entry.folder) && !must_fail)
    call.host().traps.before_change(call, [&] { return (from == nullptr ? "" : from->path() + " to ") + entry.path(); });
  std::optional<Volume::Entry> undo;
  if (is_on_disk(entry.folder)) undo = disk_.volume.prepare(kind, entry.path(), from == nullptr ? "" : from->path());
  const long result = call.execute();
  if (result != 0) return result;
  if (undo) disk_.volume.record(*std::move(undo));
  inodes_.note_write(entry.folder.id());
  if (from != nullptr) inodes_.note_write(from->folder.id());
  return 0;
}

void HostFiles::note_creation(const Call& call, const Found& file, const Found& folder) {
  inodes_.note_creation(file.id());
  permissions_.note_creation(call.thread.credentials, file.id(), folder);
  if (file.status.st_nlink > 0) shared_.note_creation(file);
}

void HostFiles::note_lost_name(const struct stat& status) {
  inodes_.note_change(FileId::of(status));
  if (status.st_nlink == 1 && inodes_.device_of(status.st_dev) == Device::disk) disk_.forget_reserved(status.st_ino);
}

Outcome HostFiles::create_entry(Call& call, FileName name) {
  const std::optional<FolderAndName> entry = look_up_entry(call, name);
  if (!entry) return passes_at_once();
  if (is_on_disk(entry->folder) && !entry->status()) disk_.need_room();
  const long result = change_entry(call, EntryKind::created, *entry);
  if (result == 0) note_creation(call, *entry->find(), entry->folder);
  return returns(result);
}

Outcome HostFiles::link(Call& call, FileName from, FileName to) {
  const std::optional<FolderAndName> entry = look_up_entry(call, to);
  if (!entry) return passes_at_once();
  std::optional<Found> source = look_up(call, from);
  if (source) {
    permissions_.require(call.thread.credentials, *source, F_OK);
    permissions_.require_same_mount(*source, entry->folder);
    permissions_.before_change(*source);
  }
  if (is_on_disk(entry->folder) && !entry->status()) disk_.need_room();
  const long result = change_entry(call, EntryKind::created, *entry);
  if (result == 0) inodes_.note_change(FileId::of(*entry->status()));
  if (result == 0 && source) shared_.note_link(*source, *entry);
  return returns(result);
}

Outcome HostFiles::rename(Call& call, FileName from, FileName to, unsigned flags) {
  const std::optional<FolderAndName> source = look_up_entry(call, from);
  const std::optional<FolderAndName> target = look_up_entry(call, to);
  const std::optional<struct stat> moved = source ? source->status() : std::nullopt;
  if (!moved || !target) return passes_at_once();
  for (const Found* folder : {&source->folder, &target->folder}) permissions_.require(call.thread.credentials, *folder, X_OK);
  permissions_.require_same_mount(source->folder, target->folder);
  const std::optional<struct stat> replaced = target->status();
  if (replaced && FileId::of(*replaced) == FileId::of(*moved)) return passes_at_once();  // that changes nothing
  const bool exchanges = (flags & RENAME_EXCHANGE) != 0;
  const bool changes_dot_dot = S_ISDIR(moved->st_mode) && source->folder.id() != target->folder.id();
  if (changes_dot_dot) permissions_.require(call.thread.credentials, *source->find(), W_OK);
  permissions_.before_move(*source->find());
  if (replaced && exchanges) permissions_.before_move(*target->find());
  const long result = change_entry(call, exchanges ? EntryKind::exchanged : EntryKind::renamed, *target, &*source);
  if (result != 0) return returns(result);
  shared_.note_rename(*source, *target, flags);
  inodes_.note_change(FileId::of(*moved));
  if (replaced && exchanges) inodes_.note_change(FileId::of(*replaced));
  if (replaced && !exchanges) note_lost_name(*replaced);
  return returns(0);
}

Outcome HostFiles::unlink(Call& call, FileName name, bool) {
  const std::optional<FolderAndName> entry = look_up_entry(call, name);
  if (!entry) return passes_at_once();
  const std::optional<struct stat> removed = entry->status();
  const long result = change_entry(call, EntryKind::removed, *entry);
  if (result != 0) return returns(result);
  note_lost_name(*removed);
  shared_.note_removal(*entry);
  return returns(0);
}

// ---- changing files -------------------------------------------------------------------------------------------------

void HostFiles::before_change(Found& found) {
  permissions_.before_change(found);
  shared_.before_change(found);
}

Outcome HostFiles::truncate(Call& call, FileName name, off_t size) {
  std::optional<Found> found = look_up(call, name);
  if (!found || !S_ISREG(found->status.st_mode) || size < 0) return passes();
  const bool may_write =
      name.has_path ? kernel_lets_write(call, *found) : (fcntl(found->file.get(), F_GETFL) & O_ACCMODE) != O_RDONLY;
  if (!may_write) return passes();
  if (name.has_path) permissions_.require(call.thread.credentials, *found, W_OK);
  before_change(*found);
  if (is_on_disk(*found)) {
    call.host().traps.before_change(call, found->file);
    return {.result = disk_.resize(found->file, found->status, size, [&] { return call.execute(); }), .turn = Turn::goes_on};
  }
  inodes_.note_write(found->id());
  return shared_.is_shared(found->status) ? passes_at_once() : passes();
}

Outcome HostFiles::change_status(Call& call, FileName name) {
  std::optional<Found> found = look_up(call, name);
  if (!found) return returns(call.execute());
  permissions_.require_owner(call.thread.credentials, *found);
  if (is_on_disk(*found)) call.host().traps.before_change(call, found->file);
  before_change(*found);
  const long result = call.execute();
  if (result == 0) inodes_.note_change(found->id());
  return returns(result);
}

Outcome HostFiles::chown(Call& call, FileName name, uid_t user, gid_t group) {
  std::optional<Found> found = call.kernel.settings.is_container() ? look_up(call, name) : std::nullopt;
  if (!found) return change_status(call, name);
  if (is_on_disk(*found)) call.host().traps.before_change(call, found->file);
  shared_.before_change(*found);
  permissions_.chown(call.thread.credentials, *found, {.uid = user, .gid = group});
  inodes_.note_change(found->id());
  return returns(0);
}

Outcome HostFiles::set_times(Call& call, FileName name, const FileTimes& times) {
  std::optional<Found> found = look_up(call, name);
  if (!found) return returns(call.execute());
  permissions_.require_times(call.thread.credentials, *found, times);
  before_change(*found);
  const long result = call.execute();
  if (result == 0) inodes_.set_times(found->id(), times);
  return returns(result);
}

}  // namespace sim::kernel
