#include "tools/programs/linux/pid_namespace.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include "tools/programs/linux/real_files.hpp"

namespace sim::kernel {

using real_files::must_succeed;

namespace {

dev_t device_at(const std::string& path) { return real_files::status_of(path).value().st_dev; }

}  // namespace

PidNamespace::PidNamespace() : own_(open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC)), own_proc_(device_at("/proc")) {
  must_succeed(own_ && chdir("/proc") == 0, "chdir");
  guest::own_proc() = "./";
}

void PidNamespace::renew() {
  if (device_at("/proc") != own_proc_) must_succeed(umount2("/proc", MNT_DETACH) == 0, "umount");
  must_succeed(setns(own_.get(), CLONE_NEWPID) == 0, "setns");
  must_succeed(unshare(CLONE_NEWPID) == 0, "unshare");
}

OwnProc::OwnProc() {
  if (device_at(guest::own_proc() + "self") == device_at("/proc")) return;
  is_mounted_ = mount(".", "/proc", nullptr, MS_BIND, nullptr) == 0;
}

OwnProc::~OwnProc() {
  if (is_mounted_) umount2("/proc", MNT_DETACH);
}

}  // namespace sim::kernel
