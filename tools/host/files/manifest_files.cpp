#include "tools/host/files/manifest_files.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "sim/scenario/lenient_json.hpp"
#include "tools/host/os/files.hpp"

namespace sim::cli {

namespace {

decltype(&convert_manifests)& manifest_converter() {
  static decltype(&convert_manifests) function = nullptr;
  return function;
}

bool is_named_yaml(std::string path) {
  if (path.ends_with(".zst")) path.resize(path.size() - 4);
  for (char& c : path) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return path.ends_with(".yaml") || path.ends_with(".yml");
}

bool json_file_has(const std::filesystem::path& file, std::string_view key) {
  if (file.extension() != ".json") return false;
  const auto text = read_file(file.string());
  const auto document = text ? parse_lenient_json(*text) : text.error();
  return document && document->find(key) != nullptr;
}

/// Hidden files and folders are left out: they belong to git or to CI.
Result<std::vector<std::string>> manifests_in(const std::string& folder, bool with_json) {
  std::vector<std::string> out;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    std::error_code none;
    if (at->path().filename().string().starts_with('.')) {
      at.disable_recursion_pending();
    } else if (at->is_regular_file(none) || !at->exists(none)) {
      if (is_named_yaml(at->path().string()) || (with_json && json_file_has(at->path(), "apiVersion")))
        out.push_back(at->path().string());
    }
  }
  if (error) return Error{folder, "cannot read it: " + error.message()};
  if (out.empty()) return Error{folder, "found no manifest in this folder"};
  std::sort(out.begin(), out.end());
  return out;
}

}  // namespace

void convert_manifests_with(decltype(&convert_manifests) function) { manifest_converter() = function; }

bool is_image_file(const Value& document) {
  const auto has = [&](std::string_view key) { return document.find(key) != nullptr; };
  return has("rootfs") || (has("schemaVersion") && (has("layers") || has("manifests")));
}

bool is_manifest(const std::string& path, std::string_view text) {
  if (const auto document = parse_lenient_json(text)) {
    if (is_image_file(*document)) return true;
    if (document->find("systems") != nullptr || document->find("manifests") != nullptr) return false;
    return document->find("apiVersion") != nullptr || document->find("services") != nullptr || is_named_yaml(path);
  }
  if (is_named_yaml(path)) return true;
  std::string plain = "\n" + std::string(text);
  std::erase(plain, '\0');  // of UTF-16
  const auto has = [&](std::string_view word) { return plain.find(word) != std::string::npos; };
  return !has("\"systems\"") && !has("\"faultline\"") && (has("apiVersion") || has("\nkind:") || has("services:"));
}

bool is_manifest_folder(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return false;
  for (std::filesystem::recursive_directory_iterator at(path, error), end; !error && at != end; at.increment(error)) {
    if (at->path().filename().string().starts_with('.')) at.disable_recursion_pending();
    if (json_file_has(at->path(), "systems")) return false;
  }
  return manifests_in(path, false).ok();
}

Result<std::vector<TextFile>> read_manifest_files(const std::vector<std::string>& paths) {
  std::vector<TextFile> out;
  for (const std::string& path : paths) {
    std::error_code none;
    const auto files = std::filesystem::is_directory(path, none) ? manifests_in(path, true) : std::vector{path};
    if (!files) return files.error();
    for (const std::string& file : *files) {
      auto text = read_file(file);
      if (!text) return Error{file, "cannot read it: " + text.error().what};
      if (!is_manifest(file, *text) && text->find("\"systems\"") != std::string::npos)
        return Error{file, "expected manifests; a scenario must be the first file, and there can be only one"};
      out.push_back({file, *std::move(text)});
    }
  }
  return out;
}

Converted scenario_of_manifests(ManifestCall call, const std::vector<std::string>& paths, const Registry& registry) {
  auto files = read_manifest_files(paths);
  if (!files) return {{}, {files.error()}};
  for (TextFile& file : *files) call.files.push_back(std::move(file));
  if (manifest_converter() == nullptr)
    return {{}, {{call.name, "this program reads no manifests: `simulate import` makes a scenario of them"}}};
  Converted out;
  manifest_converter()(call, registry, out);
  return out;
}

}  // namespace sim::cli
