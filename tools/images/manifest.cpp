#include "tools/images/manifest.hpp"

#include <fmt/ranges.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "sim/core/ascii.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/sha256.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/os/processor/processor.hpp"
#include "tools/images/limits.hpp"

namespace sim::images {

namespace fs = std::filesystem;

namespace {

std::string own_platform() { return fmt::format("linux/{}", processor::kIdentity.architecture); }

std::string member_name(const fs::path& path) {
  check_path_length(path.native());
  std::string name = path.relative_path().lexically_normal();
  if (name.starts_with("../")) fail("the path {} leads out of the archive", path.string());
  return name;
}

Value json_of(const std::string& name, const std::string& text) {
  auto value = parse_json(text);
  if (!value) fail("{}: {}: {}", name, value.error().where, value.error().what);
  return *std::move(value);
}

/// The engines read JSON with Go, where the case of a field's name does not matter, and the last one counts.
const Value& field_at(const Value& root, std::string_view path) {
  static const Value kAbsent;
  const std::size_t slash = path.find('/');
  const std::string name = ascii::to_lower(path.substr(0, slash));
  const Value* found = &kAbsent;
  for (const auto& [key, member] : tree::members(root)) {
    if (ascii::to_lower(key) == name) found = &member;
  }
  return slash == std::string_view::npos ? *found : field_at(*found, path.substr(slash + 1));
}

std::string string_in(const Value& value, std::string_view path) {
  if (value.text() == nullptr || value.text()->find('\0') != std::string::npos)
    fail("{}: found {:.100}, expected a string without NUL", path, value.to_json());
  return *value.text();
}

std::string string_at(const Value& root, std::string_view path) {
  return field_at(root, path).is_nil() ? "" : string_in(field_at(root, path), path);
}

/// Docker takes a string for a list of one.
std::vector<std::string> strings_at(const Value& root, std::string_view path) {
  const Value& value = field_at(root, path);
  if (!value.is_nil() && value.list() == nullptr) return {string_in(value, path)};
  std::vector<std::string> out;
  for (const Value& item : tree::items(value)) out.push_back(string_in(item, path));
  return out;
}

std::vector<std::string> keys_at(const Value& root, std::string_view path) {
  const Value& value = field_at(root, path);
  if (!value.is_nil() && value.map() == nullptr) fail("{}: found {:.100}, expected an object", path, value.to_json());
  std::vector<std::string> out;
  for (const auto& [key, member] : tree::members(value)) out.push_back(string_in(key, path));
  return out;
}

Duration duration_at(const Value& root, std::string_view path) {
  const Value& value = field_at(root, path);
  const Duration duration{value.is_nil() ? 0 : tree::integer(value, "", -1)};
  if (duration.ns < 0) fail("{}: found {:.100}, expected nanoseconds", path, value.to_json());
  return std::min(duration, Duration::longest());
}

std::string platform_of(const Value& value) {
  return tree::text(field_at(value, "os"), "", "?") + "/" + tree::text(field_at(value, "architecture"), "", "?");
}

/// An index may list other content, and the OCI specification makes an unknown media type no error.
bool is_manifest_or_index(const Value& descriptor) {
  static const std::set<std::string> kTypes{
      "", "application/vnd.oci.image.manifest.v1+json", "application/vnd.oci.image.index.v1+json",
      "application/vnd.docker.distribution.manifest.v2+json", "application/vnd.docker.distribution.manifest.list.v2+json"};
  return kTypes.contains(tree::text(descriptor, "mediaType"));
}

/// An artifact, such as a signature or a Helm chart, has a manifest too.
bool is_image_manifest(const Value& document) {
  static const std::set<std::string> kTypes{"", "application/vnd.oci.image.config.v1+json",
                                            "application/vnd.docker.container.image.v1+json"};
  return tree::has(document, "config") && !tree::has(document, "artifactType") &&
         kTypes.contains(tree::text(document, "config/mediaType"));
}

/// `docker save` states digests only by the names of its files: HEX.json, sha256:HEX or blobs/sha256/HEX.
Blob saved_blob(const std::string& name) {
  std::string stem = name.ends_with(".json") ? fs::path(name).stem() : fs::path(name).filename();
  if (!is_digest(stem)) stem.insert(0, "sha256:");
  return {.name = name, .digest = is_digest(stem) ? stem : ""};
}

class ManifestSearch {
 public:
  explicit ManifestSearch(const Members& members) : members_(members) {}

  std::vector<Manifest> run() {
    if (!members_.has("manifest.json") && !members_.has("index.json"))
      fail(
          "found neither manifest.json nor index.json; expected the output of `docker save` (not of `docker export`), an OCI "
          "archive or an OCI layout");
    if (members_.has("manifest.json")) visit({.name = "manifest.json"}, "");
    if (by_variant_.empty() && members_.has("index.json")) visit({.name = "index.json"}, "");
    if (by_variant_.empty() && !absent_.empty()) fail("the manifest {} is missing; save the image for {}", absent_, own_platform());
    if (by_variant_.empty() && other_platforms_.empty()) fail("it holds no image");
    if (by_variant_.empty()) fail("it has no image for {}, only for {}", own_platform(), fmt::join(other_platforms_, ", "));
    std::vector<Manifest> manifests;  // of the lowest variant, which runs on the most processors
    for (const auto& [id, manifest] : by_variant_.begin()->second) manifests.push_back(manifest);
    return manifests;
  }

 private:
  std::string read(const Blob& blob) {
    ++documents_;
    if (documents_ > kMaxManifests) fail("it has more than {} indexes, manifests and configurations", kMaxManifests);
    const Extent extent = members_.open(blob.name);
    if (extent.size > kMaxJsonBytes) fail("{} has more than {} MiB", blob.name, kMaxJsonBytes >> 20U);
    std::string text = extent.text();
    if (!blob.digest.empty() && sha256_digest(text) != blob.digest)
      fail("{} is damaged: its digest is {}", blob.name, sha256_digest(text));
    return text;
  }

  /// The transport `dir:` of Podman and Buildah keeps its blobs at the top.
  Blob blob_of(const Value& descriptor) const {
    const std::string digest = tree::text(descriptor, "digest");
    const std::string hex = hex_of(digest);
    return {.name = members_.has(hex) ? hex : "blobs/sha256/" + hex, .digest = digest};
  }

  bool accept(const std::string& platform) {
    const bool is_artifact = platform == "unknown/unknown" || platform == "?/?";  // such as an attestation
    if (platform != own_platform() && !is_artifact) other_platforms_.insert(platform);
    return platform == own_platform();
  }

  /// The list of `docker save`, an index or a manifest.
  void visit(const Blob& blob, const std::string& variant) {
    const Value document = json_of(blob.name, read(blob));
    for (const Value& saved : tree::items(document)) {
      std::vector<Blob> layers;
      for (const std::string& name : strings_at(saved, "Layers")) layers.push_back(saved_blob(name));
      add(saved_blob(string_in(tree::at(saved, "Config"), "Config")), std::move(layers), variant);
    }
    for (const Value& descriptor : tree::items(document, "manifests")) {
      if (!is_manifest_or_index(descriptor)) continue;
      const Value& platform = tree::at(descriptor, "platform");
      if (!platform.is_nil() && !accept(platform_of(platform))) continue;
      const Blob child = blob_of(descriptor);
      if (members_.has(child.name)) {
        visit(child, tree::text(platform, "variant"));
      } else {
        absent_ = child.digest;
      }
    }
    if (!is_image_manifest(document)) return;
    std::vector<Blob> layers;
    for (const Value& descriptor : tree::items(document, "layers")) layers.push_back(blob_of(descriptor));
    add(blob_of(tree::at(document, "config")), std::move(layers), variant);
  }

  void add(const Blob& config_blob, std::vector<Blob> layers, const std::string& variant) {
    Manifest manifest{.config = read(config_blob), .layers = std::move(layers)};
    const Value config = json_of(config_blob.name, manifest.config);
    if (!accept(platform_of(config))) return;
    manifest.id = sha256_digest(manifest.config);
    manifest.diff_ids = strings_at(config, "rootfs/diff_ids");
    if (manifest.layers.size() > kMaxLayers) fail("the image has more than {} layers", kMaxLayers);
    if (manifest.layers.size() != manifest.diff_ids.size())
      fail("the manifest has {} layers, but the configuration {} diff_ids", manifest.layers.size(), manifest.diff_ids.size());
    by_variant_[variant].emplace(manifest.id, manifest);
  }

  const Members& members_;
  std::map<std::string, std::map<std::string, Manifest>> by_variant_;  ///< and then by id
  std::set<std::string> other_platforms_;
  std::string absent_;
  std::size_t documents_ = 0;
};

}  // namespace

Members::Members(const Extent& tar) {
  std::map<std::string, std::string> links;  // `docker save` stores a repeated layer once
  Reader reader(*tar.file);
  for (std::size_t count = 1; const std::optional<Reader::Entry> entry = reader.next_entry(); ++count) {
    if (count > kMaxMembers) fail("the archive has more than {} files; expected the output of `docker save`", kMaxMembers);
    const std::string name = member_name(entry->path);
    if (const char* original = entry->hardlink) {
      links[name] = member_name(original);
    } else if (const char* target = entry->symlink) {
      links[name] = member_name(fs::path(name).parent_path() / target);
    } else if (S_ISREG(entry->mode)) {
      extents_[name] = {.file = tar.file, .offset = reader.position(), .size = entry->size};
    }
  }
  for (const auto& [name, target] : links) {
    if (extents_.contains(target)) extents_[name] = extents_.at(target);
  }
}

bool Members::has(const std::string& name) const {
  return folder_.empty() ? extents_.contains(member_name(name)) : fs::exists(fs::path(folder_) / member_name(name));
}

Extent Members::open(const std::string& name) const {
  if (!has(name)) fail("{} is missing", name);
  return folder_.empty() ? extents_.at(member_name(name)) : Extent::open(fs::path(folder_) / member_name(name));
}

std::vector<Manifest> read_manifests(const Members& members) {
  std::vector<Manifest> manifests = ManifestSearch(members).run();
  for (const Manifest& manifest : manifests) parse_config(manifest.config);  // a bad one must not get into the cache
  return manifests;
}

Manifest read_manifest(const Members& members) {
  const std::vector<Manifest> manifests = read_manifests(members);
  if (manifests.size() > 1) fail("it holds {} images for {}; save only one into a file", manifests.size(), own_platform());
  return manifests.front();
}

ImageConfig parse_config(const std::string& json) {
  const Value root = json_of("the configuration", json);
  return {.entrypoint = strings_at(root, "config/Entrypoint"),
          .cmd = strings_at(root, "config/Cmd"),
          .env = strings_at(root, "config/Env"),
          .user = string_at(root, "config/User"),
          .working_dir = string_at(root, "config/WorkingDir"),
          .volumes = keys_at(root, "config/Volumes"),
          .exposed_ports = keys_at(root, "config/ExposedPorts"),
          .stop_signal = string_at(root, "config/StopSignal"),
          .healthcheck = {.test = strings_at(root, "config/Healthcheck/Test"),
                          .timeout = duration_at(root, "config/Healthcheck/Timeout"),
                          .start_period = duration_at(root, "config/Healthcheck/StartPeriod"),
                          .interval = duration_at(root, "config/Healthcheck/Interval"),
                          .start_interval = duration_at(root, "config/Healthcheck/StartInterval"),
                          .retries = std::clamp<std::int64_t>(tree::integer(root, "config/Healthcheck/Retries"), 0, INT32_MAX)},
          .shell = strings_at(root, "config/Shell")};
}

}  // namespace sim::images
