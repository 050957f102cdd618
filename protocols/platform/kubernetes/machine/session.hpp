// Session: a client's connection to one of the API servers, with its watch. If a batch is not acknowledged in time, it goes on at
// the next server, from the last revision that it has seen.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/platform/kubernetes/messages.hpp"

namespace protocols::kubernetes {

/// Timer: give this server up, or connect after a pause.
struct Redial {
  SIM_DESCRIBE(Redial)
};
/// Timer: renew the lease, or test the connection.
struct Heartbeat {
  SIM_DESCRIBE(Heartbeat)
};

struct Session {
  std::string control;
  Watch watch;
  std::optional<Connection> connection;
  std::uint64_t dialled = 0;
  std::uint64_t sent = 0;  ///< the sequence of its latest batch
  bool waiting = false;    ///< for an acknowledgement
  Duration backoff{};
  SIM_DESCRIBE(Session, control, watch, connection, dialled, sent, waiting, backoff)

  /// Connects to the next server. `writes` go with the watch.
  void dial(sim::Ctx& ctx, std::vector<Write> writes);
  /// Without a connection they are dropped: the next dial() must bring what still matters.
  void write(sim::Ctx& ctx, std::vector<Write> writes) { submit(ctx, std::nullopt, std::move(writes)); }
  /// It does not dial again by itself.
  void hang_up(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, const Events& events);
  void on(sim::Ctx& ctx, const TooOld&);
  void on(sim::Ctx& ctx, const sim::tcp::Disconnected& news);

 private:
  void submit(sim::Ctx& ctx, std::optional<Watch> with, std::vector<Write> writes);
};

}  // namespace protocols::kubernetes
