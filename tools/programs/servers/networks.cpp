#include "tools/programs/servers/networks.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/core/ascii.hpp"
#include "sim/core/digest.hpp"
#include "tools/programs/servers/options_text.hpp"

namespace sim::servers {

namespace {

using kernel::Subnet;

/// That of docker0, which is outside of the scenario.
constexpr const char* kHostGateway = "172.17.0.1";

std::optional<std::uint32_t> address_in(const std::string& text) {
  in_addr address{};
  return inet_pton(AF_INET, text.c_str(), &address) == 1 ? std::optional(ntohl(address.s_addr)) : std::nullopt;
}

std::optional<Subnet> subnet_in(const std::string& text) {
  const std::size_t slash = text.find('/');
  const std::optional<std::uint32_t> address = address_in(text.substr(0, slash));
  const std::int64_t bits = integer_in(text.substr(slash + 1)).value_or(0);
  if (!address || bits < 1 || bits > 30) return std::nullopt;
  Subnet subnet{.prefix_bits = static_cast<std::uint8_t>(bits)};
  subnet.network = *address & subnet.netmask();
  subnet.gateway = subnet.network + 1;
  return subnet;
}

bool overlap(const Subnet& one, const Subnet& other) { return one.contains(other.network) || other.contains(one.network); }

Result<Membership> membership_in(const std::string& entry) {
  const Options options = options_in(entry);
  Membership membership{.network = options.front().first};
  const auto wrong = [&](const std::string& why) { return Error{"", fmt::format(R"("networks": found "{}": {})", entry, why)}; };
  if (!is_host_name(membership.network)) return wrong("it begins with the name of a network");
  for (const auto& [key, value] : std::span(options).subspan(1)) {
    if (key == "subnet" || key == "ip_range") {
      if (!subnet_in(value)) return wrong(key + " is an IPv4 network such as 192.0.2.0/24");
      (key == "subnet" ? membership.subnet : membership.ip_range) = subnet_in(value);
    } else if (key == "gateway" || key == "ip") {
      if (!address_in(value)) return wrong(key + " is an IPv4 address");
      (key == "gateway" ? membership.gateway : membership.ip) = address_in(value);
    } else if (key == "alias" && is_host_name(value)) {
      membership.aliases.push_back(value);
    } else {
      return wrong("its options are subnet, ip_range, gateway, ip and alias, and an alias is a host name");
    }
  }
  const auto is_outside = [&](std::uint32_t address) { return !membership.subnet || !membership.subnet->contains(address); };
  if (membership.ip && is_outside(*membership.ip)) return wrong("its ip needs a subnet that contains it");
  if (membership.gateway && is_outside(*membership.gateway)) return wrong("its gateway needs a subnet that contains it");
  if (membership.ip_range && is_outside(membership.ip_range->network)) return wrong("its ip_range needs a subnet that contains it");
  return membership;
}

/// What is wrong is left out: the loader reports that.
std::vector<Membership> memberships_of(const Config& config) {
  if (!config.network_mode.empty()) return {};
  if (config.networks.empty()) return {{.network = "default"}};
  std::vector<Membership> memberships;
  for (const std::string& entry : config.networks) {
    if (Result<Membership> membership = membership_in(entry)) memberships.push_back(*std::move(membership));
  }
  return memberships;
}

/// Empty: it is no sidecar.
std::string owning_system(const Config& config) {
  return config.network_mode.starts_with(kSidecarOf) ? config.network_mode.substr(kSidecarOf.size()) : "";
}

/// Of "NAME:ADDRESS". Empty: it has another form.
std::string hosts_line_of(const std::string& entry) {
  const std::string name = entry.substr(0, entry.find(':'));
  std::string address = entry.substr(std::min(name.size() + 1, entry.size()));
  if (address == "host-gateway") address = kHostGateway;
  in6_addr of_v6{};
  const bool is_address = address_in(address) || inet_pton(AF_INET6, address.c_str(), &of_v6) == 1;
  return is_host_name(name) && is_address ? address + "\t" + name + "\n" : "";
}

/// As Docker shortens the id of a container.
std::string short_id_of(const std::string& container) {
  constexpr std::size_t kDigits = 12;
  return fmt::format("{:016x}", digest_of_text(container)).substr(0, kDigits);
}

bool has_address(const Port& port, std::uint32_t address) { return std::ranges::count(port.addresses, address) > 0; }

NodeId owner_of(const Port& port) { return port.owner.value_or(port.node); }

/// Whether packets reach it. A sidecar loses its network for good when the container that owns that goes down.
bool is_plugged(const Bridge& bridge, const Port& port) {
  if (!port.is_up || !port.owner) return port.is_up;
  const Port* const owner = bridge.port_of(*port.owner);
  return owner != nullptr && owner->is_up && owner->starts == port.starts_of_owner;
}

}  // namespace

std::string address_text(std::uint32_t address) {
  return fmt::format("{}.{}.{}.{}", address >> 24U, address >> 16U & 255U, address >> 8U & 255U, address & 255U);
}

// ---- settings -------------------------------------------------------------------------------------------------------

std::string wrong_network_setting(const Config& config) {
  std::set<std::string> names;
  for (const std::string& entry : config.networks) {
    const Result<Membership> membership = membership_in(entry);
    if (!membership) return membership.error().what;
    if (!names.insert(membership->network).second) return R"("networks" can have a name only once: )" + membership->network;
  }
  if (!config.network_mode.empty() && config.network_mode != "none" && owning_system(config).empty())
    return R"("network_mode" is "none" or "service:SYSTEM")";
  if (!config.network_mode.empty() && !config.networks.empty()) return R"("network_mode" and "networks" exclude each other)";
  for (const std::string& entry : config.extra_hosts) {
    if (hosts_line_of(entry).empty()) return R"("extra_hosts": found ")" + entry + R"(", expected NAME:ADDRESS)";
  }
  const auto is_name = [](const std::string& text) { return text.empty() || is_host_name(text); };
  if (!is_name(config.hostname) || !is_name(config.domainname) || !std::ranges::all_of(config.container_names, is_host_name))
    return R"("hostname", "domainname" and "container_names" have only letters, digits, '.', '_' and '-')";
  return {};
}

std::string wrong_network_references(const check::Surroundings& around) {
  const Config own = around.self().settings<Config>().front();
  if (const std::string owner = owning_system(own); !owner.empty()) {
    const check::Neighbour* other = around.find(owner);
    if (other == nullptr || other->protocol != "servers" || !owning_system(other->settings<Config>().front()).empty())
      return R"("network_mode": there is no system ")" + owner + R"(" of servers with a network of its own)";
  }
  for (const check::Neighbour& other : around.systems) {
    if (other.protocol != "servers") continue;
    for (const Membership& theirs : memberships_of(other.settings<Config>().front())) {
      for (const Membership& ours : memberships_of(own)) {
        if (ours.ip && ours.ip == theirs.ip && other.name != around.self().name)
          return fmt::format(R"("networks": {} has the address {} too)", other.name, address_text(*ours.ip));
        if (!ours.subnet || !theirs.subnet) continue;
        if (ours.network == theirs.network ? *ours.subnet != *theirs.subnet : overlap(*ours.subnet, *theirs.subnet))
          return fmt::format(R"("networks": the subnet of {} conflicts with that of {} in {})", ours.network, theirs.network,
                             other.name);
      }
    }
  }
  return {};
}

bool can_move(const Config& config) {
  return std::ranges::any_of(memberships_of(config), [](const Membership& membership) { return !membership.ip; });
}

// ---- the bridge -----------------------------------------------------------------------------------------------------

std::vector<const Port*> sharers_of(const Bridge& bridge, const Port& port) {
  std::vector<const Port*> sharers;
  if (!is_plugged(bridge, port)) return sharers;
  for (const Port& other : bridge.ports) {
    if (other.node != port.node && owner_of(other) == owner_of(port) && is_plugged(bridge, other)) sharers.push_back(&other);
  }
  return sharers;
}

std::optional<NodeId> holder_of(const Bridge& bridge, kernel::Endpoint endpoint) {
  std::optional<NodeId> holder;
  for (const Port& port : bridge.ports) {
    if (!has_address(port, endpoint.address.value) || !is_plugged(bridge, port)) continue;
    if (std::ranges::count(port.listening, endpoint.port) > 0) return port.node;
    if (!port.owner) holder = port.node;
  }
  return holder;
}

// ---- networks -------------------------------------------------------------------------------------------------------

Networks::Networks(const Ctx& ctx, const check::Roster& roster, const Config& config) {
  for (const auto& [system, settings] : roster.settings) systems_[system] = config_in(settings);
  add_networks();
  const bool is_client = !systems_.contains(ctx.group());
  const std::string owner = owning_system(config);
  // A sidecar has the files on names of its owner too.
  const Config& of_network = owner.empty() ? config : systems_.at(owner);
  if (!is_client && !ctx.members(owner).empty()) owner_ = ctx.members(owner).front();
  own_ = memberships_of(of_network);
  const auto is_its_sidecar = [&](const auto& system) { return owning_system(system.second) == ctx.group(); };
  is_shared_ = owner_ || std::ranges::any_of(systems_, is_its_sidecar);
  extra_hosts_ = of_network.extra_hosts;
  hostname_ = short_id_of(container_name(ctx, owner_.value_or(ctx.self())));
  if (is_client) {
    for (Membership& membership : own_) membership.ip.reset();
    return;
  }
  if (!of_network.hostname.empty()) hostname_ = of_network.hostname;
  domainname_ = of_network.domainname;
}

// Docker's first pools are 172.17.0.0/16 to 172.31.0.0/16, and docker0 has the first.
void Networks::add_networks() {
  constexpr std::uint32_t kFirstPool = 0xac120000;
  constexpr std::uint32_t kPoolSize = 1U << 16U;
  for (const auto& [name, config] : systems_) {
    for (const Membership& membership : memberships_of(config)) {
      Network& network = networks_[membership.network];
      if (membership.ip) network.fixed.push_back(*membership.ip);
      if (!membership.subnet) continue;
      network.subnet = *membership.subnet;
      network.subnet.gateway = membership.gateway.value_or(network.subnet.gateway);
      network.range = membership.ip_range.value_or(network.subnet);
    }
  }
  Subnet pool{.network = kFirstPool, .prefix_bits = 16};
  const auto has_pool = [&](const auto& other) { return other.second.subnet.network != 0 && overlap(other.second.subnet, pool); };
  for (auto& [name, network] : networks_) {
    if (network.subnet.network != 0) continue;
    while (std::ranges::any_of(networks_, has_pool) && pool.network != 0) pool.network += kPoolSize;
    pool.gateway = pool.network + 1;
    network.subnet = pool;
    network.range = pool;
  }
}

bool Networks::is_foreign(const Bridge& bridge, std::uint32_t address) const {
  const auto has_vacated = [&](const Port& port) { return std::ranges::count(port.vacated, address) > 0; };
  const auto is_its_gateway = [&](const auto& network) { return network.second.subnet.gateway == address; };
  return std::ranges::any_of(bridge.ports, has_vacated) || std::ranges::any_of(networks_, is_its_gateway);
}

bool Networks::is_fixed(std::uint32_t address) const {
  return std::ranges::count(networks_.at(network_at(address)).fixed, address) > 0;
}

std::optional<std::vector<std::uint32_t>> Networks::free_addresses(const Bridge& bridge) const {
  std::vector<std::uint32_t> addresses;
  for (const Membership& membership : own_) {
    if (!networks_.contains(membership.network)) return std::nullopt;  // an upgrade has named it
    const Network& network = networks_.at(membership.network);
    const auto is_held = [&](std::uint32_t address) { return holder_of(bridge, {.address = {address}}).has_value(); };
    const auto is_taken = [&](std::uint32_t address) {
      return is_held(address) || is_foreign(bridge, address) || is_fixed(address);
    };
    const std::uint32_t last = std::min(network.range.broadcast(), network.subnet.broadcast() - 1);
    std::uint32_t lowest = std::max(network.range.network, network.subnet.network + 1);
    while (lowest <= last && is_taken(lowest)) ++lowest;
    if (membership.ip ? is_held(*membership.ip) : lowest > last) return std::nullopt;
    addresses.push_back(membership.ip.value_or(lowest));
  }
  return addresses;
}

const std::string& Networks::network_at(std::uint32_t address) const {
  return std::ranges::find_if(networks_, [&](const auto& network) { return network.second.subnet.contains(address); })->first;
}

std::string Networks::container_name(const Ctx& ctx, NodeId node) const {
  const auto system = systems_.find(ctx.group_of(node));
  if (system == systems_.end()) return ctx.name_of(node);
  const std::span<const NodeId> members = ctx.members(system->first);
  const auto place = static_cast<std::size_t>(std::ranges::find(members, node) - members.begin());
  const std::vector<std::string>& names = system->second.container_names;
  return place < names.size() ? names[place] : ctx.name_of(node);
}

// buildEndpointDNSNames() of Moby. Each also exists with the name of the network behind it.
std::vector<std::string> Networks::names_of(const Ctx& ctx, NodeId node, const std::string& network) const {
  const std::string container = container_name(ctx, node);
  std::set<std::string> names{container, short_id_of(container)};
  if (const auto system = systems_.find(ctx.group_of(node)); system != systems_.end()) {
    const Config& config = system->second;
    names.insert(system->first);
    names.insert(config.aliases.begin(), config.aliases.end());
    if (!config.hostname.empty()) names.insert(config.hostname);
    for (const Membership& membership : memberships_of(config)) {
      if (membership.network == network) names.insert(membership.aliases.begin(), membership.aliases.end());
    }
  }
  std::set<std::string> all;
  for (const std::string& name : names) all.insert({ascii::to_lower(name), ascii::to_lower(fmt::format("{}.{}", name, network))});
  return {all.begin(), all.end()};
}

// The first of its networks that has a name answers for it.
kernel::Attachment Networks::attachment(const Ctx& ctx, const Bridge& bridge, const Port& own) const {
  kernel::Attachment attachment;
  std::map<std::string, std::vector<std::uint32_t>> names;
  attachment.is_shared = is_shared_ && is_plugged(bridge, own);
  for (const std::uint32_t address : is_plugged(bridge, own) ? own.addresses : std::vector<std::uint32_t>()) {
    const std::string& network = network_at(address);
    const Subnet& subnet = networks_.at(network).subnet;
    attachment.interfaces.push_back({.address = address, .subnet = subnet});
    std::map<std::string, std::vector<std::uint32_t>> here;
    for (const Port& port : bridge.ports) {
      const auto theirs = std::ranges::find_if(port.addresses, [&](std::uint32_t candidate) { return subnet.contains(candidate); });
      if (!port.is_up || port.owner || theirs == port.addresses.end()) continue;
      for (const std::string& name : names_of(ctx, port.node, network)) here[name].push_back(*theirs);
      attachment.pointers.push_back({.address = *theirs, .name = container_name(ctx, port.node) + "." + network});
    }
    names.merge(here);
  }
  for (const auto& [name, network] : networks_) {
    attachment.subnets.push_back(network.subnet);
    for (const auto& [system, config] : systems_) {
      for (const NodeId node : ctx.members(system)) {
        for (const std::string& unreachable : names_of(ctx, node, name)) names.try_emplace(unreachable);
      }
    }
  }
  for (auto& [name, addresses] : names) attachment.names.push_back({.name = name, .addresses = std::move(addresses)});
  return attachment;
}

std::string Networks::hosts_file(const Port& own) const {
  std::string text =
      "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nff00::0\tip6-mcastprefix\n"
      "ff02::1\tip6-allnodes\nff02::2\tip6-allrouters\n";
  for (const std::string& entry : extra_hosts_) text += hosts_line_of(entry);
  const std::string whole = domainname_.empty() ? hostname_ : hostname_ + "." + domainname_;
  const std::string first_label = whole.substr(0, whole.find('.'));
  for (const std::uint32_t address : own.addresses)
    text += fmt::format("{}\t{}{}\n", address_text(address), whole, first_label == whole ? "" : " " + first_label);
  return text;
}

}  // namespace sim::servers
