#include "protocols/platform/container/image.hpp"

#include <algorithm>

#include "sim/core/sha256.hpp"

namespace protocols::container {

namespace {

std::string tar_of(const Layer& layer) {
  std::string out = layer.name + '\0' + std::to_string(layer.size);
  for (const std::string& file : layer.files) out.append(1, '\0').append(file);
  return out;
}

/// `folder` is empty, or ends in a slash.
void erase_below(Tree& tree, const std::string& folder) {
  auto at = tree.lower_bound(folder);
  while (at != tree.end() && at->first.starts_with(folder)) at = tree.erase(at);
}

void erase_with_children(Tree& tree, const std::string& path) {
  tree.erase(path);
  erase_below(tree, path + "/");
}

/// A tar need not list the directories of its files.
void make_folders(Tree& tree, const std::string& folder) {
  for (std::size_t end = folder.find('/'); end != std::string::npos; end = folder.find('/', end + 1))
    tree[folder.substr(0, end)] = {true, ""};
}

}  // namespace

std::string Layer::true_digest() const {
  return files.empty() && !digest.empty() ? digest : sim::sha256_digest("gzip " + tar_of(*this));
}

std::string Layer::true_diff_id() const { return files.empty() && !diff_id.empty() ? diff_id : sim::sha256_digest(tar_of(*this)); }

Layer Layer::torn() const {
  Layer out{name + " (torn)", size, files, "", ""};
  out.files.resize(files.size() / 2);
  return out;
}

std::string Layer::wrong() const {
  if (size > std::uint64_t{1} << 40U) return "a layer's \"size\" must be at most 2^40";
  for (const std::string& text : files) {
    const Entry entry(text);
    if (!plain_path(entry.path)) return "found \"" + text + R"(", expected a path such as "etc/" or "etc/motd=hello")";
    const bool empty_whiteout = entry.name.starts_with(kWhiteout) && !plain_path(entry.name.substr(kWhiteout.size()));
    if (empty_whiteout || ("/" + entry.folder).find("/.wh.") != std::string::npos)
      return "found \"" + text + "\", but a whiteout is a file that names another one";
  }
  return {};
}

std::string chain_id(const std::string& parent, const std::string& diff_id) {
  return parent.empty() ? diff_id : sim::sha256_digest(parent + " " + diff_id);
}

Entry::Entry(std::string_view text) : path(text.substr(0, text.find('='))) {
  if (path.size() < text.size()) file.content = text.substr(path.size() + 1);
  file.directory = text.ends_with('/') && path.size() == text.size();
  if (file.directory) path.pop_back();
  folder = path.substr(0, path.rfind('/') + 1);
  name = path.substr(folder.size());
}

bool within(std::string_view path, std::string_view top) {
  return path.starts_with(top) && (path.size() == top.size() || path[top.size()] == '/');
}

bool plain_path(std::string_view path) {
  const std::string closed = "/" + std::string(path) + "/";
  return closed.find("//") == std::string::npos && closed.find("/./") == std::string::npos &&
         closed.find("/../") == std::string::npos;
}

// Whiteouts hide only what lower layers have, so they all go first.
Tree unpack(Tree lower, const Layer& layer, Mutant mutant) {
  for (const std::string& text : layer.files) {
    const Entry entry(text);
    if (entry.name == kOpaque) {
      erase_below(lower, entry.folder);
    } else if (entry.name.starts_with(kWhiteout)) {
      erase_with_children(lower, entry.folder + entry.name.substr(kWhiteout.size()));
    }
  }
  for (const std::string& text : layer.files) {
    const Entry entry(text);
    make_folders(lower, entry.folder);
    BUG(opaque_in_tar_order)
      if (entry.name == kOpaque) erase_below(lower, entry.folder);
    if (entry.name.starts_with(kWhiteout)) continue;
    if (!entry.file.directory) erase_with_children(lower, entry.path);
    lower[entry.path] = entry.file;
  }
  return lower;
}

Tree Overlay::view(const Tree& lower) const {
  Tree out = lower;
  for (const std::string& path : whiteouts) erase_with_children(out, path);
  for (const auto& [path, file] : upper) out[path] = file;
  return out;
}

bool Overlay::append(const Tree& lower, const std::string& path, const std::string& text) {
  Tree seen = view(lower);
  const std::size_t slash = path.rfind('/');
  if (seen[path].directory || (slash != std::string::npos && !seen[path.substr(0, slash)].directory)) return false;
  upper.try_emplace(path, seen[path]).first->second.content += text;
  return true;
}

bool Overlay::remove(const Tree& lower, const std::string& path) {
  if (!view(lower).contains(path)) return false;
  erase_with_children(upper, path);
  if (lower.contains(path)) whiteouts.insert(path);
  return true;
}

}  // namespace protocols::container
