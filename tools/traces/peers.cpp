// Names for services and peers. A name is as short as it can be without standing for two things.
#include <cctype>

#include "tools/traces/recording.hpp"

namespace sim::imports {

namespace {

using TextSets = std::map<std::string, std::set<std::string>>;

/// Returns the names of all services that report spans.
std::set<std::string> separate_namespaces(Recording& recording) {
  std::map<std::uint32_t, std::map<std::uint32_t, std::uint32_t>> names;  // by service and namespace
  for (const RawSpan& raw : recording.spans) names[raw.span.service][raw.space] = raw.span.service;
  std::set<std::string> out;
  for (auto& [service, spaces] : names) {
    const bool ambiguous = spaces.size() - spaces.count(0) > 1;
    out.insert(recording.names[service]);
    for (auto& [space, name] : spaces) {
      if (ambiguous && space != 0) name = recording.names.number(recording.names[space] + "/" + recording.names[service]);
    }
  }
  for (RawSpan& raw : recording.spans) raw.span.service = names[raw.span.service][raw.space];
  return out;
}

class PeerNames {
 public:
  PeerNames(const std::map<Peer, std::uint32_t>& peers, std::set<std::string> services) : services_(std::move(services)) {
    for (const auto& [peer, number] : peers) {
      if (!peer.port.empty()) ports_[{kind_of(peer), peer.host}].insert(peer.port);
    }
    for (const auto& [peer, number] : peers) {
      if (place_of(peer).empty()) continue;
      places_[kind_of(peer)].insert(place_of(peer));
      kinds_[place_of(peer)].insert(kind_of(peer));
    }
  }

  std::string name_of(const Peer& peer) const {
    std::string kind = kind_of(peer);
    std::string place = place_of(peer);
    if (kind.empty()) return peer.host.empty() ? kind : place;
    // The hosts of a named service are its instances. Those of a kind of database are different databases.
    if (peer.system.empty() || place.empty() || places_.at(kind).size() == 1) return kind;
    const bool telling = std::isalpha(static_cast<unsigned char>(place.front())) != 0 && peer.host != "localhost";
    return telling && kinds_.at(place).size() == 1 && !services_.contains(place) ? place : kind + " " + place;
  }

 private:
  static std::string kind_of(const Peer& peer) { return peer.service.empty() ? peer.system : peer.service; }
  std::string place_of(const Peer& peer) const {
    if (peer.host.empty()) return peer.database;
    const auto ports = ports_.find({kind_of(peer), peer.host});
    return peer.port.empty() || ports->second.size() == 1 ? peer.host : peer.host + ":" + peer.port;
  }

  std::set<std::string> services_;
  std::map<std::pair<std::string, std::string>, std::set<std::string>> ports_;  // by kind and host
  TextSets places_;                                                             // by kind
  TextSets kinds_;                                                              // by place
};

}  // namespace

void name_services(Recording& recording) {
  const PeerNames peers(recording.peers, separate_namespaces(recording));
  std::vector<std::uint32_t> names(recording.peers.size());
  for (const auto& [peer, number] : recording.peers) names[number] = recording.names.number(peers.name_of(peer));
  for (RawSpan& raw : recording.spans) raw.span.peer = names[raw.peer];
}

}  // namespace sim::imports
