// The settings of the control plane and of the sidecars, and the resources that they stand for.
#pragma once

#include <string>
#include <vector>

#include "protocols/services/mesh/messages.hpp"

namespace protocols::mesh {

/// The resources of one version, without the endpoints.
struct Plan {
  std::map<std::string, balancer::Config> clusters;
  Routes routes;
  Listener listener;
  std::string wrong;  ///< the first mistake in the settings, or ""
};

struct ControlConfig {
  std::vector<std::string> services;
  std::string defaults;
  std::vector<std::string> authorization;
  Mtls mtls = Mtls::permissive;              // Istio
  Duration certificate_lifetime = 86'400_s;  // Istio
  Duration refresh = 1_s;
  std::string source;
  SIM_DESCRIBE(ControlConfig, services, defaults, authorization, mtls, certificate_lifetime, refresh, source)

  Plan plan() const;
  std::string wrong() const;
  std::vector<std::string> dependencies() const;
};

struct SidecarConfig {
  std::string control = "mesh-control";
  Duration keepalive = 1_s;
  std::string identity;
  std::vector<std::string> labels;
  SIM_DESCRIBE(SidecarConfig, control, keepalive, identity, labels)

  std::string wrong() const { return keepalive < 1_ms ? "\"keepalive\" must be at least 1ms" : ""; }
  std::vector<std::string> dependencies() const { return {control + ":mesh-control"}; }
};

}  // namespace protocols::mesh
