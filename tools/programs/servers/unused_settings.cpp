#include "tools/programs/servers/unused_settings.hpp"

#include <fmt/format.h>

#include "tools/programs/servers/docker_options.hpp"

namespace sim::servers {

std::vector<std::string> unused_settings(const Config& own, const Config& of_system) {
  std::vector<std::string> remarks = idle_docker_settings(own);
  // `simulate test` writes the lists, and its --set may add a shell command.
  if (!own.command.empty() && (!own.cmd.empty() || !own.entrypoint.empty()))
    remarks.emplace_back(R"(ran "command" in place of "entrypoint" and "cmd")");
  if (!own.healthcheck.empty() && !own.healthcheck_test.empty())
    remarks.emplace_back(R"(ran "healthcheck" in place of "healthcheck_test")");

  const auto compare = [&](std::string_view name, auto member, std::string_view effect) {
    if (own.*member != of_system.*member) remarks.push_back(fmt::format(R"(got an upgrade of "{}", which {})", name, effect));
  };
  // A machine keeps what its first boot has set up.
  constexpr std::string_view kAtBoot = "applies only to a fresh disk";
  compare("setup", &Config::setup, kAtBoot);
  compare("files", &Config::files, kAtBoot);
  compare("inline_files", &Config::inline_files, kAtBoot);
  compare("folders", &Config::folders, kAtBoot);
  compare("visible", &Config::visible, kAtBoot);
  compare("tmpfs", &Config::tmpfs, kAtBoot);
  compare("read_only", &Config::read_only, kAtBoot);
  compare("volumes", &Config::volumes, kAtBoot);
  compare("working_dir", &Config::working_dir, kAtBoot);
  compare("user", &Config::user, kAtBoot);
  compare("file_system", &Config::file_system, kAtBoot);
  compare("cpu_seconds", &Config::cpu_seconds, kAtBoot);
  compare("assertions", &Config::assertions, kAtBoot);
  compare("test_cases", &Config::test_cases, kAtBoot);
  compare("hostname", &Config::hostname, kAtBoot);
  compare("tty", &Config::tty, kAtBoot);
  compare("stdin_open", &Config::stdin_open, kAtBoot);
  compare("ulimits", &Config::ulimits, kAtBoot);
  compare("sysctls", &Config::sysctls, kAtBoot);
  compare("cap_add", &Config::cap_add, kAtBoot);
  compare("cap_drop", &Config::cap_drop, kAtBoot);
  compare("shm_size", &Config::shm_size, kAtBoot);
  compare("nocopy", &Config::nocopy, kAtBoot);
  // All nodes read these from the roster.
  constexpr std::string_view kNever = "has no effect";
  compare("aliases", &Config::aliases, kNever);
  compare("container_names", &Config::container_names, kNever);
  compare("date", &Config::date, kNever);
  compare("client", &Config::client, kNever);
  compare("test", &Config::test, kNever);
  compare("requests", &Config::requests, kNever);
  return remarks;
}

}  // namespace sim::servers
