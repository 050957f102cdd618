#include "protocols/messaging/broker/ledger.hpp"

#include <algorithm>

namespace protocols::broker {

sim::check::Violation Ledger::compare(const std::string& name, std::uint64_t& seen, std::uint32_t partition,
                                      const sim::CowLog<isr::Record>& log, std::uint64_t high_watermark, const Counts& counts) {
  seen = std::min(seen, high_watermark);  // a restart sets it back
  if (seen == high_watermark) return {};
  Partition& known = partitions_[partition];
  for (seen = std::max(seen, log.first() - 1); seen < high_watermark; ++seen) {
    const sim::Payload& batch = log.at(seen + 1).value;
    if (seen < known.entries.size()) {
      if (known.entries[seen].batch == batch) continue;
      return differs(name, partition, known.entries[seen].get(), *batch.as<Batch>());
    }
    for (const std::size_t place : add(known, batch)) {
      if (counts) counts(partition, known.entries[place].get());
    }
  }
  return {};
}

// Returns the places of the batches that count from now on.
std::vector<std::size_t> Ledger::add(Partition& partition, const sim::Payload& payload) {
  const Batch& batch = *payload.as<Batch>();
  const std::size_t place = partition.entries.size();
  partition.entries.push_back({payload, Fate::open});
  if (batch.marker == Marker::none) {
    if (batch.transactional) {
      partition.open[batch.producer_id].push_back(place);
      return {};
    }
    partition.entries.back().fate = Fate::counts;
    return {place};
  }
  partition.entries.back().fate = Fate::marker;
  const auto ended = partition.open.find(batch.producer_id);
  if (ended == partition.open.end()) return {};
  std::vector<std::size_t> out = std::move(ended->second);
  partition.open.erase(ended);
  for (const std::size_t p : out) partition.entries[p].fate = batch.marker == Marker::commit ? Fate::counts : Fate::aborted;
  if (batch.marker == Marker::abort) out.clear();
  return out;
}

std::string Ledger::differs(const std::string& name, std::uint32_t partition, const Batch& known, const Batch& found) {
  const auto text = [](const Batch& batch) { return sim::to_json(batch, {}); };
  return "offset " + std::to_string(known.base_offset) + " of partition " + std::to_string(partition) + " held " + text(known) +
         ", and at " + name + " it holds " + text(found);
}

std::size_t Ledger::place(std::uint32_t partition, std::uint64_t offset) {
  const Entries& entries = partitions_[partition].entries;
  const auto at = std::partition_point(entries.begin(), entries.end(), [&](const Entry& e) { return e.get().end() <= offset; });
  return static_cast<std::size_t>(at - entries.begin());
}

std::map<std::uint32_t, std::size_t> Ledger::oldest_open() const {
  std::map<std::uint32_t, std::size_t> out;
  for (const auto& [id, partition] : partitions_) {
    for (const auto& [producer, places] : partition.open) {
      const auto [at, first] = out.emplace(id, places.front());
      if (!first) at->second = std::min(at->second, places.front());
    }
  }
  return out;
}

}  // namespace protocols::broker
