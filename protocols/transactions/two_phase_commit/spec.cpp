#include "protocols/transactions/two_phase_commit/spec.hpp"

#include <cstdint>
#include <optional>
#include <string>

#include "protocols/parts/clients/answered.hpp"
#include "protocols/transactions/two_phase_commit/claims.hpp"
#include "protocols/transactions/two_phase_commit/client.hpp"

namespace protocols::two_phase_commit {

namespace {

std::string_view role_of(const Node& node) { return node.role == Role::coordinator ? "coordinator" : "participant"; }

/// The longest time that a participant was in doubt, and its name. Doubts that still last count too.
class LongestDoubt {
 public:
  void operator()(const Cluster& cluster, sim::NodeId changed) {
    for (const Settled& news : cluster.told<Settled>()) note(news.doubt, changed);
  }
  sim::Value value(const Cluster& cluster) const {
    LongestDoubt all = *this;
    for (const sim::NodeId id : cluster.members()) {
      for (const auto& [tx, part] : cluster.node(id).parts) {
        if (part.decision == Decision::unknown) all.note(cluster.now() - part.doubt_since, id);
      }
    }
    const std::int64_t milliseconds = all.longest_.ns / 1'000'000;
    return sim::Value(sim::to_text(sim::Duration{milliseconds * 1'000'000}) + " at " +
                      (all.who_ ? cluster.name(*all.who_) : "nobody") + ", its account locked all that time");
  }

 private:
  void note(sim::Duration doubt, sim::NodeId who) {
    if (doubt <= longest_) return;
    longest_ = doubt;
    who_ = who;
  }
  sim::Duration longest_{};
  std::optional<sim::NodeId> who_;
};

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("two-phase-commit",
                           "Two-phase commit with presumed abort: money moves between accounts at two servers, or not at all");
  s.config<Config, Mutant>({
      {"vote_timeout", "how long the coordinator waits for votes before it aborts"},
      {"resend", "how long to wait for an answer before asking again"},
      {"accounts", "number of accounts at each participant"},
      {"balance", "balance of each account at the beginning"},
      {"ask_others", "a participant in doubt also asks the other participant, not only the coordinator"},
  });
  s.clients<Client>("transfers", "move money between two participants, one transfer after the other");
  s.role<&role_of>({"participant", "coordinator"});
  s.watches_all();
  const sim::check::Occasion at_members = sim::check::at_nodes<Node>();
  s.always("agreement", "all members decide a transaction in the same way, and nobody changes or forgets a decision (AC1, AC2)",
           Agreement{}, at_members);
  s.always("commit-needs-promises", "a transaction is committed only if both participants have promised it (AC3)",
           commit_needs_promises, sim::check::when_told<Settled>());
  s.always("abort-needs-reason", "a transaction is aborted only if a participant cannot do its part or a vote is too late (AC4)",
           AbortNeedsReason{}, at_members);
  s.conformance("gives-up-in-time", "the coordinator decides when \"vote_timeout\" is over, also if votes are missing",
                GivesUpInTime{});
  s.conformance("refusal-decides", "when the coordinator hears a refusal, it aborts at once", RefusalDecides{}, at_members);
  s.conformance("aborts-are-told", "participants that have promised are told of an abort, and need not ask", AbortsAreTold{});
  s.conformance("repeats-patiently", "a member that hears no answer waits for \"resend\" before it sends a message again",
                RepeatsPatiently{}, sim::check::when_told());
  s.conformance("repeats-in-time", "a member that hears no answer sends its message again after \"resend\"", RepeatsInTime{},
                sim::check::when_told());
  s.conformance("asks-as-set", "a participant in doubt asks other participants only if \"ask_others\" is true");
  s.always("told-is-decided", "a client always hears the decision, also if it asks again; a repeated request is carried out once",
           ToldIsDecided{});
  s.conformance("answers-at-once", "a client that waits for a decision hears it at once, and need not ask again", AnswersAtOnce{});
  s.always("money-is-conserved",
           "the balance of each account is exactly what the committed transfers make of it, and never negative",
           MoneyIsConserved{});
  s.always("locks-exclude", "an account is locked only while a transaction is in doubt about it, and only by this transaction",
           LocksExclude{}, at_members);
  s.eventually("nobody-in-doubt", "every participant in doubt learns the decision after the faults have stopped (AC5)",
               NobodyInDoubt{}, sim::check::patiently(sim::Duration{5'000'000'000}));
  s.eventually("commits-are-forgotten", "participants acknowledge every commit, so that the coordinator need not repeat it",
               CommitsAreForgotten{}, sim::check::patiently(sim::Duration{5'000'000'000}));
  using Answered = clients::EveryoneIsAnswered<Client>;
  s.eventually("clients-are-answered", "after the faults have stopped, a patient client gets an answer to every request",
               Answered{}, sim::check::patiently(Answered::kWithin));
  s.sometimes("committed", "a client hears that its transfer is committed", [](const Cluster& c, sim::NodeId changed) {
    const Client* client = c.up(changed) ? c.other<Client>(changed) : nullptr;
    return client != nullptr && client->state().committed;
  });
  s.sometimes("asked-again", "a client asks again about a decided transfer");
  s.sometimes("refused", "a participant cannot do its part");
  s.sometimes("in-doubt", "a participant has promised, hears nothing, and asks");
  s.sometimes("blocked", "a participant in doubt asks the other one, which is in doubt, too");
  s.sometimes("settled-by-others", "a participant in doubt learns the decision from the other participant");
  s.observe("longest-doubt", "the longest time in which a participant could neither commit nor abort", LongestDoubt{});
  s.mutants<Mutant>();
  return s;
}

}  // namespace protocols::two_phase_commit
