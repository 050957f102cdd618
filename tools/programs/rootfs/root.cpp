#include "tools/programs/rootfs/root.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <filesystem>
#include <stdexcept>

#include "tools/host/os/spawn.hpp"
#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/real_files.hpp"
#include "tools/programs/rootfs/image_root.hpp"
#include "tools/programs/rootfs/mounting.hpp"

namespace sim::rootfs {

namespace {

namespace fs = std::filesystem;
using kernel::real_files::paths_in;

constexpr const char* kRealEtc = "/.etc";
constexpr std::array kShownFolders{"/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/opt", "/home", "/root", "/nix", "/snap"};

std::string real(const std::string& path) { return kRealRoot + path; }

void link_entries(const fs::path& source, const fs::path& folder) {
  fs::create_directory(folder);
  for (const fs::path entry : paths_in(source)) fs::create_symlink(entry, folder / entry.filename());
}

/// Makes the folders above a path. One that is a link into the real /etc becomes a folder of links, so that it can be written.
void make_room_for(const fs::path& path) {
  fs::path folder;
  for (const fs::path& part : path.parent_path()) {
    folder /= part;
    if (fs::is_symlink(folder) && fs::read_symlink(folder).string().starts_with(kRealEtc)) {
      const fs::path source = fs::read_symlink(folder);
      fs::remove(folder);
      link_entries(source, folder);
    }
    fs::create_directories(folder);
  }
}

void make_file(const fs::path& path, std::string_view text) {
  make_room_for(path);
  fs::remove(path);
  require(write_text(path, text), "writing " + path.string());
}

void copy_tree(const fs::path& source, const fs::path& target) {
  make_room_for(target);
  if (fs::is_symlink(target)) fs::remove(target);
  if (fs::is_symlink(source)) return fs::copy_symlink(source, target);
  if (!fs::is_directory(source)) return static_cast<void>(fs::copy_file(source, target, fs::copy_options::overwrite_existing));
  fs::create_directories(target);
  for (const fs::path entry : paths_in(source)) copy_tree(entry, target / entry.filename());
}

/// Shows a path of the real host. The folders on the way to an `own` path belong to the disk, and their other entries are shown.
void show_around(const std::string& path, const std::vector<std::string>& own) {
  std::error_code hidden;
  const fs::file_status kind = fs::symlink_status(real(path), hidden);
  if (std::ranges::count(own, path) > 0) return;
  if (fs::is_symlink(kind)) return fs::copy_symlink(real(path), path);
  if (!fs::is_directory(kind) && !fs::is_regular_file(kind)) return;
  const auto is_below = [&](const std::string& it) { return it.starts_with(path + "/"); };
  if (!fs::is_directory(kind) || std::ranges::none_of(own, is_below)) return show(real(path), path);
  fs::create_directory(path);
  for (const fs::path entry : paths_in(real(path))) show_around(path + "/" + entry.filename().string(), own);
}

void show_programs(const Layout& layout) {
  std::vector<std::string> own = layout.folders;
  for (const auto& [source, target] : layout.copies) own.push_back(target);
  for (const InlineFile& file : layout.inline_files) own.push_back(file.target);
  own.insert(own.end(), layout.tmpfs.begin(), layout.tmpfs.end());
  for (const kernel::SharedMount& shared : layout.shared) own.push_back(shared.path);
  for (const char* folder : kShownFolders) show_around(folder, own);
  show(real("/etc"), kRealEtc);
  link_entries(kRealEtc, "/etc");
  make_file("/etc/hosts", layout.hosts);
  make_file("/etc/hostname", layout.hostname() + "\n");
  make_file("/etc/passwd", "root:x:0:0::/root:/bin/sh\nuser:x:1000:1000::" + std::string(kHome) + ":/bin/sh\n");
  make_file("/etc/group", "root:x:0:\nuser:x:1000:\n");
  make_file("/etc/nsswitch.conf", std::string(layout.docker ? "hosts: files dns" : "hosts: files") +
                                      "\npasswd: files\ngroup: files\nservices: files\nprotocols: files\n");
  make_file("/etc/host.conf", "multi on\n");
  make_file("/etc/resolv.conf", layout.docker ? kResolverOfDocker : "");
  make_file("/etc/machine-id", std::string(32, '1') + "\n");
}

/// Returns its path without links.
std::string mount_own_memory(const std::string& folder) {
  make_room_for(fs::path(folder) / "any");
  mount_memory(folder, "mode=755");
  return fs::canonical(folder);
}

kernel::Mounts build_local_root(const Layout& layout, const std::vector<Copy>& shown) {
  for (const std::string_view folder : {kHome, {"/tmp"}, {"/var/tmp"}, {"/var/lib"}, {"/var/log"}, {kUndoDir}})
    fs::create_directories(folder);
  fs::create_symlink("/run", "/var/run");
  show_programs(layout);
  make_kernel_folders();
  mount_memory("/run", "mode=755");
  for (const Copy& folder : shown) show(folder.source, folder.target);
  kernel::Mounts mounts{.tmpfs = layout.tmpfs, .shared = layout.shared};
  std::multimap<std::string, std::string*> in_memory;  // an outer folder comes first
  for (std::string& folder : mounts.tmpfs) in_memory.emplace(folder, &folder);
  for (kernel::SharedMount& shared : mounts.shared) in_memory.emplace(shared.path, &shared.path);
  for (const auto& [given, path] : in_memory) *path = mount_own_memory(given);
  for (const std::string& folder : layout.folders) make_room_for(fs::path(folder) / "any");
  for (const auto& [source, target] : layout.copies) {
    try {
      copy_tree(source, target);
    } catch (const fs::filesystem_error& error) {
      throw std::runtime_error(source.substr(real("").size()).append(" cannot be copied to ").append(target).append(": ") +
                               error.code().message());
    }
  }
  detach_real_root();
  for (const InlineFile& file : layout.inline_files) {
    make_room_for(file.target);
    if (!file.is_folder) fs::remove(file.target);
    write_inline(file.target, file);
  }
  return mounts;
}

void name_host(const Layout& layout) {
  require(sethostname(layout.hostname().data(), std::min<std::size_t>(layout.hostname().size(), 64)) == 0, "sethostname");
  write_text("/proc/sys/net/unix/max_dgram_qlen", "512");  // where that fails, a queue of datagrams is short
}

void resize_tmpfs(const std::string& path, std::int64_t bytes) {
  const std::string options = "size=" + std::to_string(bytes);
  require(mount(nullptr, path.c_str(), nullptr, MS_REMOUNT, options.c_str()) == 0, "resizing " + path);
}

void apply_tmpfs_options(const Layout& layout) {
  resize_tmpfs("/dev/shm", layout.docker->shm_bytes);
  if (!layout.image) resize_tmpfs("/run", kernel::kDiskBytes);  // by default, its size is that of the real machine
  for (const TmpfsOptions& tmpfs : layout.docker->tmpfs) {
    resize_tmpfs(tmpfs.path, tmpfs.bytes);
    if (tmpfs.mode) fs::permissions(tmpfs.path, static_cast<fs::perms>(*tmpfs.mode));
  }
}

/// Links in a path are followed while the real root is still the root.
std::string resolved(const std::string& path) {
  std::error_code error;
  const fs::path out = fs::canonical(path, error);
  if (error) throw std::runtime_error(path + ": " + error.message());
  return real(out.string());
}

}  // namespace

void become_init() {
  const std::string user = std::to_string(geteuid());
  const std::string group = std::to_string(getegid());
  require(unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS) == 0, "unshare");
  const std::string inside = std::to_string(kernel::kUserId) + " ";
  require(write_text("/proc/self/setgroups", "deny") && write_text("/proc/self/uid_map", inside + user + " 1") &&
              write_text("/proc/self/gid_map", inside + group + " 1"),
          "mapping the user");
  prctl(PR_SET_PDEATHSIG, SIGKILL);  // new credentials have cleared it. It fails only for a wrong signal
  const pid_t init = fork();
  require(init >= 0, "fork");
  if (init == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    require(setsid() >= 0, "setsid");  // or /dev/tty would be the user's terminal
    return;
  }
  close(STDIN_FILENO);  // so that the node notices the end of the child
  cli::wait_for_end(init);
  _exit(0);
}

kernel::Mounts build_root(Layout layout) {
  std::vector<Copy> shown;
  shown.reserve(layout.shown.size());
  for (const std::string& folder : layout.shown) shown.push_back({.source = resolved(folder), .target = folder});
  for (Copy& copy : layout.copies) copy.source = resolved(copy.source);
  if (layout.image) layout.image->folder = resolved(layout.image->folder);

  const mode_t users_umask = umask(022);
  require(mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0, "mounting");
  mount_memory("/tmp", "mode=755,size=" + std::to_string(kernel::kDiskBytes));
  const std::string old_root = std::string("/tmp") + kRealRoot;
  fs::create_directory(old_root);
  require(syscall(SYS_pivot_root, "/tmp", old_root.c_str()) == 0 && chdir("/") == 0, "pivot_root");

  kernel::Mounts mounts = layout.image ? build_image_root(layout, shown, users_umask) : build_local_root(layout, shown);
  fs::create_directories(layout.working_dir);
  if (layout.docker) apply_tmpfs_options(layout);
  name_host(layout);
  return mounts;
}

void clear_folders(const std::vector<std::string>& folders) {
  std::error_code is_mounted;
  for (const std::string& folder : folders) {
    for (const std::string& entry : paths_in(folder)) {
      if (entry != kSecrets) fs::remove_all(entry, is_mounted);
    }
  }
}

void clear_shared_memory() {
  clear_folders({"/dev/shm"});
  require(unshare(CLONE_NEWIPC) == 0, "unshare");
}

}  // namespace sim::rootfs
