#include "tools/programs/linux/lookup.hpp"

#include <linux/magic.h>
#include <linux/openat2.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <climits>
#include <filesystem>

#include "tools/programs/linux/hardware.hpp"

namespace sim::kernel {

namespace {

Fd open_path(int folder, const std::string& path, int flags) {
  return Fd(openat(folder, path.c_str(), O_PATH | O_CLOEXEC | flags));
}

Fd resolve(int folder, const std::string& path, bool follows, std::uint64_t restrictions) {
  open_how how{};
  how.flags = O_PATH | O_CLOEXEC | (follows ? 0 : O_NOFOLLOW);
  how.resolve = restrictions;
  return Fd(syscall(SYS_openat2, folder, path.c_str(), &how, sizeof how));
}

Fd folder_of(const Call& call, int folder) {
  if (folder != AT_FDCWD) return Descriptors::copy_of(call.process, folder);
  return open_path(AT_FDCWD, path_in_proc(call.thread.tid(), "cwd"), 0);
}

bool is_in_proc(const Fd& file) {
  struct statfs status {};
  return fstatfs(file.get(), &status) == 0 && status.f_type == PROC_SUPER_MAGIC;
}

/// One name after the other, as the kernel would for that thread.
std::optional<Found> walk(const Call& call, Fd place, std::string path, bool follows) {
  const std::string process = std::to_string(call.process.vpid);
  bool is_output_of_init = false;
  for (int links = 0; place && links <= kMaxLinks;) {
    if (path.starts_with('/')) place = open_path(AT_FDCWD, "/", 0);
    path.erase(0, path.find_first_not_of('/'));
    if (path.empty()) {
      std::optional<Found> found = found_as(std::move(place));
      if (found) found->is_output_of_init = is_output_of_init;
      return found;
    }
    const std::string name = path.substr(0, path.find('/'));
    const std::string rest = path.substr(name.size());
    Fd next = open_path(place.get(), name, O_NOFOLLOW);
    const bool is_followed = follows || !rest.empty();
    std::string target = is_followed ? read_link(next) : "";
    const bool names_caller = is_followed && next && (name == "self" || name == "thread-self");  // this process may have no entry
    if ((!target.empty() || names_caller) && is_in_proc(place)) {
      if (name == "self") {
        target = process;
      } else if (name == "thread-self") {
        target = process + "/task/" + std::to_string(call.thread.vtid);
      } else if (!target.starts_with("self/")) {  // it stands for an open file, to which its text need not lead
        next = open_path(place.get(), name, 0);
        is_output_of_init = (name == "1" || name == "2") && read_link(place.proc_path()) == "/proc/1/fd";
        target.clear();
      }
    }
    if (target.empty()) {
      place = std::move(next);
      path = rest.substr(std::min(rest.find_first_not_of('/'), rest.size()));
    } else {
      ++links;
      path = target + rest;
    }
  }
  return {};
}

int depth_of(const std::string& path) {
  if (path.starts_with('/')) return INT_MAX;
  int depth = 0;
  for (const std::filesystem::path& name : std::filesystem::path(path)) {
    if (name == "..") depth = std::max(depth - 1, 0);
    if (name != ".." && name != "." && !name.empty()) ++depth;
  }
  return depth;
}

std::optional<Found> look_up_path(const Call& call, int folder, const std::string& path, bool follows) {
  if (path.empty()) return std::nullopt;
  // Servers read their own statistics many times a second. Without a further link, that needs no walk.
  if (constexpr std::string_view kSelf = "/proc/self/"; path.starts_with(kSelf) && path.find("..") == std::string::npos) {
    const std::string own = path_in_guest_proc(call.process.vpid, path.substr(kSelf.size()));
    if (Fd file = resolve(-1, own, follows, RESOLVE_NO_SYMLINKS)) return found_as(std::move(file));
  }
  Fd start = path.starts_with('/') ? Fd() : folder_of(call, folder);
  Fd file = resolve(start ? start.get() : -1, path, follows, RESOLVE_NO_MAGICLINKS);
  // That is right unless the way leads through /proc/self, as from /dev/fd or /dev/stdout.
  // In a PidNamespace that link leads nowhere, so any link may be the reason why a file is missing.
  if (!file && errno == ENOENT && call.kernel.settings.has_pid_namespace())
    resolve(start.get(), path, follows, RESOLVE_NO_SYMLINKS);
  const bool may_be_wrong =
      file ? is_in_proc(file) : errno == ELOOP || path.find("self") != std::string::npos || path.find("fd/") != std::string::npos;
  if (may_be_wrong) return walk(call, start ? std::move(start) : open_path(AT_FDCWD, "/", 0), path, follows);
  std::optional<Found> found = found_as(std::move(file));
  if (found) found->folders_searched = depth_of(path);
  return found;
}

}  // namespace

std::optional<Found> found_as(Fd file) {
  Found found{.file = std::move(file)};
  if (fstat(found.file.get(), &found.status) != 0) return std::nullopt;
  return found;
}

std::optional<Found> found_at(int folder, const std::string& path) { return found_as(open_path(folder, path, O_NOFOLLOW)); }

std::optional<Found> look_up(const Call& call, const FileName& name) {
  const std::optional<std::string> path = name.read_path(call.memory);
  return path ? look_up_path(call, name.folder, *path, name.follows) : found_as(folder_of(call, name.folder));
}

std::string FolderAndName::path() const {
  const std::string above = folder.path();
  return (above == "/" ? "" : above) + "/" + name;
}

std::optional<struct stat> FolderAndName::status() const {
  struct stat status {};
  if (fstatat(folder.file.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) return std::nullopt;
  return status;
}

std::optional<FolderAndName> look_up_entry(const Call& call, const FileName& name) {
  std::string path = name.read_path(call.memory).value_or("");
  path.erase(path.find_last_not_of('/') + 1);
  const std::size_t start = path.rfind('/') + 1;
  std::string last = path.substr(start);
  if (last.empty() || last == "." || last == "..") return std::nullopt;
  std::optional<Found> folder = look_up_path(call, name.folder, start == 0 ? "." : path.substr(0, start), true);
  if (!folder || !S_ISDIR(folder->status.st_mode)) return std::nullopt;
  return FolderAndName{*std::move(folder), std::move(last)};
}

}  // namespace sim::kernel
