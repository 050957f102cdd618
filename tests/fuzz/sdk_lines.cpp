// What a real server writes: any line of assertions is read or refused, a claim's name is one line, and any log has an excerpt.
#include "tools/programs/servers/sdk_lines.hpp"

#include <cstdint>
#include <cstdlib>
#include <sstream>

#include "tools/programs/servers/log_excerpt.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::istringstream lines(std::string(reinterpret_cast<const char*>(data), size));
  sim::servers::LogExcerpt log;
  for (std::string text; std::getline(lines, text);) {
    const sim::servers::sdk::Line line = sim::servers::sdk::read_line(text);
    const auto* assertion = std::get_if<sim::check::programs::Assertion>(&line);
    if (assertion != nullptr && (assertion->name.empty() || assertion->name.find('\n') != std::string::npos)) std::abort();
    log.add(text, text);
    sim::verdicts::ProcessEvidence evidence;
    log.quote_in(evidence);
    if (evidence.log.back() != text) std::abort();
  }
  return 0;
}
