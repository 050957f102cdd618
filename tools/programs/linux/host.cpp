#include "tools/programs/linux/host.hpp"

#include <filesystem>
#include <fstream>

#include "sim/core/digest.hpp"
#include "tools/programs/linux/real_files.hpp"

namespace sim::kernel {

Host::Host(Kernel& kernel, IpAddress address, std::string undo_dir, const Mounts& mounts)
    : inodes(kernel, mounts),
      permissions(kernel, inodes, mounts),
      shared(kernel, inodes, permissions, mounts.shared, address.value),
      disk(kernel.settings.seed, std::move(undo_dir), inodes, kernel.processes),
      async_io(disk),
      network(address, kernel.clock, kernel.processes, kernel.descriptors),
      procfs(kernel, inodes, network.sockets),
      files(inodes, permissions, shared, disk, procfs),
      traps(kernel),
      kernel_(kernel) {
  kernel.host = this;
  kernel.files = &files;
  kernel.descriptors.set_kind_of_device(inodes.real_device(Device::disk), FileKind::volume);
  kernel.descriptors.set_kind_of_device(inodes.real_device(Device::proc), FileKind::proc);
  network.tcp.real_path_of = [this](const std::string& shared_name) { return shared.path_of(shared_name); };
  if (kernel.settings.has_pid_namespace()) pid_namespace_.emplace();
  if (kernel.settings.docker) {
    procfs.describe_container(mounts, kernel.settings.docker->sysctls);
    for (const Sysctl& sysctl : kernel.settings.docker->sysctls) network.tcp.configure(sysctl);
  }
  complete_proc();
}

// The folder is there on every kernel, so that /dev looks the same.
void Host::complete_proc() {
  const std::filesystem::path folder = "/dev/.proc";
  std::filesystem::create_directory(folder);
  for (const auto& [path, text] : procfs.lacking_files()) {
    const std::filesystem::path copy = folder / std::to_string(digest_of_text(path));
    std::ofstream(copy) << text;
    std::filesystem::permissions(copy, std::filesystem::perms{0444});
    files.provide(path, copy);
  }
}

void Host::kill_all() {
  kernel_.kill_all();
  async_io.clear();
  network.clear();
  disk.forget_processes();
  traps.forget_processes();
}

// A container gets a new network namespace too, in which no port is in TIME_WAIT.
void Host::begin_pid_namespace() {
  kill_all();
  network.sockets.lose_power();
  pid_namespace_->renew();
}

void Host::note_new_proc() {
  inodes.replace_proc(real_files::status_of("/proc").value().st_dev);
  kernel_.descriptors.set_kind_of_device(inodes.real_device(Device::proc), FileKind::proc);
  procfs.forget_contents();
}

}  // namespace sim::kernel
