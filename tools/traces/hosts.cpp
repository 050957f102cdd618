#include "tools/traces/hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/traces/requests.hpp"
#include "tools/traces/shares.hpp"

namespace sim::imports {

namespace {

constexpr std::size_t kTellingRequests = 5;  // fewer say nothing about a host

struct HostTally {
  std::string name{};
  Time from{};  // it runs from here until there
  Time until = Time::max();
  Share errors{};
  std::vector<Duration> times{};  // of its successes, sorted
  double due = 0;                 // its requests, if all hosts that run got equally many

  /// Its median, moved by so many standard errors.
  double median(double errors_off = 0) const {
    const auto count = static_cast<double>(times.size());
    return seconds_of(times[static_cast<std::size_t>(std::clamp(count / 2 + errors_off * std::sqrt(count) / 2, 0.0, count - 1))]);
  }
};

HostTally tally_of_host(const std::string& name, const std::vector<HostRequest>& requests) {
  HostTally out{.name = cli::clipped(spans::printable(name), 40)};
  Time first = Time::max();
  Time last{};
  for (const HostRequest& request : requests) {
    first = std::min(first, request.begin);
    last = std::max(last, request.begin);
    out.errors.add(request.error ? 1 : 0);
    if (!request.error) out.times.push_back(request.took);
  }
  std::sort(out.times.begin(), out.times.end());
  if (requests.size() < kTellingRequests) return out;
  // It was there a few of its usual gaps before its first request, and after its last.
  const Duration margin = (last - first) / static_cast<std::int64_t>(requests.size() - 1) * 3;
  out.from = first - margin;
  out.until = last + margin;
  return out;
}

/// Sets what is due to each host, and returns the median over all arrivals of the hosts that run.
std::uint64_t share_out(std::vector<HostTally>& hosts, const std::vector<Time>& arrivals) {
  const auto places_of = [&](const HostTally& host) {
    return std::pair<std::size_t, std::size_t>(std::lower_bound(arrivals.begin(), arrivals.end(), host.from) - arrivals.begin(),
                                               std::upper_bound(arrivals.begin(), arrivals.end(), host.until) - arrivals.begin());
  };
  std::vector<std::int64_t> running(arrivals.size() + 1);  // at first, its changes
  for (const HostTally& host : hosts) {
    ++running[places_of(host).first];
    --running[places_of(host).second];
  }
  std::vector<double> due(running.size());  // to a host that runs from the start, before each arrival
  for (std::size_t i = 0; i < arrivals.size(); ++i) {
    running[i + 1] += running[i];
    due[i + 1] = due[i] + 1 / static_cast<double>(std::max<std::int64_t>(running[i], 1));
  }
  for (HostTally& host : hosts) host.due = due[places_of(host).second] - due[places_of(host).first];
  running.pop_back();
  std::sort(running.begin(), running.end());
  return static_cast<std::uint64_t>(std::max<std::int64_t>(running[running.size() / 2], 1));
}

/// This and the next two name the host that stands out most. Empty: none does.
std::string unequal_load(const std::vector<HostTally>& hosts, const Share& errors) {
  const auto off = [](const HostTally& host) { return std::abs(host.errors.all - host.due); };
  const auto rank = [&](const HostTally& host) { return std::pair(host.errors.all > host.due, off(host)); };  // a hot one first
  const HostTally* odd = nullptr;
  for (const HostTally& host : hosts) {
    const bool stands_out = off(host) > std::max(host.due / 4, 4 * std::sqrt(host.due) + 1);
    if (stands_out && (odd == nullptr || rank(host) > rank(*odd))) odd = &host;
  }
  return odd == nullptr ? "" : fmt::format("{} gets {:.0f}% of the requests", odd->name, 100 * odd->errors.all / errors.all);
}

std::string unequal_errors(const std::vector<HostTally>& hosts, const Share& errors) {
  const HostTally* worst = nullptr;
  for (const HostTally& host : hosts) {
    const Share others{errors.part - host.errors.part, errors.all - host.errors.all};
    const bool stands_out = host.errors.part >= kTellingRequests && exceeds(host.errors, others, 0.03);
    if (stands_out && (worst == nullptr || host.errors.value() > worst->errors.value())) worst = &host;
  }
  return worst == nullptr ? "" : fmt::format("{} fails {:.0f}%", worst->name, 100 * worst->errors.value());
}

std::string unequal_times(const std::vector<HostTally>& hosts) {
  const HostTally* slow = nullptr;
  const HostTally* quick = nullptr;
  for (const HostTally& host : hosts) {
    if (host.times.size() < kTellingRequests) continue;
    if (slow == nullptr || host.median(-3) > slow->median(-3)) slow = &host;
    if (quick == nullptr || host.median(3) < quick->median(3)) quick = &host;
  }
  if (slow == nullptr || slow->median(-3) <= 1.25 * quick->median(3)) return {};
  const auto median = [](const HostTally* host) { return cli::brief(host->times[host->times.size() / 2]); };
  return fmt::format("{} takes {} and {} {}", slow->name, median(slow), quick->name, median(quick));
}

}  // namespace

Hosts fit_hosts(const HostRequests& hosts, const spans::Names& names) {
  if (hosts.size() < 2) return {};
  std::vector<HostTally> tallies;
  std::vector<Time> arrivals;
  Share errors;
  for (const auto& [name, requests] : hosts) {
    tallies.push_back(tally_of_host(names[name], requests));
    for (const HostRequest& request : requests) {
      arrivals.push_back(request.begin);
      errors.add(request.error ? 1 : 0);
    }
  }
  std::sort(arrivals.begin(), arrivals.end());
  Hosts out{.at_once = share_out(tallies, arrivals)};
  for (const std::string& words : {unequal_load(tallies, errors), unequal_errors(tallies, errors), unequal_times(tallies)}) {
    if (!words.empty()) out.differences += (out.differences.empty() ? "" : "; ") + words;
  }
  return out;
}

}  // namespace sim::imports
