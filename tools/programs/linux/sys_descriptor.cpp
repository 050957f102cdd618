// close, locks, fcntl and ioctl.
#include <linux/sockios.h>
#include <sys/file.h>
#include <sys/ioctl.h>

#include "tools/programs/linux/handlers.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/interfaces.hpp"
#include "tools/programs/linux/socket_calls.hpp"

namespace sim::kernel {

namespace {

/// `attempt` is the same call without the wait. Only another thread can end that wait.
Outcome take_lock(Call& call, int fd, const Request& attempt) {
  if (call.kernel.settings.shares_files) call.host().shared.note_lock(call.file(fd));
  const long result = call.execute(attempt);
  if (result != -EAGAIN) return returns(result);
  if (attempt.number == SYS_fcntl) call.kernel.findings.note_missing("the detection of deadlocks between file locks");
  return call.retry_later();
}

Outcome try_lock(Call& call, int fd) {
  if (!call.kernel.settings.shares_files) return passes();
  call.host().shared.note_lock(call.file(fd));
  return passes_at_once();
}

Outcome expect_sigio(Call& call, int owner) {
  for (const Process& process : call.kernel.processes.all()) {
    if (process.id == owner || process.group == -owner) call.kernel.signals.expect_asynchronous(process);
  }
  return passes();
}

Outcome missing(Call& call, const std::string& what, int error) {
  call.kernel.findings.note_missing(what);
  return fails(error);
}

Outcome control_socket(Call& call, int fd, const OpenFile& file, unsigned request, Ptr<int> argument) {
  const Socket& socket = socket_of(call, fd, file);
  const bool is_connection = socket.protocol == Protocol::tcp;
  if (request == FIONREAD && !is_connection) {
    const std::optional<Datagram> next = take_datagram(file.fd, true);
    call.memory.write(argument, next ? static_cast<int>(next->data.size()) : 0);
    return returns(0);
  }
  if (request == FIONREAD || request == FIOASYNC) return passes();
  if (request != SIOCOUTQ && request != SIOCOUTQNSD && request != SIOCATMARK) return fails(ENOTTY);
  call.memory.write(argument, 0);
  return returns(0);
}

}  // namespace

Outcome sys_close(Call& call) {
  call.kernel.descriptors.forget(call.process);
  return passes_at_once();
}

Outcome sys_fcntl(Call& call, int fd, int command, uint64_t argument) {
  switch (command) {
    case F_SETLK:
    case F_OFD_SETLK: return try_lock(call, fd);
    case F_SETLKW: return take_lock(call, fd, call.request.with(1, F_SETLK));
    case F_OFD_SETLKW: return take_lock(call, fd, call.request.with(1, F_OFD_SETLK));
    case F_SETOWN: return expect_sigio(call, static_cast<int>(argument));
    case F_SETOWN_EX: {
      const auto owner = call.memory.read(Ptr<f_owner_ex>{argument});
      return expect_sigio(call, owner.type == F_OWNER_PGRP ? -owner.pid : owner.pid);
    }
    case F_SETLEASE: return missing(call, "F_SETLEASE of fcntl", EINVAL);
    case F_NOTIFY: return missing(call, "F_NOTIFY of fcntl", EINVAL);
    default: return passes();
  }
}

Outcome sys_flock(Call& call, int fd, int operation) {
  return (operation & (LOCK_NB | LOCK_UN)) != 0 ? try_lock(call, fd)
                                                : take_lock(call, fd, call.request.with(1, operation | LOCK_NB));
}

Outcome sys_ioctl(Call& call, int fd, unsigned request, uint64_t argument) {
  if (request == FIOSETOWN || request == SIOCSPGRP) return expect_sigio(call, call.memory.read(Ptr<int>{argument}));
  const OpenFile file = call.file(fd);
  if (Terminal& terminal = call.host().terminal; terminal.is_one_of_its(file.id()))
    return terminal.control(call, request, argument).value_or(passes());
  // Only the filter of a host with a terminal stops at these.
  if (request == FIONBIO || request == FIOCLEX || request == FIONCLEX) return passes();
  if (S_ISSOCK(file.status.st_mode)) {
    if (const auto outcome = answer_interface_ioctl(call, call.host().network.sockets.attachment(), request, argument))
      return *outcome;
  }
  if (file.kind == FileKind::socket) return control_socket(call, fd, file, request, {argument});
  // What real file systems and /dev/random answer depends on the machine.
  const bool is_stored = S_ISREG(file.status.st_mode) || S_ISDIR(file.status.st_mode) || file.kind == FileKind::random;
  return is_stored && _IOC_TYPE(request) != 'T' ? fails(ENOTTY) : passes();
}

}  // namespace sim::kernel
