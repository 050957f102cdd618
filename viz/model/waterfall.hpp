// Waterfall: one request of a run as rows of spans, each below its parent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/spans/span.hpp"

namespace viz {

struct Waterfall {
  struct Row {
    std::string label;  ///< "orders-2 checkout", or "call orders"
    std::string status;
    std::uint32_t depth = 0;
    std::uint32_t event = 0;  ///< at which it began
    sim::Duration took{};
    float begin = 0;    ///< shares of the whole time
    float started = 0;  ///< from `begin` to here it waited for a worker
    float end = 0;
    bool call = false;
    bool error = false;
    bool critical = false;  ///< it, or a span below it, is on the critical path
    bool focused = false;
  };
  sim::Duration took{};  ///< by the root
  std::vector<Row> rows;
  sim::Duration shown{};  ///< the whole time of the rows
};

/// The requests of a finished run.
class Requests {
 public:
  Requests() = default;
  Requests(std::vector<sim::spans::Trace> traces, sim::spans::Names names);

  /// The request in which a span began or ended at this event.
  std::optional<Waterfall> at(std::uint32_t event) const;
  /// The first event of the slowest request that has ended. 0: there is none.
  std::uint32_t slowest() const { return slowest_; }

 private:
  std::vector<sim::spans::Trace> traces_;
  sim::spans::Names names_;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> by_event_;  // sorted: an event, and its trace
  std::uint32_t slowest_ = 0;
};

}  // namespace viz
