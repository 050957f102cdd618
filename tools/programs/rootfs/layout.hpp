// Layout: what a host has in its tree of files.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/describe.hpp"

namespace sim::rootfs {

/// From the user's machine to the host's disk.
struct Copy {
  std::string source;
  std::string target;
  SIM_DESCRIBE(Copy, source, target)
};

struct Layout {
  std::string name{};
  std::string hosts{};                 ///< the text of /etc/hosts
  std::vector<std::string> shown{};    ///< further folders of the user's machine
  std::vector<std::string> folders{};  ///< empty ones on the disk
  std::vector<Copy> copies{};
  SIM_DESCRIBE(Layout, name, hosts, shown, folders, copies)
};

/// The PATH of all commands.
inline constexpr std::array kProgramFolders{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"};
/// The folder in which commands run, and the file with all that they have logged.
inline constexpr std::string_view kHome = "/node";
inline constexpr std::string_view kLogFile = "/.machine/log";
/// A power loss empties /run, except for this folder.
inline constexpr std::string_view kSecrets = "/run/secrets";
/// For Volume and ClockPage.
inline constexpr const char* kUndoDir = "/.machine/undo";
inline constexpr const char* kClockFile = "/dev/.clock";

}  // namespace sim::rootfs
