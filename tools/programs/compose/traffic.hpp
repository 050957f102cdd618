// The HTTP requests of `simulate test`: those that the user names, and one for each other published port that answers HTTP.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/check/caveats.hpp"
#include "tools/manifests/compose.hpp"
#include "tools/programs/compose/command.hpp"
#include "tools/programs/http/request.hpp"

namespace sim::servers::compose {

/// The default bound of `service-returns`.
inline constexpr Duration kRecovery = 20_s;

struct PlannedRequest {
  std::string system{};
  http::Request request{};
  bool is_named = false;  ///< otherwise only a probe can tell whether and how it is answered
  std::string service{};
  bool is_published = true;  ///< false: only a health check names its port
  bool discovers = false;    ///< the answers on its port may name further requests
};

struct Traffic {
  std::vector<PlannedRequest> requests{};
  Value promises{};
  std::vector<std::string> not_checked{};
  check::Caveats undecided{};  ///< for services at which no request has succeeded

  void leave_out(const std::string& target, const std::string& why);
};

/// For the services that are systems of `scenario`. Mistakes are added to the findings of the project.
Traffic read_traffic(manifests::compose::Project& project, const Value& scenario, const cli::TestOptions& options);
/// Adds the clients, and the time in which they show that the services are stable.
Value with_traffic(Value scenario, const Traffic& traffic);
/// The same with only the requests that the user has named. Nothing: there are no others.
std::optional<Value> with_named_traffic(const Value& scenario, Traffic traffic, const std::string& why);
/// A line for each request of a scenario.
std::string requests_text(const Value& scenario);

}  // namespace sim::servers::compose
