// Variants: the requests of one endpoint, sorted by the calls that they make, with the times and failures of each sort.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "tools/traces/model.hpp"

namespace sim::imports {

using Place = std::pair<std::uint32_t, std::uint32_t>;  ///< a service and its endpoint in the model
using LineKey = std::pair<Place, bool>;                 ///< a callee, and whether the caller waits

/// By its caller's clock.
struct SeenCall {
  Time begin{};
  Time end{};
  LineKey line{};
  bool error = false;  ///< of a kind that the model has too
  bool lost = false;   ///< it failed although its server did not
  std::uint32_t attempts = 1;
};

struct SeenRequest {
  Time begin{};  ///< after its wait for a worker
  Time end{};
  bool error = false;
  bool open = false;
  std::vector<SeenCall> calls{};  ///< in the order in which they begin
};

struct FittedEndpoint {
  std::vector<VariantModel> variants;  ///< the most frequent first
  bool blurred = false;                ///< its requests differ in more ways than variants can hold
  bool mixed_fallback = false;         ///< a failed call sometimes fails its request, and sometimes not
};

/// `requests` is not empty.
FittedEndpoint fit_endpoint(const std::vector<SeenRequest>& requests);

}  // namespace sim::imports
