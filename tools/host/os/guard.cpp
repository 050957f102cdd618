#include "tools/host/os/guard.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>

#include "sim/core/utf8.hpp"

namespace sim::cli {

namespace {

/// A text that is the same for all paths of one file. Empty for devices, pipes and folders, which no output replaces.
std::string identity_of(const struct stat& info) {
  if (!S_ISREG(info.st_mode)) return {};
  // The time belongs to it, because a new file can get the number of a deleted one.
  return std::to_string(info.st_dev) + " " + std::to_string(info.st_ino) + " " + std::to_string(info.st_mtim.tv_sec) + " " +
         std::to_string(info.st_mtim.tv_nsec);
}

/// The same for a path. A file that does not exist yet is known by its folder and its name.
std::string identity_of(const std::string& path) {
  if (path.empty() || path == "-") return {};
  struct stat info {};
  if (stat(path.c_str(), &info) == 0) return identity_of(info);
  const std::filesystem::path place = behind_links(path);
  if (stat(place.has_parent_path() ? place.parent_path().c_str() : ".", &info) != 0) return {};
  return std::to_string(info.st_dev) + " " + std::to_string(info.st_ino) + "/" + place.filename().string();
}

/// The files of this command: their paths as they were given, by identity.
struct GuardedFiles {
  using Paths = std::map<std::string, std::string>;
  std::mutex mutex;
  Paths inputs;
  Paths planned;
  Paths written;
  bool every_write = false;
  std::string clash;  // a planned output was refused as an input, so all results lack that input

  std::string why_taken(const std::string& identity) const {
    if (const auto input = inputs.find(identity); input != inputs.end())
      return "it would replace " + input->second + ", which this command reads";
    if (const auto output = written.find(identity); output != written.end())
      return "it would replace " + output->second + ", which this command has written";
    return {};
  }
};

GuardedFiles& guarded_files() {
  static GuardedFiles files;
  return files;
}

/// One part of a path, which is neither hidden nor too long for a file system. Windows refuses some characters, and so does
/// GitHub's upload-artifact on any system.
std::string file_name_of(std::string_view name) {
  constexpr std::size_t longest = 200;
  constexpr std::u32string_view unportable = U"/\\\":<>|*?\x7F";
  std::string out;
  while (!name.empty() && out.size() < longest) {
    const char32_t code = exports::take_code(name);
    exports::append_code(out, code < ' ' || unportable.find(code) != std::u32string_view::npos ? U'-' : code);
  }
  const std::size_t dots = std::min(out.find_first_not_of('.'), out.size());
  return out.empty() ? "_" : out.replace(0, dots, dots, '_');
}

}  // namespace

std::string behind_links(const std::string& path) {
  namespace fs = std::filesystem;
  constexpr int most = 40;  // the same limit as in Linux
  std::error_code error;
  fs::path at = path;
  for (int links = 0; links < most && fs::is_symlink(fs::symlink_status(at, error)); ++links)
    at = at.parent_path() / fs::read_symlink(at, error);
  return at.string();
}

void guard_every_write() { guarded_files().every_write = true; }

void may_replace(const std::string& path) {
  const std::string identity = identity_of(path);
  GuardedFiles& files = guarded_files();
  const std::lock_guard lock(files.mutex);
  files.inputs.erase(identity);
  files.written.erase(identity);
}

std::string note_input(const std::string& path) {
  struct stat info {};
  const bool exists = (path == "-" ? fstat(STDIN_FILENO, &info) : stat(path.c_str(), &info)) == 0;
  const std::string identity = exists ? identity_of(info) : "";
  if (identity.empty()) return {};
  GuardedFiles& files = guarded_files();
  const std::lock_guard lock(files.mutex);
  files.inputs.emplace(identity, path == "-" ? "the file on standard input" : path);
  const auto output = files.planned.find(identity);
  if (output == files.planned.end()) return {};
  files.clash = "the output " + output->second + " would replace a file that this command reads";
  return files.clash;
}

std::string note_planned_output(const std::string& path) {
  const std::string identity = identity_of(path);
  if (identity.empty()) return {};
  GuardedFiles& files = guarded_files();
  const std::lock_guard lock(files.mutex);
  if (std::string why = files.why_taken(identity); !why.empty()) return why;
  const auto [other, fresh] = files.planned.emplace(identity, path);
  return fresh ? "" : "it would replace " + other->second + ", which is another output of this command";
}

void note_written(const std::string& path) {
  const std::string identity = identity_of(path);
  GuardedFiles& files = guarded_files();
  const std::lock_guard lock(files.mutex);
  if (files.every_write && !identity.empty()) files.written.emplace(identity, path);
}

std::string why_guarded(const std::string& path) {
  const std::string identity = identity_of(path);
  GuardedFiles& files = guarded_files();
  const std::lock_guard lock(files.mutex);
  if (!files.clash.empty() && files.planned.contains(identity)) return files.clash;
  return files.every_write ? files.why_taken(identity) : "";
}

std::string file_in(const std::string& folder, const std::string& name, const std::string& ending) {
  const std::string stem = (std::filesystem::path(folder) / file_name_of(name)).string();
  std::string path = stem + ending;
  for (int n = 2; !note_planned_output(path).empty(); ++n)
    path = std::string(stem).append("-").append(std::to_string(n)).append(ending);
  return path;
}

}  // namespace sim::cli
