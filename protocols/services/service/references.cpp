// What the settings of a service say about other services.
#include <algorithm>

#include "protocols/services/service/config.hpp"

namespace protocols::services {

namespace {

/// Empty if a version has no endpoints, because that one takes every request. Reading only the names keeps a large graph quick.
std::vector<std::string> endpoints_of(const sim::check::Neighbour& service) {
  std::vector<std::string> out;
  for (const sim::Value& config : service.configs) {
    const sim::Value* endpoints = config.find("endpoints");
    if (endpoints == nullptr || endpoints->list() == nullptr || endpoints->list()->empty()) return {};
    for (const sim::Value& endpoint : *endpoints->list()) {
      const sim::Value* name = endpoint.find("name");
      if (name != nullptr && name->text() != nullptr) out.push_back(*name->text());
    }
  }
  return out;
}

}  // namespace

std::string Config::wrong_references(const sim::check::Surroundings& around) const {
  std::map<std::string, std::vector<std::string>> offered;
  for (const std::string& name : callees()) {
    const sim::check::Neighbour* callee = around.find(name);
    if (callee != nullptr && callee->protocol == "service") offered[name] = endpoints_of(*callee);
  }
  for (const Endpoint& endpoint : endpoints) {
    for (const Downstream& call : endpoint.calls) {
      const std::vector<std::string>& known = offered[call.to];
      if (call.endpoint.empty() || known.empty() || std::find(known.begin(), known.end(), call.endpoint) != known.end()) continue;
      return "the endpoint " + sim::to_json(endpoint.name) + " calls " + sim::to_json(call.endpoint) + " of " + call.to + ", " +
             sim::expected_one_of(call.endpoint, known);
    }
  }
  return {};
}

}  // namespace protocols::services
