#include "tools/sweep/fingerprint.hpp"

#include <filesystem>
#include <set>

#include "sim/core/digest.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/files/program_files.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/launcher.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/sweep/letters.hpp"

namespace sim::cli {

namespace {

/// False: it cannot be read.
bool hash_file(Digest& digest, const std::string& path) {
  auto file = InputFile::open_raw(path);
  if (!file) return false;
  std::string piece(std::size_t{1} << 16U, '\0');
  while (const std::size_t size = file->read(piece.data(), piece.size())) digest.add(std::string_view(piece.data(), size));
  return file->error().empty();
}

/// A link within a folder counts by its target's name, so a circle does no harm.
bool hash_path(Digest& digest, const std::filesystem::path& path) {
  namespace fs = std::filesystem;
  std::error_code error;
  if (fs::is_regular_file(path, error)) return hash_file(digest, path.string());
  std::set<fs::path> entries;
  for (fs::directory_iterator it(path, error), end; !error && it != end; it.increment(error)) entries.insert(it->path());
  if (error) return false;
  for (const fs::path& entry : entries) {
    digest.add(entry.filename().string());
    if (fs::is_symlink(entry, error)) {
      digest.add(fs::read_symlink(entry, error).string());
    } else if (!hash_path(digest, entry)) {
      digest.add("unreadable");
    }
  }
  return true;
}

/// Nil: it cannot be read.
Value digest_at(const std::string& path) {
  Digest digest;
  return hash_path(digest, path) ? number_value(digest.value()) : Value();
}

}  // namespace

Value file_digests(const Value& description) {
  const std::vector<std::string> programs = all_allowed_programs();
  std::set<std::string> paths(programs.begin(), programs.end());
  if (!programs.empty()) paths.merge(files_of_programs(description));
  paths.insert(launched_call().modules.begin(), launched_call().modules.end());
  Value::Map out;
  for (const std::string& path : paths) out.emplace_back(path, digest_at(path));
  return out;
}

std::string difference_in_files(const Value& digests) {
  for (const auto& [path, wanted] : tree::members(digests)) {
    const Value found = digest_at(path);
    if (found != wanted) return found.is_nil() ? "lacks " + path + ", or cannot read it" : "has another " + path + " than rank 0";
  }
  return {};
}

Value control_digest(const Task& task) {
  if (!task.control || all_allowed_programs().empty()) return {};
  return number_value(task.control());
}

}  // namespace sim::cli
