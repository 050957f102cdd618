// Containers for the command line: settings, claims, mutants.
#pragma once

#include "protocols/platform/container/node.hpp"
#include "protocols/platform/container/registry.hpp"
#include "sim/check/spec.hpp"

namespace protocols::container {

/// The spec of the protocol "container": the daemon of a host.
sim::check::Spec<Daemon> spec();
/// The spec of the protocol "container-registry".
sim::check::Spec<Registry> registry_spec();

}  // namespace protocols::container
