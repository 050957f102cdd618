#include "tools/programs/linux/call_digest.hpp"

#include <sys/socket.h>
#include <sys/syscall.h>

#include "sim/core/digest.hpp"

namespace sim::kernel {

namespace {

std::optional<Buffers> buffers_written_by(const Request& request, Memory memory) {
  const std::uint64_t address = request.arguments[1];
  const std::uint64_t count = request.arguments[2];
  switch (request.number) {
    case SYS_write:
    case SYS_pwrite64:
    case SYS_sendto: return Buffers(memory, Ptr<char>{address}, count);
    case SYS_writev:
    case SYS_pwritev: return Buffers(memory, Ptr<iovec>{address}, count);
    case SYS_sendmsg: {
      const msghdr message = memory.read(Ptr<msghdr>{address});
      return Buffers(memory, remote<iovec>(message.msg_iov), message.msg_iovlen);
    }
    default: return std::nullopt;
  }
}

std::string bytes_written_by(const Thread& thread) {
  constexpr std::size_t kMaxBytes = std::size_t{1} << 20U;
  try {
    const std::optional<Buffers> buffers = buffers_written_by(thread.request(), thread.memory());
    return buffers ? buffers->gather(0, kMaxBytes) : "";
  } catch (const SyscallError&) {
    return {};  // the call itself fails in the same way
  }
}

std::string executable_of(const Thread& thread) { return read_link(path_in_proc(thread.tid(), "exe")); }

}  // namespace

// Not of all arguments: unused ones hold what happens to be in their registers, such as the loader's reading of the counter.
CallDigest digest_of_call(const Thread& thread, std::int64_t now) {
  Digest digest;
  digest.add(static_cast<std::uint64_t>(now));
  digest.add(thread.number);
  digest.add(static_cast<std::uint64_t>(thread.request().number));
  digest.add(thread.registers().pc());
  digest.add(std::string_view(bytes_written_by(thread)));
  if (thread.request().number == SYS_exit_group) digest.add(thread.request().arguments[0]);
  return {.program = executable_of(thread), .digest = digest.value()};
}

CallDigest digest_of_effect(const Thread& thread, std::int64_t effect) {
  return {.program = executable_of(thread), .digest = static_cast<std::uint64_t>(effect)};
}

}  // namespace sim::kernel
