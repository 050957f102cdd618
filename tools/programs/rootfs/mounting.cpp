#include "tools/programs/rootfs/mounting.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <unistd.h>

#include <array>
#include <fstream>
#include <stdexcept>

namespace sim::rootfs {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kNeedsNamespaces =
    "Real servers need user namespaces. On Ubuntu: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0. On an older Debian: "
    "sudo sysctl kernel.unprivileged_userns_clone=1. In Docker: --security-opt seccomp=unconfined --security-opt "
    "apparmor=unconfined --security-opt systempaths=unconfined";

void add_file(const fs::path& path, std::string_view text) {
  fs::create_directories(path.parent_path());
  require(write_text(path, text), "writing " + path.string());
}

void make_devices() {
  mount_memory("/dev", "mode=755");
  for (const char* device : {"/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom", "/dev/tty"}) {
    add_file(device, "");
    bind_mount(kRealRoot + std::string(device), device);
  }
  fs::create_symlink("/proc/self/fd", "/dev/fd");
  fs::create_symlink("/proc/self/fd/0", "/dev/stdin");
  fs::create_symlink("/proc/self/fd/1", "/dev/stdout");
  fs::create_symlink("/proc/self/fd/2", "/dev/stderr");
  mount_memory("/dev/shm", "mode=1777");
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
  for (const char* set : {"online", "possible", "present"}) add_file(fs::path("/sys/devices/system/cpu") / set, "0\n");
  for (const char* folder :
       {"/sys/devices/system/cpu/cpu0", "/sys/class/net/lo", "/sys/class/net/eth0", "/sys/fs/cgroup", "/sys/block"})
    fs::create_directories(folder);
}

}  // namespace

void require(bool done, const std::string& what) {
  if (done) return;
  throw Refused(what + " is refused here (" + std::generic_category().message(errno) + "). " + std::string(kNeedsNamespaces));
}

bool write_text(const fs::path& path, std::string_view text) {
  std::ofstream file(path);
  file << text << std::flush;
  return file.good();
}

void write_inline(const fs::path& path, const InlineFile& file) {
  if (file.is_folder) {
    fs::create_directories(path);
  } else if (!write_text(path, file.text)) {
    throw std::runtime_error(file.target + " cannot be written");
  }
  fs::permissions(path, static_cast<fs::perms>(file.mode));
}

void mount_memory(const std::string& folder, const std::string& options) {
  fs::create_directories(folder);
  require(mount("none", folder.c_str(), "tmpfs", 0, options.c_str()) == 0, "mounting " + folder);
}

void bind_mount(const fs::path& source, const fs::path& target) {
  require(mount(source.c_str(), target.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0, "mounting " + target.string());
}

void show(const fs::path& source, const fs::path& target) {
  constexpr long kRecursive = 0x8000;
  constexpr std::array<std::uint64_t, 4> kReadOnly{1, 0, 0, 0};
  if (fs::is_directory(source)) {
    fs::create_directories(target);
  } else {
    require(write_text(target, ""), "writing " + target.string());
  }
  bind_mount(source, target);
  require(syscall(SYS_mount_setattr, AT_FDCWD, target.c_str(), kRecursive, kReadOnly.data(), sizeof kReadOnly) == 0,
          "mount_setattr of Linux 5.12");
}

void make_kernel_folders() {
  make_devices();
  make_terminals();
  describe_hardware();
}

void detach_real_root() {
  require(umount2(kRealRoot, MNT_DETACH) == 0, "umount");
  fs::remove(kRealRoot);
}

}  // namespace sim::rootfs
