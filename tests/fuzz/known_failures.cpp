// Any text, as a baseline of `sweep`, gives a mistake or entries; and what is written of these reads back the same, comments too.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "tools/sweep/baseline/file.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto file = sim::cli::read_known_file(std::string(data, data + size));
  if (!file) {
    if (file.error().what.empty()) std::abort();
    return 0;
  }
  const std::string text = sim::cli::known_file_text(*file);
  const auto again = sim::cli::read_known_file(text);
  if (!again || again->entries.size() != file->entries.size() || sim::cli::known_file_text(*again) != text) std::abort();
  return 0;
}
