#include "tools/programs/linux/inodes.hpp"

#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <tuple>

#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/real_files.hpp"

namespace sim::kernel {

namespace {

bool is_before(const timespec& a, const timespec& b) { return std::tie(a.tv_sec, a.tv_nsec) < std::tie(b.tv_sec, b.tv_nsec); }

}  // namespace

Inodes::Inodes(const Kernel& kernel, const Mounts& mounts)
    : clock_(kernel.clock), is_container_(kernel.settings.is_container()), installed_(now()) {
  using Mount = std::pair<const char*, Device>;
  for (const auto& [path, device] :
       {Mount{"/", Device::disk}, Mount{"/proc", Device::proc}, Mount{"/dev", Device::dev}, Mount{"/dev/shm", Device::shm},
        Mount{"/run", Device::run}, Mount{"/dev/pts", Device::terminals}}) {
    if (struct stat status{}; stat(path, &status) == 0) devices_.emplace(status.st_dev, device);
  }
  for (const std::string& path : mounts.tmpfs) devices_.emplace(real_files::status_of(path)->st_dev, Device::run);
  for (const SharedMount& mount : mounts.shared) devices_.emplace(real_files::status_of(mount.path)->st_dev, Device::shared);
  const auto add = [&](const Fd& example, Device device) { devices_.emplace(FileId::of(example.get()).device, device); };
  add(Fd(memfd_create("example", MFD_CLOEXEC)), Device::memory);
  add(Pipe().reader, Device::pipes);
  add(Fd(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)), Device::sockets);
  add(Fd(eventfd(0, EFD_CLOEXEC)), Device::anonymous);
}

// The real kernel may give the new one the number of the old one.
void Inodes::replace_proc(dev_t real) {
  std::erase_if(inodes_, [&](const auto& entry) { return device_of(entry.first.device) == Device::proc; });
  std::erase_if(devices_, [](const auto& entry) { return entry.second == Device::proc; });
  devices_[real] = Device::proc;
}

Device Inodes::device_of(dev_t real) const {
  const auto found = devices_.find(real);
  return found == devices_.end() ? Device::user_files : found->second;
}

dev_t Inodes::real_device(Device device) const {
  return std::ranges::find_if(devices_, [&](const auto& entry) { return entry.second == device; })->first;
}

Inodes::Inode& Inodes::inode(FileId file) {
  const auto [entry, is_new] = inodes_.try_emplace(file);
  if (!is_new) return entry->second;
  const Device device = device_of(file.device);
  const bool was_there =
      device == Device::disk || device == Device::user_files || device == Device::dev || device == Device::shared;
  const timespec time = was_there ? installed_ : now();
  entry->second = {.number = ++last_number_, .accessed = time, .modified = time, .changed = time, .born = time};
  return entry->second;
}

FileId Inodes::shown(FileId file) { return {makedev(0, static_cast<unsigned>(device_of(file.device))), number_of(file)}; }

struct stat Inodes::shown(struct stat status) {
  const FileId file = FileId::of(status);
  const Device device = device_of(file.device);
  Inode& known = inode(file);
  const bool is_of_image = is_container_ && stores_files(device) && has_time_of_image(status);
  if (!known.has_own_time && is_of_image) known.modified = status.st_mtim;
  known.has_own_time = true;
  status.st_dev = shown(file).device;
  status.st_ino = known.number;
  status.st_blksize = kPageBytes;
  const bool is_stored = S_ISREG(status.st_mode) || S_ISDIR(status.st_mode) || S_ISLNK(status.st_mode);
  // Caches, as those of Python, are valid by the time of their source.
  const bool keeps_its_time = device == Device::user_files && (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode));
  if (!keeps_its_time) status.st_mtim = known.modified;
  status.st_atim = keeps_its_time ? status.st_mtim : known.accessed;
  status.st_ctim = keeps_its_time ? status.st_mtim : known.changed;
  if (S_ISDIR(status.st_mode)) status.st_size = kPageBytes;
  if (device == Device::proc && !S_ISLNK(status.st_mode)) status.st_size = 0;
  if (is_container_ && device == Device::disk && S_ISDIR(status.st_mode))
    status.st_nlink = std::min<nlink_t>(status.st_nlink, 1);  // as in an overlay
  if (device == Device::user_files || is_of_image || S_ISDIR(status.st_mode))
    status.st_blocks = is_stored ? (status.st_size + kPageBytes - 1) / kPageBytes * (kPageBytes / S_BLKSIZE) : 0;
  if (device == Device::proc && S_ISDIR(status.st_mode)) status.st_nlink = std::min<nlink_t>(status.st_nlink, 2);
  // Who owns them outside depends on who runs Faultline.
  const bool is_roots = device == Device::user_files || (device != Device::proc && status.st_uid != kUserId);
  status.st_uid = is_roots ? 0 : kUserId;
  status.st_gid = status.st_uid;
  return status;
}

void Inodes::note_creation(FileId file) {
  Inode& created = inode(file);
  created = {.number = created.number, .accessed = now(), .modified = now(), .changed = now(), .born = now(), .has_own_time = true};
}

void Inodes::note_read(FileId file) {
  constexpr time_t kDay = 86'400;
  Inode& read = inode(file);
  const bool is_stale = !is_before(read.modified, read.accessed) || !is_before(read.changed, read.accessed);
  if (is_stale || read.accessed.tv_sec + kDay <= now().tv_sec) read.accessed = now();
}

void Inodes::note_write(FileId file) {
  Inode& written = inode(file);
  written.modified = now();
  written.has_own_time = true;
  note_change(file);
}

void Inodes::note_change(FileId file) {
  Inode& changed = inode(file);
  changed.changed = now();
  on_change(changed.number);
}

void Inodes::set_times(FileId file, const FileTimes& times) {
  Inode& changed = inode(file);
  const auto set = [&](timespec& time, const timespec& given) {
    if (given.tv_nsec == UTIME_OMIT) return;
    time = given.tv_nsec == UTIME_NOW ? now() : given;
    note_change(file);
  };
  set(changed.accessed, times[0]);
  set(changed.modified, times[1]);
  if (times[1].tv_nsec != UTIME_OMIT) changed.has_own_time = true;
}

void Inodes::replace(FileId old_file, FileId copy) {
  if (auto entry = inodes_.extract(old_file)) inodes_[copy] = entry.mapped();
}

std::optional<Inodes::Inode> Inodes::find(FileId file) const {
  const auto found = inodes_.find(file);
  return found == inodes_.end() ? std::nullopt : std::optional(found->second);
}

void Inodes::restore(const Superblock& saved) {
  assert(saved.last_number >= last_number_);
  installed_ = saved.installed;
  last_number_ = saved.last_number;
}

}  // namespace sim::kernel
