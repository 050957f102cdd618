#include "protocols/eventual/crdt/ledger.hpp"

#include <utility>

namespace protocols::crdt {

bool EditWatch::look(const Cluster& cluster, sim::NodeId id) {
  const Replica& replica = cluster.node(id);
  const std::uint64_t number = replica.last ? replica.last->number : 0;
  return std::exchange(number_.of(cluster, id), number) != number && number != 0;
}

ChangeWatch::Change ChangeWatch::look(const Cluster& cluster, sim::NodeId id) {
  const std::uint64_t now = cluster.node(id).changes;
  const std::optional<std::uint64_t> before = std::exchange(changes_.of(cluster, id), now);
  if (!before) return Change::restarted;
  return *before == now ? Change::none : Change::touched;
}

Dot Ledger::look(const Cluster& cluster, sim::NodeId id) {
  if (!watch_.look(cluster, id)) return {};
  const Replica& replica = cluster.node(id);
  const Dot dot{replica.id, replica.known.of(replica.id)};
  std::vector<Entry>& own = made_[dot.replica];
  if (dot.n == 0 || dot.n > own.size() + 1) return {};  // the claim known-grows reports this
  Edited made{dot, {}, replica.last->edit, replica.last->at};
  made.past.counts.reserve(replica.known.counts.size());
  for (const auto& [writer, n] : replica.known.counts) made.past.raise(writer, writer == dot.replica ? n - 1 : n);
  own.resize(dot.n);
  sim::Digest history(dot.n > 1 ? own[dot.n - 2].history : 0);
  hash_into(history, made.past);
  hash_into(history, made.edit);
  hash_into(history, made.at);
  own[dot.n - 1] = {std::move(made), history.value()};
  return dot;
}

bool Ledger::has(const Dot& dot) const {
  const auto own = made_.find(dot.replica);
  return own != made_.end() && dot.n >= 1 && dot.n <= own->second.size();
}

std::uint64_t Ledger::digest_of(const VersionVector& known) const {
  sim::Digest d;
  for (const auto& [writer, n] : known.counts) {
    hash_into(d, Dot{writer, n});
    if (has({writer, n})) d.add(made_.at(writer)[n - 1].history);
  }
  return d.value();
}

}  // namespace protocols::crdt
