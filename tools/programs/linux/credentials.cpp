#include "tools/programs/linux/credentials.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <utility>

namespace sim::kernel {

Credentials Credentials::of(Owner owner, std::vector<std::uint32_t> groups) {
  std::ranges::sort(groups);
  const std::uint64_t granted = owner.uid == 0 ? kCapabilitiesOfDocker : 0;
  return {.user = Ids::all(owner.uid),
          .group = Ids::all(owner.gid),
          .groups = std::move(groups),
          .capabilities = {.permitted = granted, .effective = granted, .bounding = kCapabilitiesOfDocker}};
}

void Credentials::set_bounding(std::uint64_t bounding) {
  const std::uint64_t granted = user.real == 0 ? bounding : 0;
  capabilities = {.permitted = granted, .effective = granted, .bounding = bounding};
}

bool Credentials::is_in_group(std::uint32_t gid) const {
  return gid == group.file_system || std::ranges::binary_search(groups, gid);
}

Credentials Credentials::with_real_ids() const {
  Credentials real = *this;
  real.user.file_system = user.real;
  real.group.file_system = group.real;
  real.capabilities.effective = user.real == 0 ? capabilities.permitted : 0;
  return real;
}

// capabilities(7), "Effect of user ID changes on capabilities".
void Credentials::change_user(Ids ids) {
  const Ids old = std::exchange(user, ids);
  if (old.has(0) && !user.has(0)) {
    capabilities.ambient = 0;
    if (!keeps_capabilities) capabilities.permitted = 0;
    capabilities.effective &= capabilities.permitted;
  }
  if (old.effective == 0 && user.effective != 0) capabilities.effective = 0;
  if (old.effective != 0 && user.effective == 0) capabilities.effective = capabilities.permitted;
  if (old.file_system == 0 && user.file_system != 0) capabilities.effective &= ~kCapabilitiesOnFiles;
  if (old.file_system != 0 && user.file_system == 0) capabilities.effective |= capabilities.permitted & kCapabilitiesOnFiles;
}

// capabilities(7), "Transformation of capabilities during execve()". No file has capabilities.
void Credentials::execute(Owner of_program, mode_t mode) {
  if (!no_new_privileges && (mode & S_ISUID) != 0) user.effective = of_program.uid;
  if (!no_new_privileges && (mode & S_ISGID) != 0 && (mode & S_IXGRP) != 0) group.effective = of_program.gid;
  for (Ids* const ids : {&user, &group}) {
    ids->saved = ids->effective;
    ids->file_system = ids->effective;
    if (ids->effective != ids->real) capabilities.ambient = 0;
  }
  capabilities.permitted = user.has(0) ? capabilities.bounding | capabilities.inheritable : capabilities.ambient;
  capabilities.effective = user.effective == 0 ? capabilities.permitted : capabilities.ambient;
  keeps_capabilities = false;
}

}  // namespace sim::kernel
