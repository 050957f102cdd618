// The users, groups and capabilities of a container's threads.
#include <linux/capability.h>
#include <linux/securebits.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>

#include "tools/programs/linux/handlers.hpp"
#include "tools/programs/linux/lookup.hpp"

namespace sim::kernel {

namespace {

constexpr std::uint64_t kLastCapability = 40;  // of Linux 6.1

/// The ids that a call is about. Those of users and of groups follow the same rules.
class CalledIds {
 public:
  explicit CalledIds(const Call& call) : credentials_(call.thread.credentials) {
    constexpr std::array kOfUser{SYS_getuid, SYS_geteuid, SYS_getresuid, SYS_setuid, SYS_setreuid, SYS_setresuid, SYS_setfsuid};
    is_user_ = std::ranges::count(kOfUser, call.request.number) > 0;
  }

  Ids get() const { return is_user_ ? credentials_.user : credentials_.group; }
  bool is_privileged() const { return credentials_.is_capable(is_user_ ? CAP_SETUID : CAP_SETGID); }
  void set(Ids ids) const {
    if (is_user_) {
      credentials_.change_user(ids);
    } else {
      credentials_.group = ids;
    }
  }

 private:
  Credentials& credentials_;
  bool is_user_ = false;
};

bool is_subset(std::uint64_t part, std::uint64_t whole) { return (part & ~whole) == 0; }

/// How many words of 32 bits a set has in the caller's version. 0: it is unknown, and the caller is told the current one.
std::size_t capability_words(const Call& call, Ptr<__user_cap_header_struct> header) {
  const std::uint32_t version = call.memory.read(header).version;
  if (version == _LINUX_CAPABILITY_VERSION_1) return 1;
  if (version == _LINUX_CAPABILITY_VERSION_2 || version == _LINUX_CAPABILITY_VERSION_3) return 2;
  call.memory.write(header.as<std::uint32_t>(), _LINUX_CAPABILITY_VERSION_3);
  return 0;
}

std::uint64_t valid_capability_bit(std::uint64_t capability) {
  if (capability > kLastCapability) fail_with(EINVAL);
  return capability_bit(capability);
}

Outcome control_ambient(Capabilities& sets, std::uint64_t operation, std::uint64_t bit) {
  switch (operation) {
    case PR_CAP_AMBIENT_IS_SET: return returns(is_subset(bit, sets.ambient) ? 1 : 0);
    case PR_CAP_AMBIENT_RAISE:
      if (!is_subset(bit, sets.permitted & sets.inheritable)) return fails(EPERM);
      sets.ambient |= bit;
      break;
    case PR_CAP_AMBIENT_LOWER: sets.ambient &= ~bit; break;
    case PR_CAP_AMBIENT_CLEAR_ALL: sets.ambient = 0; break;
    default: return fails(EINVAL);
  }
  return returns(0);
}

}  // namespace

// ---- users and groups -----------------------------------------------------------------------------------------------

Outcome sys_getuid(Call& call) { return returns(CalledIds(call).get().real); }

Outcome sys_geteuid(Call& call) { return returns(CalledIds(call).get().effective); }

Outcome sys_getresuid(Call& call, Ptr<uid_t> real, Ptr<uid_t> effective, Ptr<uid_t> saved) {
  const Ids ids = CalledIds(call).get();
  call.memory.write(real, ids.real);
  call.memory.write(effective, ids.effective);
  call.memory.write(saved, ids.saved);
  return returns(0);
}

Outcome sys_setresuid(Call& call, uid_t real, uid_t effective, uid_t saved) {
  const CalledIds called(call);
  Ids ids = called.get();
  for (const uid_t id : {real, effective, saved}) {
    if (id != kSameId && !ids.has(id) && !called.is_privileged()) return fails(EPERM);
  }
  if (real != kSameId) ids.real = real;
  if (effective != kSameId) ids.effective = effective;
  if (saved != kSameId) ids.saved = saved;
  ids.file_system = ids.effective;
  called.set(ids);
  return returns(0);
}

Outcome sys_setuid(Call& call, uid_t id) {
  const CalledIds called(call);
  if (id == kSameId) return fails(EINVAL);
  if (called.is_privileged()) return sys_setresuid(call, id, id, id);
  if (id != called.get().real && id != called.get().saved) return fails(EPERM);
  return sys_setresuid(call, kSameId, id, kSameId);
}

Outcome sys_setreuid(Call& call, uid_t real, uid_t effective) {
  const CalledIds called(call);
  const Ids old = called.get();
  if (real != kSameId && real != old.real && real != old.effective && !called.is_privileged()) return fails(EPERM);
  const bool saves = real != kSameId || (effective != kSameId && effective != old.real);
  const uid_t new_effective = effective == kSameId ? old.effective : effective;
  return sys_setresuid(call, real, effective, saves ? new_effective : kSameId);
}

Outcome sys_setfsuid(Call& call, uid_t id) {
  const CalledIds called(call);
  Ids ids = called.get();
  const uid_t old = std::exchange(ids.file_system, id);
  if (id != kSameId && (ids.has(id) || called.is_privileged())) called.set(ids);
  return returns(old);
}

Outcome sys_getgroups(Call& call, int size, Ptr<gid_t> groups) {
  const std::vector<gid_t>& own = call.thread.credentials.groups;
  if (size != 0 && size < std::ssize(own)) return fails(EINVAL);
  if (size != 0) call.memory.write_array(groups, own);
  return returns_size(own.size());
}

Outcome sys_setgroups(Call& call, unsigned size, Ptr<gid_t> groups) {
  Credentials& credentials = call.thread.credentials;
  if (!credentials.is_capable(CAP_SETGID)) return fails(EPERM);
  if (size > NGROUPS_MAX) return fails(EINVAL);
  credentials.groups = call.memory.read_array(groups, size);
  std::ranges::sort(credentials.groups);
  return returns(0);
}

// ---- capabilities ---------------------------------------------------------------------------------------------------

Outcome sys_capget(Call& call, Ptr<__user_cap_header_struct> header, Ptr<__user_cap_data_struct> data) {
  const std::size_t words = capability_words(call, header);
  if (!data) return returns(0);
  const int id = call.memory.read(header).pid;
  if (words == 0 || id < 0) return fails(EINVAL);
  const Thread* const thread = id == 0 ? &call.thread : call.kernel.processes.find_thread(id);
  if (thread == nullptr) return fails(ESRCH);
  const Capabilities& sets = thread->credentials.capabilities;
  for (std::size_t i = 0; i < words; ++i) {
    const auto word = [&](std::uint64_t set) { return static_cast<std::uint32_t>(set >> (32 * i)); };
    call.memory.write(
        data + i, {.effective = word(sets.effective), .permitted = word(sets.permitted), .inheritable = word(sets.inheritable)});
  }
  return returns(0);
}

Outcome sys_capset(Call& call, Ptr<__user_cap_header_struct> header, Ptr<__user_cap_data_struct> data) {
  const std::size_t words = capability_words(call, header);
  if (words == 0) return fails(EINVAL);
  if (const int id = call.memory.read(header).pid; id != 0 && id != call.thread.id) return fails(EPERM);
  Credentials& credentials = call.thread.credentials;
  const Capabilities old = credentials.capabilities;
  Capabilities sets{.bounding = old.bounding};
  for (std::size_t i = 0; i < words; ++i) {
    const __user_cap_data_struct word = call.memory.read(data + i);
    sets.effective |= std::uint64_t{word.effective} << (32 * i);
    sets.permitted |= std::uint64_t{word.permitted} << (32 * i);
    sets.inheritable |= std::uint64_t{word.inheritable} << (32 * i);
  }
  const std::uint64_t may_add = credentials.is_capable(CAP_SETPCAP) ? old.bounding : old.bounding & old.permitted;
  if (!is_subset(sets.inheritable, old.inheritable | may_add)) return fails(EPERM);
  if (!is_subset(sets.permitted, old.permitted) || !is_subset(sets.effective, sets.permitted)) return fails(EPERM);
  sets.ambient = old.ambient & sets.permitted & sets.inheritable;
  credentials.capabilities = sets;
  return returns(0);
}

// Entry scripts drop their rights with `chroot --userspec USER /`.
Outcome sys_chroot(Call& call, PathArgument path) {
  if (!call.thread.credentials.is_capable(CAP_SYS_CHROOT)) return fails(EPERM);
  const std::optional<Found> root = look_up(call, FileName::of(path));
  if (!root) return fails(ENOENT);
  if (root->path() != "/") throw Unsupported{"calls chroot for " + root->path() + ", which is not simulated"};
  return returns(0);
}

Outcome sys_prctl(Call& call, int option, uint64_t second, uint64_t third) {
  Credentials& credentials = call.thread.credentials;
  switch (option) {
    case PR_GET_KEEPCAPS: return returns(credentials.keeps_capabilities ? 1 : 0);
    case PR_SET_KEEPCAPS:
      if (second > 1) return fails(EINVAL);
      credentials.keeps_capabilities = second == 1;
      return returns(0);
    case PR_GET_SECUREBITS: return returns(credentials.keeps_capabilities ? SECBIT_KEEP_CAPS : 0);
    case PR_SET_SECUREBITS: call.kernel.findings.note_missing("PR_SET_SECUREBITS of prctl"); return fails(EPERM);
    case PR_GET_NO_NEW_PRIVS: return returns(credentials.no_new_privileges ? 1 : 0);
    case PR_SET_NO_NEW_PRIVS:
      if (second == 1) credentials.no_new_privileges = true;
      return passes();
    case PR_CAPBSET_READ: return returns(is_subset(valid_capability_bit(second), credentials.capabilities.bounding) ? 1 : 0);
    case PR_CAPBSET_DROP:
      if (!credentials.is_capable(CAP_SETPCAP)) return fails(EPERM);
      credentials.capabilities.bounding &= ~valid_capability_bit(second);
      return returns(0);
    case PR_CAP_AMBIENT: return control_ambient(credentials.capabilities, second, valid_capability_bit(third));
    default: return passes();
  }
}

}  // namespace sim::kernel
