// The ways besides files by which two processes of one machine can talk, for a guest that has its own files. Signals, connect and
// bind never leave any guest (calls_processes.cpp, calls_files.cpp).
#ifdef __x86_64__

#include <fcntl.h>
#include <linux/netlink.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "tools/programs/ptrace/rulings.hpp"

namespace sim::guest {

namespace {

/// Calls that always fail.
struct RefusedCalls {
  const char* what;
  int error;
  std::vector<long> numbers;
};

const std::vector<RefusedCalls>& refused_calls() {
  static const std::vector<RefusedCalls> all{
      {"System V IPC",
       ENOSYS,
       {SYS_shmget, SYS_shmat, SYS_shmctl, SYS_semget, SYS_semop, SYS_semtimedop, SYS_semctl, SYS_msgget, SYS_msgsnd, SYS_msgrcv,
        SYS_msgctl}},
      {"a POSIX message queue", ENOSYS, {SYS_mq_open, SYS_mq_unlink}},
      {"a keyring", ENOSYS, {SYS_add_key, SYS_request_key, SYS_keyctl}},
      {"a watch on files", EPERM, {SYS_inotify_add_watch, SYS_fanotify_init}},
      {"extended attributes",
       ENOTSUP,
       {SYS_setxattr, SYS_lsetxattr, SYS_fsetxattr, SYS_removexattr, SYS_lremovexattr, SYS_fremovexattr}},
      {"a debugger's call", EPERM, {SYS_ptrace, SYS_pidfd_getfd, SYS_kcmp, SYS_perf_event_open, SYS_bpf}},
      {"mounts or namespaces",
       EPERM,
       {SYS_mount, SYS_umount2, SYS_chroot, SYS_pivot_root, SYS_unshare, SYS_setns, SYS_open_tree, SYS_move_mount, SYS_fsopen,
        SYS_fspick, SYS_mount_setattr, SYS_open_by_handle_at}},
      {"a setting of the machine",
       EPERM,
       {SYS_sethostname, SYS_setdomainname, SYS_settimeofday, SYS_clock_settime, SYS_acct, SYS_swapon, SYS_quotactl, SYS_syslog}},
  };
  return all;
}

/// Their first argument is the id of a process, or 0 for the caller.
constexpr std::array<long, 14> kCallsWithProcess{
    SYS_prlimit64,          SYS_pidfd_open,    SYS_sched_getparam, SYS_sched_setparam,       SYS_sched_getscheduler,
    SYS_sched_setscheduler, SYS_sched_getattr, SYS_sched_setattr,  SYS_process_vm_readv,     SYS_process_vm_writev,
    SYS_get_robust_list,    SYS_move_pages,    SYS_migrate_pages,  SYS_sched_rr_get_interval};

Ruling refusal_to_use(const char* what, int error) {
  return Ruling::failure(error, std::string("tried to use ") + what + ", which was refused: nodes share nothing but messages");
}

Ruling rule_on_process(const OwnFiles& files, int id) {
  return id == 0 || files.is_own_process(id) ? Ruling{} : refusal_to_use("another process", ESRCH);
}

/// `of_process` is the value of the first argument by which the second is a process, and not a group or a user.
Ruling rule_on_priority(const OwnFiles& files, const Thread& t, int of_process) {
  return rule_on_process(files, t.small(0) == of_process ? t.small(1) : -1);
}

/// Whether other guests can open the file of the first argument too.
bool names_shared_file(OwnFiles& files, const Thread& t) {
  const OwnFiles::Place place = files.open_file(t, t.small(0));
  return place.own == nullptr && !place.unnamed;
}

// On a machine of its own, the guest would get each lock.
Ruling rule_on_fcntl(OwnFiles& files, const Thread& t) {
  switch (t.small(1)) {
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_SETLK:
    case F_OFD_SETLKW: return names_shared_file(files, t) ? Ruling{.result = 0} : Ruling{};
    case F_GETLK:
    case F_OFD_GETLK:
      if (!names_shared_file(files, t)) return {};
      t.put(t.argument(2), short{F_UNLCK});
      return {.result = 0};
    case F_SETLEASE:
    case F_NOTIFY:
    case F_SET_RW_HINT: return refusal_to_use("a watch on files", EINVAL);
    // The kernel would send SIGIO to the owner.
    case F_SETOWN: return rule_on_process(files, t.small(2));
    case F_SETOWN_EX: return rule_on_process(files, t.get<f_owner_ex>(t.argument(2)).pid);
    default: return {};
  }
}

Ruling rule_on_ioctl(OwnFiles& files, const Thread& t) {
  const auto request = static_cast<std::uint32_t>(t.small(1));
  if (request == FIOSETOWN || request == SIOCSPGRP) return rule_on_process(files, t.get<int>(t.argument(2)));
  // Those of terminals and descriptors. File systems have others, which change even a file that is open only for reading.
  const bool common = _IOC_TYPE(request) == 'T';
  if (common || _IOC_DIR(request) == _IOC_READ || !names_shared_file(files, t)) return {};
  return refusal_to_use("an ioctl on a file of the machine", ENOTTY);
}

// A datagram needs neither bind nor connect. Only the kernel may get one: it is asked for the machine's addresses.
Ruling rule_on_destination(const Thread& t, long address) {
  if (address == 0) return {};
  const auto to = t.get<sockaddr_nl>(address);
  if (to.nl_family == AF_NETLINK && to.nl_pid == 0 && to.nl_groups == 0) return {};
  return refusal_to_use("a socket", ENETUNREACH);
}

Ruling rule_on_messages(const Thread& t, std::uint32_t count) {
  for (std::uint32_t i = 0; i < std::min<std::uint32_t>(count, IOV_MAX); ++i) {
    msghdr message{};
    if (!t.read(t.argument(1) + i * long{sizeof(mmsghdr)}, &message, sizeof message)) return Ruling::failure(EFAULT);
    const long address = message.msg_namelen == 0 ? 0 : reinterpret_cast<long>(message.msg_name);
    if (Ruling ruling = rule_on_destination(t, address); ruling.result) return ruling;
  }
  return {};
}

}  // namespace

std::vector<long> channel_calls() {
  std::vector<long> out{SYS_flock,   SYS_fcntl,       SYS_ioctl,       SYS_sendto,     SYS_sendmsg,   SYS_sendmmsg,
                        SYS_connect, SYS_getpriority, SYS_setpriority, SYS_ioprio_get, SYS_ioprio_set};
  out.insert(out.end(), kCallsWithProcess.begin(), kCallsWithProcess.end());
  for (const RefusedCalls& calls : refused_calls()) out.insert(out.end(), calls.numbers.begin(), calls.numbers.end());
  return out;
}

Ruling rule_on_channel(OwnFiles& files, const Thread& t) {
  constexpr int ioprio_of_process = 1;
  const long call = t.call();
  switch (call) {
    case SYS_flock: return names_shared_file(files, t) ? Ruling{.result = 0} : Ruling{};
    case SYS_fcntl: return rule_on_fcntl(files, t);
    case SYS_ioctl: return rule_on_ioctl(files, t);
    case SYS_sendto: return rule_on_destination(t, t.argument(4));
    case SYS_sendmsg: return rule_on_messages(t, 1);
    case SYS_sendmmsg: return rule_on_messages(t, static_cast<std::uint32_t>(t.small(2)));
    case SYS_connect: return t.get<sa_family_t>(t.argument(1)) == AF_NETLINK ? rule_on_destination(t, t.argument(1)) : Ruling{};
    case SYS_getpriority:
    case SYS_setpriority: return rule_on_priority(files, t, PRIO_PROCESS);
    case SYS_ioprio_get:
    case SYS_ioprio_set: return rule_on_priority(files, t, ioprio_of_process);
    default: break;
  }
  if (std::count(kCallsWithProcess.begin(), kCallsWithProcess.end(), call) > 0) return rule_on_process(files, t.small(0));
  for (const RefusedCalls& calls : refused_calls()) {
    if (std::count(calls.numbers.begin(), calls.numbers.end(), call) > 0) return refusal_to_use(calls.what, calls.error);
  }
  return {};
}

}  // namespace sim::guest

#endif
