#include "tools/programs/servers/file_saver.hpp"

#include <sys/stat.h>

#include <cerrno>
#include <fstream>

#include "tools/programs/linux/real_files.hpp"

namespace sim::servers {

namespace {

namespace fs = std::filesystem;

dev_t device_of(const fs::path& path) {
  struct stat status {};
  stat(path.c_str(), &status);  // if it fails, the device is none
  return status.st_dev;
}

}  // namespace

std::string FileSaver::save(pid_t machine, const fs::path& folder) const {
  const fs::path root = fs::path("/proc") / std::to_string(machine) / "root";
  try {
    fs::create_directories(folder / "files");
    save_log(folder / "log");
    for (const fs::directory_entry& entry : fs::directory_iterator(root)) {
      const fs::path name = entry.path().filename();
      const bool is_of_users_machine = image_.empty() && name == "etc";
      if (!entry.is_symlink() && !is_of_users_machine && name != "sys" && name != ".machine")
        copy_own(root, name, folder / "files", device_of(root));
    }
    copy_cores(root / rootfs::kCoresFolder.substr(1), folder);
  } catch (const fs::filesystem_error& error) {
    return error.what();
  }
  return {};
}

void FileSaver::save_log(const fs::path& target) const {
  std::ofstream file(target);
  log_.read([&](std::string_view line) { file << line << '\n'; });
  if (!file.flush()) throw fs::filesystem_error("cannot copy the log", target, {errno, std::generic_category()});
}

/// A program of the node's own disk is among the saved files.
void FileSaver::copy_cores(const fs::path& cores, const fs::path& folder) const {
  if (!fs::exists(cores)) return;
  for (const fs::directory_entry& entry : fs::directory_iterator(cores)) {
    const fs::path target = folder / entry.path().filename();
    if (!entry.is_symlink()) {
      fs::copy_file(entry, target);
      continue;
    }
    const fs::path program = fs::read_symlink(entry);
    const fs::path saved = "files" / program.relative_path();
    fs::create_symlink(fs::exists(folder / saved) ? saved : fs::path(image_.string() + program.string()), target);
  }
}

bool FileSaver::is_as_in_image(const fs::path& root, const fs::path& path) const {
  if (image_.empty()) return false;
  const std::optional<struct stat> own = kernel::real_files::status_of((root / path).string());
  const std::optional<struct stat> original = kernel::real_files::status_of((image_ / path).string());
  return own && original && kernel::has_time_of_image(*own) && own->st_mtime == original->st_mtime;
}

/// Without what is mounted, sockets, and what the image has too.
void FileSaver::copy_own(const fs::path& root, const fs::path& path, const fs::path& folder, dev_t disk) const {
  const fs::path source = root / path;
  const fs::file_status kind = fs::symlink_status(source);
  if (shared_.contains("/" / path)) disk = device_of(source);
  if (fs::is_other(kind) || (!fs::is_symlink(kind) && device_of(source) != disk)) return;
  const fs::perms needed = fs::is_directory(kind) ? fs::perms::owner_read | fs::perms::owner_exec : fs::perms::owner_read;
  if ((kind.permissions() & needed) != needed) {  // a container's root can use it all the same
    fs::permissions(source, needed, fs::perm_options::add);
    copy_own(root, path, folder, disk);
    return fs::permissions(source, kind.permissions());
  }
  if (!is_as_in_image(root, path)) {
    fs::create_directories(folder / (fs::is_directory(kind) ? path : path.parent_path()));
    if (!fs::is_directory(kind)) fs::copy(source, folder / path, fs::copy_options::copy_symlinks);
    if (fs::is_regular_file(kind))
      fs::permissions(folder / path, fs::perms::set_uid | fs::perms::set_gid, fs::perm_options::remove);
  }
  if (!fs::is_directory(kind)) return;
  for (const fs::path entry : kernel::real_files::paths_in(source)) copy_own(root, path / entry.filename(), folder, disk);
}

void FileSaver::note_layout(const rootfs::Layout& layout) {
  if (layout.image) image_ = layout.image->folder;
  for (const kernel::SharedMount& mount : layout.shared) shared_.insert(mount.path);
}

}  // namespace sim::servers
