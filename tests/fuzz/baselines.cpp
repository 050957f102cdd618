// Any text, as a baseline of `drill`, gives a mistake or entries; and what is written of these reads back the same, comments too.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "tools/drill/baseline_file.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto baseline = sim::drill::read_baseline_file(std::string(data, data + size));
  if (!baseline) {
    if (baseline.error().what.empty()) std::abort();
    return 0;
  }
  if (!sim::drill::dropped_comments(*baseline).empty()) std::abort();
  const std::string text = sim::drill::baseline_file_text(*baseline);
  const auto again = sim::drill::read_baseline_file(text);
  if (!again || again->entries.empty() != baseline->entries.empty() || sim::drill::baseline_file_text(*again) != text) std::abort();
  return 0;
}
