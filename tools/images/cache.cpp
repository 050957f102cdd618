#include "tools/images/cache.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <random>
#include <sstream>

#include "sim/core/sha256.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::images {

namespace fs = std::filesystem;

namespace {

std::string image_folder(const std::string& id) { return cache_folder() + "/" + hex_of(id); }
std::string alias_path(const std::string& key) { return cache_folder() + "/alias-" + hex_of(sha256_digest(key)); }

/// Nobody else may enter it: images have setuid programs and folders that all can write.
void create_cache_folder() {
  const std::string folder = cache_folder();
  std::error_code error;
  fs::create_directories(folder, error);
  if (!error) fs::permissions(folder, fs::perms::owner_all, error);
  if (error) fail("cannot create the image cache {}: {}; XDG_CACHE_HOME chooses another place", folder, error.message());
}

/// No file: the folder is absent, has gone meanwhile, or with LOCK_NB is taken.
File lock_folder(const std::string& path, int operation) {
  File folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!folder && (errno == ENOENT || errno == ENOTDIR)) return File();
  checked(folder.fd(), "open", path);
  const int status = static_cast<int>(TEMP_FAILURE_RETRY(::flock(folder.fd(), operation)));
  if (status < 0 && errno == EWOULDBLOCK) return File();
  checked(status, "lock", path);
  struct stat locked {};
  struct stat named {};
  if (::fstat(folder.fd(), &locked) < 0 || ::stat(path.c_str(), &named) < 0 || locked.st_ino != named.st_ino) return File();
  return folder;
}

std::vector<std::string> folder_names(int parent, const std::string& folder) {
  dirent** entries = nullptr;
  const int count = ::scandirat(parent, folder.c_str(), &entries, nullptr, ::alphasort);
  std::vector<std::string> names;
  for (int i = 0; i < count; ++i) {
    const std::string_view name = entries[i]->d_name;
    if (name != "." && name != "..") names.emplace_back(name);
    std::free(entries[i]);
  }
  std::free(entries);
  return names;
}

/// Unlike remove_all, it gets past folders that their owner cannot read or write. It follows no link.
void remove_tree(int parent, const std::string& name) {
  if (::unlinkat(parent, name.c_str(), 0) == 0) return;
  const File folder(::openat(parent, name.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!folder) return;
  ::fchmodat(parent, name.c_str(), 0700, 0);
  for (const std::string& child : folder_names(parent, name)) remove_tree(folder.fd(), child);
  ::unlinkat(parent, name.c_str(), AT_REMOVEDIR);
}

/// A path can have any byte but NUL, so this is not JSON.
std::string owners_text(const std::vector<Ownership>& owners) {
  std::string text;
  for (const Ownership& owner : owners) text += fmt::format("{} {} {}{}", owner.uid, owner.gid, owner.path, '\0');
  return text;
}

std::vector<Ownership> parse_owners(const std::string& text) {
  std::vector<Ownership> owners;
  std::istringstream in(text);
  for (Ownership owner; std::getline(in >> owner.uid >> owner.gid >> std::ws, owner.path, '\0');) owners.push_back(owner);
  return owners;
}

Image read_cached(const std::string& id) {
  const std::string folder = fs::canonical(image_folder(id));
  try {
    const std::string config = Extent::open(folder + "/config.json").text();
    if (sha256_digest(config) != id || !fs::is_directory(folder + "/rootfs")) fail("{} has been changed", folder);
    std::vector<Ownership> owners = parse_owners(Extent::open(folder + "/owners").text());
    return {.id = id, .rootfs = folder + "/rootfs", .owners = std::move(owners), .config = parse_config(config)};
  } catch (const std::runtime_error& failure) {
    fail("the image cache is damaged: {}; empty it with `simulate images --clear`", failure.what());
  }
}

/// Empty: there is no such alias.
std::string aliased_id(const std::string& path) {
  std::error_code absent;
  const std::string id = fs::read_symlink(path, absent);
  return is_digest(id) ? id : "";
}

}  // namespace

std::string cache_folder() {
  // The XDG Base Directory Specification calls a relative path invalid.
  if (const char* cache = std::getenv("XDG_CACHE_HOME"); cache != nullptr && *cache == '/')
    return fs::path(cache) / "faultline/images";
  if (const char* home = std::getenv("HOME"); home != nullptr && *home == '/') return fs::path(home) / ".cache/faultline/images";
  fail("images need a cache: set XDG_CACHE_HOME or HOME to an absolute path");
}

Scratch::Scratch() : Scratch(fmt::format("{}-{}", ::getpid(), std::random_device()())) {}

Scratch::Scratch(const std::string& name) : path_(cache_folder() + "/tmp-" + name) {
  create_cache_folder();
  const cli::Waiting waiting("waiting for another process that unpacks the image");
  while (!lock_) {
    const int status = ::mkdir(path_.c_str(), 0700);
    if (errno != EEXIST) checked(status, "create", path_);
    ::unlink(path_.c_str());  // anything but a folder could never be locked
    lock_ = lock_folder(path_, LOCK_EX);
  }
  for (const std::string& left : folder_names(AT_FDCWD, path_)) remove_tree(lock_.fd(), left);
}

Scratch::~Scratch() { remove_tree(AT_FDCWD, path_); }

const Image* find_cached(const std::string& id) {
  struct InUse {
    Image image;
    File lock;
  };
  static std::mutex mutex;
  static std::map<std::string, InUse> in_use;
  const std::lock_guard guard(mutex);
  if (!in_use.contains(id)) {
    File lock = lock_folder(image_folder(id), LOCK_SH);
    if (!lock) return nullptr;
    in_use.emplace(id, InUse{read_cached(id), std::move(lock)});
  }
  return &in_use.at(id).image;
}

const Image& add_to_cache(const Manifest& manifest, const std::string& source, const std::function<void(FileTree&)>& fill) {
  if (const Image* image = find_cached(manifest.id)) return *image;
  remove_leftovers();
  const Scratch scratch(hex_of(manifest.id));
  if (const Image* image = find_cached(manifest.id)) return *image;  // by the process that was waited for

  const std::string spool = scratch.path() + "/spool";
  const std::string folder = scratch.path() + "/image";
  fs::create_directory(spool);
  fs::create_directory(folder);
  FileTree files(spool);
  fill(files);

  const cli::Waiting waiting("writing the files of " + source);
  const FileTree::Written written = files.write(folder + "/rootfs");
  remove_tree(AT_FDCWD, spool);  // before anybody sees the link counts
  write_at(create_file(folder + "/config.json"), 0, manifest.config);
  write_at(create_file(folder + "/owners"), 0, owners_text(written.owners));
  write_at(create_file(folder + "/source"), 0, fmt::format("{} {}", written.bytes, source));
  const File lock = lock_folder(folder, LOCK_SH);
  checked(::syncfs(lock.fd()), "sync", folder);  // or a power loss could leave an image with empty files
  fs::rename(folder, image_folder(manifest.id));
  const Image* image = find_cached(manifest.id);
  if (image == nullptr) fail("the image cache has been deleted");
  return *image;
}

const Image* find_by_alias(const std::string& key) {
  const std::string id = aliased_id(alias_path(key));
  return id.empty() ? nullptr : find_cached(id);
}

void add_alias(const std::string& key, const Image& image) {
  std::error_code ignored;  // an alias only saves time
  fs::create_symlink(image.id, alias_path(key), ignored);
}

std::vector<CacheEntry> cache_entries() {
  if (fs::exists(cache_folder())) checked(::access(cache_folder().c_str(), R_OK), "read", cache_folder());
  std::vector<CacheEntry> entries;
  for (const std::string& name : folder_names(AT_FDCWD, cache_folder())) {
    CacheEntry entry{.id = "sha256:" + name};
    if (!is_digest(entry.id)) continue;
    std::ifstream in(image_folder(entry.id) + "/source");
    std::getline(in >> entry.bytes >> std::ws, entry.source, '\0');
    entries.push_back(std::move(entry));
  }
  return entries;
}

bool remove_from_cache(const std::string& id) {
  const File lock = lock_folder(image_folder(id), LOCK_EX | LOCK_NB);
  if (!lock) return !fs::exists(image_folder(id));
  // Not into a Scratch, which cannot be made on a full disk.
  const std::string doomed = fmt::format("{}/tmp-removed-{}", cache_folder(), std::random_device()());
  fs::rename(image_folder(id), doomed);
  remove_tree(AT_FDCWD, doomed);
  if (fs::exists(doomed)) fail("cannot remove all of {}", doomed);
  return true;
}

void remove_older_versions(const std::string& source, std::size_t kept) {
  std::vector<std::pair<fs::file_time_type, std::string>> versions;
  for (const CacheEntry& entry : cache_entries()) {
    std::error_code gone;
    if (entry.source == source) versions.emplace_back(fs::last_write_time(image_folder(entry.id) + "/source", gone), entry.id);
  }
  std::ranges::sort(versions);
  for (std::size_t i = 0; i + kept < versions.size(); ++i) remove_from_cache(versions[i].second);
}

void remove_leftovers() {
  for (const std::string& name : folder_names(AT_FDCWD, cache_folder())) {
    const std::string path = cache_folder() + "/" + name;
    if (name.starts_with("tmp-")) {
      if (const File lock = lock_folder(path, LOCK_EX | LOCK_NB)) remove_tree(AT_FDCWD, path);
    } else if (const std::string id = aliased_id(path); !id.empty() && !fs::exists(image_folder(id))) {
      ::unlink(path.c_str());
    }
  }
}

}  // namespace sim::images
