#include "tools/programs/rootfs/own_files.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <climits>
#include <cstdlib>

#include "tools/programs/ptrace/time.hpp"

namespace sim::guest {

namespace {

/// With its number, this is the name of a file's memfd. So the link in /proc/PID/fd says which file a descriptor is.
constexpr std::string_view kMemfdName = "faultline-file-";
constexpr std::string_view kMemfdLink = "/memfd:";
/// Each costs this process a descriptor.
constexpr std::size_t kMostFiles = 1024;
constexpr off_t kLargestCopy = off_t{256} << 20U;
constexpr std::size_t kMostCached = 16'384;
/// As in Linux.
constexpr int kMostLinks = 40;

std::string parent_of(const std::string& path) { return path.substr(0, path.rfind('/')); }

/// The names of `path` go on top of a stack, the first one last.
void push_names(std::vector<std::string>& stack, std::string_view path) {
  while (!path.empty()) {
    const std::size_t slash = path.rfind('/');
    const std::string_view name = slash == std::string_view::npos ? path : path.substr(slash + 1);
    if (!name.empty()) stack.emplace_back(name);
    path.remove_suffix(std::min(path.size(), name.size() + 1));
  }
}

/// Whether a link in /proc stands for an open file that its text does not lead to, such as "pipe:[7]".
bool is_magic(const OwnFiles::Place& link) {
  const bool in_process = link.path.starts_with("/proc/") && parent_of(link.path) != "/proc";
  const bool no_path = !link.target.starts_with('/') && link.target.find(':') != std::string::npos;
  return in_process && (no_path || link.target.starts_with(kMemfdLink));
}

}  // namespace

std::string OwnFiles::Place::for_kernel() const {
  if (own == nullptr || !own->content) return path.empty() ? "/" : path;
  // exec puts the path on the new stack, so its length must not depend on real ids.
  constexpr std::size_t length = 32;
  const std::string link = "/proc/" + std::to_string(getpid()) + "/fd/" + std::to_string(own->content.get());
  return std::string(length - link.size(), '/') + link;
}

ino_t OwnFiles::inode_of(const File& file) { return file.number + 1; }

OwnFiles::Place OwnFiles::on_machine(const std::string& path) {
  if (const auto known = machine_.find(path); known != machine_.end()) return known->second;
  Place place{.path = path};
  struct stat info {};
  if (lstat(place.for_kernel().c_str(), &info) == 0) {
    place.type = info.st_mode & S_IFMT;
  } else if (errno != ENOENT) {
    place.error = errno;
  }
  if (place.type == S_IFLNK) place.target = kernel::read_link(path);
  if (machine_.size() >= kMostCached) machine_.clear();
  if (!path.starts_with("/proc/")) machine_.emplace(path, place);
  return place;
}

OwnFiles::Place OwnFiles::at(const std::string& path) {
  const auto changed = changes_.find(path);
  if (changed == changes_.end()) {
    // An own folder has nothing of a folder of the machine that once had its name.
    return changes_.contains(parent_of(path)) ? Place{.path = path, .diverted = true} : on_machine(path);
  }
  File* const file = changed->second;
  if (file == nullptr) return {.path = path, .diverted = true};
  return {.path = path, .type = file->mode & S_IFMT, .target = file->target, .own = file, .diverted = true};
}

// `link` is in /proc, and stands for an open file.
OwnFiles::Place OwnFiles::behind(const std::string& link, const std::string& target) {
  const bool memfd = target.starts_with(kMemfdLink);
  if (memfd && std::string_view(target).substr(kMemfdLink.size()).starts_with(kMemfdName)) {
    const std::size_t number = std::strtoul(target.c_str() + kMemfdLink.size() + kMemfdName.size(), nullptr, 10);
    if (number < files_.size()) {
      File& file = files_[number];
      const auto named = std::find_if(changes_.begin(), changes_.end(), [&](const auto& it) { return it.second == &file; });
      if (named != changes_.end()) return at(named->first);
      return {.path = link, .type = file.mode & S_IFMT, .own = &file, .diverted = true};
    }
  }
  // All others, such as event counters, have one inode for the whole machine.
  const bool unnamed = memfd || target.starts_with("pipe:") || target.starts_with("socket:");
  return {.path = link, .type = S_IFIFO, .unnamed = unnamed};
}

OwnFiles::Place OwnFiles::open_file(const Caller& caller, int fd) {
  if (fd == AT_FDCWD && !caller.own_folder.empty()) return at(caller.own_folder);
  const std::string link = "/proc/" + std::to_string(caller.thread) + (fd == AT_FDCWD ? "/cwd" : "/fd/" + std::to_string(fd));
  const std::string target = kernel::read_link(link);
  if (target.empty()) return {.error = EBADF};
  if (is_magic({.path = link, .target = target})) return behind(link, target);
  return on_machine(target == "/" ? "" : target);
}

OwnFiles::Place OwnFiles::step(const Caller& caller, const Place& folder, const std::string& name) {
  if (folder.type != S_IFDIR) return {.error = folder.type == 0 ? ENOENT : ENOTDIR};
  if (folder.own != nullptr && folder.own->names == 0) return {.error = ENOENT};
  if (name.size() > NAME_MAX) return {.error = ENAMETOOLONG};
  if (name == ".") return folder;
  if (name == "..") return at(parent_of(folder.path));
  const std::string path = folder.path + "/" + name;
  if (folder.path != "/proc") return at(path);
  // These two would lead this process to itself.
  const std::string process = std::to_string(caller.process);
  if (name == "self") return {.path = path, .type = S_IFLNK, .target = process};
  if (name == "thread-self") return {.path = path, .type = S_IFLNK, .target = process + "/task/" + std::to_string(caller.thread)};
  const long id = std::strtol(name.c_str(), nullptr, 10);
  if ((id != 0 && !is_own_process(id)) || name == "locks") return {.error = ENOENT, .hidden = true};
  return at(path);
}

OwnFiles::Place OwnFiles::find(const Caller& caller, int folder, std::string_view path, bool follow) {
  if (path.empty()) return {.error = ENOENT};
  const bool must_be_folder = path.ends_with('/');
  std::vector<std::string> names;
  push_names(names, path);
  Place place = path.starts_with('/') ? at("") : open_file(caller, folder);
  bool diverted = place.diverted;
  int links = 0;
  while (place.error == 0 && !names.empty()) {
    Place next = step(caller, place, names.back());
    names.pop_back();
    diverted = diverted || next.diverted;
    const bool follows = next.type == S_IFLNK && (follow || must_be_folder || !names.empty());
    if (!follows) {
      place = std::move(next);
    } else if (is_magic(next)) {
      place = behind(next.path, next.target);
    } else {
      ++links;
      if (links > kMostLinks) return {.error = ELOOP};
      push_names(names, next.target);
      if (next.target.starts_with('/')) place = at("");
    }
  }
  if (must_be_folder && place.type != 0 && place.type != S_IFDIR) return {.error = ENOTDIR};
  place.diverted = place.diverted || diverted;
  return place;
}

void OwnFiles::set(const std::string& path, File* file) {
  if (file != nullptr) ++file->names;
  File* const before = std::exchange(changes_[path], file);
  if (file == nullptr && on_machine(path).type == 0) changes_.erase(path);  // there is nothing to hide
  if (before == nullptr) return;
  --before->names;
  if (before->names > 0) return;
  before->content = Fd();
  --named_;
}

int OwnFiles::create(Place& place, mode_t mode, std::int64_t now) {
  if (named_ >= kMostFiles) return ENOSPC;
  const std::string name = std::string(kMemfdName) + std::to_string(files_.size());
  Fd content(memfd_create(name.c_str(), MFD_CLOEXEC));
  if (!content) return errno;
  files_.push_back({.number = files_.size(), .mode = mode, .modified = now, .content = std::move(content)});
  ++named_;
  set(place.path, &files_.back());
  place = at(place.path);
  return 0;
}

int OwnFiles::copy_from_machine(Place& place, bool with_content) {
  if (place.own != nullptr) return 0;
  assert(place.type == S_IFREG || place.type == S_IFLNK);
  struct stat info {};
  if (lstat(place.path.c_str(), &info) != 0) return errno;
  Fd original;
  if (with_content && place.type == S_IFREG) {
    if (info.st_size > kLargestCopy) return EFBIG;
    original = Fd(open(place.path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!original) return errno;
  }
  const std::string target = place.target;
  const std::int64_t modified = std::clamp<std::int64_t>(info.st_mtime, 0, kNever / kSecond) * kSecond;
  if (const int error = create(place, info.st_mode, modified); error != 0) return error;
  place.own->target = target;
  while (original) {
    const ssize_t copied = sendfile(place.own->content.get(), original.get(), nullptr, kLargestCopy);
    if (copied == 0) break;
    if (copied > 0 || errno == EINTR) continue;
    const int error = errno;
    set(place.path, nullptr);
    changes_.erase(place.path);  // the original shows again
    return error;
  }
  return 0;
}

int OwnFiles::remove(const Place& place) {
  if (place.type == S_IFDIR && !list(place).empty()) return ENOTEMPTY;
  set(place.path, nullptr);
  lists_.erase(place.path);
  return 0;
}

void OwnFiles::link(const Place& from, const Place& to) {
  assert(from.own != nullptr && from.own->names > 0);
  set(to.path, from.own);
}

void OwnFiles::move(const Place& from, const Place& to) {
  std::vector<std::pair<std::string, File*>> moved{{from.path, from.own}};
  const std::string inside = from.path + "/";
  for (auto it = changes_.lower_bound(inside); it != changes_.end() && it->first.starts_with(inside); ++it) {
    if (it->second != nullptr) moved.emplace_back(*it);
  }
  for (const auto& [path, file] : moved) {
    set(to.path + path.substr(from.path.size()), file);
    set(path, nullptr);
  }
}

bool OwnFiles::changes_list_of(const Place& folder) const {
  const std::string inside = folder.path + "/";
  const auto first = changes_.lower_bound(inside);
  return folder.own != nullptr || (first != changes_.end() && first->first.starts_with(inside));
}

std::vector<OwnFiles::Entry> OwnFiles::list(const Place& folder) const {
  std::map<std::string, Entry> entries;
  if (DIR* const real = folder.own == nullptr ? opendir(folder.for_kernel().c_str()) : nullptr) {
    while (const dirent* const entry = readdir(real))
      entries[entry->d_name] = {.name = entry->d_name, .type = static_cast<mode_t>(DTTOIF(entry->d_type)), .inode = entry->d_ino};
    closedir(real);
  }
  entries.erase(".");
  entries.erase("..");
  const std::string inside = folder.path + "/";
  for (auto it = changes_.lower_bound(inside); it != changes_.end() && it->first.starts_with(inside); ++it) {
    const std::string name = it->first.substr(inside.size());
    const File* const file = it->second;
    if (file == nullptr) {
      entries.erase(name);
    } else if (name.find('/') == std::string::npos) {
      entries[name] = {.name = name, .type = file->mode & S_IFMT, .inode = inode_of(*file)};
    }
  }
  std::vector<Entry> out;
  out.reserve(entries.size());
  for (auto& [name, entry] : entries) out.push_back(std::move(entry));
  return out;
}

}  // namespace sim::guest
