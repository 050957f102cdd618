#include "protocols/parts/balancing/maglev.hpp"

#include <algorithm>

#include "protocols/parts/balancing/hashes.hpp"

namespace protocols::balancing {

namespace {

std::vector<Preference> preferences_of(std::span<const Host> hosts, std::uint32_t size) {
  std::vector<Host> sorted(hosts.begin(), hosts.end());
  std::sort(sorted.begin(), sorted.end(), [](const Host& a, const Host& b) { return a.name < b.name; });
  std::vector<Preference> out;
  for (const Host& host : sorted) {
    const std::uint64_t skip = size < 2 ? 1 : xxhash64(host.name, 1) % (size - 1) + 1;
    out.push_back({.host = host.id, .offset = xxhash64(host.name) % size, .skip = skip, .weight = host.weight});
  }
  return out;
}

}  // namespace

bool Maglev::prime(std::uint64_t size) {
  if (size < 2) return false;
  for (std::uint64_t i = 2; i * i <= size; ++i) {
    if (size % i == 0) return false;
  }
  return true;
}

Maglev::Maglev(std::span<const Host> hosts, std::uint32_t size) : Maglev(preferences_of(hosts, size), size) {}

Maglev::Maglev(std::span<const Preference> hosts, std::uint32_t size) {
  std::uint64_t heaviest = 0;
  for (const Preference& host : hosts) heaviest = std::max<std::uint64_t>(heaviest, host.weight);
  if (heaviest == 0 || size == 0) return;
  table.assign(size, kNobody);
  struct Turn {
    std::uint64_t next = 0;    // slots of its preference that it has looked at
    std::uint64_t target = 0;  // it takes its next slot when round * weight reaches this
    std::uint64_t slot = 0;    // (offset + skip * next) % size, kept without a division
    std::uint64_t skip = 0;
  };
  std::vector<Turn> turns(hosts.size());
  // If the size is not prime, a host may have looked at all slots that it ever comes to, and others are free.
  std::size_t working = hosts.size();
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    turns[i].slot = hosts[i].offset % size;
    turns[i].skip = hosts[i].skip % size;
    if (hosts[i].weight > 0) continue;
    turns[i].next = size;
    --working;
  }
  std::uint32_t taken = 0;
  for (std::uint64_t round = 1; taken < size && working > 0; ++round) {
    for (std::size_t i = 0; i < hosts.size() && taken < size; ++i) {
      const Preference& host = hosts[i];
      Turn& turn = turns[i];
      if (turn.next == size || round * host.weight < turn.target) continue;
      turn.target += heaviest;
      const auto advance = [&] {
        ++turn.next;
        turn.slot += turn.skip;
        turn.slot -= turn.slot >= size ? size : 0;
      };
      while (turn.next < size && table[turn.slot] != kNobody) advance();
      if (turn.next < size) {
        table[turn.slot] = host.host;
        advance();
        ++taken;
      }
      if (turn.next == size) --working;
    }
  }
}

std::vector<std::uint32_t> Maglev::owners(std::uint64_t hash, std::size_t count) const {
  std::vector<std::uint32_t> out;
  for (std::size_t i = 0; i < table.size() && out.size() < count; ++i) {
    const std::uint32_t host = table[(hash % table.size() + i) % table.size()];
    if (host != kNobody && std::find(out.begin(), out.end(), host) == out.end()) out.push_back(host);
  }
  return out;
}

}  // namespace protocols::balancing
