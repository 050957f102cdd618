// What a program may not do, because it has no namespaces. It has no network. An isolated one has none of the other ways besides
// files by which two processes of one machine can talk.
#include <fcntl.h>
#include <linux/netlink.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <climits>

#include "tools/programs/linux/file_system.hpp"
#include "tools/programs/linux/handlers.hpp"

namespace sim::kernel {

namespace {

/// What the call is to a program that is not isolated.
Outcome as_in_any_program(Call& call) {
  const Handler handler = find_syscall(call.request.number)->program.handler;
  return handler == nullptr ? passes() : handler(call);
}

bool is_shared(Call& call, int fd) { return call.kernel.files->is_shared(call, fd); }

/// The kernel would send SIGIO to the owner.
Outcome set_owner(Call& call, int id) {
  return id == 0 || call.kernel.processes.real_id(id) != 0 ? passes() : refusal_to_use(call, "another process", ESRCH);
}

/// A datagram needs neither bind nor connect. Only the kernel may get one: it is asked for the machine's addresses.
bool reaches_others(const Call& call, Ptr<sockaddr> address) {
  if (!address) return false;
  sockaddr_nl to{};
  call.memory.try_read(address.as<char>(), &to, sizeof to);
  return to.nl_family != AF_NETLINK || to.nl_pid != 0 || to.nl_groups != 0;
}

bool reaches_others(const Call& call, const msghdr& message) {
  return message.msg_namelen != 0 && reaches_others(call, remote<sockaddr>(message.msg_name));
}

Outcome refuse_socket(Call& call) { return refusal_to_use(call, "a socket", ENETUNREACH); }

}  // namespace

// Libraries then use the plain calls.
Outcome as_on_old_kernel(Call&) { return fails(ENOSYS); }

Outcome refuse_network(Call& call, int, Ptr<sockaddr> address) {
  const sa_family_t family = call.memory.read(address.as<sa_family_t>());
  if (family == AF_NETLINK) return passes();
  const bool is_name_cache =
      family == AF_UNIX && call.memory.read_path(address.as<char>(sizeof family)).find("/nscd/") != std::string::npos;
  if (!is_name_cache)  // glibc always tries that one
    call.kernel.findings.remark("tried to use a socket, which was refused: only its lines on stdin and stdout are simulated");
  return fails(family == AF_UNIX ? ENOENT : ENETUNREACH);
}

Outcome refusal_to_use(Call& call, std::string_view what, int error) {
  call.kernel.findings.remark(
      std::string("tried to use ").append(what).append(", which was refused: nodes share nothing but messages"));
  return fails(error);
}

Outcome refuse_channel(Call& call) {
  const Channel& channel = find_syscall(call.request.number)->channel;
  return refusal_to_use(call, channel.name, channel.error);
}

// On a machine of its own, the program would get each lock.
Outcome isolated_fcntl(Call& call, int fd, int command, uint64_t argument) {
  switch (command) {
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_SETLK:
    case F_OFD_SETLKW: return is_shared(call, fd) ? returns(0) : sys_fcntl(call, fd, command, argument);
    case F_GETLK:
    case F_OFD_GETLK:
      if (!is_shared(call, fd)) return passes();
      call.memory.write(Ptr<short>{argument}, F_UNLCK);
      return returns(0);
    case F_SETLEASE:
    case F_NOTIFY:
    case F_SET_RW_HINT: return refusal_to_use(call, "a watch on files", EINVAL);
    case F_SETOWN: return set_owner(call, static_cast<int>(argument));
    case F_SETOWN_EX: return set_owner(call, call.memory.read(Ptr<f_owner_ex>{argument}).pid);
    default: return passes();
  }
}

Outcome isolated_flock(Call& call, int fd, int operation) {
  return is_shared(call, fd) ? returns(0) : sys_flock(call, fd, operation);
}

Outcome isolated_ioctl(Call& call, int fd, unsigned request, Ptr<int> argument) {
  if (request == FIOSETOWN || request == SIOCSPGRP) return set_owner(call, call.memory.read(argument));
  // File systems have requests that change even a file that is open only for reading.
  if (_IOC_TYPE(request) == 'T' || _IOC_DIR(request) == _IOC_READ || !is_shared(call, fd)) return passes();
  return refusal_to_use(call, "an ioctl on a file of the machine", ENOTTY);
}

Outcome isolated_connect(Call& call, int, Ptr<sockaddr> address) {
  const bool is_netlink = call.memory.read(address.as<sa_family_t>()) == AF_NETLINK;
  return is_netlink && reaches_others(call, address) ? refuse_socket(call) : as_in_any_program(call);
}

Outcome isolated_sendto(Call& call, int, uint64_t, size_t, int, Ptr<sockaddr> address) {
  return reaches_others(call, address) ? refuse_socket(call) : as_in_any_program(call);
}

Outcome isolated_sendmsg(Call& call, int, Ptr<msghdr> message) {
  return reaches_others(call, call.memory.read(message)) ? refuse_socket(call) : as_in_any_program(call);
}

Outcome isolated_sendmmsg(Call& call, int, Ptr<mmsghdr> messages, unsigned count) {
  for (const mmsghdr& message : call.memory.read_array(messages, std::min<size_t>(count, IOV_MAX))) {
    if (reaches_others(call, message.msg_hdr)) return refuse_socket(call);
  }
  return as_in_any_program(call);
}

}  // namespace sim::kernel
