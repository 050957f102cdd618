// Reads the places of nodes and the links between them: hosts, zones, regions, links, clocks.
#include <algorithm>
#include <set>

#include "sim/scenario/reading.hpp"

namespace sim::reading {

namespace {

constexpr std::size_t kMostLinks = 1'000'000;

/// Whether a target of that name exists that is neither a zone nor a region.
bool is_taken(const Scenario& scenario, std::string_view name) {
  return scenario.find_node(name) || name == "any" || find_system(scenario, name) != nullptr;
}

Zone* find_zone(Scenario& scenario, std::string_view name) {
  const auto at = std::find_if(scenario.zones.begin(), scenario.zones.end(), [&](const Zone& zone) { return zone.name == name; });
  return at == scenario.zones.end() ? nullptr : &*at;
}

/// One end of a link: the named nodes, and the clients in a named place.
Pick read_end(const Object& link, std::string_view key, const Scenario& scenario) {
  Pick out;
  const Value* end = link.find(key);
  if (end == nullptr) return out;
  read_nodes(*end, link.path(key), scenario, out, link.errors());
  for (const ClientPlan& group : scenario.clients) {
    const Value near(group.near);
    const bool named =
        *end == near || (end->list() != nullptr && std::find(end->list()->begin(), end->list()->end(), near) != end->list()->end());
    if (!group.near.empty() && named) out.nodes.insert(out.nodes.end(), group.members.begin(), group.members.end());
  }
  return out;
}

void read_distances(const Value& value, Scenario& scenario, Errors& errors) {
  const auto read = [&](std::string_view key, Distance distance, Link link) {
    const Value* found = value.find(key);
    if (found == nullptr) return link;
    const Object object(*found, "/network/" + std::string(key), {format::kLink}, errors);
    if (object.valid()) read_link(object, link);
    scenario.distances.push_back({distance, link});
    return link;
  };
  read("within_host", Distance::host, kLoopback);
  const bool named = value.find("between_zones") != nullptr;
  const Link zones = read("between_zones", Distance::region, scenario.network);
  read("between_regions", Distance::world, zones);
  if (named && value.find("between_regions") == nullptr) scenario.distances.push_back({Distance::world, zones});
}

}  // namespace

void read_network(const Value& value, Scenario& scenario, Errors& errors) {
  const Object object(value, "/network", {format::kLink, format::kNetworkOnly}, errors);
  read_link(object, scenario.network);
  object.read("checksum", scenario.checksums);
  if (object.find("latency_files") != nullptr) object.wrong("latency_files", "files are not read here: state `links`");
  read_distances(value, scenario, errors);
  const Value* links = object.find("links");
  if (links == nullptr) return;
  if (links->list() == nullptr) {
    object.wrong("links", "found " + links->to_json() + ", expected a list of links");
    return;
  }
  for (std::size_t i = 0; i < links->list()->size(); ++i) {
    const Object entry((*links->list())[i], "/network/links/" + std::to_string(i), {format::kLink, format::kLinkOnly}, errors);
    if (!entry.valid()) continue;
    Link link = scenario.network;
    read_link(entry, link);
    bool one_way = false;
    entry.read("one_way", one_way);
    const Pick from = read_end(entry, "from", scenario);
    const Pick to = read_end(entry, "to", scenario);
    const std::size_t pairs = from.nodes.size() * to.nodes.size();
    if (pairs + scenario.links.size() > kMostLinks) {
      errors.push_back({entry.path(), "it means " + std::to_string(pairs) + " links between two nodes, expected at most " +
                                          std::to_string(kMostLinks) + " in all: zones and regions have no such limit"});
      return;
    }
    for (const NodeId a : from.nodes) {
      for (const NodeId b : to.nodes) {
        scenario.links.push_back({a, b, link});
        if (!one_way) scenario.links.push_back({b, a, link});
      }
    }
  }
}

void read_hosts(const Value& value, Scenario& scenario, Errors& errors) {
  if (value.map() == nullptr) {
    errors.push_back({"/hosts", "found " + value.to_json() + ", expected an object of hosts by their names"});
    return;
  }
  std::set<NodeId> placed;
  for (const auto& [name, entry] : *value.map()) {
    const std::string path = "/hosts/" + name;
    check_one_line(name, path, errors);
    const Object object(entry, path, {format::kHost}, errors);
    if (!object.valid()) continue;
    HostPlan host{.name = name, .nodes = {}};
    object.read("cores", host.cores);
    object.read("speed", host.speed);
    object.read("memory", host.memory);
    if (host.speed == Ratio{}) object.wrong("speed", "expected more than 0%");
    Pick pick;
    if (const Value* nodes = object.find("nodes"); nodes != nullptr) read_nodes(*nodes, path + "/nodes", scenario, pick, errors);
    for (const NodeId id : pick.nodes) {
      if (!placed.insert(id).second) object.wrong("nodes", scenario.name_of(id) + " runs on another host already");
    }
    if (const auto node = scenario.find_node(name); node && pick.nodes != std::vector<NodeId>{*node})
      errors.push_back({path, "the name \"" + name + "\" is taken"});
    host.nodes = std::move(pick.nodes);
    scenario.hosts.push_back(std::move(host));
  }
}

void read_clocks(const Value& value, Scenario& scenario, Errors& errors) {
  if (value.map() == nullptr) {
    errors.push_back({"/clocks", "found " + value.to_json() + ", expected an object of clocks by the names of nodes"});
    return;
  }
  for (const auto& [name, entry] : *value.map()) {
    Pick who;
    read_nodes(Value(name), "/clocks/" + name, scenario, who, errors);
    const Object object(entry, "/clocks/" + name, {format::kClock}, errors);
    if (!object.valid()) continue;
    Clock clock;
    object.read_signed("offset", clock.offset);
    object.read_drift("drift", clock.drift_per_billion);
    for (const NodeId id : who.nodes) scenario.clocks.push_back({id, clock});
  }
}

void read_zones(const Value& value, Scenario& scenario, Errors& errors) {
  if (value.map() == nullptr) {
    errors.push_back({"/zones", "found " + value.to_json() + ", expected an object of lists of nodes by the names of zones"});
    return;
  }
  for (const auto& [name, nodes] : *value.map()) {
    const std::string path = "/zones/" + name;
    if (name.empty()) errors.push_back({path, "a zone needs a name"});
    check_one_line(name, path, errors);
    if (is_taken(scenario, name)) errors.push_back({path, "the name \"" + name + "\" is taken"});
    Pick pick;
    read_nodes(nodes, path, scenario, pick, errors);
    scenario.zones.push_back({name, std::move(pick.nodes)});
  }
}

// If a region lists nodes, they are in a zone of their own with the region's name.
void read_regions(const Value& value, Scenario& scenario, Errors& errors) {
  if (value.map() == nullptr) {
    errors.push_back(
        {"/regions", "found " + value.to_json() + ", expected an object of lists of zones or nodes by the names of regions"});
    return;
  }
  for (const auto& [name, members] : *value.map()) {
    const std::string path = "/regions/" + name;
    const bool whole = members.list() != nullptr && *members.list() == Value::List{Value(name)};  // one zone of that name
    if (name.empty()) errors.push_back({path, "a region needs a name"});
    check_one_line(name, path, errors);
    if (is_taken(scenario, name) || (!whole && find_zone(scenario, name) != nullptr))
      errors.push_back({path, "the name \"" + name + "\" is taken"});
    const auto number = static_cast<std::uint32_t>(scenario.regions.size() + 1);
    Pick nodes;
    const Value::List one{members};
    for (const Value& member : members.list() != nullptr ? *members.list() : one) {
      if (Zone* zone = member.text() == nullptr ? nullptr : find_zone(scenario, *member.text()); zone != nullptr) {
        zone->region = number;
      } else {
        read_nodes(member, path, scenario, nodes, errors);
      }
    }
    for (const NodeId id : nodes.nodes) {
      for (const Zone& zone : scenario.zones) {
        if (std::find(zone.nodes.begin(), zone.nodes.end(), id) != zone.nodes.end())
          errors.push_back({path, scenario.name_of(id) + " stands in " + zone.name + " already"});
      }
    }
    if (!nodes.nodes.empty()) scenario.zones.push_back({name, std::move(nodes.nodes), number});
    scenario.regions.push_back(name);
  }
}

void check_places(const Value& clients, const Scenario& scenario, Errors& errors) {
  if (clients.list() == nullptr) return;
  std::vector<std::string> names = scenario.regions;
  for (const Zone& zone : scenario.zones) {
    if (std::find(names.begin(), names.end(), zone.name) == names.end()) names.push_back(zone.name);
  }
  for (std::size_t i = 0; i < clients.list()->size(); ++i) {
    const Value* near = (*clients.list())[i].find("near");
    if (near == nullptr || near->text() == nullptr || scenario.find_place(*near->text())) continue;
    errors.push_back({"/clients/" + std::to_string(i) + "/near",
                      "unknown zone or region \"" + *near->text() + "\", " +
                          (names.empty() ? "the scenario has none" : expected_one_of(*near->text(), names))});
  }
}

}  // namespace sim::reading

namespace sim {

std::optional<Place> Scenario::find_place(std::string_view wanted) const {
  std::vector<Place> places;
  for (std::uint32_t i = 0; i < zones.size(); ++i) {
    if (zones[i].name == wanted) return Place{i + 1, zones[i].region};
    if (zones[i].region > 0 && regions[zones[i].region - 1] == wanted) places.push_back({i + 1, zones[i].region});
  }
  if (places.size() == 1) return places.front();
  const auto region = std::find(regions.begin(), regions.end(), wanted);
  if (region == regions.end()) return std::nullopt;
  // In the region, but in none of its zones. A region of clients alone has none.
  return Place{static_cast<std::uint32_t>(zones.size()) + 1, static_cast<std::uint32_t>(region - regions.begin()) + 1};
}

}  // namespace sim
