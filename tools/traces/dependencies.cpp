// A model from Jaeger's list of dependencies.
#include <algorithm>
#include <map>

#include "tools/traces/variants.hpp"

namespace sim::imports {

// A service gets at least as many requests as it makes calls on one edge. Those that no edge brings come from outside. So all
// counts keep their proportions, and a cycle ends.
Model model_of(const std::vector<CountedEdge>& edges, const spans::Names& names) {
  constexpr double kRate = 100;
  Model model;
  std::map<std::uint32_t, std::uint32_t> places;
  std::map<Place, double> counts;
  const auto place_of = [&](std::uint32_t name) {
    const auto [at, fresh] = places.try_emplace(name, places.size());
    if (fresh) model.services.push_back({.name = names[name], .endpoints = {{.name = "request", .variants = {{.time = 1_ms}}}}});
    return at->second;
  };
  for (const CountedEdge& edge : edges) {
    const std::uint32_t from = place_of(edge.from);
    counts[{from, place_of(edge.to)}] += edge.calls;
  }
  std::vector<double> called(places.size());
  for (const auto& [ends, calls] : counts) called[ends.second] += calls;
  std::vector<double> requests = called;
  for (const auto& [ends, calls] : counts) requests[ends.first] = std::max(requests[ends.first], calls);
  if (requests == called) requests.front() *= 2;  // only cycles: requests must begin somewhere
  double outside = 0;
  for (std::size_t i = 0; i < called.size(); ++i) outside += requests[i] - called[i];
  for (std::size_t i = 0; i < called.size(); ++i)
    model.services[i].endpoints[0].outside = kRate * (requests[i] - called[i]) / outside;
  for (const auto& [ends, calls] : counts)
    model.services[ends.first].endpoints[0].variants[0].calls.push_back(
        {.service = ends.second, .times = calls / requests[ends.first]});
  model.network = {0, 0, 500_us, 500_us};
  model.assumptions = {
      "the file has counts of calls and no times: each request takes 1ms, each message 500us, and all calls are parallel",
      "100 requests a second from outside, to the services that call more than they are called", "one instance for each service"};
  model.decisive = {"no limit of workers, no timeout below 60s, no retries and no fallbacks"};
  return model;
}

}  // namespace sim::imports
