#include "protocols/basics/snapshot/spec.hpp"

#include "protocols/basics/snapshot/claims.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::snapshot {

namespace {

// Markers need FIFO channels. Without `ordered`, only the network can provide them.
void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  if (config.algorithm == Algorithm::chandy_lamport && !config.ordered) tolerance.faults.remove(sim::check::kBreaksChannels);
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("snapshot", "Snapshots of a bank that never closes, by Chandy and Lamport or by Lai and Yang");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>({
      {"algorithm", "chandy-lamport needs channels that keep their order, lai-yang does not"},
      {"ordered", "whether channels keep the order of their messages"},
      {"neighbours", "to how many of the next branches each branch has a channel; 0: to all"},
      {"money", "what each branch has at the beginning"},
      {"pause", "the mean time between two transfers of one branch"},
      {"every", "the time between the end of a snapshot and the next one; 0s: there is none"},
      {"resend_after", "messages without an answer are repeated after this time; 0s: the network loses nothing"},
  });
  s.always("cut-consistent", "no branch takes money before a cut that was sent after this cut", cut_consistent);
  s.always("money-complete", "the recorded balances and the money on its way add up to what the bank has", money_complete);
  s.conformance("rests", "after the end of a snapshot, the next one begins only when \"every\" is over", Rests{},
                sim::check::when_told());
  s.eventually("completes", "snapshots are completed again and again", Completes{}, sim::check::patiently(3000_ms));
  s.sometimes("money-in-transit", "a branch records money on its way");
  s.sometimes("message-early", "a message overtakes another one of the same channel");
  s.observe("snapshots", "complete snapshots", Snapshots{});
  s.observe("markers", "markers for each snapshot: one for each channel", MarkersPerSnapshot{});
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::snapshot
