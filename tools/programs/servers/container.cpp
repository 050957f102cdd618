#include "tools/programs/servers/container.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <set>

#include "tools/images/image.hpp"
#include "tools/programs/servers/docker_options.hpp"

namespace sim::servers {

namespace {

using Words = std::vector<std::string>;

const images::Image* image_of(const Config& config) {
  if (config.image_id.empty()) return nullptr;
  const Result<const images::Image*> image = images::cached_image(config.image_id);
  return image ? *image : nullptr;
}

void prepend(const Words& first, Words& words) { words.insert(words.begin(), first.begin(), first.end()); }

void resolve_program(Config& config, const images::ImageConfig& image) {
  if (!config.command.empty()) return;
  if (config.entrypoint.empty()) {
    config.entrypoint = image.entrypoint;
    if (config.cmd.empty()) config.cmd = image.cmd;
  }
  if (config.entrypoint != Words{""}) prepend(config.entrypoint, config.cmd);
  config.entrypoint = {""};
}

void resolve_healthcheck(Config& config, const images::ImageConfig& image) {
  if (!config.healthcheck.empty()) return;
  Words& test = config.healthcheck_test;
  if (test.empty()) {
    test = image.healthcheck.test;
    if (!config.is_docker() && image.healthcheck.timeout > Duration{} && config.probe_timeout == Config().probe_timeout)
      config.probe_timeout = image.healthcheck.timeout;
  }
  if (test.size() < 2 || test.front() == "NONE") return test.clear();
  if (test.front() != "CMD-SHELL") return;
  test.erase(test.begin());
  prepend(image.shell.empty() ? Words{kShell, "-c"} : image.shell, test);
  prepend({"CMD"}, test);
}

// Each is that of the settings, or else that of the image, or else Docker's.
void resolve_health_times(Config& config, const images::Healthcheck& image) {
  const auto resolve = [](Duration& own, Duration of_image, Duration of_docker) {
    if (own == Duration{}) own = of_image == Duration{} ? of_docker : of_image;
  };
  resolve(config.health_interval, image.interval, 30_s);
  resolve(config.health_timeout, image.timeout, 30_s);
  resolve(config.health_start_period, image.start_period, {});
  resolve(config.health_start_interval, image.start_interval, 5_s);
  if (config.health_retries == 0) config.health_retries = image.retries == 0 ? 3 : static_cast<std::uint32_t>(image.retries);
}

bool is_healthcheck(const Words& test) {
  if (test.empty() || test == Words{"NONE"}) return true;
  return test.size() > 1 && (test.front() == "CMD" || test.front() == "CMD-SHELL");
}

bool is_below_root(const std::string& path) { return path.starts_with('/') && on_node(path) != "/"; }

std::string wrong_mount(const Config& config) {
  const auto is_tmpfs = [&](const std::string& entry) { return is_below_root(tmpfs_path_in(config, entry)); };
  if (!std::ranges::all_of(config.tmpfs, is_tmpfs)) return R"(each entry of "tmpfs" is an absolute path below /)";
  std::set<std::string> names;
  for (const std::string& entry : config.volumes) {
    const std::size_t colon = entry.rfind(':');
    if (colon == 0 || colon == std::string::npos || !is_below_root(entry.substr(colon + 1)))
      return R"(each entry of "volumes" is NAME:PATH, with an absolute path below /)";
    if (!names.insert(entry.substr(0, colon)).second) return R"("volumes" can have a name only once: )" + entry.substr(0, colon);
  }
  return {};
}

}  // namespace

Config with_image_defaults(Config config) {
  const images::Image* const image = image_of(config);
  const images::ImageConfig defaults = image == nullptr ? images::ImageConfig() : image->config;
  resolve_program(config, defaults);
  resolve_healthcheck(config, defaults);
  if (config.is_docker()) resolve_health_times(config, defaults.healthcheck);
  if (image == nullptr) return config;
  prepend(defaults.env, config.env);
  for (const std::string& volume : defaults.volumes) config.folders.push_back("/" + volume);
  if (config.user.empty()) config.user = defaults.user;
  if (config.working_dir.empty()) config.working_dir = "/" + defaults.working_dir;
  if (config.stop_signal.empty()) config.stop_signal = defaults.stop_signal.empty() ? "SIGTERM" : defaults.stop_signal;
  return config;
}

std::optional<rootfs::ImageLayer> image_layer_of(const Config& config) {
  const images::Image* const image = image_of(config);
  if (image == nullptr) return std::nullopt;
  rootfs::ImageLayer layer{.folder = image->rootfs, .user = config.user};
  for (const images::Ownership& entry : image->owners) layer.owners.push_back({entry.path, {.uid = entry.uid, .gid = entry.gid}});
  return layer;
}

std::optional<int> signal_named(std::string name) {
  // From signal 1 on, as sigabbrev_np() has them since glibc 2.32.
  constexpr std::array kNames{"HUP",  "INT",  "QUIT", "ILL",    "TRAP",   "ABRT",  "BUS",  "FPE",  "KILL", "USR1", "SEGV",
                              "USR2", "PIPE", "ALRM", "TERM",   "STKFLT", "CHLD",  "CONT", "STOP", "TSTP", "TTIN", "TTOU",
                              "URG",  "XCPU", "XFSZ", "VTALRM", "PROF",   "WINCH", "POLL", "PWR",  "SYS"};
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  if (name.starts_with("SIG")) name.erase(0, 3);
  for (int signal = 1; signal <= SIGRTMAX; ++signal) {
    const auto place = static_cast<std::size_t>(signal - 1);
    const std::string own = place < kNames.size() ? kNames[place] : "RTMIN+" + std::to_string(signal - SIGRTMIN);
    if (name == own || name == std::to_string(signal)) return signal;
  }
  return std::nullopt;
}

// A stored run can be looked at without its image.
std::string wrong_container_setting(const Config& config) {
  if (!is_healthcheck(config.healthcheck_test))
    return R"("healthcheck_test" is ["NONE"], ["CMD", PROGRAM, ...] or ["CMD-SHELL", COMMAND])";
  if (!config.has_image() && (!config.user.empty() || (config.init && !config.is_docker()) || !config.read_only.empty()))
    return R"("user", "init" and "read_only" need an "image")";
  const Config whole = with_image_defaults(config);
  if (whole.command.empty() && whole.cmd.empty()) {
    if (!config.has_image()) return "\"command\" is missing: the shell command that runs the server in the foreground";
    if (image_of(config) != nullptr) return R"(neither the image nor "entrypoint" names a program: give "cmd")";
  }
  if (!whole.stop_signal.empty() && !signal_named(whole.stop_signal))
    return "\"stop_signal\": " + whole.stop_signal + " is no signal such as SIGINT";
  return wrong_mount(config);
}

}  // namespace sim::servers
