// The settings of the team and of its loops.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "protocols/compute/openmp/bugs.hpp"
#include "protocols/compute/openmp/dealer.hpp"

namespace protocols::openmp {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// How the cost of an iteration depends on its number. The mean is about Config::cost in each.
enum class Shape : std::uint8_t { even, rising, falling, spiky };
SIM_DESCRIBE_ENUM(Shape, even, rising, falling, spiky)

struct Config {
  Runtime runtime = Runtime::libgomp;
  std::string schedule = "static";
  std::uint32_t chunk = 0;
  std::uint32_t iterations = 1000;
  std::uint32_t loops = 1;
  sim::Duration cost = 1_us;
  Shape shape = Shape::even;
  sim::Duration chunk_cost = 50_ns;
  sim::Duration serial{};
  SIM_DESCRIBE(Config, runtime, schedule, chunk, iterations, loops, cost, shape, chunk_cost, serial)

  /// The first problem with the settings for this number of threads, or "".
  std::string wrong(std::size_t nodes) const;
  Dealer dealer(std::size_t threads) const;
  /// The core time of these iterations. `salt` decides which ones are the spikes.
  sim::Duration cost_of(const Chunk& some, std::uint64_t salt) const;
};

}  // namespace protocols::openmp
