// Messages between clients, the front end and the workers, and what claims and measures are told.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/node/connection.hpp"

namespace protocols::serverless {

enum class Status : std::uint8_t {
  ok,
  accepted,     ///< 202: the event is stored
  error,        ///< the handler or its init has failed
  timeout,      ///< the handler has used up its time
  throttled,    ///< 429: a limit of concurrency, or the scaling rate
  overloaded,   ///< 503: a queue of the activator or of a pod is full, or the request has waited there for too long
  no_endpoint,  ///< 503: the ingress knows neither a pod nor the activator
  crashed,      ///< 502: its worker is gone, or there is none
};
SIM_DESCRIBE_ENUM(Status, ok, accepted, error, timeout, throttled, overloaded, no_endpoint, crashed)

/// An asynchronous invocation, a message of a queue, or a record of a topic.
struct EventId {
  std::uint32_t trigger = 0;  ///< from 1; 0: an asynchronous invocation
  std::uint32_t partition = 0;
  std::uint64_t number = 0;
  auto operator<=>(const EventId&) const = default;
  SIM_DESCRIBE(EventId, trigger, partition, number)
};

// ---- clients --------------------------------------------------------------------------------------------------------

struct Invoke {
  std::uint64_t id = 0;
  std::string function{};  ///< empty: `key` counts through the routes
  std::uint32_t key = 0;
  std::optional<sim::Duration> takes{};  ///< empty: as the function's settings say
  bool async = false;
  SIM_DESCRIBE(Invoke, id, function, key, takes, async)
};
struct Result {
  std::uint64_t id = 0;
  Status status{};
  std::uint64_t event = 0;  ///< if it is accepted
  SIM_DESCRIBE(Result, id, status, event)
};

// ---- to a worker. `link` is the number of the connection: an old one may still deliver ----------------------------------

struct Hello {
  sim::tcp::Connection connection{};
  SIM_DESCRIBE(Hello, connection)
};
/// What a worker knows about an instance, so that a new front end can adopt it.
struct Label {
  std::uint64_t instance = 0;
  std::string function{};
  bool provisioned = false;
  SIM_DESCRIBE(Label, instance, function, provisioned)
};
struct Start {
  std::uint64_t link = 0;
  Label label{};
  sim::Duration takes{};
  bool fails = false;
  std::uint32_t concurrency = 0;  ///< 0: any
  SIM_DESCRIBE(Start, link, label, takes, fails, concurrency)
};
struct Run {
  std::uint64_t link = 0;
  std::uint64_t instance = 0;
  std::uint64_t request = 0;
  sim::Duration takes{};
  Status outcome{};
  std::vector<EventId> events{};
  SIM_DESCRIBE(Run, link, instance, request, takes, outcome, events)
};
struct Stop {
  std::uint64_t link = 0;
  std::uint64_t instance = 0;
  SIM_DESCRIBE(Stop, link, instance)
};

// ---- from a worker --------------------------------------------------------------------------------------------------

/// The answer to Hello.
struct Inventory {
  std::vector<Label> ready{};
  SIM_DESCRIBE(Inventory, ready)
};
struct Alive {
  SIM_DESCRIBE(Alive)
};
struct Started {
  std::uint64_t instance = 0;
  bool failed = false;
  SIM_DESCRIBE(Started, instance, failed)
};
struct Done {
  std::uint64_t request = 0;
  Status status{};
  sim::Duration waited{};
  sim::Duration ran{};
  SIM_DESCRIBE(Done, request, status, waited, ran)
};

// ---- for claims and measures ----------------------------------------------------------------------------------------

/// The front end has started, and knows no instances.
struct Restarted {
  SIM_DESCRIBE(Restarted)
};
/// Knative: a request brings this much work.
struct Arrived {
  std::uint32_t function = 0;
  sim::Duration takes{};
  SIM_DESCRIBE(Arrived, function, takes)
};
struct Ended {
  std::uint32_t function = 0;
  Status status{};
  bool dispatched = false;  ///< it was given to an instance
  bool provisioned = false;
  bool cold = false;
  sim::Duration waited{};
  sim::Duration billed{};
  SIM_DESCRIBE(Ended, function, status, dispatched, provisioned, cold, waited, billed)
};
enum class Change : std::uint8_t { started, adopted, stopped, lost };
SIM_DESCRIBE_ENUM(Change, started, adopted, stopped, lost)
/// The front end has one instance more, or one less.
struct Counted {
  std::uint32_t function = 0;
  Change change{};
  bool provisioned = false;
  SIM_DESCRIBE(Counted, function, change, provisioned)

  bool adds() const { return change == Change::started || change == Change::adopted; }
};
/// The autoscaler has looked at a function.
struct Decided {
  std::uint32_t function = 0;
  std::int64_t second = 0;
  sim::Ratio least{};  ///< the smallest sample since the last decision
  std::uint32_t ready = 0;
  std::uint32_t desired = 0;
  bool panics = false;
  SIM_DESCRIBE(Decided, function, second, least, ready, desired, panics)
};
/// A handler has begun on this instance of the worker.
struct Began {
  std::uint64_t instance = 0;
  SIM_DESCRIBE(Began, instance)
};

enum class Step : std::uint8_t {
  taken,      ///< by the front end
  succeeded,  ///< at a worker
  failed,     ///< at a worker
  finished,   ///< the front end forgets it, deletes it from its queue, or commits its offset
  buried,     ///< it is a dead letter after its attempts
  expired,    ///< it is a dead letter because of its age
  refused,    ///< it is a dead letter because its function has a reserved concurrency of 0
};
SIM_DESCRIBE_ENUM(Step, taken, succeeded, failed, finished, buried, expired, refused)
struct Progress {
  Step step{};
  std::vector<EventId> events{};
  std::uint32_t function = 0;  ///< only from the front end
  SIM_DESCRIBE(Progress, step, events, function)
};
/// A client was told that its event is accepted.
struct Confirmed {
  sim::NodeId front{};
  std::uint64_t event = 0;
  SIM_DESCRIBE(Confirmed, front, event)
};

}  // namespace protocols::serverless
