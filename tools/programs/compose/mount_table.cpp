// Reads the mounts of a service.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>

#include "tools/host/files/variables.hpp"
#include "tools/programs/compose/environment.hpp"
#include "tools/programs/compose/mounts.hpp"
#include "tools/programs/compose/words.hpp"
#include "tools/programs/rootfs/layout.hpp"

namespace sim::servers::compose {

namespace {

namespace fs = std::filesystem;
using manifests::compose::Draft;
using manifests::compose::Field;
using manifests::compose::Project;

Words split_at(const std::string& text, char separator) {
  Words out;
  for (std::size_t at = 0; at <= text.size(); at += out.back().size() + 1)
    out.push_back(text.substr(at, text.find(separator, at) - at));
  return out;
}

std::string cleaned(const fs::path& path) {
  const std::string normal = path.lexically_normal();
  return normal.substr(0, normal.find_last_not_of('/') + 1);
}

/// A later mount replaces an earlier one with the same target.
void put_mount(MountTable& table, const Field& where, const fs::path& target, Mount mount) {
  const std::string path = cleaned(target);
  if (!path.starts_with('/')) return where.wrong("expected an absolute path in the container, other than /");
  if (path.find(':') != std::string::npos) return where.wrong("Faultline cannot mount anything at a path with a colon");
  table[path] = std::move(mount);
}

Mount bind_mount(const Field& where, const std::string& written) {
  const std::string source = path_beside(where, written);
  // No node gets these from the user's machine, whether they exist there or not.
  const auto is_below = [&](const char* folder) { return (source + "/").starts_with(folder); };
  const bool is_of_host = source == "/" || source.ends_with(".sock") || is_below("/proc/") || is_below("/sys/") || source == "/dev";
  std::error_code none;
  if (is_of_host || fs::is_other(source, none)) return {.kind = Mount::Kind::unsupported, .source = "the volume " + written};
  return {.kind = Mount::Kind::bind, .source = source};
}

Mount named_volume(const std::string& name, const Field& root) {
  const Field declared = root["volumes"][name];
  const Field options = declared["driver_opts"];
  const Words flags = split_at(options["o"].text().value_or(""), ',');
  if (options["device"] && std::ranges::count(flags, "bind") > 0) return bind_mount(options, options["device"].text().value_or(""));
  Mount out{.kind = Mount::Kind::volume, .source = declared["name"].text().value_or(name)};
  if (options || declared["driver"].text().value_or("local") != "local") out.unsimulated.insert("the driver of the volume " + name);
  if (declared["external"] && *declared["external"].value != Value(false))
    out.unsimulated.insert("the files in the external volume " + name);
  return out;
}

void add_short_volume(MountTable& table, const Field& volume, const Field& root) {
  const Words parts = split_at(volume.text().value_or(""), ':');
  if (parts.size() == 1) return put_mount(table, volume, parts[0], {.kind = Mount::Kind::volume});
  if (parts.size() > 3 || parts[0].empty()) return volume.wrong("expected SOURCE:TARGET, or SOURCE:TARGET:OPTIONS");
  Mount mount = parts[0].find_first_of("./~") == 0 ? bind_mount(volume, parts[0]) : named_volume(parts[0], root);
  const Words options = parts.size() == 3 ? split_at(parts[2], ',') : Words();
  mount.read_only = std::ranges::count(options, "ro") > 0;
  mount.nocopy = std::ranges::count(options, "nocopy") > 0;
  put_mount(table, volume, parts[1], std::move(mount));
}

std::string tmpfs_options_in(const Field& tmpfs) {
  const std::int64_t* const number = tmpfs["mode"].value->integer();
  const std::string mode = number == nullptr ? tmpfs["mode"].text().value_or("1777") : fmt::format("{:o}", *number & 07777);
  return fmt::format("size={},mode={}", tmpfs["size"].bytes().value_or(0), mode.starts_with("0o") ? mode.substr(2) : mode);
}

void add_long_volume(MountTable& table, const Field& volume, const Field& root) {
  const std::string type = volume["type"].text().value_or("");
  const std::string source = volume["source"].text().value_or("");
  if (type == "bind" && source.empty()) return volume.wrong("it needs the field source");
  Mount mount{.kind = Mount::Kind::unsupported, .source = "a volume of the type " + type};
  if (type == "bind") mount = bind_mount(volume, source);
  const bool must_exist = mount.kind == Mount::Kind::bind && !volume["bind"]["create_host_path"].flag().value_or(true);
  if (std::error_code none; must_exist && !fs::exists(mount.source, none))
    return volume.wrong("there is no file or folder " + mount.source);
  if (type == "volume") mount = named_volume(source, root);
  if (type == "tmpfs") mount = {.kind = Mount::Kind::tmpfs};
  mount.read_only = volume["read_only"].flag().value_or(false);
  if (volume["tmpfs"]) mount.tmpfs_options = tmpfs_options_in(volume["tmpfs"]);
  mount.nocopy = volume["volume"]["nocopy"].flag().value_or(false);
  if (const auto subpath = volume["volume"]["subpath"].text()) {
    mount.source += "/" + *subpath;
    mount.unsimulated.insert("volume.subpath");
  }
  put_mount(table, volume, volume["target"].text().value_or(""), std::move(mount));
}

/// A string is octal.
std::uint32_t mode_in(const Field& field) {
  constexpr std::uint32_t kMaxMode = 0777;
  if (field.value->integer() != nullptr) return static_cast<std::uint32_t>(field.integer(0, kMaxMode).value_or(0));
  std::string text = field.text().value_or("444");
  if (text.starts_with("0o")) text.erase(0, 2);
  std::uint32_t mode = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), mode, 8);
  if (error != std::errc{} || end != text.data() + text.size() || mode > kMaxMode) field.wrong("expected a mode such as 0440");
  return mode;
}

/// A secret or a config, which is declared in `section`. A relative target counts from `folder`.
void add_grant(MountTable& table, const Field& grant, const Field& section, const fs::path& folder) {
  const std::string name = (grant.value->map() != nullptr ? grant["source"] : grant).text().value_or("");
  const Field declared = section[name];
  Mount mount{.kind = Mount::Kind::unsupported, .source = name + ", which is external,"};
  if (const Field file = declared["file"]) {  // Compose ignores uid, gid and mode for a file
    mount = {.kind = Mount::Kind::bind, .source = path_beside(file, file.text().value_or("")), .read_only = true};
    if (std::error_code none; !fs::exists(mount.source, none)) return file.wrong("there is no file " + mount.source);
  } else if (declared["content"]) {
    mount = {.kind = Mount::Kind::text, .source = text_by_name(declared["content"])};
  } else if (const auto variable = declared["environment"].text()) {
    grant.findings->consulted.insert(*variable);
    if (!declared.source->variables.contains(*variable)) return declared["environment"].wrong("this variable has no value");
    mount = {.kind = Mount::Kind::text, .source = std::string(dotenv::kProjectReference) + *variable + "}"};
  }
  mount.is_secret = folder == rootfs::kSecrets;
  if (mount.kind == Mount::Kind::text) mount.mode = mode_in(grant["mode"]);
  if (mount.kind == Mount::Kind::text && (grant["uid"] || grant["gid"])) mount.unsimulated.insert("the owner of " + name);
  put_mount(table, grant, folder / grant["target"].text().value_or(name), std::move(mount));
}

struct VolumeReader {
  Project& project;
  const std::map<std::string, std::vector<std::string>>& image_volumes;
  std::map<std::string, MountTable> known{};  // by service

  bool lends_volumes(const Draft& draft) const {
    const auto names_it = [&](const Field& from) { return split_at(from.text().value_or(""), ':').front() == draft.name; };
    return std::ranges::any_of(project.services, [&](const Draft& other) {
      return other.enabled && std::ranges::any_of(other.definition["volumes_from"].items(), names_it);
    });
  }

  void borrow(MountTable& table, const Field& from) {
    const Words parts = split_at(from.text().value_or(""), ':');
    const Draft* lender = project.find(parts.front());
    if (lender == nullptr) return from.wrong("expected a service: containers outside of the project are not simulated");
    for (const auto& [target, mount] : volumes_of(*lender)) {
      if (mount.kind == Mount::Kind::tmpfs) continue;
      table[target] = mount;
      table[target].read_only = mount.read_only || (parts.size() > 1 && parts[1] == "ro");
    }
  }

  const MountTable& volumes_of(const Draft& draft) {
    if (!known.try_emplace(draft.name).second) return known.at(draft.name);
    const bool lends = lends_volumes(draft);
    MountTable table;
    if (lends && image_volumes.contains(draft.name)) {
      for (const std::string& path : image_volumes.at(draft.name))
        put_mount(table, draft.where, fs::path("/") / path, {.kind = Mount::Kind::volume});
    }
    for (const Field& from : draft.definition["volumes_from"].items()) borrow(table, from);
    for (const Field& volume : draft.definition["volumes"].items()) {
      if (volume.value->map() != nullptr) {
        add_long_volume(table, volume, project.root);
      } else {
        add_short_volume(table, volume, project.root);
      }
    }
    for (auto& [target, mount] : table) {
      if (lends && mount.kind == Mount::Kind::volume && mount.source.empty()) mount.source = draft.name + target;
    }
    return known[draft.name] = std::move(table);
  }
};

}  // namespace

fs::path path_beside(const Field& field, const std::string& path) {
  // Compose removes `..` before any link is followed.
  const fs::path folder = manifests::compose::logical_folder(field.source->folder);
  fs::path whole = (folder / manifests::compose::expand_user(path)).lexically_normal();
  std::error_code none;
  const fs::path real = fs::weakly_canonical(whole, none);
  if (none) return whole;
  return real.has_filename() ? real : real.parent_path();
}

// A later file may add `target` to the short form. The default context is the folder of the project, also for an extended file.
fs::path build_context(const Field& build) {
  const Field first = build.layers().front();
  fs::path context = path_beside(first, manifests::compose::logical_folder(first.source->project_folder));
  for (const Field& layer : build.layers()) {
    const Field field = layer.value->map() == nullptr ? layer : layer["context"];
    if (field) context = path_beside(field, field.text().value_or("."));
  }
  return context;
}

MountTable mounts_of(const Draft& draft, Project& project, const std::map<std::string, std::vector<std::string>>& image_volumes) {
  MountTable table = VolumeReader{project, image_volumes}.volumes_of(draft);
  for (const Field& tmpfs : draft.definition["tmpfs"].items()) {
    const Words parts = split_at(tmpfs.text().value_or(""), ':');
    Mount mount{.kind = Mount::Kind::tmpfs};
    if (parts.size() > 1) mount.tmpfs_options = parts[1];
    put_mount(table, tmpfs, parts.front(), std::move(mount));
  }
  for (const Field& secret : draft.definition["secrets"].items())
    add_grant(table, secret, project.root["secrets"], rootfs::kSecrets);
  for (const Field& config : draft.definition["configs"].items()) add_grant(table, config, project.root["configs"], "/");
  return table;
}

}  // namespace sim::servers::compose
