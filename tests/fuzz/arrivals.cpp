// Any bytes, as a file of arrivals, give a mistake or a sorted list of times.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "sim/core/time.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/files/arrivals.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  sim::Value options = sim::Value::Map{{"file", "a"}};
  if (size % 2 == 1) sim::tree::put(options, "duration_unit", "ms");  // without it, a unit is assumed or asked for
  const auto read = sim::cli::arrivals_of_csv(std::string(data, data + size), options);
  if (!read) {
    if (read.error().what.empty()) std::abort();
    return 0;
  }
  if (sim::tree::items(*read, "times").empty()) std::abort();
  sim::Duration last{};
  for (const sim::Value& time : sim::tree::items(*read, "times")) {
    const auto at = sim::parse_duration(*time.text());
    if (!at || *at < last) std::abort();
    last = *at;
  }
  return 0;
}
