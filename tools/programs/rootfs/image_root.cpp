#include "tools/programs/rootfs/image_root.hpp"

#include <fcntl.h>
#include <linux/capability.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <iterator>

#include "tools/host/os/within.hpp"
#include "tools/programs/linux/real_files.hpp"
#include "tools/programs/rootfs/account.hpp"
#include "tools/programs/rootfs/mounting.hpp"

namespace sim::rootfs {

namespace {

namespace fs = std::filesystem;
using kernel::real_files::must_succeed;
using kernel::real_files::paths_in;
using kernel::real_files::status_of;

constexpr const char* kNewRoot = "/new";
constexpr const char* kStaging = "/.machine/staging";

/// It follows no link. The umask, the times and the hard links of the user's own files differ between checkouts.
class TreeCopier {
 public:
  static TreeCopier of_image() { return TreeCopier(std::nullopt); }
  static TreeCopier of_user(mode_t umask) { return TreeCopier(umask); }

  void copy(const fs::path& source, const fs::path& target) {
    const std::optional<struct stat> status = status_of(source.string());
    must_succeed(status.has_value(), "lstat");
    if (!users_umask_ && S_ISREG(status->st_mode) && status->st_nlink > 1) {
      const auto [first, is_new] = first_names_.try_emplace(status->st_ino, target);
      if (!is_new) return fs::create_hard_link(first->second, target);
    }
    copy_content(source, target, status->st_mode);
    if (!S_ISLNK(status->st_mode)) must_succeed(chmod(target.c_str(), mode_of_copy(status->st_mode)) == 0, "chmod");
    const std::array times{status->st_mtim, status->st_mtim};
    if (!users_umask_) must_succeed(utimensat(AT_FDCWD, target.c_str(), times.data(), AT_SYMLINK_NOFOLLOW) == 0, "utimensat");
  }

 private:
  explicit TreeCopier(std::optional<mode_t> users_umask) : users_umask_(users_umask) {}

  /// As if the umask were 022. What the user has chosen beyond their umask stays.
  mode_t mode_of_copy(mode_t mode) const {
    if (!users_umask_ || (mode & S_IWOTH) != 0) return mode;
    const mode_t of_owner = mode & (S_IRUSR | S_IXUSR);
    const mode_t withheld = (of_owner >> 3U | of_owner >> 6U) & *users_umask_;
    const mode_t granted = S_IWGRP & ~*users_umask_;
    return (mode | withheld) & ~granted;
  }

  void copy_content(const fs::path& source, const fs::path& target, mode_t mode) {
    if (S_ISDIR(mode)) {
      if (faccessat(AT_FDCWD, source.c_str(), R_OK, AT_EACCESS) != 0)
        throw std::runtime_error("you may not read " + source.string().substr(std::string_view(kRealRoot).size()));
      fs::create_directory(target);
      for (const fs::path entry : paths_in(source)) copy(entry, target / entry.filename());
    } else if (S_ISLNK(mode) || S_ISREG(mode)) {
      fs::copy(source, target, fs::copy_options::copy_symlinks);
    } else {
      must_succeed(mknod(target.c_str(), mode, 0) == 0, "mknod");
    }
  }

  std::optional<mode_t> users_umask_;
  std::map<ino_t, fs::path> first_names_;
};

// ---- the image ------------------------------------------------------------------------------------------------------

/// Before Linux 6.6 a tmpfs lacks the attributes that an overlay needs. Before 6.8 /proc/PID/maps may name another device than
/// stat.
bool has_fit_overlay() {
  utsname names{};
  uname(&names);
  std::pair release(0, 0);
  return std::sscanf(names.release, "%d.%d", &release.first, &release.second) == 2 && release >= std::pair(6, 8);
}

// With xino=on, all files have one device.
bool mount_overlay(const std::string& image) {
  show(image, "/lower");  // its path may have commas
  for (const char* folder : {"/upper", "/work", kNewRoot}) fs::create_directory(folder);
  return mount("overlay", kNewRoot, "overlay", 0, "lowerdir=/lower,upperdir=/upper,workdir=/work,userxattr,xino=on") == 0;
}

void mount_copy(const std::string& image) {
  mount_memory(kNewRoot, "size=100%");
  TreeCopier::of_image().copy(image, kNewRoot);
  struct statfs disk {};
  must_succeed(statfs(kNewRoot, &disk) == 0 && chmod(kNewRoot, 0755) == 0, "statfs");
  const auto used = static_cast<std::int64_t>(disk.f_blocks - disk.f_bfree) * disk.f_bsize;
  const std::string size = "size=" + std::to_string(used + kernel::kDiskBytes);
  require(mount(nullptr, kNewRoot, nullptr, MS_REMOUNT, size.c_str()) == 0, "resizing the disk");
}

void enter_image(const std::string& image) {
  if (!has_fit_overlay() || !mount_overlay(image)) mount_copy(image);
  for (const char* own : {"/dev", "/proc", "/sys", "/.machine", kRealRoot}) fs::remove_all(std::string(kNewRoot) + own);
  const std::string real_root = std::string(kNewRoot) + kRealRoot;
  fs::create_directory(real_root);
  require(mount(kRealRoot, real_root.c_str(), nullptr, MS_MOVE, nullptr) == 0, "moving a mount");
  require(chdir(kNewRoot) == 0 && syscall(SYS_pivot_root, ".", ".") == 0, "pivot_root");
  require(umount2(".", MNT_DETACH) == 0 && chdir("/") == 0, "umount");
}

/// linux/permissions.hpp says why.
void let_programs_override_modes() {
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, 2> sets{};
  require(syscall(SYS_capget, &header, sets.data()) == 0, "capget");
  sets[0].inheritable = CAP_TO_MASK(CAP_DAC_OVERRIDE);
  require(syscall(SYS_capset, &header, sets.data()) == 0, "capset");
  require(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_DAC_OVERRIDE, 0, 0) == 0, "an ambient capability");
}

// ---- mounts ---------------------------------------------------------------------------------------------------------

/// With the links of the image followed, also those that lead to nothing yet.
std::string resolved_in_image(const std::string& path) {
  fs::path resolved = "/";
  for (const fs::path& name : fs::path(path).relative_path()) {
    resolved /= name;
    for (int links = 0; links < kernel::kMaxLinks && fs::is_symlink(resolved); ++links)
      resolved = fs::weakly_canonical(resolved.parent_path() / fs::read_symlink(resolved));
  }
  return (resolved / "").lexically_normal().parent_path();
}

/// What is mounted at one path.
struct MountPoint {
  std::string content{};  ///< below kStaging; empty: none
  bool is_users = false;  ///< the content is no part of the image
  bool is_tmpfs = false;
  bool starts_empty = false;
  std::string volume{};  ///< that it shares
};

/// A link of the image may lead anywhere. So the user's files are first staged, and no such link is followed until the user's
/// root is gone.
class Mounter {
 public:
  explicit Mounter(const Layout& layout) : layout_(layout) {
    for (const FileOwner& entry : layout.image->owners) mounts_.owners[entry.path] = entry.owner;
  }

  kernel::Mounts run(std::vector<Copy> shown, mode_t users_umask) && {
    std::vector<Copy> copies = layout_.copies;
    fs::create_directories(kStaging);
    for (Copy& copy : copies) copy.source = stage(copy.source, TreeCopier::of_user(users_umask));
    for (const InlineFile& file : layout_.inline_files) {
      copies.push_back({.source = next_staged(), .target = file.target});
      write_inline(copies.back().source, file);
    }
    for (Copy& folder : shown) {
      const std::string real = std::exchange(folder.source, next_staged());
      show(real, folder.source);
    }
    detach_real_root();

    write_names();
    const std::map<std::string, MountPoint> points = plan(copies);
    for (const auto& [path, point] : points) place(path, point);
    for (const Copy& folder : shown) {
      show(folder.source, folder.target);
      require(umount2(folder.source.c_str(), MNT_DETACH) == 0, "umount");
    }
    fs::remove_all(kStaging);
    set_rights(points);
    note_mount_points(points);
    return std::move(mounts_);
  }

 private:
  std::string next_staged() { return std::string(kStaging) + "/" + std::to_string(++staged_); }

  std::string stage(const std::string& source, TreeCopier copier) {
    std::string staged = next_staged();
    copier.copy(source, staged);
    return staged;
  }

  void write_names() {
    using File = std::pair<fs::path, std::string>;
    for (const auto& [path, text] : {File{"/etc/hosts", layout_.hosts}, File{"/etc/hostname", layout_.hostname() + "\n"},
                                     File{"/etc/resolv.conf", kResolverOfDocker}, File{"/.dockerenv", ""}}) {
      fs::create_directories(resolved_in_image(path.parent_path()));
      fs::remove_all(path);
      must_succeed(write_text(path, text), "write");
    }
  }

  // A volume gets a copy of the image's files: an outer mount may hide them, and an overlay cannot rename their folders.
  std::map<std::string, MountPoint> plan(const std::vector<Copy>& copies) {
    std::map<std::string, MountPoint> points;
    for (const Copy& copy : copies) points[resolved_in_image(copy.target)] = {.content = copy.source, .is_users = true};
    for (const std::string& folder : layout_.folders) points.try_emplace(resolved_in_image(folder));
    for (const std::string& folder : layout_.tmpfs) points[resolved_in_image(folder)].is_tmpfs = true;
    for (const kernel::SharedMount& shared : layout_.shared) points[resolved_in_image(shared.path)].volume = shared.volume;
    if (points.contains("/")) throw std::runtime_error("nothing can be mounted at /");
    for (const std::string& path : layout_.docker ? layout_.docker->nocopy : std::vector<std::string>()) {
      if (const auto point = points.find(resolved_in_image(path)); point != points.end()) point->second.starts_empty = true;
    }
    for (auto& [path, point] : points) {
      if (!point.is_users && !point.is_tmpfs && !point.starts_empty && fs::is_directory(path))
        point.content = stage(path, TreeCopier::of_image());
    }
    return points;
  }

  void place(const std::string& path, const MountPoint& point) {
    fs::create_directories(kernel::parent_of(path));
    const bool is_folder = point.content.empty() || fs::is_directory(point.content);
    if (fs::exists(path) && fs::is_directory(path) != is_folder) {
      throw std::runtime_error(is_folder
                                   ? "a folder cannot be mounted over the file " + path + ". Does the source of the mount exist?"
                                   : "a file cannot be mounted over the folder " + path);
    }
    if (point.is_tmpfs) {
      mount_memory(path, "mode=1777");
      return mounts_.tmpfs.push_back(path);
    }
    if (!point.volume.empty()) {
      mount_memory(path, "mode=755");
      mounts_.shared.push_back({.volume = point.volume, .path = path, .is_from_image = !point.is_users && !point.content.empty()});
    } else {
      fs::remove_all(path);
    }
    if (point.content.empty()) {
      fs::create_directory(path);
    } else if (rename(point.content.c_str(), path.c_str()) != 0) {  // it is on another file system
      TreeCopier::of_image().copy(point.content, path);
    }
  }

  // A folder of the user may be given entry by entry, and is one mount all the same.
  void note_mount_points(const std::map<std::string, MountPoint>& points) {
    for (const auto& [path, point] : points) {
      const auto outer = points.find(std::string(kernel::parent_of(path)));
      if (!point.is_users || outer == points.end() || !outer->second.is_users) mounts_.mount_points[path] = path;
    }
  }

  // Who owns the user's files outside differs between machines.
  void set_rights(const std::map<std::string, MountPoint>& points) {
    kernel::Owner user = account_of(layout_.image->user).credentials.as_owner();
    if (user.uid == 0) user = {.uid = kernel::kUserId, .gid = kernel::kUserId};
    const kernel::ByPath<kernel::Owner> of_image = mounts_.owners;
    for (const auto& [path, point] : points) {
      const auto is_inside = [folder = fs::path(path)](const auto& entry) { return cli::is_within(entry.first, folder); };
      std::erase_if(mounts_.owners, is_inside);
      mounts_.owners[path] = point.is_users ? user : kernel::Owner{};
      if (!layout_.read_only.empty()) mounts_.is_read_only[path] = false;
      if (point.is_users || point.content.empty()) continue;
      mounts_.owners[path] = kernel::value_at(of_image, path);
      std::ranges::copy_if(of_image, std::inserter(mounts_.owners, mounts_.owners.end()), is_inside);
    }
    for (const TmpfsOptions& tmpfs : layout_.docker ? layout_.docker->tmpfs : std::vector<TmpfsOptions>())
      mounts_.owners[resolved_in_image(tmpfs.path)] = tmpfs.owner;
    if (!layout_.read_only.empty()) mounts_.is_read_only["/dev"] = false;
    for (const std::string& path : layout_.read_only) mounts_.is_read_only[resolved_in_image(path)] = true;
  }

  const Layout& layout_;
  kernel::Mounts mounts_;
  int staged_ = 0;
};

}  // namespace

kernel::Mounts build_image_root(const Layout& layout, const std::vector<Copy>& shown, mode_t users_umask) {
  enter_image(layout.image->folder);
  fs::create_directories(kUndoDir);
  make_kernel_folders();
  let_programs_override_modes();
  return Mounter(layout).run(shown, users_umask);
}

}  // namespace sim::rootfs
