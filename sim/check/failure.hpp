// Failure: why a claim is violated, as data. Its message is made from it, and so is its signature (sim/shrink/signature.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/process_evidence.hpp"
#include "sim/core/describe.hpp"
#include "sim/core/ids.hpp"
#include "sim/core/time.hpp"

namespace sim::verdicts {

/// What went wrong. The kind says which evidence a failure has.
enum class FailureKind : std::uint8_t {
  invariant,   ///< an `always` claim or a conformance check is false
  stuck,       ///< a claim about time is false for too long
  history,     ///< the clients' history fits no model: `anomaly`, `operations`
  promise,     ///< a promise of the scenario is broken
  step,        ///< a client's step has not ended as expected
  assertion,   ///< a program's own assertion is false: `process`
  test_case,   ///< a case of a user's test has failed: `process`
  exited,      ///< a program has ended, and should not have: `process`
  crashed,     ///< a signal has ended a program: `process`, with its frames
  panicked,    ///< a runtime or a sanitizer has reported a bug in the log: `process`
  unhealthy,   ///< a server does not pass its health check: `process`
  not_ready,   ///< a server does not listen, or has not started: `process`
  not_served,  ///< a client of a server has no success: `process` is that of the server
  misbehaved,  ///< a program loops, floods its output or breaks its protocol, or a test does not end: `process`
};
SIM_DESCRIBE_ENUM(FailureKind, invariant, stuck, history, promise, step, assertion, test_case, exited, crashed, panicked, unhealthy,
                  not_ready, not_served, misbehaved)

/// An event of a run.
struct Occurrence {
  Time at{};
  EventId event{};
  std::string node{};  ///< empty if it is not a single one
  SIM_DESCRIBE(Occurrence, at, event, node)
};

/// An operation of a client.
struct Operation {
  std::uint64_t number = 0;  ///< in its history, from 0
  std::string text{};        ///< `put 3 "a" by c1: ok`
  SIM_DESCRIBE(Operation, number, text)
};

/// For how long a claim about time has been false.
struct Overdue {
  /// From when its time counts.
  enum class From : std::uint8_t {
    quiet_time,  ///< the beginning of the quiet time
    group,       ///< the beginning of its group, within the quiet time
    relapse,     ///< it was true at `true_at`
    evidence,    ///< it could not be judged before
    end_of_run,  ///< only a copy of the run has used up its time
    rest,        ///< the same, and that copy had no clients
    request,     ///< a client's request, in the quiet time that began at `since`
    claim,       ///< the claim counts by itself (Spec::in_time)
  };
  From from{};
  Time since{};
  Duration bound{};
  Time true_at{};
  std::optional<Time> copy_until{};  ///< a copy of the run has gone on until then, and has not recovered
  SIM_DESCRIBE(Overdue, from, since, bound, true_at, copy_until)
};

struct Failure {
  std::string claim{};  ///< its full name. A node gives the name that its spec declares
  FailureKind kind{};
  Occurrence where{};            ///< the event exists in the run, also if a judge found the failure at its end
  bool needs_whole_run = false;  ///< a run that ends at that event would not show it
  /// What is wrong, with its values, and without the evidence: "n1 exited with code 3". Empty: the claim has not said.
  std::string what{};
  std::string claim_doc{};  ///< stands in for an empty `what`
  std::string group{};      ///< if that has begun during the run

  std::vector<std::string> nodes{};  ///< that it is about, or that faults still affect
  std::optional<Overdue> overdue{};
  /// The name of the mistake, if its judge has one: "G-single". It tells this failure from others in place of `what`.
  std::string anomaly{};
  std::vector<Operation> operations{};  ///< that conflict
  std::optional<ProcessEvidence> process{};
  /// Clauses for people, which tell no failure from another: "n2 runs 1.4", "still affected: n3 (down)".
  std::vector<std::string> circumstances{};
  SIM_DESCRIBE(Failure, claim, kind, where, needs_whole_run, what, claim_doc, group, nodes, overdue, anomaly, operations, process,
               circumstances)
};

/// The message for people. No code reads it.
std::string message_of(const Failure& failure);

}  // namespace sim::verdicts
