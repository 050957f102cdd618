#include "protocols/basics/clocks/spec.hpp"

#include "protocols/basics/clocks/claims.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::clocks {

namespace {

void add_claims(sim::check::Spec<Node>& s) {
  s.always("lamport-order", "if one event happened before another, its Lamport time is smaller",
           CausalOrder(CausalOrder::Clock::lamport));
  s.always("vector-order", "one event happened before another if and only if its vector is smaller",
           CausalOrder(CausalOrder::Clock::vector));
  s.always("hybrid-order", "if one event happened before another, its hybrid stamp is smaller",
           CausalOrder(CausalOrder::Clock::hybrid));
  s.always(
      "hybrid-near-time",
      "a hybrid clock is never behind its host's clock, and never ahead of it by more than max_offset; after a restart also by "
      "the reserved time",
      HybridNearTime{});
  s.always("counter-counts", "the counter of a hybrid stamp is not higher than the number of events with this time",
           CounterCounts{});
  s.always("refused-unchanged", "a line that is refused changes no clock", RefusedChangesNothing{});
  s.conformance("refused-for-reason", "a line is refused only if its hybrid stamp is too far ahead");
  s.always("one-order", "all members show the lines of the chat in the same order", one_order);
  s.always("last-lines", "a member shows the last lines, each of them once, and its own new line at the end", last_lines,
           sim::check::when_told());
  s.always("stamps-reserved", "a member sends only hybrid stamps that are below the bound on its disk", stamps_reserved,
           sim::check::when_told());
  s.eventually("everybody-hears", "every member hears from the others again and again", EverybodyHears{},
               sim::check::patiently(5000_ms));
  s.sometimes("tie", "two lines have the same Lamport time, and the ids of their senders decide");
  s.sometimes("line-refused", "a member refuses a line, because its hybrid stamp is too far ahead");
  s.sometimes("clock-behind", "after a restart, the host's clock is behind the time that the member had reserved");
  s.sometimes("counter-full", "the counter of a hybrid stamp has its highest value",
              [](const Cluster& cluster, sim::NodeId changed) {
                const HybridClock& hybrid = cluster.node(changed).hybrid;
                return hybrid.last.counter == hybrid.limits.max_counter;
              });
}

// A member refuses the lines of one whose clock is more than max_offset ahead. Nothing here corrects a clock that drifts.
void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  const auto config = sim::check::settings_as<Config>(settings);
  if (config.max_offset == sim::Duration{}) return;
  tolerance.max_clock_jump = config.max_offset;
  tolerance.faults.remove({sim::check::FaultClass::clock_drift});
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("clocks", "A group that chats, with Lamport, vector and hybrid logical clocks on each line");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>({
      {"pause", "the mean time between two lines of one member"},
      {"audience", "how many random members get each line; 0: all"},
      {"shown", "how many of the last lines a member shows"},
      {"tick", "the unit of time in hybrid stamps"},
      {"max_offset", "a line is refused if its hybrid stamp is further ahead of the receiver's clock; 0: never"},
      {"counter_bits", "the size of the counter in hybrid stamps"},
      {"reserve",
       "how much time a member reserves on its disk at once; after a restart its hybrid clock may be ahead by this much"},
  });
  add_claims(s);
  s.observe("hybrid-error", "how far a hybrid clock was from the true time at most, in microseconds", HybridError{});
  s.measure("far-off", "members whose hybrid clock is more than a second off at the end", far_off);
  s.observe("highest-counter", "the highest counter of a hybrid stamp", HighestCounter{});
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::clocks
