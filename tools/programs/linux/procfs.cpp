#include "tools/programs/linux/procfs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/real_files.hpp"

namespace sim::kernel {

namespace {

using Source = Procfs::Source;

std::int64_t uptime_of(const Source& source) { return source.kernel.clock.read(ClockKind::monotonic); }

std::string proc_uptime(const Source& source) {
  const std::int64_t ticks = uptime_of(source) / kClockTick;
  return fmt::format("{0}.{1:02} {0}.{1:02}\n", ticks / 100, ticks % 100);
}

std::string proc_loadavg(const Source& source) {
  const std::list<Thread>& threads = source.kernel.processes.threads();
  return fmt::format("0.00 0.00 0.00 1/{} {}\n", threads.size() + 1, threads.empty() ? 1 : threads.back().id);
}

std::string proc_system_stat(const Source& source) {
  const std::string times = fmt::format("0 0 0 {} 0 0 0 0 0 0\n", uptime_of(source) / kClockTick);
  const std::int64_t booted = (source.kernel.clock.read(ClockKind::realtime) - uptime_of(source)) / kSecond;
  return fmt::format("cpu  {0}cpu0 {0}intr 0\nctxt 0\nbtime {1}\nprocesses {2}\nprocs_running 1\nprocs_blocked 0\nsoftirq 0\n",
                     times, booted, source.kernel.processes.threads().size() + 1);
}

std::string proc_meminfo(const Source&) {
  std::string text;
  const auto add = [&](std::string_view name, std::int64_t bytes) {
    text += fmt::format("{:<16}{:>8} kB\n", fmt::format("{}:", name), bytes / 1024);
  };
  add("MemTotal", kMemoryBytes);
  add("MemFree", kFreeMemoryBytes);
  add("MemAvailable", kFreeMemoryBytes);
  for (const char* name : {"Buffers", "Cached", "SwapCached", "Active", "Inactive", "SwapTotal", "SwapFree", "Dirty", "Writeback",
                           "AnonPages", "Mapped", "Shmem", "Slab", "SReclaimable", "Committed_AS"})
    add(name, 0);
  add("CommitLimit", kMemoryBytes);
  add("Hugepagesize", 2 << 20U);
  return text;
}

std::string proc_version(const Source&) { return fmt::format("Linux version {} {}\n", kKernelRelease, kKernelVersion); }

std::string proc_release(const Source&) { return fmt::format("{}\n", kKernelRelease); }

std::string proc_uuid(const Source& source) {
  std::string bytes = source.kernel.random_bytes(16);
  bytes[6] = static_cast<char>((bytes[6] & 0x0f) | 0x40);  // version 4
  bytes[8] = static_cast<char>((bytes[8] & 0x3f) | 0x80);
  std::string text;
  for (std::size_t i = 0; i < bytes.size(); ++i)
    text += fmt::format("{}{:02x}", i == 4 || i == 6 || i == 8 || i == 10 ? "-" : "", static_cast<unsigned char>(bytes[i]));
  return text + "\n";
}

struct File {
  std::string_view name;  ///< below /proc, as general_name() gives it
  std::string_view text{};
  std::string (*make)(const Source&) = nullptr;
  bool is_real = false;  ///< a link, or a file whose real content repeats
};

constexpr File real(std::string_view name) { return {.name = name, .is_real = true}; }
constexpr File made(std::string_view name, std::string (*make)(const Source&)) { return {.name = name, .make = make}; }

constexpr std::string_view kMounts =
    "/dev/vda1 / ext4 rw,relatime 0 0\n"
    "proc /proc proc rw,nosuid,nodev,noexec,relatime 0 0\n"
    "tmpfs /dev tmpfs rw,relatime 0 0\n"
    "tmpfs /dev/shm tmpfs rw,relatime 0 0\n"
    "tmpfs /run tmpfs rw,relatime 0 0\n";
constexpr std::string_view kMountInfo =
    "1 1 0:1 / / rw,relatime - ext4 /dev/vda1 rw\n"
    "3 1 0:3 / /proc rw,nosuid,nodev,noexec,relatime - proc proc rw\n"
    "4 1 0:4 / /dev rw,relatime - tmpfs tmpfs rw\n"
    "5 4 0:5 / /dev/shm rw,relatime - tmpfs tmpfs rw\n"
    "6 1 0:6 / /run rw,relatime - tmpfs tmpfs rw\n";
constexpr std::string_view kAllIds = "         0          0 4294967295\n";

constexpr auto kFiles = std::to_array<File>({
    {"cpuinfo",
     "processor\t: 0\nmodel name\t: Simulated processor\ncpu MHz\t\t: 1000.000\nphysical id\t: 0\nsiblings\t: 1\ncore id\t\t: "
     "0\ncpu cores\t: 1\n\n"},
    made("meminfo", proc_meminfo),
    made("stat", proc_system_stat),
    made("uptime", proc_uptime),
    made("loadavg", proc_loadavg),
    made("version", proc_version),
    {"cmdline", "root=/dev/vda1\n"},
    {"vmstat", "pgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0\n"},
    {"diskstats", "   0       1 vda1 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"},
    {"swaps", "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n"},
    {"filesystems", "nodev\ttmpfs\nnodev\tproc\nnodev\tdevpts\n\text4\n"},
    {"cgroups", "#subsys_name\thierarchy\tnum_cgroups\tenabled\n"},
    real("mounts"),
    real("net"),
    real("thread-self"),

    made("self/stat", proc_stat),
    made("self/statm", proc_statm),
    made("self/status", proc_status),
    made("self/limits", proc_limits),
    made("self/maps", proc_maps),
    made("self/smaps", proc_smaps),
    made("self/auxv", proc_auxv),
    made("self/cmdline", proc_cmdline),
    made("self/comm", proc_comm),
    made("self/fdinfo/N", proc_fdinfo),
    {"self/io", "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n"},
    {"self/mounts", kMounts},
    {"self/mountinfo", kMountInfo},
    {"self/cgroup", "0::/\n"},
    {"self/uid_map", kAllIds},
    {"self/gid_map", kAllIds},
    {"self/oom_score", "0\n"},
    {"self/oom_score_adj", "0\n"},
    {"self/coredump_filter", "00000033\n"},
    real("self/environ"),
    real("self/children"),
    real("self/exe"),
    real("self/cwd"),
    real("self/root"),
    real("self/fd/N"),
    real("self/task"),

    made("self/net/dev", proc_net_dev),
    made("self/net/route", proc_net_route),
    made("self/net/tcp", proc_net_sockets),
    made("self/net/tcp6", proc_net_sockets),
    made("self/net/udp", proc_net_sockets),
    made("self/net/udp6", proc_net_sockets),
    {"self/net/unix", "Num       RefCount Protocol Flags    Type St Inode Path\n"},
    {"self/net/if_inet6", "00000000000000000000000000000001 01 80 10 80       lo\n"},
    {"self/net/ipv6_route", ""},

    real("sys/kernel/hostname"),
    made("sys/kernel/osrelease", proc_release),
    {"sys/kernel/ostype", "Linux\n"},
    {"sys/kernel/pid_max", "4194304\n"},
    {"sys/kernel/threads-max", "65536\n"},
    {"sys/kernel/ngroups_max", "65536\n"},
    {"sys/kernel/cap_last_cap", "40\n"},
    {"sys/kernel/core_pattern", "core\n"},
    made("sys/kernel/random/uuid", proc_uuid),
    {"sys/kernel/random/boot_id", "11111111-1111-4111-8111-111111111111\n"},
    {"sys/kernel/random/entropy_avail", "256\n"},
    {"sys/vm/overcommit_memory", "1\n"},
    {"sys/vm/max_map_count", "262144\n"},
    {"sys/vm/swappiness", "1\n"},
    {"sys/fs/file-max", "1048576\n"},
    {"sys/fs/file-nr", "0\t0\t1048576\n"},
    {"sys/fs/nr_open", "1048576\n"},
    {"sys/fs/pipe-max-size", "1048576\n"},
    {"sys/net/core/somaxconn", "4096\n"},
    {"sys/net/ipv4/ip_local_port_range", "32768\t60999\n"},
    {"sys/net/ipv4/tcp_fastopen", "0\n"},
    {"sys/net/ipv4/tcp_keepalive_time", "7200\n"},
    {"sys/net/ipv4/tcp_rmem", "4096\t131072\t6291456\n"},
    {"sys/net/ipv4/tcp_wmem", "4096\t16384\t4194304\n"},
    {"sys/net/ipv6/bindv6only", "0\n"},
});

struct Path {
  std::string general;  ///< below /proc. A thread's folder has the files of a process
  long thread = 0;
};

Path parse_path(const std::string& path) {
  constexpr std::string_view kRoot = "/proc/";
  Path parsed;
  std::istringstream parts(path.substr(std::min(path.size(), kRoot.size())));
  for (std::string part; std::getline(parts, part, '/');) {
    const bool is_number = part.find_first_not_of("0123456789") == std::string::npos;
    if (is_number && (parsed.general.empty() || parsed.general == "self/task")) {
      parsed = {.general = "self", .thread = std::atol(part.c_str())};
    } else {
      parsed.general.append(parsed.general.empty() ? "" : "/").append(is_number ? "N" : part);
    }
  }
  return parsed;
}

/// As in fstab(5).
std::string with_octal_escapes(const std::string& path) {
  std::string text;
  for (const char c : path)
    text += std::string_view(" \t\n\\").find(c) == std::string_view::npos ? std::string(1, c) : fmt::format("\\{:03o}", int{c});
  return text;
}

}  // namespace

std::string Procfs::general_name(const std::string& path) { return "/proc/" + parse_path(path).general; }

void Procfs::describe_container(const Mounts& mounts, const std::vector<Sysctl>& sysctls) {
  of_container_ = {{"sys/net/ipv4/tcp_keepalive_intvl", "75\n"}, {"sys/net/ipv4/tcp_keepalive_probes", "9\n"}};
  for (const auto& [name, value] : sysctls) {
    std::string path = "sys/" + name;
    std::ranges::replace(path, '.', '/');
    of_container_[path] = value + "\n";
  }
  std::map<std::string, std::string> types{{"/", "overlay"}, {"/proc", "proc"}, {"/dev", "tmpfs"}, {"/dev/shm", "tmpfs"}};
  for (const auto& [path, point] : mounts.mount_points) {
    if (!path.starts_with("/dev/")) types[path] = "ext4";
  }
  for (const SharedMount& shared : mounts.shared) types[shared.path] = "ext4";
  for (const std::string& path : mounts.tmpfs) types[path] = "tmpfs";
  int id = 0;
  for (const auto& [path, type] : types) {
    const std::string source = type == "ext4" ? "/dev/vda1" : type;
    const char* const access = type != "proc" && value_at(mounts.is_read_only, path) ? "ro" : "rw";
    const std::string shown = with_octal_escapes(path);
    const auto minor = static_cast<unsigned>(inodes_.device_of(real_files::status_of(path).value().st_dev));
    of_container_["self/mounts"] += fmt::format("{} {} {} {},relatime 0 0\n", source, shown, type, access);
    of_container_["self/mountinfo"] +=
        fmt::format("{} 1 0:{} / {} {},relatime - {} {} rw\n", ++id, minor, shown, access, type, source);
  }
}

bool Procfs::shows(const std::string& path) const {
  const std::string name = parse_path(path).general;
  const std::string folder = name + "/";
  const auto is_at_or_below = [&](std::string_view file) { return file == name || file.starts_with(folder); };
  return name.empty() || std::ranges::any_of(kFiles, is_at_or_below, &File::name) ||
         std::ranges::any_of(of_container_, [&](const auto& file) { return is_at_or_below(file.first); });
}

std::map<std::string, std::string> Procfs::lacking_files() const {
  std::map<std::string, std::string> fixed = of_container_;
  for (const File& file : kFiles) {
    if (!file.is_real && file.make == nullptr) fixed.emplace(file.name, file.text);
  }
  std::map<std::string, std::string> lacking;
  for (const auto& [name, text] : fixed) {
    if (!name.starts_with("self/") && !real_files::status_of("/proc/" + name)) lacking.emplace("/proc/" + name, text);
  }
  return lacking;
}

const std::string* Procfs::content_of(const OpenFile& file, off_t offset) {
  if (const auto known = contents_.find(file.id()); known != contents_.end() && offset > 0) return &known->second;
  const std::string path = read_link(file.copy.proc_path());
  const Path parsed = parse_path(path);
  if (const auto own = of_container_.find(parsed.general); own != of_container_.end()) return &own->second;
  const auto* const row = std::ranges::find(kFiles, parsed.general, &File::name);
  if (row == kFiles.end()) fail_with(path.ends_with(" (deleted)") ? ESRCH : EIO);
  if (row->is_real) return nullptr;

  constexpr std::size_t kMaxContents = 256;
  if (contents_.size() == kMaxContents) contents_.clear();
  const Source source{kernel_, inodes_, sockets_, parsed.thread, path.substr(path.rfind('/') + 1)};
  std::string content = row->make == nullptr ? std::string(row->text) : row->make(source);
  return &(contents_[file.id()] = std::move(content));
}

}  // namespace sim::kernel
