#include "tools/programs/compose/mounts.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"

namespace sim::servers::compose {

namespace fs = std::filesystem;
using manifests::compose::Field;

namespace {

/// From the folder of the file that has the field.
fs::path path_beside(const Field& field, const std::string& path) {
  std::error_code none;
  return fs::weakly_canonical(fs::absolute(fs::path(field.source->document.file).parent_path() / path, none), none);
}

}  // namespace

Mounts::Mounts(Service& service, const std::string& out) : service_(&service) {
  std::error_code none;
  out_folder_ = fs::weakly_canonical(fs::absolute(out, none), none);
}

bool Mounts::is_copied(const std::string& path) const {
  return std::ranges::any_of(targets_, [&](const std::string& it) { return path == it || path.starts_with(it + "/"); });
}

/// A folder with results or a history is listed entry by entry, so that a later run finds the same files.
void Mounts::copy(const fs::path& source, const std::string& target) {
  std::error_code none;
  if (source == out_folder_ || source.filename() == ".git") return;
  const bool has_out = out_folder_.string().starts_with((source / "").string());
  if (!has_out && !fs::exists(source / ".git", none))
    return tree::append(service_->config, "files", source.string() + ":" + target);
  std::set<fs::path> entries;
  for (const fs::directory_entry& entry : fs::directory_iterator(source, none)) entries.insert(entry.path());
  tree::append(service_->config, "folders", target);
  for (const fs::path& entry : entries) copy(entry, target + "/" + entry.filename().string());
}

void Mounts::add_build(const Field& build, const std::string& target) {
  const fs::path context = path_beside(build, (build.value->map() == nullptr ? build : build["context"]).text().value_or("."));
  if (std::error_code none; !fs::is_directory(context, none)) return build.wrong("there is no folder " + context.string());
  targets_.push_back(target);
  copy(context, target);
  service_->unsimulated.insert("Dockerfile");
}

void Mounts::add_grant(const Field& grant, const Field& section, const fs::path& folder) {
  const bool long_form = grant.value->map() != nullptr;
  const std::string name = (long_form ? grant["source"] : grant).text().value_or("");
  const Field file = section[name]["file"];
  if (!file) return static_cast<void>(service_->unsimulated.insert(name + ", which is in no file,"));
  const fs::path source = path_beside(file, file.text().value_or(""));
  if (std::error_code none; !fs::exists(source, none)) return file.wrong("there is no file " + source.string());
  targets_.push_back(folder / (long_form ? grant["target"].text().value_or(name) : name));
  copy(source, targets_.back());
}

void Mounts::add_volume(const Field& volume) {
  const bool long_form = volume.value->map() != nullptr;
  const std::string text = long_form ? "" : volume.text().value_or("");
  const std::size_t colon = text.find(':');
  const std::string rest = colon == std::string::npos ? text : text.substr(colon + 1);
  const std::string source =
      long_form ? volume["source"].text().value_or("") : text.substr(0, colon == std::string::npos ? 0 : colon);
  std::string target = long_form ? volume["target"].text().value_or("") : rest.substr(0, rest.find(':'));
  target = target.substr(0, target.find_last_not_of('/') + 1);
  if (!target.starts_with('/')) return volume.wrong("expected an absolute path in the container, other than /");
  const bool read_only = long_form ? volume["read_only"].flag().value_or(false) : rest.find(":ro") != std::string::npos;
  if (source.starts_with('~')) return volume.wrong("write the path without ~");
  const bool is_path = long_form ? volume["type"].text() == "bind" : source.starts_with('.') || source.starts_with('/');
  if (long_form && volume["type"].text() == "tmpfs") service_->unsimulated.insert("tmpfs");
  std::error_code none;
  const fs::file_status kind = is_path ? fs::status(path_beside(volume, source), none) : fs::file_status(fs::file_type::not_found);
  if (!source.empty() && !read_only && !fs::is_regular_file(kind)) service_->volumes.insert(source);
  if (!fs::exists(kind)) return tree::append(service_->config, "folders", target);  // Docker makes it too
  if (!fs::is_regular_file(kind) && !fs::is_directory(kind))
    return static_cast<void>(service_->unsimulated.insert("the volume " + source));
  targets_.push_back(target);
  copy(path_beside(volume, source), target);
}

}  // namespace sim::servers::compose
