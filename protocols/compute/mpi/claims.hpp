// What a correct MPI program never does. These claims see all ranks at once, as no rank can.
#pragma once

#include "protocols/compute/mpi/node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::mpi {

using Job = sim::check::Cluster<Node>;

/// Asks `judge` once nothing more can happen. That is exact, and needs no timeout.
class AtRest {
 public:
  explicit AtRest(sim::check::Violation (*judge)(const Job&)) : judge_(judge) {}
  sim::check::Violation operator()(const Job& job, sim::NodeId changed);

 private:
  sim::check::Violation (*judge_)(const Job&);
  std::vector<std::int64_t> activity_;  // by rank; 1 until it has started
  std::int64_t sum_ = 0;
};

sim::check::Violation no_deadlock(const Job& job);
sim::check::Violation messages_received(const Job& job);
/// For programs written against a release. Finishes replaces it.
sim::check::Violation finishes(const Job& job, sim::NodeId);

/// All ranks end. A job that still computes or sends may only be longer than its scenario, so it is not stuck.
class Finishes {
 public:
  sim::check::Violation operator()(const Job& job, sim::NodeId changed);

 private:
  std::uint64_t messages_ = 0;  // at the last look
};

/// All members of a communicator make the same collective calls in the same order, with arguments that fit.
class CollectivesMatch {
 public:
  sim::check::Violation operator()(const Job& job, sim::NodeId changed);

 private:
  struct Open {
    std::vector<Entered> calls;  // of a regular collective, only those that differ
    std::uint32_t entered = 0;
  };
  /// Two calls that match, from different places in the program.
  struct Parting {
    Entered a;
    Entered b;
  };
  sim::check::Violation enter(const Entered& call);
  void note_place(const Open& open, const Entered& call);
  std::string first_parting(const Entered& call) const;

  std::map<std::uint64_t, std::vector<Parting>> partings_;  // by communicator: the first ones
  std::map<std::uint64_t, std::vector<bool>> callers_;      // by site: the ranks that have made that call
  std::map<std::pair<std::uint64_t, std::uint64_t>, Open> open_;
  std::size_t finalized_ = 0;
};

/// Reports what a rank has found by itself.
struct Keeps {
  Promise promise;
  sim::check::Violation operator()(const Job& job, sim::NodeId changed) const;
};

/// A line for each rank: what it does.
std::string calls_text(const Job& job);

}  // namespace protocols::mpi
