// SocketOptions: the options of a TCP or UDP socket that only have a value, with the defaults and the ranges of Linux.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace sim::kernel {

enum class Protocol : std::uint8_t { tcp, udp, netlink, icmp };

/// Nothing: the option has its effect, or only tunes speed.
std::optional<std::string_view> name_of_inert_option(int level, int name);

class SocketOptions {
 public:
  SocketOptions(Protocol protocol, int family) : protocol_(protocol), family_(family) {}

  bool has_level(int level) const;
  /// Whether the table has it for this socket.
  bool knows(int level, int name) const;
  /// These three take an option that it knows. set() fails as Linux does.
  void set(int level, int name, std::string_view value);
  std::string get(int level, int name) const;
  int number(int level, int name) const;

  bool is_on(int level, int name) const { return knows(level, name) && number(level, name) != 0; }
  /// SO_RCVTIMEO or SO_SNDTIMEO, in nanoseconds; kNever for none.
  std::int64_t timeout(int name) const;
  /// SO_LINGER with the time 0.
  bool resets_on_close() const { return resets_on_close_; }

  struct KeepAlive {
    std::int64_t idle;  ///< both in nanoseconds
    std::int64_t interval;
  };
  /// Nothing without SO_KEEPALIVE.
  const std::optional<KeepAlive>& keep_alive() const { return keep_alive_; }

 private:
  Protocol protocol_;
  int family_;
  std::optional<KeepAlive> keep_alive_;
  bool resets_on_close_ = false;
  std::map<std::pair<int, int>, std::string> values_;  // by level and name
};

}  // namespace sim::kernel
