#include "tools/programs/linux/socket_options.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>

#include "tools/programs/linux/clock.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"
#include "tools/programs/ptrace/memory.hpp"

namespace sim::kernel {

namespace {

struct Option {
  enum class Type : std::uint8_t {
    flag,
    number,
    buffer_size,  ///< Linux doubles it
    timeout,
    linger,
    bytes,  ///< kept, and given back
    privileged,
  };
  int level = 0;
  int name = 0;
  Type type = Type::flag;
  int standard = 0;
  int min = INT_MIN;
  int max = INT_MAX;
};

using Type = Option::Type;

constexpr int kMaxBuffer = 212'992;  // net.core.rmem_max and wmem_max

constexpr auto kOptions = std::to_array<Option>({
    {SOL_SOCKET, SO_DEBUG, Type::privileged},
    {SOL_SOCKET, SO_REUSEADDR},
    {SOL_SOCKET, SO_REUSEPORT},
    {SOL_SOCKET, SO_KEEPALIVE},
    {SOL_SOCKET, SO_BROADCAST},
    {SOL_SOCKET, SO_DONTROUTE},
    {SOL_SOCKET, SO_OOBINLINE},
    {SOL_SOCKET, SO_NO_CHECK},
    {SOL_SOCKET, SO_PASSCRED},
    {SOL_SOCKET, SO_RXQ_OVFL},
    {SOL_SOCKET, SO_TIMESTAMP},
    {SOL_SOCKET, SO_TIMESTAMPNS},
    {SOL_SOCKET, SO_PRIORITY, Type::number},
    {SOL_SOCKET, SO_RCVLOWAT, Type::number, 1},
    {SOL_SOCKET, SO_BUSY_POLL, Type::number, 0, 0},
    {SOL_SOCKET, SO_INCOMING_CPU, Type::number, -1},
    {SOL_SOCKET, SO_MAX_PACING_RATE, Type::number, -1},
    {SOL_SOCKET, SO_MARK, Type::privileged},
    {SOL_SOCKET, SO_SNDBUFFORCE, Type::privileged},
    {SOL_SOCKET, SO_RCVBUFFORCE, Type::privileged},
    {SOL_SOCKET, SO_SNDBUF, Type::buffer_size, 16'384, 4608},
    {SOL_SOCKET, SO_RCVBUF, Type::buffer_size, 131'072, 2304},
    {SOL_SOCKET, SO_RCVTIMEO, Type::timeout},
    {SOL_SOCKET, SO_SNDTIMEO, Type::timeout},
    {SOL_SOCKET, SO_LINGER, Type::linger},
    {SOL_SOCKET, SO_BINDTODEVICE, Type::bytes},

    {IPPROTO_IP, IP_TOS, Type::number},
    {IPPROTO_IP, IP_TTL, Type::number, 64, 1, 255},
    {IPPROTO_IP, IP_MINTTL, Type::number, 0, 0, 255},
    {IPPROTO_IP, IP_OPTIONS, Type::bytes},
    {IPPROTO_IP, IP_PKTINFO},
    {IPPROTO_IP, IP_RECVERR},
    {IPPROTO_IP, IP_RECVTOS},
    {IPPROTO_IP, IP_RECVTTL},
    {IPPROTO_IP, IP_FREEBIND},
    {IPPROTO_IP, IP_TRANSPARENT, Type::privileged},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT},
    {IPPROTO_IP, IP_MTU_DISCOVER, Type::number, IP_PMTUDISC_WANT, IP_PMTUDISC_DONT, IP_PMTUDISC_OMIT},
    {IPPROTO_IP, IP_MULTICAST_TTL, Type::number, 1, 0, 255},
    {IPPROTO_IP, IP_MULTICAST_LOOP, Type::flag, 1},
    {IPPROTO_IP, IP_MULTICAST_ALL, Type::flag, 1},
    {IPPROTO_IP, IP_MULTICAST_IF, Type::bytes},

    {IPPROTO_IPV6, IPV6_V6ONLY},
    {IPPROTO_IPV6, IPV6_TCLASS, Type::number, 0, -1, 255},
    {IPPROTO_IPV6, IPV6_UNICAST_HOPS, Type::number, 64, -1, 255},
    {IPPROTO_IPV6, IPV6_RECVPKTINFO},
    {IPPROTO_IPV6, IPV6_RECVERR},
    {IPPROTO_IPV6, IPV6_RECVTCLASS},
    {IPPROTO_IPV6, IPV6_RECVHOPLIMIT},
    {IPPROTO_IPV6, IPV6_DONTFRAG},
    {IPPROTO_IPV6, IPV6_MTU_DISCOVER, Type::number, IP_PMTUDISC_WANT, IP_PMTUDISC_DONT, IP_PMTUDISC_OMIT},
    {IPPROTO_IPV6, IPV6_MULTICAST_HOPS, Type::number, 1, -1, 255},
    {IPPROTO_IPV6, IPV6_MULTICAST_LOOP, Type::flag, 1},
    {IPPROTO_IPV6, IPV6_MULTICAST_ALL, Type::flag, 1},
    {IPPROTO_IPV6, IPV6_MULTICAST_IF, Type::number},

    {IPPROTO_TCP, TCP_NODELAY},
    {IPPROTO_TCP, TCP_CORK},
    {IPPROTO_TCP, TCP_QUICKACK, Type::flag, 1},
    {IPPROTO_TCP, TCP_THIN_LINEAR_TIMEOUTS},
    {IPPROTO_TCP, TCP_FASTOPEN_CONNECT},
    {IPPROTO_TCP, TCP_MAXSEG, Type::number, 536, 0, 32'767},
    {IPPROTO_TCP, TCP_KEEPIDLE, Type::number, 7200, 1, 32'767},
    {IPPROTO_TCP, TCP_KEEPINTVL, Type::number, 75, 1, 32'767},
    {IPPROTO_TCP, TCP_KEEPCNT, Type::number, 9, 1, 127},
    {IPPROTO_TCP, TCP_SYNCNT, Type::number, 6, 1, 127},
    {IPPROTO_TCP, TCP_LINGER2, Type::number, 60},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT, Type::number},
    {IPPROTO_TCP, TCP_WINDOW_CLAMP, Type::number},
    {IPPROTO_TCP, TCP_USER_TIMEOUT, Type::number, 0, 0},
    {IPPROTO_TCP, TCP_FASTOPEN, Type::number, 0, 0},
    {IPPROTO_TCP, TCP_NOTSENT_LOWAT, Type::number},
    {IPPROTO_TCP, TCP_CONGESTION, Type::bytes},

    {IPPROTO_UDP, UDP_SEGMENT, Type::number, 0, 0, USHRT_MAX},
    {IPPROTO_UDP, UDP_GRO},
});

/// Options that are kept, but have none of their effects that a program can rely on.
struct InertOption {
  int level = 0;
  int name = 0;
  std::string_view text;
};

constexpr auto kInertOptions = std::to_array<InertOption>({
    {SOL_SOCKET, SO_RCVLOWAT, "SO_RCVLOWAT"},
    {SOL_SOCKET, SO_BINDTODEVICE, "SO_BINDTODEVICE"},
    {IPPROTO_IP, IP_RECVERR, "IP_RECVERR"},
    {IPPROTO_IPV6, IPV6_RECVERR, "IPV6_RECVERR"},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT, "TCP_DEFER_ACCEPT"},
    {IPPROTO_TCP, TCP_SYNCNT, "TCP_SYNCNT"},
});

const Option* find_option(int level, int name) {
  const auto* const found =
      std::ranges::find_if(kOptions, [&](const Option& option) { return option.level == level && option.name == name; });
  return found == kOptions.end() ? nullptr : found;
}

template <class T>
T value_in(std::string_view value) {
  if (value.size() < sizeof(T)) fail_with(EINVAL);
  T out;
  std::memcpy(&out, value.data(), sizeof out);
  return out;
}

/// IPv4 also takes a single byte.
int number_in(const Option& option, std::string_view value) {
  if (option.level == IPPROTO_IP && !value.empty() && value.size() < sizeof(int)) return static_cast<unsigned char>(value[0]);
  return value_in<int>(value);
}

std::string stored_form(const Option& option, std::string_view value) {
  if (option.type == Type::bytes) return std::string(value);
  if (option.type == Type::linger) {
    const auto given = value_in<struct linger>(value);
    return std::string(bytes_of(::linger{given.l_onoff != 0 ? 1 : 0, given.l_onoff != 0 ? given.l_linger : 0}));
  }
  if (option.type == Type::timeout) {
    const auto given = value_in<timeval>(value);
    if (given.tv_usec < 0 || given.tv_usec >= kSecond / kMicrosecond) fail_with(EDOM);
    return std::string(bytes_of(given.tv_sec < 0 ? timeval{} : given));
  }
  int given = number_in(option, value);
  if (option.type == Type::privileged && given != 0) fail_with(option.name == SO_DEBUG ? EACCES : EPERM);
  if (option.type == Type::flag) given = given != 0 ? 1 : 0;
  if (option.type == Type::buffer_size)
    given = std::max(option.min, 2 * static_cast<int>(std::min<unsigned>(static_cast<unsigned>(given), kMaxBuffer)));
  if (given < option.min || given > option.max) fail_with(EINVAL);
  return std::string(bytes_of(given));
}

}  // namespace

std::optional<std::string_view> name_of_inert_option(int level, int name) {
  for (const InertOption& option : kInertOptions) {
    if (option.level == level && option.name == name) return option.text;
  }
  return std::nullopt;
}

bool SocketOptions::has_level(int level) const {
  return level == SOL_SOCKET || (level == IPPROTO_IP && protocol_ != Protocol::netlink) ||
         (level == IPPROTO_IPV6 && family_ == AF_INET6) || (level == IPPROTO_TCP && protocol_ == Protocol::tcp) ||
         (level == IPPROTO_UDP && protocol_ == Protocol::udp);
}

bool SocketOptions::knows(int level, int name) const { return has_level(level) && find_option(level, name) != nullptr; }

void SocketOptions::set(int level, int name, std::string_view value) {
  std::string stored = stored_form(*find_option(level, name), value);
  values_[{level, name}] = std::move(stored);
  const auto lingering = value_in<struct linger>(get(SOL_SOCKET, SO_LINGER));
  resets_on_close_ = lingering.l_onoff != 0 && lingering.l_linger == 0;
  keep_alive_.reset();
  if (protocol_ != Protocol::tcp || !is_on(SOL_SOCKET, SO_KEEPALIVE)) return;
  keep_alive_ =
      KeepAlive{.idle = number(IPPROTO_TCP, TCP_KEEPIDLE) * kSecond, .interval = number(IPPROTO_TCP, TCP_KEEPINTVL) * kSecond};
}

std::string SocketOptions::get(int level, int name) const {
  if (const auto set = values_.find({level, name}); set != values_.end()) return set->second;
  const Option& option = *find_option(level, name);
  switch (option.type) {
    case Type::timeout: return std::string(bytes_of(timeval{}));
    case Type::linger: return std::string(bytes_of(::linger{}));
    case Type::bytes: return level == IPPROTO_TCP ? std::string("cubic").append(11, '\0') : "";
    case Type::buffer_size: return std::string(bytes_of(protocol_ == Protocol::tcp ? option.standard : kMaxBuffer));
    default: return std::string(bytes_of(option.standard));
  }
}

int SocketOptions::number(int level, int name) const {
  const auto set = values_.find({level, name});
  return set == values_.end() ? find_option(level, name)->standard : value_in<int>(set->second);
}

std::int64_t SocketOptions::timeout(int name) const {
  const std::int64_t span = nanoseconds_of(value_in<timeval>(get(SOL_SOCKET, name)));
  return span == 0 ? kNever : span;
}

}  // namespace sim::kernel
