// Tcp: the connections of a host.
//
// This process holds the far end of each connection's Unix socket. After each turn it collects what was written there, and makes
// packets of it. The engine's connections (sim/node/connection.hpp) carry those, in order and with retransmissions. Windows,
// half-closing and the timers are here. A connection to another host's Unix socket travels in the same way.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

#include "tools/programs/linux/sockets.hpp"
#include "tools/programs/linux/watcher.hpp"

namespace sim::kernel {

class Tcp {
 public:
  /// The most that a connection has in flight in each direction. The kernel's buffers at both ends add to it.
  static constexpr std::int64_t kWindow = 256 << 10U;

  /// In the watcher, a connection has its stream as its key.
  Tcp(Sockets& sockets, const Watcher& watcher, const Clock& clock, Processes& processes);

  /// One that TCP does not know has no effect.
  void configure(const Sysctl& sysctl);
  /// Gives a new socket the options that sysctls have changed.
  void set_defaults(Socket& socket) const;

  // `fd` is a copy of the program's descriptor. These fail as the calls do.
  void listen(Socket& socket, int fd, int backlog);
  /// It begins, and the socket becomes writable when it is over.
  void connect(Socket& socket, int fd, Endpoint to, bool is_of_init);
  /// Asks a host for a connection to its Unix socket. The result is `connecting` until it has answered.
  std::shared_ptr<Socket> connect_to_file(std::uint32_t host, std::string shared_name, Owner caller);
  /// Once that is connected, this joins the program's Unix socket to it.
  void join_to_file(const Socket& socket, int fd);
  /// Of the other end of a Unix socket, if that is on another host.
  std::optional<Owner> foreign_peer_of(int fd) const;
  /// For a descriptor that accept has returned.
  Socket& accepted(int fd);
  void shut_down_reading(const Socket& socket);
  /// The connections that nobody has accepted are reset.
  void stop_listening(Socket& socket, int fd);
  /// Where it still listens, if a listener has gone since the last call.
  std::optional<std::vector<Endpoint>> take_remaining_listeners();

  /// The streams that a kill would reset, if these have changed since the last call.
  std::optional<std::vector<std::int64_t>> take_abortive();

  void receive(const Segment& segment);
  /// The watcher has reported these events.
  void collect(std::int64_t stream, std::uint32_t events);
  bool has_loopback() const { return loopback_connections_ > 0; }
  bool is_loopback(std::int64_t stream) const;
  /// A program may change its options.
  void note_call_on(const Socket& socket) { note_change(socket.stream); }
  /// Does what is due, and returns the time of the next timer.
  std::int64_t run_timers();
  /// How often a timer has changed what a program sees.
  std::size_t timeouts() const { return timeouts_; }
  /// The programs are gone, and the engine has told the other ends, or has not.
  void clear();

  std::function<void(Endpoint)> on_listening;
  std::function<std::string(const std::string& shared_name)> real_path_of;

 private:
  struct Connection {
    std::shared_ptr<Socket> socket;
    Fd far{};
    std::optional<std::uint32_t> watched{};  // the events of `far` that are asked for
    std::string inbox{};                     // has arrived, and the kernel has had no room for it
    std::int64_t unconfirmed = 0;            // sent bytes, for which no window has come
    std::int64_t unreported = 0;             // received bytes, for which none has gone
    bool fin_sent = false;
    bool fin_received = false;
    bool closes_first = false;
    bool is_reading_shut = false;
    bool may_have_unread = false;
    std::optional<Owner> foreign_peer{};
    bool is_gone = false;  // the other end: nothing is sent to it any more
    std::int64_t last_heard = 0;
    int probes = 0;  // of keep-alive, without an answer
    // For TCP_USER_TIMEOUT. The engine reports no acknowledgements, so a probe follows the data, and its answer stands for one.
    std::optional<std::int64_t> unprobed_since{};
    std::optional<std::int64_t> unanswered_since{};
    std::int64_t due = kNever;  // as in timers_
  };
  /// A connection that has found the backlog full. Its SYN would be sent again.
  struct Retry {
    Segment open;
    std::int64_t due = 0;
    int attempts = 0;
  };
  struct Listener {
    std::string name;  // of its Unix socket
    Endpoint at;
    bool is_shut_down = false;
  };

  bool is_closed(const Listener& listener);
  Connection& add(const std::shared_ptr<Socket>& socket, Fd far);
  void emit(const Connection& connection, Packet kind, std::int64_t number = 0, std::string data = {});
  void reply(const Segment& to, Packet kind);
  void send_segment(Segment segment, bool is_within_host);
  Fd join_to_door(int fd);
  void open_file(const Segment& segment);
  bool is_abortive(Connection& connection) const;
  void open(const Segment& segment, int attempts);
  void hand_over(Connection& connection);
  void watch(Connection& connection);
  void end(Connection& connection, int error);
  void closed_by_program(Connection& connection, bool abruptly);
  void note_change(std::int64_t stream);
  void set_timer(Connection& connection, std::int64_t due);
  /// Nothing: its time is up.
  std::optional<std::int64_t> keep_alive(Connection& connection);
  std::optional<std::int64_t> await_acknowledgement(Connection& connection);

  Sockets& sockets_;
  const Watcher& watcher_;
  const Clock& clock_;
  Processes& processes_;
  Fd door_;       // a socket that connects is joined to this listener
  Fd unnamed_{};  // for is_closed()
  std::vector<Listener> listeners_;
  int max_backlog_ = 4096;       // net.core.somaxconn
  std::map<int, int> defaults_;  // by the name of an option
  std::vector<std::int64_t> abortive_;
  std::int64_t opened_ = 0;
  std::size_t loopback_connections_ = 0;
  std::size_t timeouts_ = 0;
  std::map<std::int64_t, Connection> connections_;                    // by stream
  std::map<std::int64_t, std::shared_ptr<Socket>> unaccepted_;        // by stream
  std::map<std::int64_t, std::shared_ptr<Socket>> asking_for_files_;  // by stream
  std::map<std::int64_t, Retry> retries_;                             // by stream
  // A step looks at no other connections than these.
  std::set<std::int64_t> changed_;                          // since run_timers()
  std::set<std::int64_t> maybe_abortive_;                   // changed since take_abortive(), or abortive then
  std::set<std::pair<std::int64_t, std::int64_t>> timers_;  // when one is due, and its stream
};

}  // namespace sim::kernel
