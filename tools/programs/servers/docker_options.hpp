// The settings that only "behaviour": "docker" has, as a machine takes them.
#pragma once

#include "tools/programs/linux/detail/container_options.hpp"
#include "tools/programs/servers/config.hpp"

namespace sim::servers {

/// As Config::wrong.
std::string wrong_docker_setting(const Config& config);
/// Sentences without a subject, on what is accepted but has no effect.
std::vector<std::string> idle_docker_settings(const Config& config);

/// Of an entry of Config::tmpfs, without its options.
std::string tmpfs_path_in(const Config& config, const std::string& entry);
kernel::ContainerOptions container_options_of(const Config& config);
rootfs::DockerLayout docker_layout_of(const Config& config, std::string hostname);

}  // namespace sim::servers
