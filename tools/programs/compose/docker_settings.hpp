// The fields of a service that only "behaviour": "docker" simulates.
#pragma once

#include <set>
#include <string>

#include "tools/programs/compose/service.hpp"

namespace sim::servers::compose {

/// Returns the fields that it has read.
std::set<std::string> add_docker_settings(const ServiceInput& input, Service& service);

}  // namespace sim::servers::compose
