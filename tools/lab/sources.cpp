#include "tools/lab/sources.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include "tools/host/os/files.hpp"
#include "tools/lab/language.hpp"
#include "tools/lab/plain_text.hpp"
#include "tools/lab/student_file.hpp"
#include "tools/lab/toolchain.hpp"

namespace sim::cli::lab {

namespace {

namespace fs = std::filesystem;

/// The dot hides it from builds that look for sources in all folders.
constexpr std::string_view kCopyFolder = "build/.plain";

/// What the copy has in the place of a file or folder.
struct SourceEntry {
  fs::file_type type = fs::file_type::symlink;  ///< a symlink leads to the original
  std::string text{};
  bool executable = false;
  bool converted = false;  ///< the original would not do
};
using SourceEntries = std::map<fs::path, SourceEntry>;

bool is_executable(const fs::path& file) {
  std::error_code none;
  return (fs::status(file, none).permissions() & fs::perms::owner_exec) != fs::perms::none;
}

/// No editor has saved what is in such a folder, and it can be large.
bool is_folder_of_tool(const std::string& name) {
  return name.starts_with('.') || name == "node_modules" || name == "target" || name == "venv" || name == "__pycache__";
}

/// A file such as bank.py has the lab's language, so the lab's interpreter stands in for one that only its author has. The #! line
/// of a file without an ending chooses the language.
std::string startable(std::string script, const Lab& lab) {
  const auto skeleton = lab.content(lab.language->program);
  if (!skeleton || !skeleton->starts_with("#!") || script.find('\0') != std::string::npos) return script;
  const bool has_fixed_language = fs::path(lab.language->program).has_extension();
  const bool keeps_own = !shebang_of(script).empty() && (!has_fixed_language || missing_interpreter(script).empty());
  return keeps_own ? script : with_shebang(std::move(script), skeleton->substr(0, skeleton->find('\n')));
}

SourceEntry source_entry(const Lab& lab, const fs::path& folder, const fs::path& file) {
  std::error_code none;
  if (!fs::is_regular_file(folder / file, none) || fs::file_size(folder / file, none) > kMaxFileBytes) return {};
  const auto bytes = read_bytes((folder / file).string());
  if (!bytes) return {};
  std::string text = plain_text(*bytes);
  if (lab.language && file == lab.language->program) text = startable(std::move(text), lab);
  const bool was_executable = is_executable(folder / file);
  const bool executable = was_executable || text.starts_with("#!");
  const bool converted = text != *bytes || executable != was_executable;
  return {.type = fs::file_type::regular, .text = std::move(text), .executable = executable, .converted = converted};
}

SourceEntries source_entries(const Lab& lab, const fs::path& folder) {
  SourceEntries out{{"build", {}}};
  for (const std::string& file : lab.files()) out[file] = source_entry(lab, folder, file);
  if (!lab.language || !lab.language->whole_folder) return out;
  std::error_code error;
  for (fs::recursive_directory_iterator entry(folder, fs::directory_options::skip_permission_denied, error), end;
       !error && entry != end; entry.increment(error)) {
    const fs::path inner = entry->path().lexically_relative(folder);
    if (out.contains(inner) || inner == "failures" || inner == "progress.json" || is_folder_of_tool(inner.filename().string())) {
      entry.disable_recursion_pending();
      out.try_emplace(inner);
    } else if (std::error_code none; fs::is_directory(entry->symlink_status(none))) {
      out[inner] = {.type = fs::file_type::directory};
    } else {
      out[inner] = source_entry(lab, folder, inner);
    }
  }
  return out;
}

bool is_up_to_date(const fs::path& copy, const SourceEntry& wanted, const fs::path& original) {
  std::error_code none;
  if (fs::symlink_status(copy, none).type() != wanted.type) return false;
  if (wanted.type == fs::file_type::directory) return true;
  if (wanted.type == fs::file_type::symlink) return fs::read_symlink(copy, none) == original;
  const auto present = read_bytes(copy.string());
  return present && *present == wanted.text && is_executable(copy) == wanted.executable;
}

/// What is up to date stays, so that its time tells the build to leave it alone.
void remove_outdated(const fs::path& copy, const SourceEntries& entries, const fs::path& folder) {
  std::vector<fs::path> outdated;
  std::error_code error;
  for (fs::recursive_directory_iterator entry(copy, error), end; !error && entry != end; entry.increment(error)) {
    const auto wanted = entries.find(entry->path().lexically_relative(copy));
    if (wanted != entries.end() && is_up_to_date(entry->path(), wanted->second, folder / wanted->first)) continue;
    outdated.push_back(entry->path());
    entry.disable_recursion_pending();
  }
  for (const fs::path& path : outdated) fs::remove_all(path, error);
}

/// Returns the error, or an empty text.
std::string write_entry(const fs::path& copy, const SourceEntry& entry, const fs::path& original) {
  std::error_code error;
  if (entry.type == fs::file_type::directory) {
    fs::create_directory(copy, error);
  } else if (entry.type == fs::file_type::symlink) {
    fs::create_symlink(original, copy, error);
  } else {
    if (std::string why = write_lab_file(copy, entry.text); !why.empty()) return why;
    if (entry.executable) fs::permissions(copy, fs::perms::owner_exec, fs::perm_options::add, error);
  }
  return error ? error.message() : "";
}

}  // namespace

Result<fs::path> prepare_sources(const Lab& lab, const fs::path& folder) {
  if (lab.kind != Kind::build) return folder;
  const SourceEntries entries = source_entries(lab, folder);
  const fs::path copy = folder / kCopyFolder;
  std::error_code error;
  if (std::ranges::none_of(entries, [](const auto& entry) { return entry.second.converted; })) {
    fs::remove_all(copy, error);
    return folder;
  }
  fs::create_directories(copy, error);
  if (error) return Error{"", fmt::format("{}: cannot make this folder: {}", kCopyFolder, error.message())};
  remove_outdated(copy, entries, folder);
  for (const auto& [inner, entry] : entries) {
    if (fs::exists(fs::symlink_status(copy / inner, error))) continue;
    if (const std::string why = write_entry(copy / inner, entry, folder / inner); !why.empty())
      return Error{"", fmt::format("{}/{}: cannot write it: {}", kCopyFolder, inner.string(), why)};
  }
  return copy;
}

fs::path origin_of_sources(const fs::path& sources) {
  return sources.string().ends_with(kCopyFolder) ? sources.parent_path().parent_path() : sources;
}

std::string with_short_paths(std::string message, const fs::path& sources) {
  const std::string prefix = sources.string() + "/";
  for (std::size_t at = message.find(prefix); at != std::string::npos; at = message.find(prefix, at))
    message.erase(at, prefix.size());
  return message;
}

}  // namespace sim::cli::lab
