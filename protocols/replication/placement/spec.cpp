#include "protocols/replication/placement/spec.hpp"

#include "protocols/replication/placement/claims.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::placement {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

namespace {

// The chunks are placed once, by messages that nobody repeats. A host that misses its own counts as wiped.
void adjust_tolerance(const sim::Value& /*settings*/, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  tolerance.faults.remove(sim::check::kBreaksChannels);
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("placement", "Where copies lie: random hosts or copysets, and what a power loss destroys");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>({
      {"policy",
       "where the copies of a chunk are; random: each chunk chooses its hosts; copysets: it chooses one of a few fixed sets"},
      {"copies", "how many copies a chunk has"},
      {"scatter_width", "on how many other hosts the data of one host may be; 0: on all of them, only for random"},
      {"chunks_per_host", "how many copies of chunks a host has"},
  });
  s.eventually("data-survives", "every chunk still has a copy", DataSurvives{}, 500_ms);  // waiting brings none back
  s.always("copies-apart", "the copies of a chunk are on different hosts", PlacedWell(PlacedWell::Rule::apart));
  s.conformance("scatter-width", "a host shares its chunks with no more hosts than the scatter width needs",
                PlacedWell(PlacedWell::Rule::partners));
  s.conformance("spread-enough", "hosts share their chunks with as many others as the scatter width asks for",
                PlacedWell(PlacedWell::Rule::spread));
  s.always("every-host-stores", "every host has copies, except those that are left over when the hosts are cut into sets",
           EveryHostStores{});
  s.sometimes("disk-lost", "a host comes back without its data");
  s.measure("lost-chunks", "chunks that have no copy any more", lost_chunks);
  s.measure("wiped-hosts", "hosts that have lost their data", wiped_hosts);
  s.measure("copysets", "sets of hosts that together have all copies of some chunk", copysets);
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::placement
