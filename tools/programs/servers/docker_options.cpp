#include "tools/programs/servers/docker_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "sim/core/ascii.hpp"
#include "tools/programs/servers/conversations.hpp"
#include "tools/programs/servers/networks.hpp"
#include "tools/programs/servers/options_text.hpp"

namespace sim::servers {

namespace {

constexpr std::int64_t kDefaultShmBytes = 64 << 20;

/// By their numbers.
constexpr auto kResources =
    std::to_array<std::string_view>({"cpu", "fsize", "data", "stack", "core", "rss", "nproc", "nofile", "memlock", "as", "locks",
                                     "sigpending", "msgqueue", "nice", "rtprio", "rttime"});
constexpr auto kCapabilities = std::to_array<std::string_view>({"chown",
                                                                "dac_override",
                                                                "dac_read_search",
                                                                "fowner",
                                                                "fsetid",
                                                                "kill",
                                                                "setgid",
                                                                "setuid",
                                                                "setpcap",
                                                                "linux_immutable",
                                                                "net_bind_service",
                                                                "net_broadcast",
                                                                "net_admin",
                                                                "net_raw",
                                                                "ipc_lock",
                                                                "ipc_owner",
                                                                "sys_module",
                                                                "sys_rawio",
                                                                "sys_chroot",
                                                                "sys_ptrace",
                                                                "sys_pacct",
                                                                "sys_admin",
                                                                "sys_boot",
                                                                "sys_nice",
                                                                "sys_resource",
                                                                "sys_time",
                                                                "sys_tty_config",
                                                                "mknod",
                                                                "lease",
                                                                "audit_write",
                                                                "audit_control",
                                                                "setfcap",
                                                                "mac_override",
                                                                "mac_admin",
                                                                "syslog",
                                                                "wake_alarm",
                                                                "block_suspend",
                                                                "audit_read",
                                                                "perfmon",
                                                                "bpf",
                                                                "checkpoint_restore"});
constexpr std::uint64_t kAllCapabilities = kernel::capability_bit(kCapabilities.size()) - 1;

/// Of "64m", "1gb" or "4096".
std::optional<std::int64_t> bytes_in(const std::string& text) {
  constexpr std::int64_t kMaxBytes = std::int64_t{1} << 50U;
  const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const std::optional<std::int64_t> number = integer_in(text.substr(0, digits));
  std::string unit = ascii::to_lower(text.substr(digits));
  if (unit.size() == 2 && unit.back() == 'b') unit.pop_back();
  const std::size_t power = unit.empty() ? 0 : std::string_view("bkmgt").find(unit);
  if (!number || unit.size() > 1 || power == std::string_view::npos || *number > kMaxBytes >> (10 * power)) return std::nullopt;
  return *number << (10 * power);
}

/// Of "nofile=200:300" or "memlock=-1".
std::optional<kernel::Ulimit> ulimit_in(const std::string& entry) {
  const auto [name, limits] = options_in(entry).front();
  const auto* const resource = std::ranges::find(kResources, name);
  const std::optional<std::int64_t> soft = integer_in(limits.substr(0, limits.find(':')));
  const std::optional<std::int64_t> hard = integer_in(limits.substr(limits.find(':') + 1));
  if (resource == kResources.end() || soft.value_or(-2) < -1 || hard.value_or(-2) < -1) return std::nullopt;
  const kernel::Ulimit ulimit{.resource = static_cast<std::uint32_t>(resource - kResources.begin()),
                              .soft = static_cast<std::uint64_t>(*soft),
                              .hard = static_cast<std::uint64_t>(*hard)};
  return ulimit.soft <= ulimit.hard ? std::optional(ulimit) : std::nullopt;
}

std::optional<std::uint64_t> capabilities_in(const std::vector<std::string>& names) {
  std::uint64_t set = 0;
  for (const std::string& written : names) {
    std::string name = ascii::to_lower(written);
    if (name.starts_with("cap_")) name.erase(0, 4);
    const auto* const known = std::ranges::find(kCapabilities, name);
    if (known == kCapabilities.end() && name != "all") return std::nullopt;
    set |= name == "all" ? kAllCapabilities : kernel::capability_bit(static_cast<std::uint64_t>(known - kCapabilities.begin()));
  }
  return set;
}

// TweakCapabilities() of Moby.
std::uint64_t bounding_set_of(const Config& config) {
  const std::uint64_t added = capabilities_in(config.cap_add).value();
  const std::uint64_t dropped = capabilities_in(config.cap_drop).value();
  if (added == kAllCapabilities) return added & ~dropped;
  return (kernel::kCapabilitiesOfDocker & ~dropped) | added;
}

/// `idle` gets the options that have no effect.
std::optional<rootfs::TmpfsOptions> tmpfs_in(const std::string& entry, std::vector<std::string>& idle) {
  constexpr std::int64_t kMaxMode = 07777;
  const std::size_t colon = entry.find(':');
  rootfs::TmpfsOptions tmpfs{.path = on_node(entry.substr(0, colon)), .bytes = kernel::kMemoryBytes / 2};
  for (const auto& [key, value] : colon == std::string::npos ? Options() : options_in(entry.substr(colon + 1))) {
    const std::optional<std::int64_t> number = key == "size" ? bytes_in(value) : integer_in(value, key == "mode" ? 8 : 10);
    const std::int64_t max = key == "size" ? INT64_MAX : key == "mode" ? kMaxMode : UINT32_MAX;
    if (key != "size" && key != "mode" && key != "uid" && key != "gid") {
      if (key != "rw" && key != "exec" && key != "nosuid" && key != "nodev") idle.push_back(key);
      continue;
    }
    if (!number || *number < 0 || *number > max) return std::nullopt;
    if (key == "size" && *number > 0) tmpfs.bytes = *number;
    if (key == "mode") tmpfs.mode = static_cast<std::uint32_t>(*number);
    if (key == "uid") tmpfs.owner.uid = static_cast<std::uint32_t>(*number);
    if (key == "gid") tmpfs.owner.gid = static_cast<std::uint32_t>(*number);
  }
  return tmpfs;
}

kernel::Sysctl sysctl_in(const std::string& entry) {
  return {.name = entry.substr(0, entry.find('=')), .value = entry.substr(entry.find('=') + 1)};
}

/// The name of a setting that differs from its default. Empty: none does.
std::string_view first_docker_setting(const Config& config) {
  std::string_view found;
  const auto check = [&](std::string_view name, auto member) {
    if (found.empty() && config.*member != Config().*member) found = name;
  };
  check("health_interval", &Config::health_interval);
  check("health_timeout", &Config::health_timeout);
  check("health_retries", &Config::health_retries);
  check("health_start_period", &Config::health_start_period);
  check("health_start_interval", &Config::health_start_interval);
  check("max_restarts", &Config::max_restarts);
  check("stop_grace_period", &Config::stop_grace_period);
  check("starts_after", &Config::starts_after);
  check("hostname", &Config::hostname);
  check("domainname", &Config::domainname);
  check("container_names", &Config::container_names);
  check("networks", &Config::networks);
  check("network_mode", &Config::network_mode);
  check("extra_hosts", &Config::extra_hosts);
  check("tty", &Config::tty);
  check("stdin_open", &Config::stdin_open);
  check("ulimits", &Config::ulimits);
  check("sysctls", &Config::sysctls);
  check("cap_add", &Config::cap_add);
  check("cap_drop", &Config::cap_drop);
  check("shm_size", &Config::shm_size);
  check("nocopy", &Config::nocopy);
  check("talks_to", &Config::talks_to);
  return found;
}

}  // namespace

std::string wrong_docker_setting(const Config& config) {
  if (!config.is_docker()) {
    const std::string_view setting = first_docker_setting(config);
    return setting.empty() ? "" : fmt::format(R"("{}" needs "behaviour": "docker")", setting);
  }
  std::vector<std::string> idle;
  for (const std::string& entry : config.tmpfs) {
    if (!tmpfs_in(entry, idle)) return R"("tmpfs": found ")" + entry + R"(", expected options such as /run:size=1m,mode=700,uid=9)";
  }
  for (const std::string& entry : config.ulimits) {
    if (!ulimit_in(entry)) return R"("ulimits": found ")" + entry + R"(", expected NAME=SOFT:HARD, as nofile=200:300)";
  }
  for (const std::string& entry : config.talks_to) {
    if (!partner_in(entry)) return R"("talks_to": found ")" + entry + R"(", expected the form broker:6379,every=1s,says=BRPOP)";
  }
  const auto is_assignment = [](const std::string& entry) { return entry.find('=') != std::string::npos && entry.front() != '='; };
  if (!std::ranges::all_of(config.sysctls, is_assignment)) return R"(each entry of "sysctls" is NAME=VALUE)";
  if (!capabilities_in(config.cap_add) || !capabilities_in(config.cap_drop))
    return R"(each entry of "cap_add" and "cap_drop" is ALL or a capability, as NET_RAW)";
  if (!config.shm_size.empty() && !bytes_in(config.shm_size)) return R"("shm_size" is a number of bytes, or a size such as 64m)";
  return wrong_network_setting(config);
}

std::vector<std::string> idle_docker_settings(const Config& config) {
  static const std::set<std::string> kEffective{"net.core.somaxconn", "net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_keepalive_intvl",
                                                "net.ipv4.tcp_keepalive_probes"};
  std::vector<std::string> idle;
  if (!config.is_docker()) return idle;
  for (const std::string& entry : config.tmpfs) tmpfs_in(entry, idle);
  for (std::string& option : idle) option = fmt::format("has the tmpfs option {}, which has no effect", option);
  for (const std::string& entry : config.sysctls) {
    if (!kEffective.contains(sysctl_in(entry).name)) idle.push_back("has the sysctl " + entry + ", which only shows in /proc");
  }
  if ((bounding_set_of(config) & ~kernel::kCapabilitiesOfDocker) != 0)
    idle.emplace_back("has capabilities beyond Docker's default ones, which allow no further call");
  if (config.probe_timeout != Config().probe_timeout) idle.emplace_back(R"(has "health_timeout" in place of "probe_timeout")");
  if (config.probe_every != Config().probe_every && config.role.empty())
    idle.emplace_back(R"(has "health_interval" in place of "probe_every")");
  return idle;
}

std::string tmpfs_path_in(const Config& config, const std::string& entry) {
  return config.is_docker() ? entry.substr(0, entry.find(':')) : entry;
}

kernel::ContainerOptions container_options_of(const Config& config) {
  kernel::ContainerOptions options{
      .init = config.init, .tty = config.tty, .stdin_open = config.stdin_open, .capabilities = bounding_set_of(config)};
  for (const std::string& entry : config.ulimits) options.ulimits.push_back(ulimit_in(entry).value());
  for (const std::string& entry : config.sysctls) options.sysctls.push_back(sysctl_in(entry));
  return options;
}

rootfs::DockerLayout docker_layout_of(const Config& config, std::string hostname) {
  const std::int64_t shm_bytes = bytes_in(config.shm_size).value_or(0);
  rootfs::DockerLayout layout{.hostname = std::move(hostname), .shm_bytes = shm_bytes == 0 ? kDefaultShmBytes : shm_bytes};
  std::vector<std::string> idle;
  for (const std::string& entry : config.tmpfs) layout.tmpfs.push_back(tmpfs_in(entry, idle).value());
  for (const std::string& path : config.nocopy) layout.nocopy.push_back(on_node(path));
  return layout;
}

}  // namespace sim::servers
