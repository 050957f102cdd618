#include "tools/programs/servers/wire/event.hpp"

#include <sys/socket.h>

#include <array>
#include <cassert>
#include <cerrno>
#include <cstring>

namespace sim::servers {

namespace {

template <class... T>
void put_fields(std::string& bytes, const T&... fields) {
  (bytes.append(reinterpret_cast<const char*>(&fields), sizeof fields), ...);
}

template <class T>
void take_field(std::string_view& bytes, T& field) {
  assert(bytes.size() >= sizeof field);
  std::memcpy(&field, bytes.data(), sizeof field);
  bytes.remove_prefix(sizeof field);
}

template <class... T>
void take_fields(std::string_view& bytes, T&... fields) {
  (take_field(bytes, fields), ...);
}

}  // namespace

void append(std::string& bytes, const Event& event) {
  put_fields(bytes, event.kind, event.packet, event.task, event.from_port, event.to_port, event.address, event.stream, event.number,
             static_cast<std::uint32_t>(event.text.size()));
  bytes += event.text;
}

std::vector<Event> events_in(std::string_view bytes) {
  std::vector<Event> out;
  while (!bytes.empty()) {
    Event& event = out.emplace_back();
    std::uint32_t size = 0;
    take_fields(bytes, event.kind, event.packet, event.task, event.from_port, event.to_port, event.address, event.stream,
                event.number, size);
    assert(size <= bytes.size());
    event.text = bytes.substr(0, size);
    bytes.remove_prefix(size);
  }
  return out;
}

bool send_frame(int socket, std::string_view bytes) {
  std::string frame;
  put_fields(frame, std::uint64_t{bytes.size()});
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

}  // namespace sim::servers
