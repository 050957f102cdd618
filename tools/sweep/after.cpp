#include "tools/sweep/after.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cmath>

#include "sim/core/numerals.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"

namespace sim::cli {

namespace {

// A fix that only makes a frequent failure rarer passes a few seeds easily. This many exclude a rate of 1 %.
constexpr std::uint64_t kLeastSeeds = 300;
constexpr std::uint64_t kConfidence = 95;  // percent
constexpr double kLuck = 0.05;             // the rest

/// Rounded down, and never 100.
std::uint64_t percent_certain(double luck) {
  return std::min<std::uint64_t>(99, static_cast<std::uint64_t>(100 * (1 - luck) + 1e-9));
}

/// The seeds that ran to their end and in which the claim held. One that could not judge it shows nothing.
std::uint64_t clean_seeds(const Earlier& earlier, const explore::Tally& tally) {
  const std::uint64_t whole = tally.seeds() - tally.failed() - tally.known();
  for (const explore::ClaimTally& one : tally.claims()) {
    if (one.claim.name == earlier.claim) return std::min(whole, one.in(ClaimStatus::holds));
  }
  return whole - tally.undecided();  // the claim of a group that begins during a run
}

/// With two digits. It is rounded up, so that it claims no more than was shown.
std::string rate_text(double rate) {
  assert(rate > 0);
  double scale = 100;
  int decimals = 0;
  for (; std::ceil(rate * scale) < 10; scale *= 10) ++decimals;
  std::string out = fmt::format("{:.{}f}", std::ceil(rate * scale) * 100 / scale, decimals);
  if (decimals > 0 && out.ends_with('0')) out.erase(out.size() - (decimals == 1 ? 2 : 1));
  return out + " %";
}

std::string before_text(const explore::Frequency& before) {
  return fmt::format("in {} of {} before", grouped(before.failed), plural(before.seeds, "seed"));
}

std::string rarer_text(const Earlier& earlier, const Swept& swept, std::uint64_t certain) {
  const explore::Frequency& before = earlier.frequency;
  std::string out =
      fmt::format("{}, {} % certain: {} without a violation of {} ({})", certain >= kConfidence ? "yes" : "not known yet", certain,
                  plural(clean_seeds(earlier, swept.tally), "seed"), earlier.claim, before_text(before));
  const std::string all = grouped(explore::clean_seeds_for(before, 0.01));
  if (certain < kConfidence) {
    out += fmt::format("; {} make it 95 % certain, {} 99 %", grouped(explore::clean_seeds_for(before, kLuck)), all);
  } else if (certain < 99) {
    out += fmt::format("; {} make it 99 % certain", all);
  }
  if (swept.ended == Ended::stop_after) out += "; the sweep ended because another claim is violated (--stop-after N continues)";
  return out;
}

std::string excluded_text(std::uint64_t clean) {
  if (clean == 0) return "no failure rate: no seed has judged the claim";
  const bool few = clean < kLeastSeeds;
  const std::uint64_t more = few ? kLeastSeeds : 10 * clean;
  return fmt::format("{}a failure rate of {} or more, with {} % confidence. A rarer failure may remain: {} would exclude {}",
                     few ? "only " : "", rate_text(explore::excluded_rate(clean, kLuck)), kConfidence, plural(more, "seed"),
                     rate_text(explore::excluded_rate(more, kLuck)));
}

}  // namespace

explore::SeedRange seeds_after(const Earlier& earlier) {
  const std::uint64_t seeds = std::max(kLeastSeeds, explore::clean_seeds_for(earlier.frequency, 0.01));
  const std::uint64_t first = std::min(earlier.seed, std::uint64_t{INT64_MAX} - seeds + 1);  // there are no higher seeds
  return {first, first + seeds - 1};
}

explore::KnownFailures without_earlier(explore::KnownFailures known, const Earlier& earlier) {
  const std::string& cause = earlier.cause;
  std::erase_if(known.accepted, [&](const auto& entry) {
    return entry.first.claim == earlier.claim && (cause.empty() || entry.first.cause == cause);
  });
  return known;
}

std::uint64_t violations_of(const explore::Tally& tally, const std::string& claim) {
  std::uint64_t out = 0;
  // Not from claims(): the claims of groups that begin during a run are unknown before it.
  for (const explore::Group& one : tally.groups()) out += one.claim == claim ? one.seeds : 0;
  return out;
}

std::optional<std::uint64_t> certainty_of(const Earlier& earlier, const explore::Tally& tally) {
  if (violations_of(tally, earlier.claim) > 0) return std::nullopt;
  return percent_certain(explore::chance_of_luck(earlier.frequency, clean_seeds(earlier, tally)));
}

check::Caveats after_caveats(const std::optional<Earlier>& earlier, const Swept& swept) {
  const auto certain = earlier ? certainty_of(*earlier, swept.tally) : std::nullopt;
  if (!certain) return {};
  const std::uint64_t clean = clean_seeds(*earlier, swept.tally);
  // Fewer seeds than usual are enough only if the user has asked for no more.
  const bool as_asked = swept.ended == Ended::all_run && clean == swept.tally.seeds();
  if (*certain >= kConfidence && (clean >= kLeastSeeds || as_asked)) return {};
  check::Caveats out;
  out.add_not_checked(
      {.what = "the fix of " + earlier->claim, .why = "judged in only " + plural(clean, "seed"), .asked_for = true});
  return out;
}

std::string after_text(const std::optional<Earlier>& earlier, const Swept& swept) {
  if (!earlier) return {};
  const auto line = [](std::string_view label, const std::string& text) {
    return fmt::format("{:<11}{}\n", label, wrapped(text, 69, 11));
  };
  if (const auto certain = certainty_of(*earlier, swept.tally))
    return line("rarer", rarer_text(*earlier, swept, *certain)) +
           line("excluded", excluded_text(clean_seeds(*earlier, swept.tally)));
  return line("gone", fmt::format("no: {} is still violated, in {} of {} ({})", earlier->claim,
                                  grouped(violations_of(swept.tally, earlier->claim)), plural(swept.tally.seeds(), "seed"),
                                  before_text(earlier->frequency)));
}

Value after_json(const std::optional<Earlier>& earlier, const Swept& swept) {
  if (!earlier) return {};
  const std::uint64_t clean = clean_seeds(*earlier, swept.tally);
  const auto rarer = certainty_of(*earlier, swept.tally);
  // Scripts take "gone_percent" for the verdict. So with few seeds, it is at most the certainty that the rate is below 1 %.
  const std::uint64_t most = clean >= kLeastSeeds ? 99 : percent_certain(explore::chance_of_passing(0.01, clean));
  return Value::Map{{"claim", Value(earlier->claim)},
                    {"seeds_before", count(earlier->frequency.seeds)},
                    {"failed_before", count(earlier->frequency.failed)},
                    {"seeds_for_95", count(explore::clean_seeds_for(earlier->frequency, kLuck))},
                    {"seeds_for_99", count(explore::clean_seeds_for(earlier->frequency, 0.01))},
                    {"clean_seeds", count(clean)},
                    {"excluded_rate", rarer && clean > 0 ? Value(explore::excluded_rate(clean, kLuck)) : Value()},
                    {"rarer_percent", rarer ? count(*rarer) : Value()},
                    {"gone_percent", rarer ? count(std::min(*rarer, most)) : Value()}};
}

}  // namespace sim::cli
