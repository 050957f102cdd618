// Credentials: who a thread of a container is, as in credentials(7) and capabilities(7).
//
// An ordinary account can map only one user into a namespace. So all threads really are that user, and these are simulated.
#pragma once

#include <linux/capability.h>
#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/core/describe.hpp"
#include "tools/programs/linux/hardware.hpp"

namespace sim::kernel {

/// In a call: this id stays.
inline constexpr std::uint32_t kSameId = ~std::uint32_t{0};

struct Owner {
  std::uint32_t uid = 0;
  std::uint32_t gid = 0;
  SIM_DESCRIBE(Owner, uid, gid)
};

/// Of a user, or of a group.
struct Ids {
  std::uint32_t real = 0;
  std::uint32_t effective = 0;
  std::uint32_t saved = 0;
  std::uint32_t file_system = 0;

  static constexpr Ids all(std::uint32_t id) { return {.real = id, .effective = id, .saved = id, .file_system = id}; }
  bool has(std::uint32_t id) const { return id == real || id == effective || id == saved; }
};

struct Capabilities {
  std::uint64_t permitted = 0;
  std::uint64_t effective = 0;
  std::uint64_t inheritable = 0;
  std::uint64_t ambient = 0;
  std::uint64_t bounding = 0;
};

constexpr std::uint64_t capability_bit(std::uint64_t capability) { return std::uint64_t{1} << capability; }

template <class... Capability>
constexpr std::uint64_t capability_set(Capability... capabilities) {
  return (capability_bit(static_cast<std::uint64_t>(capabilities)) | ...);
}

inline constexpr std::uint64_t kCapabilitiesOnFiles =
    capability_set(CAP_CHOWN, CAP_DAC_OVERRIDE, CAP_FOWNER, CAP_FSETID, CAP_MKNOD);
inline constexpr std::uint64_t kCapabilitiesOfDocker =
    kCapabilitiesOnFiles | capability_set(CAP_KILL, CAP_SETGID, CAP_SETUID, CAP_SETPCAP, CAP_NET_BIND_SERVICE, CAP_NET_RAW,
                                          CAP_SYS_CHROOT, CAP_AUDIT_WRITE, CAP_SETFCAP);

/// The defaults are those of each thread of a host without an image.
struct Credentials {
  Ids user = Ids::all(kUserId);
  Ids group = Ids::all(kUserId);
  std::vector<std::uint32_t> groups{kUserId};  ///< sorted
  Capabilities capabilities{};
  bool keeps_capabilities = false;
  bool no_new_privileges = false;

  /// As Docker starts a process.
  static Credentials of(Owner owner, std::vector<std::uint32_t> groups);
  /// For such a process, with another bounding set than kCapabilitiesOfDocker.
  void set_bounding(std::uint64_t bounding);

  bool is_capable(unsigned capability) const { return (capabilities.effective & capability_bit(capability)) != 0; }
  bool is_in_group(std::uint32_t gid) const;
  Owner as_owner() const { return {.uid = user.file_system, .gid = group.file_system}; }
  /// Those by which access(2) decides.
  Credentials with_real_ids() const;

  /// The capabilities follow.
  void change_user(Ids ids);
  void execute(Owner of_program, mode_t mode);
};

}  // namespace sim::kernel
