// The real Unix sockets behind those of a host's network (sockets.hpp). Their names are abstract.
#pragma once

#include <sys/types.h>

#include <set>
#include <string>
#include <string_view>

#include "tools/programs/ptrace/fd.hpp"

namespace sim::kernel {

bool give_name(int fd, const std::string& name);
/// Returns 0 or an errno.
int connect_to_name(int fd, const std::string& name);
int connect_to_path(int fd, const std::string& path);
int send_to_name(const std::string& name, std::string_view bytes);
std::string name_of_peer(int fd);
/// It throws if this process has no descriptor left.
Fd unix_socket(int type);
/// The sizes of buffers must not depend on the settings of the real machine.
void set_buffer(int fd);
/// Those of this network namespace that are open.
std::set<ino_t> inodes_of_unix_sockets();

}  // namespace sim::kernel
