// Sockets: the TCP and UDP of one machine.
//
// A program's socket really is a Unix socket, so the kernel does epoll, dup, fork and close. For TCP this process holds the far end
// of each connection. After each turn it collects what was written there, and makes packets of it. The engine's connections
// (sim/node/connection.hpp) carry those, in order and with retransmissions. Ports, windows, half-closing and keep-alive are here.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/programs/ptrace/plumbing.hpp"
#include "tools/programs/servers/wire/event.hpp"

namespace sim::servers {

/// In the byte order of this processor.
struct Endpoint {
  std::uint32_t address = 0;
  std::uint16_t port = 0;
};

struct Socket {
  enum class State : std::uint8_t { fresh, listening, connecting, connected, ended };

  bool udp = false;
  State state = State::fresh;
  Endpoint own{};
  Endpoint peer{};
  int error = 0;                                 ///< for the next call
  bool connect_returned = false;                 ///< a call of connect has reported its success
  std::map<std::pair<int, int>, int> options{};  ///< by level and name

  std::int64_t stream = 0;
  ino_t inode = 0;
  guest::Fd far{};
  std::optional<std::uint32_t> watched{};  ///< the events of `far` that are asked for
  std::string inbox{};                     ///< has arrived, and the kernel has had no room for it
  std::int64_t unconfirmed = 0;            ///< sent bytes, for which no window has come
  std::int64_t unreported = 0;             ///< received bytes, for which none has gone
  bool fin_sent = false;
  bool fin_received = false;
  bool peer_closed = false;
  std::int64_t last_heard = 0;
  int probes = 0;  ///< of keep-alive, without an answer

  int option(int level, int name, int otherwise = 0) const;
};

class Sockets {
 public:
  /// The most that a connection has in flight in each direction. The kernel's buffers at both ends add to it.
  static constexpr std::int64_t kWindow = 256 << 10U;
  static constexpr int kBufferBytes = 64 << 10U;

  /// `watcher` is an epoll, in which a connection has its stream as its key. Packets for other hosts are added to `news`.
  Sockets(std::uint32_t address, int watcher, std::vector<Event>& news);

  /// `file` is a copy of a program's descriptor. Functions that return a long give the result of the system call.
  void adopt(int file, bool udp);
  Socket* find(const struct stat& facts);
  long bind(Socket& socket, int file, Endpoint to);
  long listen(Socket& socket, int file);
  /// TCP: it begins, and the socket becomes writable when it is over.
  long connect(Socket& socket, int file, Endpoint to);
  /// For a descriptor that accept has returned.
  Socket& accepted(int file);
  long send_datagram(Socket& socket, int file, std::optional<Endpoint> to, std::string bytes);
  /// False: there is none.
  static bool take_datagram(int file, bool peek, Endpoint& from, std::string& bytes);

  void set_time(std::int64_t now) { now_ = now; }
  void receive(const Event& packet);
  /// The watcher has reported these events.
  void collect(std::int64_t stream, std::uint32_t events);
  /// Delivers what this machine has sent to itself. False: there was nothing.
  bool deliver_local();
  /// Sends the probes of keep-alive that are due, and returns the time of the next.
  std::int64_t keep_alive();
  /// The programs are gone, and the engine has told the other ends, or has not.
  void clear();
  void lose_power();

 private:
  bool is_local(std::uint32_t address) const;
  std::uint16_t free_port();
  void begin_time_wait(const Socket& socket, std::int64_t since);
  bool is_in_time_wait(std::uint16_t port, const Socket& asker) const;
  void emit(Socket& socket, Packet packet, std::int64_t number = 0, std::string bytes = {});
  void open(const Event& packet);
  void receive_datagram(const Event& packet);
  void hand_over(Socket& socket);
  void watch(Socket& socket);
  void end(Socket& socket, int error);
  void closed_by_program(Socket& socket, bool abruptly);

  std::uint32_t address_;
  int watcher_;
  std::vector<Event>* news_;
  guest::Fd door_;  // a socket that connects is joined to this listener
  std::int64_t now_ = 0;
  std::int64_t opened_ = 0;
  std::uint32_t ports_used_ = 0;
  std::map<ino_t, std::shared_ptr<Socket>> by_inode_;
  std::map<std::int64_t, std::shared_ptr<Socket>> streams_;
  std::map<std::int64_t, std::shared_ptr<Socket>> unaccepted_;
  std::deque<Event> local_;
  std::map<std::pair<std::uint16_t, bool>, std::int64_t> time_wait_;  // its end, by port and SO_REUSEADDR
};

/// Puts a datagram into the Unix socket of that abstract name. False: there is none, or it is full.
bool post_to(const std::string& name, std::string_view bytes);
bool give_name(int file, const std::string& name);

}  // namespace sim::servers
