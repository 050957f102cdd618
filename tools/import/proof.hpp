// Proof: runs an imported model at the recorded load, and holds each service against the recording.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/registry.hpp"
#include "sim/spans/summary.hpp"
#include "tools/traces/model.hpp"

namespace sim::cli {

// A difference is named above these shares of the recorded figure. That of errors is a share of all requests.
inline constexpr double kRateTolerance = 0.10;
inline constexpr double kErrorsTolerance = 0.03;
inline constexpr double kP50Tolerance = 0.10;
inline constexpr double kP99Tolerance = 0.25;

struct Imported {
  imports::Model model;
  std::uint64_t spans = 0;
  std::uint64_t traces = 0;
  std::vector<spans::ServiceRow> recorded{};  ///< empty for a list of dependencies
  spans::SlowPath path{};
};

enum class Figure : std::uint8_t { rate, errors, p50, p99 };

struct Difference {
  std::size_t service = 0;  ///< its place in the model
  Figure figure{};
  double recorded = 0;  ///< as figure_of() gives them
  double modelled = 0;
  std::string cause{};  ///< the likely one
};

struct Proof {
  double seconds = 0;                     ///< of load
  std::vector<spans::ServiceRow> rows{};  ///< in the order of the model, with the names of the traces
  std::vector<Difference> differences{};
};

/// Requests a second, errors in percent, or milliseconds. The row's requests arrived in `seconds`.
double figure_of(Figure figure, const spans::ServiceRow& row, double seconds);
/// The recorded rows in the order of the model.
std::vector<spans::ServiceRow> recorded_rows(const Imported& imported);

/// `scenario` is the model's text. Error: why the model could not be checked.
Result<Proof> prove(const Imported& imported, const std::string& scenario, const Registry& registry);

}  // namespace sim::cli
