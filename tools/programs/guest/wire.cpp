#include "tools/programs/guest/wire.hpp"

#include <sys/socket.h>

#include <array>
#include <cerrno>

namespace sim::guest::wire {

bool send_frame(int socket, std::string_view bytes) {
  std::string frame;
  put(frame, std::uint64_t{bytes.size()});
  frame += bytes;
  for (std::string_view left = frame; !left.empty();) {
    const ssize_t sent = send(socket, left.data(), left.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EINTR) return false;
    if (sent > 0) left.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

// The sides take turns, so nothing follows a frame.
std::optional<std::string> receive_frame(int socket) {
  std::string frame;
  std::array<char, 65536> buffer;  // recv fills it
  for (std::uint64_t size = 0; frame.size() < sizeof size + size;) {
    const ssize_t got = recv(socket, buffer.data(), buffer.size(), 0);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return std::nullopt;
    frame.append(buffer.data(), static_cast<std::size_t>(got));
    if (frame.size() >= sizeof size) std::memcpy(&size, frame.data(), sizeof size);
  }
  return frame.erase(0, sizeof(std::uint64_t));
}

}  // namespace sim::guest::wire
