#include "protocols/compute/mpi/spec.hpp"

#include "protocols/compute/mpi/claims.hpp"
#include "protocols/compute/mpi/sketch.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::mpi {

namespace {

std::string_view role_of(const Node& node) {
  switch (node.state) {
    case State::waiting:
    case State::polling: return "waiting";
    case State::finished: return "finished";
    case State::failed: return "failed";
    default: return "computing";
  }
}

Totals totals_of(const Job& job) {
  Totals sum;
  for (const sim::NodeId id : job.members()) {
    const Totals& one = job.node(id).totals;
    sum.messages += one.messages;
    sum.bytes += one.bytes;
    sum.waited = sum.waited + one.waited / static_cast<std::int64_t>(job.members().size());
    sum.ended = std::max(sum.ended, one.ended);
    sum.algorithms.insert(one.algorithms.begin(), one.algorithms.end());
  }
  return sum;
}

sim::Value microseconds(std::int64_t ns) { return {(ns + 500) / 1000}; }

sim::Value algorithms_of(const Job& job) {
  std::string out;
  for (const auto& [kind, algorithm] : totals_of(job).algorithms)
    out.append(out.empty() ? "" : ", ").append(sim::enum_name(kind)).append(" ").append(sim::enum_name(algorithm));
  return out.empty() ? sim::Value() : sim::Value(out);
}

struct Output {
  std::string text;
  void operator()(const Job& job, sim::NodeId) {
    constexpr std::size_t kMost = 65'536;
    for (const Printed& printed : job.told<Printed>()) text += printed.text.substr(0, kMost - text.size());
  }
  sim::Value value() const { return text.empty() ? sim::Value() : sim::Value(text); }
};

void add_settings(sim::check::Spec<Node>& s) {
  s.config<Config, Mutant>({
      {"program", "a program that `simulate cc` has built; the command line must allow it. Empty: the ranks run `pattern`"},
      {"arguments", "the arguments of the program"},
      {"input", "what rank 0 reads from its standard input"},
      {"pattern", "what the ranks do if there is no program"},
      {"bytes", "pattern: the size of a message"},
      {"rounds", "pattern: how often it is repeated"},
      {"work", "pattern: the computation of a rank before each round"},
      {"library", "whose rules choose the algorithms of collectives, and the eager limit"},
      {"allgather", "its algorithm: recursive-doubling, bruck or ring"},
      {"allreduce", "its algorithm: recursive-doubling, rabenseifner, ring or reduce-bcast"},
      {"alltoall", "its algorithm: bruck, linear or pairwise"},
      {"bcast", "its algorithm: binomial, scatter-doubling, scatter-ring, split-binary or pipeline"},
      {"reduce", "its algorithm: binomial or rabenseifner"},
      {"buffering", "whether a standard send up to the eager limit returns before its receive is posted"},
      {"eager_limit", "bytes; a larger message uses the rendezvous protocol. 0: the library's limit"},
      {"wildcard_delay", "the longest time that MPI_ANY_SOURCE and MPI_Waitany hold back, so that later messages can win"},
      {"send_time", "a send ends no earlier than this after its beginning, plus the time of its bytes"},
      {"send_bandwidth", "bytes per second at which a send is done with its data; 0: at once"},
      {"single_port", "the sends of a rank take their time one after the other, also non-blocking ones"},
      {"reduce_bandwidth", "bytes per second that an operator folds; 0: it takes no time"},
      {"resend_after", "a packet without an acknowledgement is sent again after this time; 0s: the network loses nothing"},
      {"counted_clock", "the program's clocks show a millisecond for each reading, so its output cannot depend on the time"},
      {"leaks", "an MPI object that is never freed, such as a communicator, violates handles-freed"},
      {"cpu_limit", "a rank that computes for this long by the real clock, and waits for no MPI call, is taken to loop"},
      {"call_limit", "a rank is taken to loop after this many sends, collectives, polls and pauses"},
      {"poll_limit", "a rank that polls without success this often in a row counts as waiting"},
      {"arguments_base64", "in place of `arguments`, if one of them is not UTF-8: each in base64"},
      {"input_base64", "in place of `input`, for bytes that are no text in UTF-8: the input in base64"},
      {"compute_time", "what the program computes takes virtual time; it must be built with --instrument or -fopenmp"},
      {"environment", "NAME=VALUE: variables that the ranks get in addition to those of the simulator"},
      {"directory", "the folder in which the ranks start. Programs are still found from the current one"},
      {"parts", "other programs for later ranks: first_rank=N, then program=, argument=, variable= and directory="},
      {"suppress", "races between threads that violate nothing: each entry is a variable, or the FILE:LINE of an access"},
  });
}

void add_claims(sim::check::Spec<Node>& s) {
  const auto keeps = [&](Promise promise, std::string_view doc) {
    s.always(sim::enum_name(promise), doc, Keeps{promise}, sim::check::when_told());
  };
  keeps(Promise::ranks_start, "the process of every rank can be started");
  keeps(Promise::calls_supported, "the program calls only functions that Faultline simulates");
  keeps(Promise::arguments_valid, "every call has valid arguments, and comes between MPI_Init and MPI_Finalize");
  keeps(Promise::types_match, "a message has the types of its receive, and fits its buffer");
  keeps(Promise::buffers_untouched, "no buffer is changed, and no receive buffer is used, while its request is open");
  keeps(Promise::race_free, "conflicting accesses are ordered: to a window, to a file, and by the threads of a rank");
  keeps(Promise::requests_complete, "every request is completed or freed before MPI_Finalize");
  s.always("collectives-match", "the ranks of a communicator make the same collective calls, with arguments that fit",
           CollectivesMatch{}, sim::check::when_told());
  keeps(Promise::ranks_survive, "no rank crashes, loops, or is lost with its host");
  keeps(Promise::ranks_succeed, "no rank calls MPI_Abort, or ends with an error code or without MPI_Finalize");
  keeps(Promise::handles_freed,
        "with `leaks`: communicators, groups, datatypes, operators, windows and files are freed before MPI_Finalize");
  keeps(Promise::results_right, "every MPIX_Check holds; a pattern receives what a serial program would compute, in order");
  s.always("no-deadlock", "while some rank has not ended, some rank can go on", AtRest(no_deadlock));
  s.always("messages-received", "every message is received before the job ends", AtRest(messages_received));
  s.eventually("finishes", "all ranks end", Finishes{}, sim::check::patiently(2000_ms));
}

// A job ends with the loss of any rank.
void adjust_tolerance(const sim::Value& settings, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  using sim::check::FaultClass;
  const auto config = sim::check::settings_as<Config>(settings);
  tolerance.faults.remove(sim::check::kRestarts);
  if (config.resend_after == sim::Duration{}) tolerance.faults.remove({FaultClass::loss, FaultClass::partition});
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("mpi", "Runs an MPI program, or a built-in pattern, and finds its deadlocks, races and wrong calls");
  s.tolerates(adjust_tolerance);
  add_settings(s);
  add_claims(s);
  s.measure("time-us", "when the last rank has ended", [](const Job& job) { return microseconds(totals_of(job).ended.ns); });
  s.measure("messages", "messages of sends and collectives, without the library's own",
            [](const Job& job) { return static_cast<std::int64_t>(totals_of(job).messages); });
  s.measure("algorithms", "the algorithms that the collectives have used", algorithms_of);
  s.measure("bytes", "the data of all messages", [](const Job& job) { return static_cast<std::int64_t>(totals_of(job).bytes); });
  s.measure("waiting-us", "the mean time that a rank has spent in MPI calls",
            [](const Job& job) { return microseconds(totals_of(job).waited.ns); });
  s.observe("output", "the first 64 KiB that the program has printed", Output{});
  s.role<role_of>({"computing", "waiting", "finished", "failed"});
  s.show("calls", "the call in which each rank is, and what it waits for", calls_text);
  s.costs({.event = 50, .start = 10'000});
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  return s;
}

}  // namespace protocols::mpi
