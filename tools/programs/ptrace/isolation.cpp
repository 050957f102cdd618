// Stops a guest that has its own files at the calls that need a ruling (rulings.hpp), and carries the rulings out.
#ifdef __x86_64__

#include <sys/ioctl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "tools/programs/ptrace/filter.hpp"
#include "tools/programs/ptrace/rulings.hpp"
#include "tools/programs/ptrace/traced.hpp"

namespace sim::guest {

namespace {

/// Bytes that lie below the stack of a stopped thread for a while. What was there comes back: Go's stacks lie side by side.
class BelowStack {
 public:
  BelowStack(const Thread& t, std::size_t bytes) : before_(bytes, '\0') {
    constexpr std::uint64_t red_zone = 128;
    constexpr std::uint64_t alignment = 16;
    address_ = static_cast<long>((t.regs.rsp - red_zone - bytes) / alignment * alignment);
    exists_ = t.read(address_, before_.data(), bytes);
  }
  bool exists() const { return exists_; }
  long address() const { return address_; }
  void restore(const Thread& t) const { t.write(address_, before_.data(), before_.size()); }

 private:
  std::string before_;
  long address_ = 0;
  bool exists_ = false;
};

}  // namespace

// It is a second filter, because it stops at exec, and nobody answers a stop before the first one. Children inherit it.
void Traced::add_isolating_filter(Thread& t) {
  constexpr std::uint32_t absent = SECCOMP_RET_ERRNO | ENOSYS;
  Filter filter(absent);
  filter.give_from(kFirstUnknownCall, absent);
  // Runtimes ask of each file whether it is a terminal. Such requests need no ruling.
  filter.stop_unless(SYS_ioctl, 1, _IOC_TYPEMASK << _IOC_TYPESHIFT, 'T' << _IOC_TYPESHIFT);
  for (const long call : path_calls()) filter.stop_at(call);
  for (const long call : channel_calls()) filter.stop_at(call);
  sock_fprog program = filter.finish(SECCOMP_RET_ALLOW);
  const std::size_t bytes = program.len * sizeof(sock_filter);
  const BelowStack room(t, sizeof program + bytes);
  const long code = room.address() + long{sizeof program};
  t.write(code, program.filter, bytes);
  program.filter = reinterpret_cast<sock_filter*>(code);  // NOLINT(performance-no-int-to-ptr): an address of another process
  t.put(room.address(), program);
  const long result = inject(t, SYS_seccomp, {SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, room.address()});
  room.restore(t);
  if (result != 0) end("cannot have its own files: seccomp: " + std::generic_category().message(static_cast<int>(-result)), true);
}

bool Traced::stops_only_for_isolation(const Thread& t, int status) const {
  if (!files_ || status >> 16 != PTRACE_EVENT_SECCOMP) return false;
  if (stops_at_all_calls()) return t.call() == SYS_execve || t.call() == SYS_execveat;
  const auto all = calls();
  return std::none_of(all.begin(), all.end(), [&](const Call& it) { return it.number == t.call(); });
}

bool Traced::isolate(Thread& t) {
  std::optional<Ruling> ruling = rule_on_path(*files_, t, clock_->wall_origin + clock_->now);
  if (!ruling) ruling = rule_on_channel(*files_, t);
  if (!ruling->remark.empty()) remark(ruling->remark);
  if (ruling->result) {
    t.answer(*ruling->result);
    return true;
  }
  if (ruling->path.empty()) return false;
  const BelowStack room(t, ruling->path.size() + 1);
  if (!room.exists()) {
    t.answer(-ENOMEM);
    return true;
  }
  const user_regs_struct asked = t.regs;
  t.write(room.address(), ruling->path.c_str(), ruling->path.size() + 1);
  t.set_argument(ruling->path_at, room.address());
  if (ruling->open_flags) t.set_argument(ruling->path_at + 1, *ruling->open_flags);
  if (t.call() == SYS_execve || t.call() == SYS_execveat) {  // these do not return
    t.store_registers();
    return true;
  }
  complete(t, asked);
  if (!t.dead) room.restore(t);
  return true;
}

}  // namespace sim::guest

#endif
