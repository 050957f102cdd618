#include "protocols/services/service/config.hpp"

#include <algorithm>
#include <utility>

namespace protocols::services {

std::string Config::wrong() const {
  if (workers == 0) return "\"workers\" must be at least 1";
  if (attempts == 0) return "\"attempts\" counts the first one: at least 1";
  if (fan_out == 0) return "\"fan_out\" must be at least 1";
  if (brownout_factor == 0) return "\"brownout_factor\" must be at least 1";
  if (limit_count == 0 || limit_burst == 0 || limit_per == sim::Duration{}) return "limits must be above 0";
  if (std::max(limit_burst, limit_count) > static_cast<std::uint64_t>(sim::Duration::longest().ns / limit_per.ns)) {
    return "\"limit_burst\" and \"limit_count\" are too large for \"limit_per\"";
  }
  if (budget_window < sim::Duration{10}) return "\"budget_window\" must be at least 10ns";
  if (breaker_window_size == 0 || breaker_half_open_calls == 0) return "a breaker's windows must hold a call";
  if (backoff_factor < sim::Ratio::one()) return "\"backoff_factor\" must be at least 1";
  if (idempotency && !effects) return "\"idempotency\" protects \"effects\", and there are none";
  if (!endpoints.empty() && (!calls.empty() || fan_out != 1 || calls_in_turn))
    return R"(each of the "endpoints" has its own calls: leave out "calls", "fan_out" and "calls_in_turn")";
  if (hedge_after > sim::Duration{} && hedge_after >= timeout) return R"("hedge_after" must be shorter than "timeout")";
  if (hedge_share > sim::Ratio::one()) return "\"hedge_share\" must be at most 100%";
  if (heartbeat == sim::Duration{} || refresh == sim::Duration{}) return R"("heartbeat" and "refresh" must be above 0s)";
  return wrong_endpoints(endpoints);
}

std::vector<std::string> Config::dependencies() const {
  std::vector<std::string> out = callees();
  if (!registry.empty()) out.push_back(registry + ":service-registry");
  return out;
}

std::vector<std::string> Config::callees() const {
  std::vector<std::string> out;
  for (const Endpoint& endpoint : endpoints) {
    for (const Downstream& call : endpoint.calls) {
      if (std::find(out.begin(), out.end(), call.to) == out.end()) out.push_back(call.to);
    }
  }
  std::string name;
  for (const char c : calls + ",") {
    if (c == ' ') continue;
    if (c != ',') {
      name += c;
    } else if (!name.empty()) {
      out.push_back(std::exchange(name, {}));
    }
  }
  return out;
}

}  // namespace protocols::services
