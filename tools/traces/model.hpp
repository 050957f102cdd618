// Model: services, their endpoints and calls, as traces show them; and the scenario that says the same.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tools/traces/recording.hpp"

namespace sim::imports {

inline constexpr std::uint32_t kOutside = ~std::uint32_t{0};

/// The fields are those of `service` (docs/systems/service.md).
struct CallModel {
  std::uint32_t service = 0;  ///< places in the model
  std::uint32_t endpoint = 0;
  double times = 1;
  std::uint32_t step = 0;
  bool in_turn = false;
  bool fallback = false;
  bool wait = true;
};

struct EndpointModel {
  std::string name;
  double outside = 0;  ///< requests from outside, a second
  Duration time{};
  std::vector<std::pair<double, double>> spread;  ///< factors by percentile; empty: always `time`
  double failures = 0;
  std::vector<CallModel> calls;
};

struct ServiceModel {
  std::string name;  ///< as in the traces
  std::uint64_t instances = 1;
  std::uint64_t workers = 0;  ///< of each
  std::vector<EndpointModel> endpoints;
  bool judged = false;  ///< it has enough requests, and few enough errors, for the claim goodput-recovers
};

/// A latency from `least` to `most`, between two services or with the clients (kOutside).
struct LinkModel {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  Duration least{};
  Duration most{};
};

struct Model {
  std::vector<ServiceModel> services;
  LinkModel network;
  std::vector<LinkModel> links;  ///< those that differ from it
  double seconds = 1;            ///< the time in which the recorded requests would arrive at the scenario's rate
  Duration timeout{};
  double in_flight = 0;  ///< requests from outside, on average
  std::vector<std::string> assumptions;
};

/// `sampled` is the share of all requests that the traces have. Error: no span is a request.
Result<Model> model_of(const Forest& forest, const spans::Names& names, double sampled);
/// From Jaeger's dependencies, which have counts and no times.
Model model_of(const std::vector<CountedEdge>& edges, const spans::Names& names);

/// The name of each service as a system: only letters, digits and "._-", and no name that a scenario reserves.
std::vector<std::string> system_names(const Model& model);
/// The scenario file, laid out for people.
std::string scenario_text(const Model& model, const std::string& name);

}  // namespace sim::imports
