#include "protocols/basics/termination/spec.hpp"

#include "protocols/basics/termination/claims.hpp"

namespace protocols::termination {

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("termination", "Finds out when a group has no work left, with Dijkstra's and Safra's token (EWD998)");
  s.config<Config, Mutant>({
      {"work", "steps of work of each worker that has work at the beginning; 0: all are passive"},
      {"starters", "how many workers have work at the beginning; 0: all"},
      {"step", "the mean time for one step"},
      {"resend_after", "messages without an answer are repeated after this time; 0s: the network loses nothing"},
  });
  s.always("never-early", "if worker 0 says that all work is done, no worker is active and no work is on its way", never_early);
  s.always("token-knows",
           "a white token tells the truth about the workers that it has passed, or a later worker will turn it black", TokenKnows{},
           sim::check::when_told());
  s.always("two-rounds-suffice", "when all work is done, at most two more rounds of the token begin", TwoRoundsSuffice{},
           sim::check::when_told());
  s.eventually("work-goes-on", "a worker that has work does one step after the other", WorkGoesOn{},
               sim::check::patiently(2000_ms));
  s.eventually("announced", "when all work is done, worker 0 says so", AnnouncedSoon{}, sim::check::patiently(3000_ms));
  s.sometimes("round-inconclusive", "the token comes back, and worker 0 cannot tell whether all work is done");
  s.observe("rounds", "rounds of the token until worker 0 knew", Detection(&Announced::rounds));
  s.observe("hops", "hops of the token in its last round", Detection(&Announced::hops));
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::termination
