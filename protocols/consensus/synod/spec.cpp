#include "protocols/consensus/synod/spec.hpp"

#include "protocols/consensus/synod/claims.hpp"

namespace protocols::synod {

std::string_view role_of(const Node& node) {
  if (node.learned) return "learner";
  return node.phase == Phase::idle ? "acceptor" : "proposer";
}

namespace {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)
using sim::check::Spec;

void add_claims(Spec<Node>& s) {
  s.always("only-proposed", "only values that a proposer asked for are proposed and accepted", BallotClaim{Rule::only_proposed});
  s.always("one-value-per-ballot", "a ballot has at most one value, and the ballot's owner proposed it",
           BallotClaim{Rule::one_value_per_ballot});
  s.always("chosen-is-proposed", "if a value is chosen, every higher ballot proposes the same value",
           BallotClaim{Rule::chosen_is_proposed});
  s.always("one-value-chosen", "at most one value is chosen", BallotClaim{Rule::one_value_chosen});
  s.always("learned-is-chosen", "if a process takes a value as chosen, a quorum has accepted it in one ballot",
           BallotClaim{Rule::learned_is_chosen});
  s.always("acceptor-remembers", "an acceptor never returns to a lower promise or an earlier vote, even if it crashes",
           AcceptorRemembers{});
  s.always("proposer-remembers", "a proposer begins each ballot once, even if it crashes", ProposerRemembers{});

  s.conformance("gives-up-in-time", "a proposer gives up a round without a quorum after round_timeout",
                RoundsAsSet(RoundsAsSet::Rule::round_timeout), sim::check::when_told());
  s.conformance("backs-off-as-set", "after a round that has failed, a proposer waits as back_off says",
                RoundsAsSet(RoundsAsSet::Rule::back_off), sim::check::when_told());
  s.sometimes("value-adopted", "a proposer proposes the value of an earlier ballot instead of its own");
  s.always("votes-are-for-it", "a proposer counts only acceptors that have accepted its proposal", votes_are_for_it);
  s.sometimes("proposer-preempted", "a proposer hears of a higher ballot and gives up its round");
  s.sometimes("round-timed-out", "a round gets no quorum in time");
  s.measure("rounds", "rounds that proposers have begun since they started last", rounds_of);
  s.eventually("decides", "every process that is up knows the chosen value", all_know, sim::check::patiently(5_s));
}

}  // namespace

Spec<Node> spec() {
  Spec<Node> s("synod", "Single-decree Paxos: proposers, acceptors and learners choose one value");
  s.config<Config, Mutant>({
      {"proposers", "how many processes propose a value, beginning with the first; 0: all"},
      {"start_within", "each proposer begins at a random time within this duration"},
      {"back_off",
       "after a failed round; none: begin the next at once; exponential: wait a random time up to 2^k units after k failures"},
      {"back_off_unit", "the length of one unit for back_off"},
      {"back_off_limit", "the greatest k for back_off"},
      {"round_timeout",
       "a proposer gives up a round without a quorum after this time; a process that knows no result asks for it this often"},
      {"q1", "how many acceptors must promise; 0: a majority, or the smallest number that is enough for q2"},
      {"q2", "how many acceptors must accept; 0: as for q1; q1 + q2 must be greater than the number of processes"},
  });
  s.role<&role_of>({"acceptor", "proposer", "learner"});
  add_claims(s);
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::synod
