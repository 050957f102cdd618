#include "tools/images/file_tree.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <climits>

#include "tools/images/limits.hpp"

namespace sim::images {

namespace {

constexpr std::string_view kWhiteout = ".wh.";
constexpr std::string_view kOpaque = ".wh..wh..opq";

/// Without "" and ".".
std::vector<std::string> names_in(std::string_view path) {
  check_path_length(path);
  std::vector<std::string> names;
  while (!path.empty()) {
    const std::string_view name = path.substr(0, path.find('/'));
    if (!name.empty() && name != ".") names.emplace_back(name);
    path.remove_prefix(std::min(path.size(), name.size() + 1));
  }
  return names;
}

/// As Docker reads the name of an entry: ".." is resolved before any link.
std::vector<std::string> clean_names_in(std::string_view path) {
  std::vector<std::string> names;
  for (std::string& name : names_in(path)) {
    if (name != "..") {
      names.push_back(std::move(name));
      continue;
    }
    if (names.empty()) fail("the path leads out of the image");
    names.pop_back();
  }
  return names;
}

std::string take_last(std::vector<std::string>& names) {
  std::string last = std::move(names.back());
  names.pop_back();
  return last;
}

std::uint32_t owner_id(std::int64_t id) {
  if (id < 0 || id >= UINT32_MAX) fail("{} is not the id of a user or a group", id);
  return static_cast<std::uint32_t>(id);
}

}  // namespace

void FileTree::count_entry() {
  ++entries_;
  if (entries_ > kMaxEntries) fail("the layers have more than {} entries", kMaxEntries);
}

void FileTree::count_name_bytes(std::size_t bytes) {
  name_bytes_ += bytes;
  if (name_bytes_ > kMaxNameBytes) fail("the paths of the layers have more than {} MiB", kMaxNameBytes >> 20U);
}

std::string FileTree::content_path(const Inode& inode) const { return fmt::format("{}/{}", spool_, inode.content); }

/// Follows links as Linux does after chroot.
FileTree::Node* FileTree::resolve_folder(const std::vector<std::string>& names, Missing missing) {
  std::vector<std::string> pending(names.rbegin(), names.rend());
  std::vector<Node*> ancestors{&root_};
  std::size_t links = 0;
  while (!pending.empty()) {
    const std::string name = take_last(pending);
    if (name == "..") {
      if (ancestors.size() > 1) ancestors.pop_back();
      continue;
    }
    auto& children = ancestors.back()->children;
    if (!children.contains(name)) {
      if (missing == Missing::give_up) return nullptr;
      count_entry();
      children[name] = std::make_unique<Node>();
    }
    Node& child = *children[name];
    if (S_ISDIR(child.inode.mode)) {
      ancestors.push_back(&child);
      if (ancestors.size() > kMaxDepth) fail("the path has more than {} levels", kMaxDepth);
    } else if (S_ISLNK(child.inode.mode)) {
      ++links;
      if (links > kMaxLinksInPath) fail("the path has more than {} symbolic links", kMaxLinksInPath);
      count_name_bytes(child.inode.target.size());
      if (child.inode.target.starts_with('/')) ancestors.resize(1);
      const std::vector<std::string> target = names_in(child.inode.target);
      pending.insert(pending.end(), target.rbegin(), target.rend());
    } else {
      if (missing == Missing::give_up) return nullptr;
      fail("{} is not a folder", name);
    }
  }
  if (missing == Missing::create) {
    for (Node* ancestor : ancestors) ancestor->layer = layer_;
  }
  return ancestors.back();
}

FileTree::Inode FileTree::linked_inode(const std::string& path) {
  std::vector<std::string> names = clean_names_in(path);
  const std::string name = names.empty() ? "" : take_last(names);
  const Node* folder = resolve_folder(names, Missing::give_up);
  if (folder == nullptr || !folder->children.contains(name)) fail("it is a hard link to {}, which is not in the image", path);
  Inode inode = folder->children.at(name)->inode;
  if (S_ISDIR(inode.mode)) fail("it is a hard link to the folder {}", path);
  inode.size = 0;
  return inode;
}

FileTree::Inode FileTree::read_inode(Reader& tar, const Reader::Entry& entry) {
  if (const char* target = entry.hardlink) return linked_inode(target);
  Inode inode{.mode = entry.mode,
              .uid = owner_id(entry.uid),
              .gid = owner_id(entry.gid),
              // File systems differ in what they make of other times.
              .mtime = std::clamp<time_t>(entry.mtime, 0, INT32_MAX)};
  if (S_ISLNK(inode.mode)) {
    if (const char* target = entry.symlink) inode.target = target;
    if (inode.target.empty()) fail("the symbolic link has no target");
  }
  if (!S_ISREG(inode.mode)) return inode;
  inode.content = entries_;
  inode.size = entry.size;
  if (inode.size > kMaxBytes - content_bytes_) fail("the files of the layers have more than {} GiB", kMaxBytes >> 30U);
  content_bytes_ += inode.size;
  const File file = create_file(content_path(inode));
  std::uint64_t end = 0;
  for (Reader::Block block = tar.next_block(); !block.bytes.empty(); block = tar.next_block()) {
    end = block.offset + block.bytes.size();
    if (end > inode.size) fail("the file has data beyond its size");
    write_at(file, block.offset, block.bytes);
  }
  if (end < inode.size) checked(::ftruncate(file.fd(), static_cast<off_t>(inode.size)), "extend", "the file");
  return inode;
}

void FileTree::remove_lower_children(Node& folder) {
  if (folder.opaque_in == layer_) return;  // repeated whiteouts must not take quadratic time
  folder.opaque_in = layer_;
  std::erase_if(folder.children, [&](const auto& child) { return child.second->layer != layer_; });
  for (auto& [name, child] : folder.children) remove_lower_children(*child);
}

/// A whiteout hides only what lower layers have, wherever it stands in its own.
void FileTree::apply_whiteout(Node& folder, const std::string& name) {
  if (name == kOpaque) return remove_lower_children(folder);
  const auto hidden = folder.children.find(name.substr(kWhiteout.size()));
  if (hidden == folder.children.end()) return;
  if (hidden->second->layer == layer_) return remove_lower_children(*hidden->second);
  folder.children.erase(hidden);
}

void FileTree::apply_entry(Reader& tar, const Reader::Entry& entry, const std::string& path) {
  count_entry();
  count_name_bytes(path.size());
  std::vector<std::string> names = clean_names_in(path);
  if (names.empty()) {
    root_.inode = read_inode(tar, entry);
    if (!S_ISDIR(root_.inode.mode)) fail("the root is not a folder");
    return;
  }
  const std::string name = take_last(names);
  if (name.starts_with(kWhiteout)) {
    if (Node* folder = resolve_folder(names, Missing::give_up)) apply_whiteout(*folder, name);
    return;
  }
  Inode inode = read_inode(tar, entry);
  count_name_bytes(inode.target.size());
  std::unique_ptr<Node>& node = resolve_folder(names, Missing::create)->children[name];
  if (!node || !S_ISDIR(inode.mode)) node = std::make_unique<Node>();
  node->inode = std::move(inode);
  node->layer = layer_;
}

void FileTree::apply_layer(Reader& tar) {
  ++layer_;
  while (const std::optional<Reader::Entry> entry = tar.next_entry()) {
    const std::string path = entry->path;
    try {
      apply_entry(tar, *entry, path);
    } catch (const std::runtime_error& failure) {
      fail("{}: {}", path.substr(0, NAME_MAX), failure.what());
    }
  }
}

void FileTree::write_node(int parent, const char* name, const Node& node) const {
  const Inode& inode = node.inode;
  if (S_ISDIR(inode.mode)) {
    checked(::mkdirat(parent, name, 0700), "create", name);
    const File folder(checked(::openat(parent, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC), "open", name));
    for (const auto& [child_name, child] : node.children) write_node(folder.fd(), child_name.c_str(), *child);
  } else if (S_ISREG(inode.mode)) {
    checked(::linkat(AT_FDCWD, content_path(inode).c_str(), parent, name, 0), "create", name);
  } else if (S_ISLNK(inode.mode)) {
    checked(::symlinkat(inode.target.c_str(), parent, name), "create", name);
  } else if (S_ISFIFO(inode.mode)) {
    checked(::mkfifoat(parent, name, 0600), "create", name);
  } else {
    return;
  }
  // Last, since a mode may forbid the above, and each child changes the time.
  if (!S_ISLNK(inode.mode)) checked(::fchmodat(parent, name, inode.mode & ALLPERMS, 0), "set the mode of", name);
  const timespec time{.tv_sec = inode.mtime, .tv_nsec = 0};
  checked(::utimensat(parent, name, std::array{time, time}.data(), AT_SYMLINK_NOFOLLOW), "set the time of", name);
}

void FileTree::summarize(const Node& node, const Inode& parent, const std::string& path, Written& out) {
  const Inode& inode = node.inode;
  if (S_ISCHR(inode.mode) || S_ISBLK(inode.mode)) return;
  check_path_length(path);
  out.bytes += inode.size;
  if (inode.uid != parent.uid || inode.gid != parent.gid)
    out.owners.push_back({.path = path.empty() ? "/" : path, .uid = inode.uid, .gid = inode.gid});
  for (const auto& [name, child] : node.children) summarize(*child, inode, fmt::format("{}/{}", path, name), out);
}

FileTree::Written FileTree::write(const std::string& rootfs) const {
  Written out;
  summarize(root_, Inode{}, "", out);
  write_node(AT_FDCWD, rootfs.c_str(), root_);
  return out;
}

}  // namespace sim::images
