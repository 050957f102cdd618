// Networks: Docker's bridge networks, with their addresses and names (libnetwork of Moby 26).
//
// It follows from the settings alone. Which container has which address now is in the Bridge.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/roster.hpp"
#include "sim/engine/own_kernel.hpp"
#include "sim/node/ctx.hpp"
#include "tools/programs/linux/attachment.hpp"
#include "tools/programs/servers/config.hpp"

namespace sim::servers {

using own_kernel::Bridge;
using own_kernel::Port;

/// In Config::network_mode, as in Compose, before the name of the owner of the network.
inline constexpr std::string_view kSidecarOf = "service:";

/// An entry of Config::networks.
struct Membership {
  std::string network{};
  std::optional<kernel::Subnet> subnet{};
  std::optional<kernel::Subnet> ip_range{};
  std::optional<std::uint32_t> gateway{};
  std::optional<std::uint32_t> ip{};
  std::vector<std::string> aliases{};
};

std::string address_text(std::uint32_t address);
/// As Config::wrong.
std::string wrong_network_setting(const Config& config);
/// As Config::wrong_references.
std::string wrong_network_references(const check::Surroundings& around);
/// Whether it can come back at another address.
bool can_move(const Config& config);

/// The other containers that have the same interfaces now.
std::vector<const Port*> sharers_of(const Bridge& bridge, const Port& port);
/// The container that gets a packet. Nothing: none has that address now.
std::optional<NodeId> holder_of(const Bridge& bridge, kernel::Endpoint endpoint);

class Networks {
 public:
  /// `config` is that of the node which asks. A client has that of its target.
  Networks(const Ctx& ctx, const check::Roster& roster, const Config& config);

  const std::string& hostname() const { return hostname_; }
  /// The container whose network this one joins, if it is a sidecar.
  std::optional<NodeId> owner() const { return owner_; }
  /// Whether it is a sidecar, or has one.
  bool is_shared() const { return is_shared_; }
  /// Whether something outside of the scenario has that address, and refuses connections.
  bool is_foreign(const Bridge& bridge, std::uint32_t address) const;
  bool is_fixed(std::uint32_t address) const;

  /// In each of its networks the fixed address, or the lowest free one. Nothing: a network has none left.
  std::optional<std::vector<std::uint32_t>> free_addresses(const Bridge& bridge) const;
  kernel::Attachment attachment(const Ctx& ctx, const Bridge& bridge, const Port& own) const;
  std::string hosts_file(const Port& own) const;

 private:
  struct Network {
    kernel::Subnet subnet{};
    kernel::Subnet range{};  ///< from which addresses are handed out
    std::vector<std::uint32_t> fixed{};
  };

  void add_networks();
  std::string container_name(const Ctx& ctx, NodeId node) const;
  std::vector<std::string> names_of(const Ctx& ctx, NodeId node, const std::string& network) const;
  const std::string& network_at(std::uint32_t address) const;

  std::map<std::string, Config> systems_;
  std::map<std::string, Network> networks_;
  std::vector<Membership> own_;
  std::optional<NodeId> owner_;
  bool is_shared_ = false;
  std::string hostname_;
  std::string domainname_;
  std::vector<std::string> extra_hosts_;
};

}  // namespace sim::servers
