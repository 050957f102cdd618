// Capacity: the time that the workers of each service had in a run. Only an instance that runs has workers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/engine/world.hpp"
#include "sim/spans/summary.hpp"

namespace sim::cli {

class Capacity {
 public:
  /// Call it after each event.
  void see(const World& world);
  /// Call it at the end of the run, with the traces that were still open then.
  void finish(const World& world, const std::vector<spans::Trace>& last, const spans::Names& names);
  /// The share of their time in which the workers of this service were busy.
  double percent_busy(const spans::ServiceRow& row) const;

 private:
  struct Life {
    NodeId node{};
    std::uint32_t incarnation = 0;
    Time begin{};
    std::optional<Time> end{};
    std::uint32_t workers = 0;  // 0: it has had no request, and so has not told them
  };
  struct Service {
    double worker_seconds = 0;
    double untold_seconds = 0;  // of lives that have not told their workers
    double after_crashes = 0;   // seconds in its spans that lie after the end of their instance
  };

  void look_for_ends(const World& world);
  Duration after_crash(const spans::Span& span, NodeId node) const;

  std::vector<Life> lives_;
  std::vector<std::vector<std::size_t>> lives_of_;  // by node: places in lives_
  std::vector<std::size_t> running_;                // places in lives_
  std::size_t steps_since_look_ = 0;
  bool has_workers_ = false;
  std::map<std::string, Service, std::less<>> services_;
};

}  // namespace sim::cli
