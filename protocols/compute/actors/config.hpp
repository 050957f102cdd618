// The settings of a node with actors.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/compute/actors/messages.hpp"

namespace protocols::actors {

enum class Strategy : std::uint8_t { one_for_one, one_for_all, rest_for_one };
SIM_DESCRIBE_ENUM(Strategy, one_for_one, one_for_all, rest_for_one)

/// Who decides that an unreachable node has lost its shards.
enum class Downing : std::uint8_t {
  keep_majority,  ///< a majority; a node without one stops its entities first
  timeout,        ///< each node for itself: both sides of a partition go on
  none,           ///< nobody: the shards wait for their node
};
SIM_DESCRIBE_ENUM(Downing, keep_majority, timeout, none)

inline constexpr std::uint32_t kMostActors = 1U << 23U;  ///< on one node at a time

struct Config {
  std::string program;
  std::uint32_t size = 0;
  std::uint32_t actors = 0;

  Duration message_time = 1_us;
  std::uint32_t batch = 1;
  bool trace = true;
  std::uint32_t mailbox = 0;
  std::uint32_t stash = 10'000;

  Strategy strategy = Strategy::one_for_one;  // these three: Erlang
  std::uint32_t intensity = 1;
  Duration period = 5_s;

  Duration heartbeat = 250_ms;
  Duration unreachable_after = 1_s;
  Downing downing = Downing::keep_majority;
  Duration down_margin = 1_s;

  std::string journal;
  std::uint32_t snapshot_every = 100;
  std::uint32_t shards = 1000;  // these five: Pekko
  std::uint32_t buffer = 100'000;
  Duration passivate_after = 120_s;
  Duration rebalance_interval = 10_s;
  Duration hand_off_timeout = 55_s;
  std::uint32_t rebalance_limit = 20;
  SIM_DESCRIBE(Config, program, size, actors, message_time, batch, trace, mailbox, stash, strategy, intensity, period, heartbeat,
               unreachable_after, downing, down_margin, journal, snapshot_every, shards, buffer, passivate_after,
               rebalance_interval, hand_off_timeout, rebalance_limit)

  std::uint32_t size_or(std::uint32_t usual) const { return size == 0 ? usual : size; }
  std::uint32_t actors_or(std::uint32_t usual) const { return actors == 0 ? usual : actors; }
  std::string wrong() const;
  std::vector<std::string> dependencies() const;
};

/// "ping-pong" for the type PingPong.
std::string kebab(std::string_view type);

}  // namespace protocols::actors
