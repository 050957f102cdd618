#include "tools/programs/linux/unix_sockets.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstdio>
#include <sstream>
#include <system_error>

namespace sim::kernel {

namespace {

struct AbstractAddress {
  explicit AbstractAddress(const std::string& name = {}) { name.copy(address.sun_path + 1, sizeof address.sun_path - 2); }
  sockaddr* get() { return reinterpret_cast<sockaddr*>(&address); }
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
};

}  // namespace

bool give_name(int fd, const std::string& name) { return ::bind(fd, AbstractAddress(name).get(), sizeof(sockaddr_un)) == 0; }

int connect_to_name(int fd, const std::string& name) {
  return connect(fd, AbstractAddress(name).get(), sizeof(sockaddr_un)) == 0 ? 0 : errno;
}

// The path may be longer than an address.
int connect_to_path(int fd, const std::string& path) {
  const Fd file(open(path.c_str(), O_PATH | O_CLOEXEC));
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  file.proc_path().copy(address.sun_path, sizeof address.sun_path - 1);
  return connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0 ? 0 : errno;
}

// A datagram counts against the buffer of its sender until it is read, so each has a sender of its own.
int send_to_name(const std::string& name, std::string_view bytes) {
  const Fd sender = unix_socket(SOCK_DGRAM);
  return sendto(sender.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL, AbstractAddress(name).get(), sizeof(sockaddr_un)) >= 0
             ? 0
             : errno;
}

std::string name_of_peer(int fd) {
  AbstractAddress peer;
  socklen_t size = sizeof peer.address;
  getpeername(fd, peer.get(), &size);  // the other end keeps its name even if it is closed
  return peer.address.sun_path + 1;
}

Fd unix_socket(int type) {
  Fd made(socket(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!made) throw std::system_error(errno, std::generic_category(), "it has no room for a connection");
  return made;
}

void set_buffer(int fd) {
  constexpr int kBufferBytes = 64 << 10U;
  setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &kBufferBytes, sizeof kBufferBytes);  // it cannot fail for a socket
}

std::set<ino_t> inodes_of_unix_sockets() {
  std::set<ino_t> inodes;
  std::istringstream lines(read_text(guest::own_proc() + "self/net/unix"));
  for (std::string line; std::getline(lines, line);) {
    if (ino_t inode = 0; std::sscanf(line.c_str(), "%*s %*s %*s %*s %*s %*s %lu", &inode) == 1) inodes.insert(inode);
  }
  return inodes;
}

}  // namespace sim::kernel
