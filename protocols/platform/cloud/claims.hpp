// The promises of the cloud. They watch all its nodes: the control plane, the racks, and the agents of instances.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/platform/cloud/node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::cloud {

using Cloud = sim::check::Cluster<Node>;
using sim::check::Violation;

const Node& control_of(const Cloud& cloud);
std::vector<NodeId> racks_of(const Cloud& cloud);

/// A launch is known by its token, or by its call if `by_token` is false.
struct LaunchedOnce {
  bool by_token = true;
  std::map<std::string, std::pair<std::uint32_t, Time>> first{};  ///< its first instance, and when
  Violation operator()(const Cloud& cloud, NodeId changed);
};

struct OneWriter {
  std::map<std::string, std::pair<NodeId, Time>> writers;  ///< by disk: who wrote last, and when
  Violation operator()(const Cloud& cloud, NodeId changed);
};

/// Keeps its own account of each rack, from the moments at which machines are switched on and off.
struct BillEqualsUse {
  struct Account {
    std::uint32_t incarnation = 0;
    std::uint64_t closed = 0;  ///< seconds
    std::map<std::uint32_t, Time> open;
  };
  std::map<NodeId, Account> accounts;
  Violation operator()(const Cloud& cloud, NodeId changed);
};

struct CooldownHolds {
  std::map<std::uint32_t, Time> last;
  std::uint32_t incarnation = 0;
  Violation operator()(const Cloud& cloud, NodeId changed);
};

Violation hosts_hold(const Cloud& cloud, NodeId changed);
Violation deny_wins(const Cloud& cloud, NodeId changed);

/// Judges each group by what really runs on the racks. That takes long in a large cloud, so an answer is good for a second.
struct EachGroup {
  Violation (*judge)(const Cloud&, std::uint32_t group) = nullptr;
  Time next{};
  Violation found{};
  Violation operator()(const Cloud& cloud, NodeId changed);
};
Violation size_missed(const Cloud& cloud, std::uint32_t group);
Violation out_of_balance(const Cloud& cloud, std::uint32_t group);

}  // namespace protocols::cloud
