// Layout: what a host has in its tree of files.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/describe.hpp"
#include "tools/programs/linux/mounts.hpp"

namespace sim::rootfs {

/// From the user's machine to the host's disk.
struct Copy {
  std::string source;
  std::string target;
  SIM_DESCRIBE(Copy, source, target)
};

/// A file whose text stands in the scenario, or an empty folder.
struct InlineFile {
  std::string target{};
  std::uint32_t mode = 0;
  std::string text{};
  bool is_folder = false;
  SIM_DESCRIBE(InlineFile, target, mode, text, is_folder)
};

struct FileOwner {
  std::string path{};
  kernel::Owner owner{};
  SIM_DESCRIBE(FileOwner, path, owner)
};

/// An unpacked image.
struct ImageLayer {
  std::string folder{};
  std::string user{};               ///< of all commands, as account.hpp takes it
  std::vector<FileOwner> owners{};  ///< as in kernel::Mounts
  SIM_DESCRIBE(ImageLayer, folder, user, owners)
};

struct TmpfsOptions {
  std::string path{};
  std::int64_t bytes = 0;
  std::optional<std::uint32_t> mode{};
  kernel::Owner owner{};
  SIM_DESCRIBE(TmpfsOptions, path, bytes, mode, owner)
};

/// What only a host has that is run as by Docker.
struct DockerLayout {
  std::string hostname{};
  std::int64_t shm_bytes = 0;
  std::vector<TmpfsOptions> tmpfs{};
  std::vector<std::string> nocopy{};  ///< volumes that do not begin with the files of the image
  SIM_DESCRIBE(DockerLayout, hostname, shm_bytes, tmpfs, nocopy)
};

struct Layout {
  std::string name{};
  std::string hosts{};                 ///< the text of /etc/hosts
  std::vector<std::string> shown{};    ///< further folders of the user's machine
  std::vector<std::string> folders{};  ///< empty ones on the disk
  std::vector<Copy> copies{};
  std::vector<InlineFile> inline_files{};
  std::vector<std::string> tmpfs{};
  std::vector<kernel::SharedMount> shared{};
  std::vector<std::string> read_only{};
  std::string working_dir{};
  std::optional<ImageLayer> image{};  ///< nothing: it has the programs of the user's machine
  std::optional<DockerLayout> docker{};
  SIM_DESCRIBE(Layout, name, hosts, shown, folders, copies, inline_files, tmpfs, shared, read_only, working_dir, image, docker)

  const std::string& hostname() const { return docker ? docker->hostname : name; }
};

/// The PATH of all commands.
inline constexpr std::array kProgramFolders{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"};
/// The folder in which commands run.
inline constexpr std::string_view kHome = "/node";
/// A power loss empties /run, except for this folder.
inline constexpr std::string_view kSecrets = "/run/secrets";
/// Where the SDKs of Antithesis look for their library, where it is, and where they write. No fault of the disk reaches these.
inline constexpr const char* kSdkLibraryName = "/usr/lib/libvoidstar.so";
inline constexpr const char* kSdkFolder = "/dev/.sdk";
inline constexpr const char* kSdkLibrary = "/dev/.sdk/libvoidstar.so";
inline constexpr const char* kSdkOutput = "/dev/.sdk/sdk.jsonl";
inline constexpr std::string_view kTestTemplates = "/opt/antithesis/test/v1";
inline constexpr std::string_view kCoresFolder = "/dev/.cores";
/// Process 1 of a container with `init`.
inline constexpr const char* kInitProgram = "/dev/init";
inline constexpr const char* kResolverOfDocker = "nameserver 127.0.0.11\noptions ndots:0\n";
/// For Volume and ClockPage.
inline constexpr const char* kUndoDir = "/.machine/undo";
inline constexpr const char* kClockFile = "/dev/.clock";

}  // namespace sim::rootfs
