// Sockets: the sockets of a host's network, their ports, and the way of their packets.
//
// A program's socket really is a Unix socket, so the kernel does epoll, dup, fork and close. Its calls on addresses, options and
// states are answered from the Socket here. tcp.hpp and udp.hpp carry its data.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <vector>

#include "tools/programs/linux/attachment.hpp"
#include "tools/programs/linux/descriptors.hpp"
#include "tools/programs/linux/socket_options.hpp"

namespace sim::kernel {

struct Socket : std::enable_shared_from_this<Socket> {
  enum class State : std::uint8_t { fresh, listening, connecting, connected, ended };

  Socket(Protocol of_protocol, int of_family) : protocol(of_protocol), family(of_family), options(of_protocol, of_family) {}

  Protocol protocol;
  int family;
  SocketOptions options;
  State state = State::fresh;
  FileId file{};  ///< none until it is accepted
  Endpoint own{};
  Endpoint peer{};
  Endpoint bound{};     ///< what bind was asked for
  int error = 0;        ///< for the next call
  bool is_raw = false;  ///< of ICMP: it reads IP headers too

  // Only for TCP.
  std::int64_t stream = 0;
  bool is_within_host = false;      ///< both ends of its connection are
  bool is_connect_pending = false;  ///< no call of connect has reported how it ended
  bool is_used_up = false;          ///< its Unix socket cannot connect or listen again
  bool is_shut_down = false;        ///< so a hang-up does not mean that it is closed
  bool is_closed_by_peer = false;
  struct Holder {
    long process = 0;
    int fd = -1;
  } holder{};  ///< where it was seen last

  /// The abstract name of its Unix socket, if it listens or takes datagrams. The network namespace keeps that private.
  std::string name() const { return "socket " + std::to_string(file.inode); }
};

class Sockets {
 public:
  Sockets(IpAddress address, const Clock& clock, Descriptors& descriptors)
      : attachment_(Attachment::of_host(address)), clock_(clock), descriptors_(descriptors) {}

  const Attachment& attachment() const { return attachment_; }
  void set_attachment(Attachment attachment) { attachment_ = std::move(attachment); }
  /// `fd` is a copy of the program's descriptor.
  void attach(const std::shared_ptr<Socket>& socket, int fd);
  Socket& of(const OpenFile& file) { return *by_file_.at(file.id()); }
  /// In the order of their creation.
  std::vector<std::shared_ptr<Socket>> all();
  /// The programs have closed it.
  void forget(Socket& socket);

  // ---- ports. These fail as the calls do.

  void bind(Socket& socket, Endpoint to);
  /// For a socket that is not bound yet.
  void bind_anywhere(Socket& socket);
  /// Gives back a port that bind_anywhere() has chosen.
  void unbind(Socket& socket);
  /// Before it listens, which forbids more sharing.
  void check_port(const Socket& socket);
  void begin_time_wait(const Socket& socket, std::int64_t since);
  /// The socket that gets a connection or a datagram, or null. It may turn out to be closed.
  std::shared_ptr<Socket> receiver_of(Protocol protocol, Endpoint from, Endpoint to) const;

  // ---- packets

  bool is_local(IpAddress address) const;
  bool is_in_cluster(IpAddress address) const;
  /// The address from which that socket would send.
  IpAddress source_for(const Socket& socket, IpAddress destination) const;
  void send(Segment segment);
  std::deque<Segment> loopback;  ///< what this host has sent to itself
  std::function<void(Segment)> to_other_hosts;

  /// The programs are gone.
  void clear();
  void lose_power() { time_waits_.clear(); }

 private:
  /// What decides whether two sockets can have one port.
  struct Claim {
    Protocol protocol{};
    Endpoint at{};
    bool is_v6_only = false;
    bool reuses_address = false;
    bool reuses_port = false;
    bool listens = false;

    static Claim of(const Socket& socket, Endpoint at);
    bool covers(IpAddress address) const;
    bool excludes(const Claim& other) const;
  };
  struct TimeWait {
    Claim claim;
    std::int64_t until = 0;
  };

  bool is_taken(const Claim& wanted, const Socket& asker) const;
  void require_free(const Claim& wanted, const Socket& asker);
  void forget_closed();

  Attachment attachment_;
  const Clock& clock_;
  Descriptors& descriptors_;
  std::map<FileId, std::shared_ptr<Socket>> by_file_;
  std::vector<std::weak_ptr<Socket>> by_age_;
  std::map<std::uint16_t, std::vector<std::shared_ptr<Socket>>> by_port_;  // without accepted ones
  std::map<std::uint16_t, std::vector<TimeWait>> time_waits_;              // by port
  std::uint32_t ports_chosen_ = 0;
  std::size_t next_sweep_ = 0;  // by the size of by_age_
};

}  // namespace sim::kernel
