// What both kinds of roots are built with. All throw a std::runtime_error with a message for the user.
#pragma once

#include <filesystem>
#include <stdexcept>
#include <string>

#include "tools/programs/rootfs/layout.hpp"

namespace sim::rootfs {

/// Where the user's files are while a root is built.
inline constexpr const char* kRealRoot = "/.real";

/// The system has refused a call. The message says how to allow it.
struct Refused : std::runtime_error {
  using std::runtime_error::runtime_error;
};

void require(bool done, const std::string& what);
bool write_text(const std::filesystem::path& path, std::string_view text);
void write_inline(const std::filesystem::path& path, const InlineFile& file);
void mount_memory(const std::string& folder, const std::string& options);
void bind_mount(const std::filesystem::path& source, const std::filesystem::path& target);
/// A bind mount that nobody can write.
void show(const std::filesystem::path& source, const std::filesystem::path& target);
/// /dev, /proc and /sys.
void make_kernel_folders();
void detach_real_root();

}  // namespace sim::rootfs
