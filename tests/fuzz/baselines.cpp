// Any text, as a baseline of `drill`, gives a mistake or entries; and what is written of these reads back the same.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "tools/drill/baseline.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto entries = sim::drill::read_baseline(std::string(data, data + size));
  if (!entries) {
    if (entries.error().what.empty()) std::abort();
    return 0;
  }
  const std::string text = sim::drill::baseline_text(*entries);
  const auto again = sim::drill::read_baseline(text);
  if (!again || again->empty() != entries->empty() || sim::drill::baseline_text(*again) != text) std::abort();
  return 0;
}
