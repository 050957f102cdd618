// TalkLog: with whom each service talks in a run without faults, and which of that it must take up again after a fault.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "tools/programs/compose/live_run.hpp"

namespace sim::servers::compose {

class TalkLog {
 public:
  /// Call it after each tick.
  void note(const Plan& plan, const LiveRun& live);
  /// Fills in whom each service has contacted and reached. Its partners are judged by the time from `settled` on.
  void describe(const Plan& plan, const LiveRun& live, Time settled, Observed& observed) const;

 private:
  struct Talk {
    Conversations::Activity last{};
    std::vector<Time> beats{};
    std::vector<Time> for_requests{};
  };
  std::vector<Partner> steady_partners(const LiveRun& live, NodeId node, Time settled) const;
  std::vector<Partner> common_partners(const Plan& plan, const LiveRun& live, NodeId node, Time settled) const;
  bool lives_on_backlog(const Plan& plan, const LiveRun& live, const Observed& observed, const Topic& topic, Time settled) const;

  std::map<NodeId, std::map<Topic, Talk>> talks_;
};

}  // namespace sim::servers::compose
