// Conversations: when a container has exchanged data on the connections that it has opened.
//
// A worker that has lost its broker may stay up, and pass its health check. But it falls silent, or no longer sends the command
// with which it has asked for work.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/time.hpp"

namespace sim::servers {

/// As Topic::says, it stands for the data that arrives on a connection which has subscribed.
inline constexpr const char* kSubscription = "SUBSCRIBE";

struct Topic {
  std::string system{};
  std::uint16_t port = 0;
  std::string says{};  ///< the command that it sends. Empty: any data, in either direction
  friend auto operator<=>(const Topic&, const Topic&) = default;
};

/// An entry of Config::talks_to.
struct Partner {
  /// A conversation that is at least so regular must show it again. Of a slower one, a single exchange is enough.
  static constexpr Duration kMaxBriskPause = 10_s;

  Topic topic{};
  Duration every{};  ///< the longest pause without faults

  /// A longer pause means that the conversation has ended.
  Duration max_silence() const;
  /// As in the setting.
  std::string text() const;
  /// "no longer sends BRPOP to redis:6379".
  std::string lack() const;
};

std::optional<Partner> partner_in(const std::string& entry);

class Conversations {
 public:
  /// Exchanges within this time count as one, as those of a handshake do.
  static constexpr Duration kBeat = 900_ms;

  struct Activity {
    std::array<Time, 3> beats{};  ///< the latest comes last
    std::uint64_t count = 0;
    std::uint64_t for_requests = 0;  ///< the packets that it has sent while it served the workload `http`
  };

  void note_sent(const std::string& system, std::uint16_t port, std::string_view data, bool is_for_request, Time now);
  void note_received(const std::string& system, std::uint16_t port, bool has_subscribed, Time now);

  const std::map<Topic, Activity>& all() const { return activities_; }
  /// With whom it goes on, judged by the exchanges from `since` on. Another server on the same port may have taken over, unless
  /// that is one of `partners` anyway. nullptr: with nobody.
  const Topic* going_on(const Partner& partner, const std::vector<Partner>& partners, Time since, Time now) const;

 private:
  Activity* note(Topic topic, Time now);

  std::map<Topic, Activity> activities_;
};

/// Whether it has SUBSCRIBE or PSUBSCRIBE of Redis, or LISTEN of PostgreSQL.
bool subscribes(std::string_view data);

}  // namespace sim::servers
