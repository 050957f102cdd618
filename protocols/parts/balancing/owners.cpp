#include "protocols/parts/balancing/owners.hpp"

#include <algorithm>
#include <utility>

#include "protocols/parts/balancing/choices.hpp"
#include "protocols/parts/balancing/hashes.hpp"
#include "sim/check/bugs.hpp"

namespace protocols::balancing {

std::string Settings::wrong() const {
  if (points == 0) return "points is 0, expected at least 1";
  if (points > 10'000) return "points (" + std::to_string(points) + ") is above 10000";
  if (table_size > 1'000'003) return "table_size (" + std::to_string(table_size) + ") is above 1000003";
  BUG(size_not_prime) return table_size == 0 ? "table_size is 0" : "";
  if (!Maglev::prime(table_size)) return "table_size (" + std::to_string(table_size) + ") is not a prime number";
  return {};
}

Owners::Owners(const Settings& settings, std::vector<Host> hosts) : settings_(settings), hosts_(std::move(hosts)) { build(); }

void Owners::add(Host host) {
  const auto known = std::find_if(hosts_.begin(), hosts_.end(), [&](const Host& h) { return h.id == host.id; });
  if (known == hosts_.end()) {
    hosts_.push_back(std::move(host));
  } else {
    *known = std::move(host);
  }
  build();
}

void Owners::remove(std::uint32_t id) {
  std::erase_if(hosts_, [&](const Host& h) { return h.id == id; });
  build();
}

void Owners::build() {
  Tables tables;
  if (settings_.method == Method::ring) {
    std::vector<std::uint32_t> counts;
    for (const Host& host : hosts_) counts.push_back(settings_.points * host.weight);
    tables.ring.add(hosts_, counts);
  } else if (settings_.method == Method::ketama) {
    tables.ring.add_ketama(hosts_, ketama_digests(hosts_));
  } else if (settings_.method == Method::maglev) {
    tables.maglev = Maglev(hosts_, settings_.table_size);
  }
  tables_ = sim::Rc<Tables>::make(std::move(tables));
}

std::uint64_t Owners::hash_of(std::string_view key) const {
  return settings_.method == Method::ketama ? md5(key)[0] : xxhash64(key);
}

std::uint32_t Owners::owner(std::string_view key) const {
  if (hosts_.empty()) return kNobody;
  const std::uint64_t hash = hash_of(key);
  switch (settings_.method) {
    case Method::ring:
    case Method::ketama: return tables_->ring.owner(hash, settings_.mutant);
    case Method::maglev: return tables_->maglev.owner(hash);
    case Method::rendezvous: return owners(key, 1).front();
    case Method::jump: return hosts_[jump(hash, static_cast<std::uint32_t>(hosts_.size()))].id;
    case Method::modulo: return hosts_[hash % hosts_.size()].id;
  }
  return kNobody;
}

std::vector<std::uint32_t> Owners::owners(std::string_view key, std::size_t count) const {
  if (hosts_.empty()) return {};
  const std::uint64_t hash = hash_of(key);
  switch (settings_.method) {
    case Method::ring:
    case Method::ketama: return tables_->ring.owners(hash, count);
    case Method::maglev: return tables_->maglev.owners(hash, count);
    case Method::rendezvous: return rendezvous(hosts_, hash, count);
    case Method::jump:
    case Method::modulo: break;
  }
  // These two know one owner. The hosts after it in the list are the next ones.
  const std::size_t first =
      settings_.method == Method::jump ? jump(hash, static_cast<std::uint32_t>(hosts_.size())) : hash % hosts_.size();
  std::vector<std::uint32_t> out;
  for (std::size_t i = 0; i < std::min(count, hosts_.size()); ++i) out.push_back(hosts_[(first + i) % hosts_.size()].id);
  return out;
}

}  // namespace protocols::balancing
