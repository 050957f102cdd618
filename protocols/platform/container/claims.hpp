// The promises of a container engine. Their models are from the OCI specifications and Docker's documentation.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "protocols/platform/container/node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::container {

using Hosts = sim::check::Cluster<Daemon>;
using sim::check::Violation;

/// The files of an image as overlayfs finds them: from the top layer down, without unpacking any.
Tree files_by_lookup(const std::vector<Layer>& layers);

Violation rootfs_is_the_image(const Hosts& hosts, NodeId changed);
Violation writes_stay_private(const Hosts& hosts, NodeId changed);
Violation layers_in_use_stay(const Hosts& hosts, NodeId changed);
Violation services_come_up(const Hosts& hosts, NodeId changed);

class DependenciesFirst {
 public:
  Violation operator()(const Hosts& hosts, NodeId changed);

 private:
  std::set<std::pair<std::string, Condition>> reached_;  // by the name of the container
};

class RestartsFollowPolicy {
 public:
  Violation operator()(const Hosts& hosts, NodeId changed);

 private:
  struct Past {
    Time ran{};
    std::uint32_t quick_restarts = 0;
    std::uint32_t restarts = 0;
  };
  std::map<std::string, Past> past_;
};

class StopsHold {
 public:
  Violation operator()(const Hosts& hosts, NodeId changed);

 private:
  std::set<std::string> stopped_;
};

class GraceIsGiven {
 public:
  Violation operator()(const Hosts& hosts, NodeId changed);

 private:
  std::map<std::string, Time> asked_;  // when its present process was first asked to stop
};

}  // namespace protocols::container
