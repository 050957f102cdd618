// The requests of a run as their callers saw them: the operations of clients, and the calls that nodes tell as spans.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/cow_log.hpp"
#include "sim/engine/world.hpp"
#include "sim/node/span_event.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

struct SeenRequest {
  enum class End : std::uint8_t {
    ok,
    failed,      ///< it was answered with an error
    unanswered,  ///< its caller gave up, or had no room to send it
    open,        ///< at the end of the run
  };
  Time begin{};
  Time end{};
  End how{};
  EventId event{};  ///< in which it ended, or began if it is open

  bool lost() const { return how == End::failed || how == End::unanswered; }
};

/// Requests that have ended.
struct FailureCount {
  std::uint64_t ended = 0;
  std::uint64_t failed = 0;
  friend bool operator==(const FailureCount&, const FailureCount&) = default;

  void add(const FailureCount& more) {
    ended += more.ended;
    failed += more.failed;
  }
};

/// The requests from outside whose errors no promise bounds.
struct Unpromised {
  FailureCount requests;
  FailureCount attempts;  ///< of clients, which may repeat a request
  friend bool operator==(const Unpromised&, const Unpromised&) = default;

  void add(const Unpromised& more) {
    requests.add(more.requests);
    attempts.add(more.attempts);
  }
};

class RequestLog {
 public:
  /// Without `keeps` it only counts, which is enough for unpromised().
  explicit RequestLog(bool keeps) : keeps_(keeps) {}

  /// Call it after each event in which a node has told something.
  void see(const World& world);

  /// The requests to a system or Service, or those of all "clients" from outside, in the order of their ends. An operation of a
  /// client is one request, however often it is sent. With `attempts`, each sending counts.
  std::vector<SeenRequest> to(const std::string& subject, bool attempts, const World& world, const Scenario& scenario) const;
  /// The names that requests went to.
  const std::vector<std::string>& callees() const { return callees_; }
  Unpromised unpromised(const World& world, const Scenario& scenario) const;

 private:
  struct Caller {
    std::uint32_t callee = 0;  // of its latest call
    bool serves = false;       // otherwise it calls from outside
    FailureCount calls;
    std::uint64_t dropped = 0;
  };
  struct Call {
    NodeId caller{};
    std::uint32_t life = 0;
    std::uint32_t callee = 0;
    SeenRequest request;
  };

  void see(const World& world, const SpanEvent& event, Caller& caller);
  std::uint32_t number_of(const std::string& callee);

  bool keeps_;
  std::vector<std::string> callees_;
  std::vector<Caller> callers_;  // by node
  std::map<std::pair<NodeId, CallId>, Call> open_;
  CowLog<Call> ended_;
  CowLog<std::pair<NodeId, SeenRequest>> dropped_;
};

}  // namespace sim
