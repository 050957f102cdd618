// ContainerOptions: those of `docker run` that concern the kernel.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"

namespace sim::kernel {

struct Ulimit {
  std::uint32_t resource = 0;
  std::uint64_t soft = 0;
  std::uint64_t hard = 0;
  SIM_DESCRIBE(Ulimit, resource, soft, hard)
};

struct Sysctl {
  std::string name{};  ///< "net.core.somaxconn"
  std::string value{};
  SIM_DESCRIBE(Sysctl, name, value)
};

struct ContainerOptions {
  bool has_pid_namespace = false;  ///< a client has none, since its commands come and go
  bool init = false;
  bool tty = false;
  bool stdin_open = false;
  std::uint64_t capabilities = 0;  ///< the bounding set
  std::vector<Ulimit> ulimits{};
  std::vector<Sysctl> sysctls{};
  SIM_DESCRIBE(ContainerOptions, has_pid_namespace, init, tty, stdin_open, capabilities, ulimits, sysctls)
};

}  // namespace sim::kernel
