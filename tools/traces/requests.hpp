// Requests: a trace as its services see it. Each request has the calls that it made, whatever spans lie between them.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/spans/span.hpp"

namespace sim::imports {

inline double seconds_of(Duration d) { return static_cast<double>(d.ns) / 1e9; }

struct Request {
  std::uint32_t span = 0;                 ///< this and the next are places in the trace
  std::uint32_t call = 0;                 ///< the caller's span of it, or `span` if there is none
  std::uint32_t caller = spans::kNoSpan;  ///< this and `callees` are places among the requests
  std::vector<std::uint32_t> callees{};   ///< in the order in which their calls begin
  bool awaited = false;                   ///< its caller waits for it
  std::optional<Duration> round_trip{};   ///< what its call took beyond it, if that was answered
  Duration background{};                  ///< how long its own work goes on after its end
};

/// Callers stand before their callees.
std::vector<Request> requests_of(const spans::Trace& trace);

/// Subtracts from a request's duration the time in which it waits for calls. Add them in the order in which they begin.
class OwnTime {
 public:
  OwnTime(Time begin, Time end) : end_(end), reached_(begin), own_(end - begin) {}

  void add_call(Time begin, Time end);
  Duration total() const { return own_; }
  /// The end of the last call, or the request's beginning.
  Time reached() const { return reached_; }

 private:
  Time end_;
  Time reached_;
  Duration own_;
};

}  // namespace sim::imports
