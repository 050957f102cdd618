#include "protocols/replication/quorum/sketch.hpp"

#include "protocols/parts/kv/gauges.hpp"

namespace protocols::quorum {

using sim::check::Sketch;

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  // A write gives its key the next number, so a server that misses writes falls behind.
  const auto versions = [](const Node& node) {
    std::uint64_t sum = 0;
    for (const auto& [key, held] : node.registers.by_key) sum += held.tag.number;
    return sum;
  };
  kv::gauge_members(cluster, "version, summed over keys", versions, out);
}

}  // namespace protocols::quorum
