// The HTTP requests with which a health check asks its own container.
#pragma once

#include <string>
#include <vector>

#include "tools/programs/http/request.hpp"

namespace sim::servers::compose {

/// `command`: the words of the check. `service` may stand for localhost.
std::vector<http::Request> requests_in_healthcheck(const std::vector<std::string>& command, const std::string& service);

}  // namespace sim::servers::compose
