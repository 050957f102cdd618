// Goodput: the fate of each request at each server of a system, and what these fates show.
//
// A request is good if it is answered ok by its deadline. It has failed if it gets an error, or when its deadline passes. Answers
// that say nothing about a server's health are left out. The goal is four good requests in five.
//
// A few requests miss or meet that goal by chance. So the judge looks at stretches of time that end now, and begin at a whole
// second, a second ago or earlier. It goes back until a stretch is clearly above or below the goal, by a test for a proportion.
// A server is accused only of requests that arrived in the quiet time, and only if it would miss the goal even if all its open
// requests succeeded: errors are often faster than work.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include "sim/core/describe.hpp"

namespace protocols::services {

class Goodput {
 public:
  enum class Answer : std::uint8_t { ok, error, left_out };
  enum class Finding : std::uint8_t {
    good,
    failing,
    unclear,  ///< too few requests, or too near the goal
    idle,     ///< no request has succeeded or failed in the quiet time
  };
  /// Requests that have ended in some stretch of time.
  struct Count {
    std::int64_t good = 0;
    std::int64_t failed = 0;
    std::int64_t charged = 0;  ///< those of the failed ones that arrived in the quiet time

    void add(const Count& more);
  };
  struct Verdict {
    Finding finding{};
    sim::NodeId server{};  ///< if it is failing: where, and the evidence
    Count count{};
  };

  void arrive(sim::NodeId server, std::uint64_t request, sim::Time now, sim::Time deadline);
  void answer(sim::NodeId server, std::uint64_t request, sim::Time now, Answer answer);
  /// The server's process has ended. The next one at its address begins without a record.
  void forget(sim::NodeId server) { servers_.erase(server); }
  /// The quiet time begins with the first call.
  Verdict judge(sim::Time now);

 private:
  static constexpr std::size_t kMostSeconds = 1000;
  using Seconds = std::map<std::int64_t, Count>;  // only those in which a request has ended
  struct Open {
    sim::Time arrived{};
    sim::Time deadline{};
  };
  struct Server {
    std::map<std::uint64_t, Open> open;
    Seconds ended;
  };

  void record(Server& server, sim::Time at, const Count& count);
  void fail(Server& server, const Open& request, sim::Time at);
  void expire(Server& server, sim::Time now);

  std::map<sim::NodeId, Server> servers_;
  Seconds together_;
  std::optional<sim::Time> quiet_;
  Count in_quiet_;
  std::int64_t open_before_ = 0;  // requests that were open when the quiet time began
};

}  // namespace protocols::services
