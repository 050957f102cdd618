#include "tools/sweep/failure_bundle.hpp"

#include <fmt/format.h>

#include "tools/host/os/guard.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace {

/// What a sweep knows of the report of a failing seed.
Report report_of(const explore::Outcome& outcome) {
  Report out;
  out.seed = outcome.seed;
  out.digest = outcome.digest;
  out.counters.events = outcome.events;
  ClaimReport& violation = out.claims.emplace_back();
  violation.name = outcome.claim;
  violation.status = ClaimStatus::violated;
  return out;
}

}  // namespace

std::string failure_bundle_path(const std::string& folder, std::string claim, std::uint64_t seed) {
  for (char& c : claim) {
    if (std::string_view("/\\ \t\n").find(c) != std::string_view::npos) c = '-';
  }
  return file_in(folder, fmt::format("{}-{}", claim, seed), ".json");
}

CheckedBundle failure_bundle_at(const std::string& path, const Scenario& scenario, const explore::Outcome& failure,
                                const explore::Frequency& frequency) {
  Run run(scenario, failure.seed);
  run.finish();
  const Report again = run.report();
  const Report found = report_of(failure);
  if (is_same_run(again, found)) return checked_bundle_at(path, scenario, again, frequency);
  if (again.digest != failure.digest)
    complain(fmt::format("seed {}: two runs had two digests, {} and {}", failure.seed, hex(failure.digest), hex(again.digest)));
  return unrepeatable_bundle_at(path, scenario, found, frequency);
}

}  // namespace sim::cli
