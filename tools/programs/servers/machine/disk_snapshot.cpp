#include "tools/programs/servers/machine/disk_snapshot.hpp"

#include <linux/limits.h>
#include <sys/sendfile.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <filesystem>
#include <set>

#include "sim/core/digest.hpp"
#include "tools/programs/guest/wire.hpp"
#include "tools/programs/linux/real_files.hpp"
#include "tools/programs/rootfs/layout.hpp"

namespace sim::servers {

namespace {

namespace fs = std::filesystem;
using guest::Fd;
using kernel::real_files::must_succeed;
using kernel::real_files::status_of;

/// A plain struct that wire.hpp cannot take apart, as its bytes.
template <class T>
struct Raw {
  std::string bytes{};
  SIM_DESCRIBE(Raw, bytes)

  Raw() = default;
  explicit Raw(const T& value) : bytes(kernel::bytes_of(value)) {}
  T value() const {
    static_assert(std::is_trivially_copyable_v<T>);
    T out;
    std::memcpy(&out, bytes.data(), sizeof out);
    return out;
  }
};

struct Extent {
  off_t from = 0;
  off_t to = 0;
  SIM_DESCRIBE(Extent, from, to)
};

struct Attribute {
  std::string name{};
  std::string value{};
  SIM_DESCRIBE(Attribute, name, value)
};

struct SavedFile {
  std::string path{};
  bool is_new = false;  ///< otherwise the built root has it, with this content
  mode_t mode = 0;
  Raw<timespec> modified{};  ///< really, for has_time_of_image()
  std::string target{};      ///< of a symbolic link
  std::string first_name{};  ///< of a further hard link
  off_t size = 0;
  std::vector<Extent> data{};  ///< the rest are holes
  std::vector<Extent> reserved{};
  std::vector<Attribute> attributes{};
  Raw<std::optional<kernel::Inodes::Inode>> inode{};
  SIM_DESCRIBE(SavedFile, path, is_new, mode, modified, target, first_name, size, data, reserved, attributes, inode)
};

struct SnapshotIndex {
  Raw<kernel::Inodes::Superblock> superblock{};
  std::vector<std::string> removed{};
  std::vector<SavedFile> files{};  ///< in the order of their data. A folder comes before its entries
  SIM_DESCRIBE(SnapshotIndex, superblock, removed, files)
};

constexpr off_t kFirstData = sizeof(off_t);

Fd open_real(const std::string& path, int flags) {
  Fd file(open(path.c_str(), flags | O_CLOEXEC));
  must_succeed(static_cast<bool>(file), "open");
  return file;
}

/// To the position of `target`. That of `source` stays, because all hosts that load a snapshot share it.
void copy_extent(const Fd& source, Extent extent, const Fd& target) {
  while (extent.from < extent.to) {
    const ssize_t copied = sendfile(target.get(), source.get(), &extent.from, static_cast<std::size_t>(extent.to - extent.from));
    must_succeed(copied > 0 || (copied < 0 && errno == EINTR), "sendfile");
  }
}

std::vector<Attribute> attributes_of(const std::string& path) {
  std::array<char, XATTR_LIST_MAX> names;  // the calls fill these two
  std::array<char, XATTR_SIZE_MAX> value;
  const ssize_t end = std::max<ssize_t>(llistxattr(path.c_str(), names.data(), names.size()), 0);
  std::vector<Attribute> attributes;
  for (const char* name = names.data(); name < names.data() + end; name += std::strlen(name) + 1) {
    if (std::string_view(name).starts_with("security.")) continue;  // the labels of the user's machine
    const ssize_t size = lgetxattr(path.c_str(), name, value.data(), value.size());
    must_succeed(size >= 0, "getxattr");
    attributes.push_back({.name = name, .value = {value.data(), static_cast<std::size_t>(size)}});
  }
  return attributes;
}

// ---- saving ---------------------------------------------------------------------------------------------------------

// A file of an image gets a new ctime when it is opened for writing (Permissions::before_change), so it need not be read.
FileVersion version_of(const std::string& path, const struct stat& status) {
  Digest content;
  if (S_ISREG(status.st_mode) && !kernel::has_time_of_image(status)) {
    const Fd file = open_real(path, O_RDONLY);
    std::array<char, 65536> bytes;  // read fills it
    for (ssize_t size = 0; (size = read(file.get(), bytes.data(), bytes.size())) > 0;)
      content.add(std::string_view(bytes.data(), static_cast<std::size_t>(size)));
  }
  return {.inode = status.st_ino,
          .type = status.st_mode & S_IFMT,
          .changed = kernel::nanoseconds_of(status.st_ctim),
          .content = content.value()};
}

/// All that programs can write, by path.
std::map<std::string, struct stat> writable_files(const kernel::Inodes& inodes) {
  std::map<std::string, struct stat> files;
  for (std::vector<std::string> pending{"/", "/dev/shm"}; !pending.empty();) {
    const std::string path = std::move(pending.back());
    pending.pop_back();
    const std::optional<struct stat> status = status_of(path);
    must_succeed(status.has_value(), "lstat");
    if (!kernel::stores_files(inodes.device_of(status->st_dev)) || path == kernel::parent_of(rootfs::kUndoDir)) continue;
    files[path] = *status;
    if (S_ISDIR(status->st_mode)) std::ranges::move(kernel::real_files::paths_in(path), std::back_inserter(pending));
  }
  return files;
}

bool has_system_v_objects() {
  return std::ranges::any_of(std::array{"shm", "sem", "msg"}, [](const std::string& kind) {
    return std::ranges::count(kernel::read_text("/proc/sysvipc/" + kind), '\n') > 1;  // the first line names the columns
  });
}

void save_data(SavedFile& file, const Fd& snapshot) {
  const Fd source = open_real(file.path, O_RDONLY);
  for (off_t from = lseek(source.get(), 0, SEEK_DATA); from >= 0; from = lseek(source.get(), file.data.back().to, SEEK_DATA)) {
    file.data.push_back({.from = from, .to = lseek(source.get(), from, SEEK_HOLE)});
    copy_extent(source, file.data.back(), snapshot);
  }
}

SavedFile metadata_of(const kernel::Host& host, const std::string& path, const struct stat& status) {
  SavedFile file{.path = path,
                 .mode = status.st_mode,
                 .modified = Raw(status.st_mtim),
                 .target = kernel::read_link(path),
                 .size = status.st_size,
                 .attributes = attributes_of(path),
                 .inode = Raw(host.inodes.find(kernel::FileId::of(status)))};
  if (host.inodes.device_of(status.st_dev) != kernel::Device::disk) return file;
  for (const auto& [from, to] : host.disk.reserved(status.st_ino)) file.reserved.push_back({.from = from, .to = to});
  return file;
}

// ---- loading --------------------------------------------------------------------------------------------------------

/// `offset` is that of its data in the snapshot, and moves past them.
void create(const SavedFile& file, const Fd& snapshot, off_t& offset) {
  if (!file.first_name.empty()) return fs::create_hard_link(file.first_name, file.path);
  if (S_ISLNK(file.mode)) return fs::create_symlink(file.target, file.path);
  if (S_ISDIR(file.mode)) return must_succeed(mkdir(file.path.c_str(), file.mode) == 0, "mkdir");
  must_succeed(mknod(file.path.c_str(), file.mode, 0) == 0, "mknod");
  if (!S_ISREG(file.mode)) return;
  const Fd target = open_real(file.path, O_WRONLY);
  must_succeed(ftruncate(target.get(), file.size) == 0, "ftruncate");
  for (const Extent extent : file.data) {
    const Extent stored{.from = offset, .to = offset + extent.to - extent.from};
    lseek(target.get(), extent.from, SEEK_SET);
    copy_extent(snapshot, stored, target);
    offset = stored.to;
  }
}

// It makes no needless call, for which an overlay would copy a file of the image.
void restore_metadata(kernel::Host& host, const SavedFile& file) {
  const char* const path = file.path.c_str();
  const struct stat status = status_of(file.path).value();
  for (const auto& [name, value] : file.attributes)
    must_succeed(lsetxattr(path, name.c_str(), value.data(), value.size(), 0) == 0, "setxattr");
  if (status.st_mode != file.mode) must_succeed(chmod(path, file.mode) == 0, "chmod");
  const timespec modified = file.modified.value();
  if (status.st_mtim.tv_sec != modified.tv_sec || status.st_mtim.tv_nsec != modified.tv_nsec) {
    const std::array times{modified, modified};
    must_succeed(utimensat(AT_FDCWD, path, times.data(), AT_SYMLINK_NOFOLLOW) == 0, "utimensat");
  }
  if (const auto inode = file.inode.value()) host.inodes.restore(kernel::FileId::of(status), *inode);
  for (const Extent extent : file.reserved) host.disk.add_reserved(status.st_ino, {.from = extent.from, .to = extent.to});
}

}  // namespace

FileVersions list_first_files(const kernel::Inodes& inodes) {
  FileVersions versions;
  for (const auto& [path, status] : writable_files(inodes)) versions[path] = version_of(path, status);
  // A change within the same tick of the kernel's clock would leave the same ctime.
  timespec two_ticks = kernel::timespec_of(guest::kSecond / 50);
  while (nanosleep(&two_ticks, &two_ticks) != 0) assert(errno == EINTR);
  return versions;
}

void save_snapshot(const kernel::Host& host, const FileVersions& first, const Fd& snapshot) {
  if (has_system_v_objects()) throw kernel::Unsupported{"leaves System V objects"};
  const std::map<std::string, struct stat> files = writable_files(host.inodes);
  SnapshotIndex index{.superblock = Raw(host.inodes.superblock())};
  std::set<std::string_view> kept;     // a folder is never replaced, since it may have entries that are kept
  std::set<std::string_view> touched;  // by the programs, or by loading
  for (const auto& [path, version] : first) {
    const auto now = files.find(path);
    const bool is_same = now != files.end() && version_of(path, now->second) == version;
    const bool stays_folder = now != files.end() && S_ISDIR(version.type) && S_ISDIR(now->second.st_mode);
    if (!is_same) touched.insert({path, kernel::parent_of(path)});
    if (is_same || stays_folder) {
      kept.insert(path);
    } else {
      index.removed.push_back(path);
    }
  }
  if (touched.contains("/etc/hosts")) throw kernel::Unsupported{"changes /etc/hosts, which names the clients of a run"};

  lseek(snapshot.get(), kFirstData, SEEK_SET);
  std::map<kernel::FileId, std::string> first_names;
  for (const auto& [path, status] : files) {
    if (kept.contains(path) && !touched.contains(path) && !host.inodes.find(kernel::FileId::of(status))) continue;
    SavedFile& file = index.files.emplace_back(metadata_of(host, path, status));
    file.is_new = !kept.contains(path);
    if (!file.is_new) continue;
    const auto [name, is_first] = first_names.try_emplace(kernel::FileId::of(status), path);
    if (!is_first) file.first_name = name->second;
    if (is_first && S_ISREG(file.mode)) save_data(file, snapshot);
  }
  const off_t index_offset = lseek(snapshot.get(), 0, SEEK_CUR);
  const std::string bytes = guest::wire::encode(index);
  must_succeed(write(snapshot.get(), bytes.data(), bytes.size()) == std::ssize(bytes), "write");
  must_succeed(pwrite(snapshot.get(), &index_offset, sizeof index_offset, 0) == kFirstData, "pwrite");
}

void load_snapshot(kernel::Host& host, const Fd& snapshot) {
  off_t index_offset = 0;
  must_succeed(pread(snapshot.get(), &index_offset, sizeof index_offset, 0) == kFirstData, "pread");
  std::string bytes(static_cast<std::size_t>(status_of(snapshot).st_size - index_offset), '\0');
  must_succeed(pread(snapshot.get(), bytes.data(), bytes.size(), index_offset) == std::ssize(bytes), "pread");
  const auto index = guest::wire::decode<SnapshotIndex>(bytes);

  for (const std::string& path : index.removed) fs::remove_all(path);
  off_t offset = kFirstData;
  for (const SavedFile& file : index.files) {
    if (file.is_new) create(file, snapshot, offset);
  }
  assert(offset == index_offset);
  for (const SavedFile& file : index.files) restore_metadata(host, file);
  host.inodes.restore(index.superblock.value());
}

}  // namespace sim::servers
