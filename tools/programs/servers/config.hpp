// The settings of the protocol `servers`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/surroundings.hpp"
#include "sim/core/describe.hpp"
#include "tools/programs/rootfs/layout.hpp"

namespace sim::servers {

/// All commands are lines for this shell, so the command line must allow it.
inline constexpr const char* kShell = "/bin/sh";

enum class OnExit : std::uint8_t { violation, restart, done, restart_on_failure };
SIM_DESCRIBE_ENUM(OnExit, violation, restart, done, restart_on_failure)

enum class Behaviour : std::uint8_t { linux_host, docker };
SIM_DESCRIBE_ENUM(Behaviour, linux_host, docker)

enum class FileSystem : std::uint8_t { ext4, posix };
SIM_DESCRIBE_ENUM(FileSystem, ext4, posix)

enum class Reuse : std::uint8_t { nothing, setup, first_start };
SIM_DESCRIBE_ENUM(Reuse, nothing, setup, first_start)

struct Config {
  std::string command{};
  std::string setup{};
  std::vector<std::string> env{};
  std::vector<std::string> files{};
  std::vector<std::string> inline_files{};
  std::vector<std::string> folders{};
  std::vector<std::string> visible{};
  std::vector<std::string> aliases{};
  std::uint16_t port = 0;
  bool listens = false;
  std::vector<std::string> published{};
  std::string healthcheck{};
  std::string role{};
  std::vector<std::string> role_lines{};
  Duration probe_every = 1_s;
  Duration probe_timeout = 5_s;
  std::vector<std::string> depends_on{};
  Duration start_at{};
  Duration sync_at{};
  OnExit on_exit = OnExit::violation;
  bool may_finish = false;
  bool retry = false;
  std::string client{};
  std::string test{};
  FileSystem file_system = FileSystem::ext4;
  std::uint32_t cpu_seconds = 10;
  std::string date{};
  bool assertions = true;
  bool setup_complete = false;
  std::string image{};
  std::string image_id{};
  std::vector<std::string> entrypoint{};
  std::vector<std::string> cmd{};
  std::vector<std::string> healthcheck_test{};
  std::string user{};
  std::string working_dir{};
  std::string stop_signal{};
  bool init = false;
  std::vector<std::string> tmpfs{};
  std::vector<std::string> read_only{};
  std::vector<std::string> volumes{};
  std::vector<std::string> requests{};
  std::vector<std::string> variables{};
  bool test_cases = false;
  Reuse reuse = Reuse::nothing;
  std::vector<std::string> discovers{};
  Behaviour behaviour = Behaviour::linux_host;
  // The rest is for Behaviour::docker.
  Duration health_interval{};
  Duration health_timeout{};
  std::uint32_t health_retries = 0;
  Duration health_start_period{};
  Duration health_start_interval{};
  std::uint32_t max_restarts = 0;
  Duration stop_grace_period = 10_s;
  std::vector<std::string> starts_after{};
  std::string hostname{};
  std::string domainname{};
  std::vector<std::string> container_names{};
  std::vector<std::string> networks{};
  std::string network_mode{};
  std::vector<std::string> extra_hosts{};
  bool tty = false;
  bool stdin_open = false;
  std::vector<std::string> ulimits{};
  std::vector<std::string> sysctls{};
  std::vector<std::string> cap_add{};
  std::vector<std::string> cap_drop{};
  std::string shm_size{};
  std::vector<std::string> nocopy{};
  std::vector<std::string> talks_to{};
  std::vector<std::string> secrets{};
  SIM_DESCRIBE(Config, command, setup, env, files, inline_files, folders, visible, aliases, port, listens, published, healthcheck,
               role, role_lines, probe_every, probe_timeout, depends_on, start_at, sync_at, on_exit, may_finish, retry, client,
               test, file_system, cpu_seconds, date, assertions, setup_complete, image, image_id, entrypoint, cmd, healthcheck_test,
               user, working_dir, stop_signal, init, tmpfs, read_only, volumes, requests, variables, test_cases, reuse, discovers,
               behaviour, health_interval, health_timeout, health_retries, health_start_period, health_start_interval, max_restarts,
               stop_grace_period, starts_after, hostname, domainname, container_names, networks, network_mode, extra_hosts, tty,
               stdin_open, ulimits, sysctls, cap_add, cap_drop, shm_size, nocopy, talks_to, secrets)

  bool is_docker() const { return behaviour == Behaviour::docker; }
  bool has_image() const { return !image.empty() || !image_id.empty(); }
  bool has_program() const { return !command.empty() || !cmd.empty() || !entrypoint.empty() || has_image(); }
  bool has_healthcheck() const { return !healthcheck.empty() || healthcheck_test.size() > 1; }
  bool says_when_ready() const { return port != 0 || listens || has_healthcheck() || setup_complete; }
  std::string wrong() const;
  std::string wrong_references(const check::Surroundings& around) const;
  static std::vector<std::string> programs() { return {kShell}; }
};

bool is_host_name(const std::string& text);
/// Of an entry of Config::files.
rootfs::Copy copy_in(const std::string& entry);
/// Of an entry of Config::volumes.
kernel::SharedMount shared_mount_in(const std::string& entry);
/// Of an entry of Config::inline_files. Nothing: it has the wrong form.
std::optional<rootfs::InlineFile> inline_file_in(const std::string& entry);
/// Of Config::date, in nanoseconds since 1970. Nothing: it is no date.
std::optional<std::int64_t> epoch_of(const std::string& date);
/// A path of the settings as an absolute one, on a node.
std::string on_node(const std::string& path);
/// Of the "config" of a system as JSON. What is wrong in it keeps its default: the loader reports that.
Config config_in(const std::string& json);

}  // namespace sim::servers
