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
#include <fstream>
#include <stdexcept>

#include "tools/host/os/spawn.hpp"
#include "tools/programs/linux/hardware.hpp"

namespace sim::rootfs {

namespace {

namespace fs = std::filesystem;

constexpr const char* kRealRoot = "/.real";  // only while the root is built
constexpr const char* kRealEtc = "/.etc";
constexpr std::array kShownFolders{"/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/opt", "/home", "/root", "/nix", "/snap"};
constexpr std::string_view kNeedsNamespaces =
    "Real servers need user namespaces. On Ubuntu: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0. On an older Debian: "
    "sudo sysctl kernel.unprivileged_userns_clone=1. In Docker: --security-opt seccomp=unconfined --security-opt "
    "apparmor=unconfined --security-opt systempaths=unconfined";

void require(bool done, const std::string& what) {
  if (done) return;
  throw std::runtime_error(what + " is refused here (" + std::generic_category().message(errno) + "). " +
                           std::string(kNeedsNamespaces));
}

bool write_text(const fs::path& path, std::string_view text) {
  std::ofstream file(path);
  file << text << std::flush;
  return file.good();
}

void mount_memory(const char* folder, const std::string& options) {
  fs::create_directories(folder);
  require(mount("none", folder, "tmpfs", 0, options.c_str()) == 0, std::string("mounting ") + folder);
}

void bind_mount(const fs::path& source, const fs::path& target) {
  require(mount(source.c_str(), target.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0, "mounting " + target.string());
}

void show(const fs::path& source, const fs::path& target) {
  constexpr long kMountSetattr = 442;  // since Linux 5.12
  constexpr long kRecursive = 0x8000;
  constexpr std::array<std::uint64_t, 4> kReadOnly{1, 0, 0, 0};
  if (fs::is_directory(source)) {
    fs::create_directories(target);
  } else {
    require(write_text(target, ""), "writing " + target.string());
  }
  bind_mount(source, target);
  require(syscall(kMountSetattr, AT_FDCWD, target.c_str(), kRecursive, kReadOnly.data(), sizeof kReadOnly) == 0,
          "mount_setattr of Linux 5.12");
}

std::string real(const std::string& path) { return kRealRoot + path; }

/// In the order of their names, because that of a directory differs between hosts, and decides the numbers of the new files.
std::vector<fs::path> entries_of(const fs::path& folder) {
  std::vector<fs::path> out;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, fs::directory_options::skip_permission_denied))
    out.push_back(entry.path());
  std::sort(out.begin(), out.end());
  return out;
}

void link_entries(const fs::path& source, const fs::path& folder) {
  fs::create_directory(folder);
  for (const fs::path& entry : entries_of(source)) fs::create_symlink(entry, folder / entry.filename());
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
  for (const fs::path& entry : entries_of(source)) copy_tree(entry, target / entry.filename());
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
  for (const fs::path& entry : entries_of(real(path))) show_around(path + "/" + entry.filename().string(), own);
}

void show_programs(const Layout& layout) {
  std::vector<std::string> own = layout.folders;
  for (const auto& [source, target] : layout.copies) own.push_back(target);
  for (const char* folder : kShownFolders) show_around(folder, own);
  show(real("/etc"), kRealEtc);
  link_entries(kRealEtc, "/etc");
  make_file("/etc/hosts", layout.hosts);
  make_file("/etc/hostname", layout.name + "\n");
  make_file("/etc/passwd", "root:x:0:0::/root:/bin/sh\nuser:x:1000:1000::" + std::string(kHome) + ":/bin/sh\n");
  make_file("/etc/group", "root:x:0:\nuser:x:1000:\n");
  make_file("/etc/nsswitch.conf", "hosts: files\npasswd: files\ngroup: files\nservices: files\nprotocols: files\n");
  make_file("/etc/host.conf", "multi on\n");
  make_file("/etc/resolv.conf", "");
  make_file("/etc/machine-id", std::string(32, '1') + "\n");
}

void make_devices() {
  mount_memory("/dev", "mode=755");
  for (const char* device : {"/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom", "/dev/tty"}) {
    make_file(device, "");
    bind_mount(real(device), device);
  }
  fs::create_symlink("/proc/self/fd", "/dev/fd");
  fs::create_symlink("/proc/self/fd/0", "/dev/stdin");
  fs::create_symlink("/proc/self/fd/1", "/dev/stdout");
  fs::create_symlink("/proc/self/fd/2", "/dev/stderr");
  mount_memory("/dev/shm", "mode=1777");
  mount_memory("/run", "mode=755");
}

/// Without the module for terminals, a program finds none.
void make_terminals() {
  fs::create_directory("/dev/pts");
  if (mount("devpts", "/dev/pts", "devpts", 0, "newinstance,ptmxmode=0666") == 0) fs::create_symlink("pts/ptmx", "/dev/ptmx");
}

/// linux/procfs.hpp says what /proc shows. Of /sys there is little: one processor, and the names of the interfaces.
void describe_hardware() {
  fs::create_directory("/proc");
  require(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) == 0, "mounting /proc");
  for (const char* set : {"online", "possible", "present"}) make_file(fs::path("/sys/devices/system/cpu") / set, "0\n");
  for (const char* folder :
       {"/sys/devices/system/cpu/cpu0", "/sys/class/net/lo", "/sys/class/net/eth0", "/sys/fs/cgroup", "/sys/block"})
    fs::create_directories(folder);
}

void name_host(const Layout& layout) {
  require(sethostname(layout.name.data(), std::min<std::size_t>(layout.name.size(), 64)) == 0, "sethostname");
  write_text("/proc/sys/net/unix/max_dgram_qlen", "512");  // where that fails, a queue of datagrams is short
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

void build_root(const Layout& layout) {
  std::vector<std::string> shown;
  std::vector<std::string> sources;
  shown.reserve(layout.shown.size());
  sources.reserve(layout.copies.size());
  for (const std::string& folder : layout.shown) shown.push_back(resolved(folder));
  for (const auto& [source, target] : layout.copies) sources.push_back(resolved(source));

  umask(022);
  require(mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0, "mounting");
  mount_memory("/tmp", "mode=755,size=" + std::to_string(kernel::kDiskBytes));
  const std::string old_root = std::string("/tmp") + kRealRoot;
  fs::create_directory(old_root);
  require(syscall(SYS_pivot_root, "/tmp", old_root.c_str()) == 0 && chdir("/") == 0, "pivot_root");

  for (const std::string_view folder : {kHome, {"/tmp"}, {"/var/tmp"}, {"/var/lib"}, {"/var/log"}, {kUndoDir}})
    fs::create_directories(folder);
  fs::create_symlink("/run", "/var/run");
  show_programs(layout);
  make_devices();
  make_terminals();
  describe_hardware();
  name_host(layout);
  for (std::size_t i = 0; i < shown.size(); ++i) show(shown[i], layout.shown[i]);
  for (const std::string& folder : layout.folders) make_room_for(fs::path(folder) / "any");
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const auto& [source, target] = layout.copies[i];
    try {
      copy_tree(sources[i], target);
    } catch (const fs::filesystem_error& error) {
      throw std::runtime_error(std::string(source).append(" cannot be copied to ").append(target).append(": ") +
                               error.code().message());
    }
  }
  require(umount2(kRealRoot, MNT_DETACH) == 0, "umount");
  fs::remove(kRealRoot);
}

void clear_volatile_files() {
  for (const char* folder : {"/run", "/dev/shm"}) {
    for (const fs::path& entry : entries_of(folder)) {
      if (entry != kSecrets) fs::remove_all(entry);
    }
  }
  require(unshare(CLONE_NEWIPC) == 0, "unshare");
}

}  // namespace sim::rootfs
