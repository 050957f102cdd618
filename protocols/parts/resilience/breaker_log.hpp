// For reports: when the circuit breakers of a system opened, probed and closed.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "protocols/parts/resilience/breaker.hpp"
#include "sim/core/value.hpp"

namespace protocols::resilience {

class BreakerLog {
 public:
  /// Call it after each event at the node `owner`. `callee` is the system behind the breaker.
  void see(const std::string& owner, const std::string& callee, const CircuitBreaker& breaker, sim::Time now);
  /// A line for each breaker that has opened: "api-1 to db: open at 7.4s, half-open at 67.4s, closed at 67.6s". Nil: none has.
  sim::Value value() const;

 private:
  struct Changes {
    BreakerState state = BreakerState::closed;
    std::size_t count = 0;
    std::string first{};  // as many as a line has room for
    std::string last{};   // the newest of the others
  };
  std::map<std::string, std::map<std::string, Changes>> changes_;  // by owner and callee
};

}  // namespace protocols::resilience
