#include "tools/programs/compose/mounts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "sim/core/tree.hpp"
#include "tools/programs/compose/service.hpp"
#include "tools/programs/rootfs/layout.hpp"

namespace sim::servers::compose {

namespace fs = std::filesystem;

namespace {

void protect(const std::string& target, Service& service) {
  const bool is_new = std::ranges::count(tree::items(service.config, "read_only"), Value(target)) == 0;
  if (is_new && tree::has(service.config, "image")) tree::append(service.config, "read_only", target);
}

/// A mount hides what an outer one has there, as /app/node_modules does with .:/app.
void hide_copies_at(const std::string& target, Service& service) {
  const auto is_hidden = [&](const Value& entry) {
    const std::string text = tree::text(entry, "");
    return (text.substr(text.rfind(':') + 1) + "/").starts_with(target + "/");
  };
  for (const char* setting : {"files", "read_only"}) {
    if (tree::has(service.config, setting)) std::erase_if(tree::list_at(service.config, setting), is_hidden);
  }
}

}  // namespace

Mounts::Mounts(const std::string& out) {
  std::error_code none;
  out_folder_ = fs::weakly_canonical(fs::absolute(out, none) / "file", none).parent_path();
}

void Mounts::count(const MountTable& table, std::int64_t replicas) {
  std::set<std::string> seen;
  for (const auto& [target, mount] : table) {
    if ((mount.kind != Mount::Kind::volume && mount.kind != Mount::Kind::bind) || mount.source.empty()) continue;
    if (!uses_.contains(mount.source)) {
      // A folder is named after its target, which is the same in each checkout.
      std::string name = mount.kind == Mount::Kind::bind ? "folder" + target : mount.source;
      std::ranges::replace_if(
          name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; }, '-');
      while (std::ranges::any_of(uses_, [&](const auto& use) { return use.second.name == name; })) name += "-2";
      uses_[mount.source].name = name;
    }
    Use& use = uses_.at(mount.source);
    if (seen.insert(mount.source).second) use.mounts += replicas;
    use.is_written = use.is_written || !mount.read_only;
  }
}

/// A folder with results or a history is listed entry by entry, so that a later run finds the same files.
void Mounts::copy(const fs::path& source, const std::string& target, Service& service, bool read_only) const {
  std::error_code none;
  if (source == out_folder_ || source.filename() == ".git") return;
  if (read_only) protect(target, service);
  const bool has_out = out_folder_.string().starts_with((source / "").string());
  if (!has_out && !fs::exists(source / ".git", none)) return tree::append(service.config, "files", source.string() + ":" + target);
  std::set<fs::path> entries;
  for (const fs::directory_entry& entry : fs::directory_iterator(source, none)) entries.insert(entry.path());
  tree::append(service.config, "folders", target);
  // Like a bind mount, it hides what the image has there.
  if (tree::has(service.config, "image")) tree::append(service.config, "inline_files", target + "/:755:");
  for (const fs::path& entry : entries) copy(entry, target + "/" + entry.filename().string(), service, read_only);
}

void Mounts::apply_storage(const std::string& target, const Mount& mount, bool is_repeated, Service& service) const {
  std::error_code none;
  const bool has_files = mount.kind == Mount::Kind::bind && fs::exists(mount.source, none);  // or else Docker makes the folder
  const Use use = mount.source.empty() ? Use() : uses_.at(mount.source);
  const bool is_shared = use.mounts > 1 && use.is_written && !is_repeated;
  if (is_repeated && use.is_written) service.gaps.insert("writes between two mounts of one source, at " + target);
  if (has_files) copy(mount.source, target, service, mount.read_only);
  if (is_shared && has_files && !fs::is_directory(mount.source, none)) {
    service.gaps.insert("shared writes to the file " + target);
  } else if (is_shared) {
    tree::append(service.config, "volumes", use.name + ":" + target);
  } else if (!has_files) {
    tree::append(service.config, "folders", target);
  }
  const auto lies_around = [&](const auto& other) {
    return mount.source.starts_with(other.first + "/") && (use.is_written || other.second.is_written);
  };
  if (mount.kind == Mount::Kind::bind && !fs::is_regular_file(mount.source, none) && std::ranges::any_of(uses_, lies_around))
    service.gaps.insert("writes through another mount of a folder above " + target);
}

void Mounts::apply_options(const std::string& target, const Mount& mount, Service& service) const {
  service.gaps.insert(mount.unsimulated.begin(), mount.unsimulated.end());
  if (mount.is_secret && fs::path(target).parent_path() != rootfs::kSecrets) tree::append(service.config, "secrets", target);
  std::error_code none;
  const bool is_new_folder = mount.kind == Mount::Kind::bind && !fs::exists(mount.source, none);
  if (tree::has(service.config, "image") && (mount.nocopy || is_new_folder)) tree::append(service.config, "nocopy", target);
}

void Mounts::apply(const MountTable& table, Service& service) const {
  std::set<std::string> seen;
  for (const auto& [target, mount] : table) {
    apply_options(target, mount, service);
    if (tree::has(service.config, "image")) hide_copies_at(target, service);
    const bool is_repeated = !seen.insert(mount.source).second;
    switch (mount.kind) {
      case Mount::Kind::volume:
      case Mount::Kind::bind: apply_storage(target, mount, is_repeated, service); break;
      case Mount::Kind::tmpfs:
        tree::append(service.config, "tmpfs", !mount.tmpfs_options.empty() ? target + ":" + mount.tmpfs_options : target);
        break;
      case Mount::Kind::text:
        tree::append(service.config, "inline_files", fmt::format("{}:{:03o}:{}", target, mount.mode, mount.source));
        break;
      case Mount::Kind::unsupported: service.gaps.insert(mount.source); continue;
    }
    if (mount.read_only) protect(target, service);
  }
}

}  // namespace sim::servers::compose
