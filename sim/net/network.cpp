#include "sim/net/network.hpp"

#include <algorithm>
#include <cassert>

namespace sim {

namespace {

// The places of a message's random choices in its own stream.
constexpr std::uint64_t kLossDraw = 0;
constexpr std::uint64_t kDuplicateDraw = 1;
constexpr std::uint64_t kCorruptDraw = 2;
constexpr std::uint64_t kJitterDraw = 3;
constexpr std::uint64_t kCopyJitterDraw = 8;
constexpr std::uint64_t kCopyLatencyDraw = 32;

bool happens(std::uint64_t key, std::uint64_t place, std::uint64_t billionths) {
  return billionths > 0 && Rng(key, place).below(Ratio::kOne) < billionths;
}

}  // namespace

Duration Latency::sample(Rng& rng) const {
  switch (kind) {
    case LatencyKind::fixed: return least;
    case LatencyKind::uniform: return rng.between(least, greatest);
    case LatencyKind::exponential: return std::min(least + exponential(rng, mean), Duration::longest());
    case LatencyKind::log_normal: return log_normal(rng, median, shape);
    case LatencyKind::pareto: return pareto(rng, least, shape);
  }
  return least;
}

Duration Latency::usual() const {
  switch (kind) {
    case LatencyKind::fixed: return least;
    case LatencyKind::uniform: return least + (greatest - least) / 2;
    case LatencyKind::exponential: return std::min(least + mean, Duration::longest());
    case LatencyKind::log_normal: return median;
    case LatencyKind::pareto: return std::min(least * 2, Duration::longest());  // the median if alpha is 1
  }
  return least;
}

Network::Network(std::uint64_t seed, const Link& standard) : key_(Rng(seed, "net", 0).key()) {
  links_.fill(standard);
  links_[static_cast<std::size_t>(Distance::host)] = kLoopback;
  note_needs(standard);
  see_if_plain();
}

void Network::see_if_plain() {
  const Link& link = links_[static_cast<std::size_t>(Distance::zone)];
  const bool whole = link.loss == Ratio{} && link.duplicate == Ratio{} && link.corrupt == Ratio{};
  plain_ = all_alike_ && whole && !has_wires_ && !by_time_ && !disturbed();
}

void Network::note_needs(const Link& link) {
  has_wires_ = has_wires_ || link.fifo || link.bytes_per_second > 0;
  greatest_loss_ = std::max(greatest_loss_, link.loss);
}

void Network::set_link(Distance distance, const Link& link) {
  links_[static_cast<std::size_t>(distance)] = link;
  note_needs(link);
  see_if_plain();
}

void Network::set_link(NodeId from, NodeId to, const Link& link) {
  exceptions_(index(from), index(to)) = link;
  all_alike_ = plain_ = false;
  note_needs(link);
}

void Network::put_node(NodeId node, HostId host) {
  if (host_of(node) == host) return;
  while (hosts_.size() <= index(node)) hosts_.push_back(HostId{static_cast<std::uint32_t>(hosts_.size())});
  hosts_[index(node)] = host;
  all_alike_ = plain_ = false;
}

void Network::put_into_process(NodeId node, NodeId process) {
  while (processes_.size() <= index(node)) processes_.push_back(NodeId{static_cast<std::uint32_t>(processes_.size())});
  processes_[index(node)] = process;
}

void Network::put_host(HostId host, Place place) {
  if (place == Place{} && index(host) >= places_.size()) return;
  if (places_.size() <= index(host)) places_.resize(index(host) + 1);
  places_[index(host)] = place;
  all_alike_ = plain_ = false;
}

void Network::put_at_site(HostId host, HostId site, NodeId like) {
  if (sites_.size() <= index(host)) sites_.resize(index(host) + 1);
  sites_[index(host)] = site_of(site) == nullptr ? Site{site, like} : *site_of(site);
}

bool Network::hits(const Disturbance& d, HostId from, HostId to) const {
  const auto counted = [&](HostId host) { return site_of(host) == nullptr ? host : d.stand_in(host, site_of(host)->host); };
  return d.hits(counted(from), counted(to));
}

Distance Network::distance(HostId from, HostId to) const {
  if (from == to) return Distance::host;
  const auto place = [&](HostId host) { return index(host) < places_.size() ? places_[index(host)] : Place{}; };
  const Place a = place(from);
  const Place b = place(to);
  return a.region != b.region ? Distance::world : a.zone != b.zone ? Distance::region : Distance::zone;
}

const Link& Network::link(NodeId from, NodeId to) const {
  if (all_alike_) return links_[static_cast<std::size_t>(Distance::zone)];
  if (!exceptions_.empty()) {
    if (const Link* own = exceptions_.find(index(from), index(to)); own != nullptr) return *own;
    const Link* of_processes = processes_.empty() ? nullptr : exceptions_.find(index(process_of(from)), index(process_of(to)));
    if (of_processes != nullptr) return *of_processes;
    const auto like = [&](NodeId id) { return site_of(host_of(id)) == nullptr ? id : site_of(host_of(id))->like; };
    const Link* of_sites = like(from) == like(to) ? nullptr : exceptions_.find(index(like(from)), index(like(to)));
    if (of_sites != nullptr) return *of_sites;
  }
  return links_[static_cast<std::size_t>(distance(host_of(from), host_of(to)))];
}

void Network::disturb(std::uint32_t number, Disturbance disturbance) {
  if (disturbance.bytes_per_second > 0) has_wires_ = true;
  disturbances_.emplace_back(number, std::move(disturbance));
  plain_ = false;
}

void Network::calm(std::uint32_t number) {
  std::erase_if(disturbances_, [&](const auto& d) { return d.first == number; });
  std::erase_if(selective_, [&](const auto& d) { return d.first == number; });
  see_if_plain();
}

void Network::calm_all() {
  disturbances_.clear();
  selective_.clear();
  see_if_plain();
}

void Network::disturb_selected(std::uint32_t number, Disturbance disturbance) {
  if (disturbance.bytes_per_second > 0) has_wires_ = true;
  selective_.emplace_back(number, std::move(disturbance));
  see_if_plain();
}

bool Network::can_select(std::uint32_t number, NodeId from, NodeId to) const {
  const HostId a = host_of(from);
  const HostId b = host_of(to);
  return !spared(a, b) && std::ranges::any_of(selective_, [&](const auto& d) { return d.first == number && hits(d.second, a, b); });
}

bool Network::clogged_by(std::span<const std::uint32_t> selected) const {
  return std::ranges::any_of(selective_, [&](const auto& d) { return d.second.clog && std::ranges::count(selected, d.first) > 0; });
}

bool Network::disturbed_by(std::uint32_t number) const {
  const auto has_number = [&](const auto& d) { return d.first == number; };
  return std::ranges::any_of(disturbances_, has_number) || std::ranges::any_of(selective_, has_number);
}

bool Network::disturbed(NodeId from, NodeId to) const {
  if (!disturbed()) return false;
  const HostId a = host_of(from);
  const HostId b = host_of(to);
  const auto is_between = [&](const auto& d) { return hits(d.second, a, b); };
  return !spared(a, b) && (std::ranges::any_of(disturbances_, is_between) || std::ranges::any_of(selective_, is_between));
}

[[gnu::noinline]] Time Network::arrival(const Link& link, std::uint64_t bytes_per_second, NodeId from, NodeId to, Time now,
                                        Duration latency, MessageSize& size) {
  if (!has_wires_ || (bytes_per_second == 0 && !link.fifo)) return now + latency;
  Wire& w = wires_(index(host_of(from)), index(host_of(to)));
  Time leaves = now;
  if (bytes_per_second > 0) {
    __extension__ using Wide = unsigned __int128;
    const auto on_wire = static_cast<std::int64_t>(static_cast<Wide>(size.bytes()) * 1'000'000'000U / bytes_per_second);
    leaves = std::max(now, w.free_at) + Duration{on_wire};
    w.free_at = leaves;
  }
  Time arrives = leaves + latency;
  if (link.fifo) {
    arrives = std::max(arrives, w.last_arrival);
    w.last_arrival = arrives;
  }
  return arrives;
}

Duration Network::backlog(NodeId from, NodeId to, Time now) const {
  const Wire* wire = has_wires_ ? wires_.find(index(host_of(from)), index(host_of(to))) : nullptr;
  return wire == nullptr ? Duration{} : std::max(wire->free_at, now) - now;
}

Network::Trouble Network::trouble(const Link& link, NodeId from, NodeId to, Time now) const {
  Trouble out{.loss = link.loss.billionths,
              .duplicate = link.duplicate.billionths,
              .corrupt = link.corrupt.billionths,
              .bytes_per_second = link.bytes_per_second};
  if (disturbances_.empty()) return out;
  const HostId a = host_of(from);
  const HostId b = host_of(to);
  if (spared(a, b)) return out;
  for (const auto& [number, d] : disturbances_) {
    if (!hits(d, a, b)) continue;
    out.cut = out.cut || d.cut;
    out.clog = out.clog || d.clog;
    if (d.burst > Duration{}) {
      // A burst belongs to the link, so it does not depend on the number of messages.
      const auto stretch = static_cast<std::uint64_t>(now.ns / d.burst.ns);
      const std::uint64_t link_key = Rng::derive(~key_, std::uint64_t{index(from)} << 32U | index(to), stretch);
      out.burst = out.burst || happens(link_key, kLossDraw, d.loss.billionths);
    } else {
      out.loss += d.loss.billionths;
    }
    out.duplicate += d.duplicate.billionths;
    out.corrupt += d.corrupt.billionths;
    out.delay = std::min(out.delay + d.delay, Duration::longest());
    out.jitter = std::min(out.jitter + d.jitter, Duration::longest());
    if (d.bytes_per_second > 0 && (out.bytes_per_second == 0 || d.bytes_per_second < out.bytes_per_second))
      out.bytes_per_second = d.bytes_per_second;
  }
  return out;
}

bool Network::clogged(NodeId from, NodeId to) const {
  const HostId a = host_of(from);
  const HostId b = host_of(to);
  if (spared(a, b)) return false;
  return std::any_of(disturbances_.begin(), disturbances_.end(),
                     [&](const auto& d) { return d.second.clog && hits(d.second, a, b); });
}

bool Network::blocked(NodeId from, NodeId to) const {
  const Trouble now = trouble(link(from, to), from, to, {});
  return now.cut || now.clog;
}

bool Network::dead(NodeId from, NodeId to) const {
  const Trouble now = trouble(link(from, to), from, to, {});
  return now.cut || now.clog || now.loss >= Ratio::kOne;
}

[[gnu::flatten]] Route Network::route(NodeId from, NodeId to, std::uint64_t n, Time now, MessageSize& size) {
  const Link& link = this->link(from, to);
  const Trouble trouble = this->trouble(link, from, to, now);
  if (trouble.cut) return {.fate = Fate::cut};
  if (trouble.clog) return {.fate = Fate::clogged};
  const std::uint64_t key = message_key(from, to, n);
  if (trouble.burst || happens(key, kLossDraw, trouble.loss)) return {.fate = Fate::lost};
  const bool slowed = trouble.bytes_per_second != link.bytes_per_second;
  if (slowed && wires_(index(host_of(from)), index(host_of(to))).free_at > now + kSlowedKeeps) return {.fate = Fate::lost};
  const auto arrives = [&](std::uint64_t latency_draw, std::uint64_t jitter_draw) {
    Rng latency(key, latency_draw);
    Duration delay = link.latency.sample(latency) + trouble.delay;
    if (trouble.jitter > Duration{}) {
      Rng jitter(key, jitter_draw);
      delay = delay + jitter.between({}, trouble.jitter);
    }
    return arrival(link, trouble.bytes_per_second, from, to, now, delay, size);
  };
  const Duration queued = trouble.bytes_per_second > 0 ? backlog(from, to, now) : Duration{};
  Route route{.arrives = arrives(kLatencyDraw, kJitterDraw), .queued = queued};
  route.corrupt = happens(key, kCorruptDraw, trouble.corrupt);
  if (happens(key, kDuplicateDraw, trouble.duplicate)) route.again = arrives(kCopyLatencyDraw, kCopyJitterDraw);
  return route;
}

Route Network::route(NodeId from, NodeId to, std::uint64_t n, Time now, MessageSize& size,
                     std::span<const std::uint32_t> selected) {
  const std::size_t general = disturbances_.size();
  for (const auto& entry : selective_) {
    if (std::ranges::count(selected, entry.first) > 0) disturbances_.push_back(entry);
  }
  const Route out = route(from, to, n, now, size);
  disturbances_.resize(general);
  return out;
}

void hash_into(Digest& d, const Network& network) {
  hash_into(d, network.links_);
  hash_into(d, network.hosts_);
  hash_into(d, network.places_);
  network.exceptions_.for_each([&](std::uint32_t from, std::uint32_t to, const Link& link) {
    d.add(from, to);
    hash_into(d, link);
  });
  for (const auto& [number, disturbance] : network.disturbances_) {
    d.add(number);
    hash_into(d, disturbance);
  }
  for (const auto& [number, disturbance] : network.selective_) d.add(number, digest_of(disturbance));
  hash_into(d, network.spared_);
}

}  // namespace sim
