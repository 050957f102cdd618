#include "tools/host/files/bundle_inputs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <set>

#include "sim/core/digest.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "tools/host/files/server_paths.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/os/within.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace fs = std::filesystem;

namespace {

using PathKind = ServerPath::Kind;
using FileDigests = std::map<std::string, std::string>;

constexpr std::size_t kMaxListedFiles = 10'000;
constexpr const char* kNoDigest = "secret";

bool is_present(const fs::path& path) {
  std::error_code none;
  return fs::exists(fs::symlink_status(path, none));
}

// ---- digests --------------------------------------------------------------------------------------------------------

/// Of what Git keeps of a file, so that neither times nor the umask count.
std::string digest_of_file(const fs::path& path, fs::file_status status) {
  Digest digest;
  if (std::error_code none; fs::is_symlink(status)) digest.add(fs::read_symlink(path, none).string());
  if (!fs::is_regular_file(status)) return hex(digest.value());
  digest.add(static_cast<std::uint64_t>(status.permissions() & fs::perms::owner_exec));
  std::ifstream file(path, std::ios::binary);
  std::string piece(std::size_t{1} << 16U, '\0');
  while (file) {
    file.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    digest.add(std::string_view(piece.data(), static_cast<std::size_t>(file.gcount())));
  }
  return hex(digest.value());
}

/// With the digest of a file of passwords, anyone could test guesses.
bool holds_secrets(const fs::path& file, const std::vector<ServerPath>& paths) {
  if (file.filename().string().starts_with(".env") || file.extension() == ".env") return true;
  return std::ranges::any_of(paths, [&](const ServerPath& named) {
    return (named.kind == PathKind::variables || named.target.starts_with("/run/secrets")) && is_within(file, named.path);
  });
}

/// `stored` has the same paths as `paths`, as the bundle writes them.
FileDigests digests_of_inputs(const std::vector<ServerPath>& paths, const std::vector<ServerPath>& stored, const fs::path& bundle) {
  assert(paths.size() == stored.size());
  FileDigests out;
  std::error_code none;
  for (std::size_t i = 0; i < paths.size(); ++i) {
    const fs::path& source = paths[i].path;
    if (paths[i].kind != PathKind::file) continue;
    const auto add = [&](const fs::path& file, const fs::path& name, fs::file_status status) {
      if (!fs::exists(status) || fs::is_directory(status) || fs::equivalent(file, bundle, none)) return;
      std::string& digest = out[exports::valid(name.lexically_normal().string())];
      if (digest.empty()) digest = holds_secrets(file, paths) ? kNoDigest : digest_of_file(file, status);
    };
    add(source, stored[i].path, fs::status(source, none));
    fs::recursive_directory_iterator entry(source, fs::directory_options::skip_permission_denied, none);
    for (; entry != fs::recursive_directory_iterator(); entry.increment(none)) {
      if (entry->path().filename() == ".git") {
        entry.disable_recursion_pending();
      } else {
        add(entry->path(), stored[i].path / entry->path().lexically_relative(source), entry->symlink_status(none));
      }
    }
  }
  return out;
}

/// One digest for each folder of the root, such as "node_modules/".
FileDigests by_top_folder(const FileDigests& files) {
  FileDigests out;
  for (const auto& [name, digest] : files) {
    const std::size_t slash = name.find('/');
    std::string& sum = out[slash == std::string::npos ? name : name.substr(0, slash + 1)];
    sum = hex(digest_of_text(fmt::format("{} {} {}", sum, name, digest)));
  }
  return out;
}

std::vector<std::string> changes_of_files(const Value& inputs, FileDigests today) {
  if (tree::flag(inputs, "by_folder")) today = by_top_folder(today);
  std::vector<std::string> out;
  for (const auto& [name, digest] : tree::members(inputs, "digests")) {
    const auto found = today.extract(name);
    if (found.empty()) {
      out.push_back(name + " is missing");
    } else if (digest != Value(found.mapped())) {
      out.push_back(name + " has changed");
    }
  }
  std::stable_partition(out.begin(), out.end(), [](const std::string& change) { return change.ends_with("changed"); });
  for (const auto& [name, digest] : today) out.push_back(name + " is new");
  return out;
}

// ---- the root -------------------------------------------------------------------------------------------------------

fs::path common_folder(const std::vector<ServerPath>& paths) {
  fs::path folder = (paths.front().path / "").parent_path();
  if (std::error_code none; !fs::is_directory(folder, none)) folder = folder.parent_path();
  for (const ServerPath& named : paths) {
    while (!is_within(named.path, folder) && folder.has_relative_path()) folder = folder.parent_path();
  }
  return folder;
}

/// What lies outside of the project does not move with it, and so must not decide its root.
fs::path root_of_inputs(std::vector<ServerPath> paths) {
  const auto prefer = [&](const auto& is_of_project) {
    if (std::ranges::any_of(paths, is_of_project)) std::erase_if(paths, std::not_fn(is_of_project));
  };
  prefer([checkout = current_checkout()](const ServerPath& named) { return is_within(named.path, checkout); });
  prefer([](const ServerPath& named) { return !is_within(named.path, "/etc") && !is_within(named.path, "/usr"); });
  prefer([](const ServerPath& named) { return named.kind != PathKind::image; });
  return paths.empty() ? real_folder({}) : common_folder(paths);
}

std::vector<ServerPath> paths_of_user(const Value& scenario) {
  std::vector<ServerPath> paths = server_paths(scenario);
  std::erase_if(paths, [](const ServerPath& named) { return named.kind == PathKind::stand_in; });
  return paths;
}

/// In each of `bases`: the folder `way`, then its shorter and shorter ends, and the base itself.
void add_candidates(std::vector<fs::path>& candidates, const std::vector<fs::path>& bases, const fs::path& way) {
  for (const fs::path& base : bases) {
    for (std::string end = (way.relative_path() / "").string(); !end.empty(); end.erase(0, end.find('/') + 1)) {
      if (!end.starts_with("../") && !end.starts_with('/')) candidates.push_back(real_folder(base / end));
    }
    candidates.push_back(base);
  }
}

/// The first that has more than half of the files, since a fix may remove some. Otherwise the first that has one.
std::optional<fs::path> choose_root(const std::vector<fs::path>& candidates, std::set<fs::path> files) {
  std::erase_if(files, [](const fs::path& file) { return file.is_absolute() || file == "." || is_within(file, ".."); });
  for (const std::size_t too_few : {files.size() / 2, std::size_t{0}}) {
    for (const fs::path& folder : candidates) {
      const auto found = std::ranges::count_if(files, [&](const fs::path& file) { return is_present(folder / file); });
      if (static_cast<std::size_t>(found) > too_few) return folder;
    }
  }
  return std::nullopt;
}

/// A bundle that lies within its project means that project. Otherwise the current folder is tried first.
std::optional<fs::path> find_root(const Value& scenario, const Value& inputs, const fs::path& bundle_folder) {
  const fs::path beside = real_folder(bundle_folder / tree::text(inputs, "from_bundle"));
  std::vector<fs::path> candidates;
  if (is_within(bundle_folder, beside)) candidates.push_back(beside);
  add_candidates(candidates, {real_folder({}), current_checkout()}, tree::text(inputs, "from_checkout"));
  candidates.insert(candidates.end(),
                    {beside, real_folder(current_checkout() / tree::text(inputs, "from_checkout")), bundle_folder});
  std::set<fs::path> files;
  for (const auto& [name, digest] : tree::members(inputs, "digests")) files.insert(name);
  for (const ServerPath& named : paths_of_user(scenario)) files.insert(named.path.lexically_normal());
  if (auto root = choose_root(candidates, std::move(files))) return root;
  // Any folder would pass for ".", and be copied into the nodes.
  const auto is_root = [](const ServerPath& named) { return named.kind == PathKind::file && named.path == "."; };
  if (std::ranges::none_of(server_paths(scenario), is_root)) return real_folder({});
  return std::nullopt;
}

/// A path that leaves the root may have stayed where it was, while the root has moved to another depth.
fs::path place_of_input(const fs::path& path, const fs::path& root) {
  fs::path plain = (root / path).lexically_normal();
  if (is_present(plain) || !is_within(path, "..")) return plain;
  std::string end = path;
  while (end.starts_with("../")) end.erase(0, 3);
  for (fs::path folder = root.parent_path(); folder.has_relative_path(); folder = folder.parent_path()) {
    if (is_present(folder / end)) return folder / end;
  }
  return plain;
}

void say_root(const std::string& bundle_path, const fs::path& root) {
  if (!is_within(root, real_folder({}))) complain(fmt::format("{}: its files are taken from {}", bundle_path, root.string()));
}

/// For bundles without `inputs`: what is no longer at its place is looked for by the end of its path.
void relocate_absolute_paths(Value& scenario, const std::string& bundle_path, const fs::path& bundle_folder) {
  std::vector<ServerPath> lost = paths_of_user(scenario);
  std::erase_if(lost, [](const ServerPath& named) { return !named.path.is_absolute() || is_present(named.path); });
  if (lost.empty()) return;
  const fs::path old_root = common_folder(lost);
  std::set<fs::path> files;
  for (const ServerPath& named : lost) files.insert(named.path.lexically_relative(old_root));
  std::vector<fs::path> candidates;
  add_candidates(candidates, {real_folder({}), current_checkout(), bundle_folder, bundle_folder.parent_path()}, old_root);
  const auto root = choose_root(candidates, files);
  if (!root) return;
  say_root(bundle_path, *root);
  change_server_paths(scenario, [&](const ServerPath& named) {
    const fs::path end = named.path.lexically_relative(old_root);
    return files.contains(end) ? *root / end : named.path;
  });
}

}  // namespace

Value detach_inputs(Value& scenario, const std::string& bundle_path) {
  const std::vector<ServerPath> paths = server_paths(scenario);
  if (paths.empty()) return {};
  fs::path root = root_of_inputs(paths_of_user(scenario));
  if (std::error_code none; fs::is_empty(root, none)) root = root.parent_path();            // a root is known by what it holds
  while (root.has_relative_path() && root != real_folder(root)) root = root.parent_path();  // behind a link, ".." leads elsewhere
  make_paths_relative(scenario, root);
  FileDigests digests = digests_of_inputs(paths, server_paths(scenario), bundle_path);
  const bool by_folder = digests.size() > kMaxListedFiles;
  if (by_folder) digests = by_top_folder(digests);
  return Value::Map{{"from_bundle", root.lexically_relative(real_folder(fs::path(bundle_path).parent_path())).string()},
                    {"from_checkout", root.lexically_relative(current_checkout()).string()},
                    {"by_folder", by_folder},
                    {"digests", Value::Map(digests.begin(), digests.end())}};
}

std::vector<std::string> attach_inputs(Value& scenario, const Value& inputs, const std::string& bundle_path,
                                       std::vector<Error>& errors) {
  const std::vector<ServerPath> stored = server_paths(scenario);
  if (stored.empty()) return {};
  const fs::path bundle_folder = real_folder(fs::path(bundle_path).parent_path());
  std::vector<std::string> changes;
  if (inputs.is_nil()) {
    relocate_absolute_paths(scenario, bundle_path, bundle_folder);
  } else if (const auto root = find_root(scenario, inputs, bundle_folder)) {
    say_root(bundle_path, *root);
    change_server_paths(scenario, [&](const ServerPath& named) {
      return named.kind == PathKind::stand_in ? named.path : place_of_input(named.path, *root);
    });
    changes = changes_of_files(inputs, digests_of_inputs(server_paths(scenario), stored, bundle_path));
    // A checkout in CI has logs and caches that no other has. As in any folder, their absence is a change.
    const auto is_here = [](const ServerPath& named) { return named.is_in_folder && is_present(named.path); };
    if (std::ranges::any_of(server_paths(scenario), is_here))
      change_server_paths(scenario,
                          [&](const ServerPath& named) { return named.is_in_folder && !is_here(named) ? "" : named.path; });
  } else {
    const Value::Map& files = tree::members(inputs, "digests");
    errors.push_back({fs::path(tree::text(inputs, "from_checkout")) / (files.empty() ? "" : files.front().first),
                      "there is no such file, nor any other of its folder"});
  }
  anchor_server_paths(scenario, {}, errors);
  return changes;
}

void find_moved_inputs(Value& scenario, const fs::path& folder) {
  const auto as_written = [&](const fs::path& path) { return (real_folder(folder) / path).lexically_normal(); };
  std::vector<ServerPath> paths = paths_of_user(scenario);
  std::erase_if(paths, [](const ServerPath& named) { return named.path.is_absolute(); });
  for (ServerPath& named : paths) named.path = as_written(named.path);
  if (paths.empty()) return;
  fs::path old_root = common_folder(paths);
  if (std::ranges::count(paths, old_root, &ServerPath::path) > 0)
    old_root = old_root.parent_path();  // any folder would pass for "."
  const auto found_in = [&](const fs::path& root) {
    return std::ranges::count_if(
        paths, [&](const ServerPath& named) { return is_present(root / named.path.lexically_relative(old_root)); });
  };
  const fs::path here = real_folder({});
  std::vector<fs::path> candidates;
  add_candidates(candidates, {here, current_checkout(), real_folder(folder)}, old_root);
  const fs::path root = *std::ranges::max_element(candidates, {}, found_in);
  if (found_in(root) <= found_in(old_root)) {
    const bool may_be_copy = real_folder(folder) == here && !is_within(old_root, here) && is_within(root, here);
    if (may_be_copy && found_in(root) == std::ssize(paths))
      complain(fmt::format("the scenario's files are taken from {}, as its paths say, although {} has such files too",
                           old_root.string(), root.string()));
    return;
  }
  const fs::path& missing = std::ranges::find_if_not(paths, is_present, &ServerPath::path)->path;
  complain(fmt::format("there is no {}, so the scenario's files are taken from {}", missing.string(), root.string()));
  change_server_paths(scenario, [&](const ServerPath& named) {
    const bool moves = named.kind != PathKind::stand_in && named.path.is_relative();
    return moves ? root / as_written(named.path).lexically_relative(old_root) : named.path;
  });
}

std::string first_changes(const std::vector<std::string>& changes) {
  const auto shown = std::span(changes).first(std::min<std::size_t>(changes.size(), 8));
  const std::size_t more = changes.size() - shown.size();
  return fmt::format("{}{}", fmt::join(shown, ", "), more == 0 ? "" : fmt::format(", and {} more", grouped(more)));
}

}  // namespace sim::cli
