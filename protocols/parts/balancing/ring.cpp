#include "protocols/parts/balancing/ring.hpp"

#include <algorithm>
#include <string>

#include "protocols/parts/balancing/hashes.hpp"
#include "sim/check/bugs.hpp"

namespace protocols::balancing {

void Ring::add(std::span<const Host> hosts, std::span<const std::uint32_t> counts) {
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const std::string prefix = hosts[i].name + "_";
    for (std::uint32_t n = 0; n < counts[i]; ++n) points.push_back({xxhash64(prefix + std::to_string(n)), hosts[i].id});
  }
  sort();
}

void Ring::add_ketama(std::span<const Host> hosts, std::span<const std::uint32_t> digests) {
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const std::string prefix = hosts[i].name + "-";
    for (std::uint32_t n = 0; n < digests[i]; ++n) {
      for (const std::uint32_t word : md5(prefix + std::to_string(n))) points.push_back({word, hosts[i].id});
    }
  }
  sort();
}

void Ring::sort() {
  std::sort(points.begin(), points.end(),
            [](const Point& a, const Point& b) { return a.position != b.position ? a.position < b.position : a.host > b.host; });
}

void Ring::remove(std::uint32_t host) {
  std::erase_if(points, [&](const Point& p) { return p.host == host; });
}

// May be the end.
std::size_t Ring::place(std::uint64_t hash) const {
  const auto at =
      std::lower_bound(points.begin(), points.end(), hash, [](const Point& p, std::uint64_t h) { return p.position < h; });
  return static_cast<std::size_t>(at - points.begin());
}

std::uint32_t Ring::owner(std::uint64_t hash, Mutant mutant) const {
  if (points.empty()) return kNobody;
  const std::size_t at = place(hash);
  if (at < points.size()) return points[at].host;
  BUG(ring_without_wrap) return kNobody;
  return points.front().host;
}

std::vector<std::uint32_t> Ring::owners(std::uint64_t hash, std::size_t count) const {
  std::vector<std::uint32_t> out;
  const std::size_t first = place(hash);
  for (std::size_t i = 0; i < points.size() && out.size() < count; ++i) {
    const std::uint32_t host = points[(first + i) % points.size()].host;
    if (std::find(out.begin(), out.end(), host) == out.end()) out.push_back(host);
  }
  return out;
}

// In Envoy a host's share of the ring may be a fraction of a point. A running sum decides who gets the whole one.
std::vector<std::uint32_t> envoy_points(std::span<const Host> hosts, std::uint64_t minimum, std::uint64_t maximum) {
  std::uint64_t sum = 0;
  std::uint64_t lightest = ~std::uint64_t{0};
  for (const Host& host : hosts) {
    sum += host.weight;
    lightest = std::min<std::uint64_t>(lightest, host.weight);
  }
  std::vector<std::uint32_t> out;
  if (sum == 0 || lightest == 0) return out;
  // The ring has size / parts points for each unit of weight.
  std::uint64_t size = (lightest * minimum + sum - 1) / sum;
  std::uint64_t parts = lightest;
  if (size * sum > maximum * lightest) {
    size = maximum;
    parts = sum;
  }
  std::uint64_t weights = 0;
  std::uint64_t points = 0;
  for (const Host& host : hosts) {
    weights += host.weight;
    const std::uint64_t target = std::max(points, (weights * size + parts - 1) / parts);
    out.push_back(static_cast<std::uint32_t>(target - points));
    points = target;
  }
  return out;
}

std::vector<std::uint32_t> ketama_digests(std::span<const Host> hosts) {
  constexpr std::uint64_t kDigests = 40;
  std::uint64_t sum = 0;
  for (const Host& host : hosts) sum += host.weight;
  std::vector<std::uint32_t> out;
  for (const Host& host : hosts) {
    out.push_back(static_cast<std::uint32_t>(sum == 0 ? 0 : host.weight * kDigests * hosts.size() / sum));
  }
  return out;
}

}  // namespace protocols::balancing
