#include "tools/sweep/failure_bundle.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/ascii.hpp"
#include "sim/core/digest.hpp"
#include "sim/core/utf8.hpp"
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

/// Windows and GitHub's artifacts refuse the listed signs. Beyond ASCII, file systems and archives differ in what they take.
bool is_portable(char c) { return c > ' ' && c <= '~' && std::string_view(R"("*:<>?|)").find(c) == std::string_view::npos; }

/// Windows takes "aux.json" for the device AUX.
bool begins_with_device(std::string_view file) {
  const std::size_t dot = file.find('.');
  if (dot == std::string::npos) return false;  // the seed follows
  const std::string name = ascii::to_lower(file.substr(0, dot));
  if (name.starts_with("com") || name.starts_with("lpt")) return name.size() == 4 && name.back() >= '0' && name.back() <= '9';
  return name == "con" || name == "prn" || name == "aux" || name == "nul" || name == "conin$" || name == "conout$";
}

/// A name that loses more than its separators gets a hash of the whole.
std::string portable_name(std::string claim) {
  constexpr std::size_t kMaxLength = 112;  // with any seed and the ending, below the 143 bytes of eCryptfs
  constexpr std::size_t kHashDigits = 8;
  const std::string hash = hex(digest_of_text(claim)).substr(0, kHashDigits);
  std::ranges::replace_if(
      claim, [](char c) { return std::string_view("/\\ \t\n").find(c) != std::string_view::npos; }, '-');
  if (begins_with_device(claim)) claim.insert(0, "_");
  if (claim.size() <= kMaxLength && std::ranges::all_of(claim, is_portable)) return claim;
  std::string out;
  for (const char c : claim) {
    if (is_portable(c)) {
      out += c;
    } else if (!out.ends_with('-')) {
      out += '-';
    }
  }
  out.resize(std::min(out.size(), kMaxLength - kHashDigits - 1));
  if (!out.ends_with('-')) out += '-';
  return out + hash;
}

}  // namespace

std::string failure_bundle_path(const std::string& folder, const std::string& claim, std::uint64_t seed) {
  return file_in(folder, fmt::format("{}-{}", portable_name(claim), seed), ".json");
}

CheckedBundle failure_bundle_at(const std::string& path, const Scenario& scenario, const explore::Outcome& failure,
                                const explore::Frequency& frequency) {
  Run run(scenario, failure.seed);
  run.finish();
  const Report again = run.report();
  const Report found = report_of(failure);
  const std::string cause = exports::valid(failure.cause);
  if (is_same_run(again, found)) return checked_bundle_at(path, scenario, again, frequency, cause);
  if (again.digest != failure.digest)
    complain(fmt::format("seed {}: two runs had two digests, {} and {}", failure.seed, hex(failure.digest), hex(again.digest)));
  return unrepeatable_bundle_at(path, scenario, found, frequency, cause);
}

}  // namespace sim::cli
