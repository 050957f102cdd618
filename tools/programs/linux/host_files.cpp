#ifdef __x86_64__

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

Outcome HostFiles::access(Call& call, FileName name, int) { return {.result = execute_on_provided(call, name, call.request)}; }

Outcome HostFiles::open(Call& call, FileName name, OpenHow how) {
  const std::optional<Found> found = look_up(call, name);
  const bool is_unnamed = (how.flags & O_TMPFILE) == O_TMPFILE;
  if (found && !is_unnamed) return open_existing(call, *found, how);
  if ((how.flags & O_CREAT) != 0 || is_unnamed) return create_file(call, name, how);
  if (const std::optional<long> fd = execute_on_provided(call, name, call.request)) return returns(*fd);
  if (const std::string path = *name.read_path(call.memory); path.starts_with("/sys/") || path.starts_with("/dev/"))
    call.kernel.findings.note_missing("the file " + path);
  return (how.flags & O_TRUNC) == 0 ? passes() : passes_at_once();
}

Outcome HostFiles::open_existing(Call& call, const Found& found, OpenHow how) {
  vet(call, found);
  const bool is_named_pipe = S_ISFIFO(found.status.st_mode) && inodes_.device_of(found.status.st_dev) != Device::pipes;
  if (is_named_pipe && (how.flags & (O_NONBLOCK | O_PATH)) == 0 && (how.flags & O_ACCMODE) != O_RDWR) return open_fifo(call, how);
  if (S_ISCHR(found.status.st_mode) && inodes_.device_of(found.status.st_dev) == Device::terminals)
    call.kernel.findings.remark("uses a pseudo-terminal, which the kernel serves in real time");

  const bool is_exclusive = (how.flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL);
  if ((how.flags & O_TRUNC) != 0 && !is_exclusive && S_ISREG(found.status.st_mode)) {
    if (is_on_disk(found)) {
      call.host().traps.before_change(call, found.file);
      disk_.before_resize(found.file, found.status, 0);
    }
    if ((found.status.st_mode & S_IWUSR) != 0) inodes_.note_write(found.id());
  }
  if ((how.flags & O_DIRECT) != 0) return returns(call.execute(without_direct(call, how)));
  return (how.flags & (O_CREAT | O_TRUNC)) == 0 ? passes() : passes_at_once();
}

// The name may be a link to a file that is yet to be made. So the new file says where it is.
Outcome HostFiles::create_file(Call& call, FileName name, OpenHow how) {
  if (const auto entry = look_up_entry(call, name); entry && is_on_disk(entry->folder)) {
    call.host().traps.before_change(call, [&] { return entry->path(); });
    disk_.need_room();
  }
  const long fd = call.execute(without_direct(call, how));
  if (fd < 0) return returns(fd);
  const OpenFile file = call.file(static_cast<int>(fd));
  inodes_.note_creation(file.id());
  if (file.status.st_nlink == 0) return returns(fd);
  const std::string path = read_link(file.copy.proc_path());
  if (struct stat folder{}; ::stat(path.substr(0, path.rfind('/') + 1).c_str(), &folder) == 0)
    inodes_.note_write(FileId::of(folder));
  if (file.kind == FileKind::volume) disk_.volume.record(disk_.volume.prepare(EntryKind::created, path));
  return returns(fd);
}

// ---- looking --------------------------------------------------------------------------------------------------------

// The kernel checks the rights. Its answer goes to the program's buffer, which has room for a stat in any case.
Outcome HostFiles::stat(Call& call, FileName name, StatBuffer buffer) {
  const auto room = std::visit([](auto pointer) { return pointer.template as<struct stat>(); }, buffer);
  const int flags = (name.follows ? 0 : AT_SYMLINK_NOFOLLOW) | (name.may_be_empty ? AT_EMPTY_PATH : 0);
  const bool is_plain = std::holds_alternative<Ptr<struct stat>>(buffer);
  if (!is_plain && !name.has_path) return fails(EFAULT);  // as before Linux 6.11. Rust tries that, to see whether there is statx
  const Request request = is_plain ? call.request : Request::of(SYS_newfstatat, name.folder, name.path.text, room, flags);
  long result = call.execute(request);
  if (result == -ENOENT) result = execute_on_provided(call, name, request).value_or(result);
  if (result != 0) return returns(result);

  const struct stat real = call.memory.read(room);
  const Device device = inodes_.device_of(real.st_dev);
  if (device == Device::proc) {
    if (const std::optional<Found> found = look_up(call, name)) vet(call, *found);
  }
  struct stat shown = inodes_.shown(real);
  if (device == Device::disk) shown.st_blocks = std::max(shown.st_blocks, disk_.reserved_bytes(real.st_ino) / S_BLKSIZE);
  const FileKind kind = call.kernel.descriptors.kind_of(real);
  if (kind == FileKind::timer || kind == FileKind::signals) shown.st_mode &= ~static_cast<mode_t>(S_IFMT);
  write_status(call.memory, buffer, shown, device == Device::user_files ? shown.st_mtim : inodes_.birth_of(FileId::of(real)));
  return returns(0);
}

Outcome HostFiles::statfs(Call& call, FileName name, Ptr<struct statfs> buffer) {
  if (const long result = call.execute(); result != 0) return returns(result);
  const std::optional<Found> found = look_up(call, name);
  const Device device = found ? inodes_.device_of(found->status.st_dev) : Device::disk;
  const bool is_ext4 = device == Device::disk || device == Device::user_files;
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
  for (long size = 0; (size = result_or_errno(getdents64(folder.fd, records.data(), records.size()))) != 0;) {
    if (size < 0) fail_with(static_cast<int>(-size));
    for (long offset = 0; offset < size;) {
      const auto* const record = reinterpret_cast<const dirent64*>(records.data() + offset);
      offset += record->d_reclen;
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

void HostFiles::note_lost_name(const struct stat& status) {
  inodes_.note_change(FileId::of(status));
  if (status.st_nlink == 1 && inodes_.device_of(status.st_dev) == Device::disk) disk_.forget_reserved(status.st_ino);
}

Outcome HostFiles::create_entry(Call& call, FileName name) {
  const std::optional<FolderAndName> entry = look_up_entry(call, name);
  if (!entry) return passes_at_once();
  if (is_on_disk(entry->folder) && !entry->status()) disk_.need_room();
  const long result = change_entry(call, EntryKind::created, *entry);
  if (result == 0) inodes_.note_creation(FileId::of(*entry->status()));
  return returns(result);
}

Outcome HostFiles::link(Call& call, FileName, FileName to) {
  const std::optional<FolderAndName> entry = look_up_entry(call, to);
  if (!entry) return passes_at_once();
  if (is_on_disk(entry->folder) && !entry->status()) disk_.need_room();
  const long result = change_entry(call, EntryKind::created, *entry);
  if (result == 0) inodes_.note_change(FileId::of(*entry->status()));
  return returns(result);
}

Outcome HostFiles::rename(Call& call, FileName from, FileName to, unsigned flags) {
  const std::optional<FolderAndName> source = look_up_entry(call, from);
  const std::optional<FolderAndName> target = look_up_entry(call, to);
  const std::optional<struct stat> moved = source ? source->status() : std::nullopt;
  if (!moved || !target) return passes_at_once();
  const std::optional<struct stat> replaced = target->status();
  if (replaced && FileId::of(*replaced) == FileId::of(*moved)) return passes_at_once();  // that changes nothing
  const bool exchanges = (flags & RENAME_EXCHANGE) != 0;
  const long result = change_entry(call, exchanges ? EntryKind::exchanged : EntryKind::renamed, *target, &*source);
  if (result != 0) return returns(result);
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
  if (result == 0) note_lost_name(*removed);
  return returns(result);
}

// ---- changing files -------------------------------------------------------------------------------------------------

Outcome HostFiles::truncate(Call& call, FileName name, off_t size) {
  const std::optional<Found> found = look_up(call, name);
  if (!found || !S_ISREG(found->status.st_mode) || size < 0) return passes();
  const bool may_write =
      name.has_path ? (found->status.st_mode & S_IWUSR) != 0 : (fcntl(found->file.get(), F_GETFL) & O_ACCMODE) != O_RDONLY;
  if (!may_write) return passes();
  if (is_on_disk(*found)) call.host().traps.before_change(call, found->file);
  inodes_.note_write(found->id());
  if (!is_on_disk(*found)) return passes();
  disk_.before_resize(found->file, found->status, size);
  return passes_at_once();
}

Outcome HostFiles::change_status(Call& call, FileName name) {
  const std::optional<Found> found = look_up(call, name);
  if (found && is_on_disk(*found)) call.host().traps.before_change(call, found->file);
  const long result = call.execute();
  if (found && result == 0) inodes_.note_change(found->id());
  return returns(result);
}

Outcome HostFiles::set_times(Call& call, FileName name, const FileTimes& times) {
  const long result = call.execute();
  if (const std::optional<Found> found = result == 0 ? look_up(call, name) : std::nullopt) inodes_.set_times(found->id(), times);
  return returns(result);
}

}  // namespace sim::kernel

#endif
