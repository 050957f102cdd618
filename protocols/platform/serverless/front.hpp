// The front end: takes requests, places instances on workers, and scales. front.cpp has what both platforms share; lambda.cpp and
// knative.cpp choose instances; events.cpp and triggers.cpp invoke functions on behalf of others.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/messaging/broker/connection.hpp"
#include "protocols/messaging/queue/messages.hpp"
#include "protocols/parts/clients/leader.hpp"
#include "protocols/platform/serverless/autoscaler.hpp"
#include "protocols/platform/serverless/messages.hpp"
#include "sim/core/shared.hpp"
#include "sim/node/node.hpp"

namespace protocols::serverless {

/// Timer: a second has passed.
struct Tick {
  SIM_DESCRIBE(Tick)
};
/// Timer: the keep-alive of the instance that has been idle for the longest time may be over.
struct Expire {
  std::uint32_t function = 0;
  SIM_DESCRIBE(Expire, function)
};
/// Timer: the next attempt of an event is due.
struct Attempt {
  std::uint64_t event = 0;
  SIM_DESCRIBE(Attempt, event)
};
/// Timer: a trigger asks its queue, or a partition, again.
struct Poll {
  std::uint32_t trigger = 0;
  std::uint32_t partition = 0;
  SIM_DESCRIBE(Poll, trigger, partition)
};

/// Who waits for the end of a request.
enum class Source : std::uint8_t { client, event, queue, broker };
SIM_DESCRIBE_ENUM(Source, client, event, queue, broker)

struct Request {
  Source source{};
  sim::NodeId client{};
  std::uint64_t id = 0;  ///< the client's number, or that of a queue's batch
  std::vector<EventId> events{};
  std::uint32_t function = 0;
  sim::Duration takes{};
  sim::Time arrived{};
  std::uint64_t instance = 0;  ///< 0: none yet
  bool activated = false;      ///< it has passed the activator
  bool cold = false;
  sim::Duration waited{};
  sim::Duration init{};  ///< that is billed with it
  SIM_DESCRIBE(Request, source, client, id, events, function, takes, arrived, instance, activated, cold, waited, init)
};

struct Instance {
  std::uint32_t function = 0;
  sim::NodeId worker{};
  bool provisioned = false;
  bool ready = false;
  bool leaves = false;  ///< it stops when its requests have ended
  std::uint32_t busy = 0;
  std::uint32_t activated = 0;  ///< the activator knows only of its own requests
  sim::Time idle_since{};
  SIM_DESCRIBE(Instance, function, worker, provisioned, ready, leaves, busy, activated, idle_since)
};

/// The synchronous requests that a quota of concurrency has let in during one second.
struct RequestRate {
  std::int64_t second = 0;
  std::int64_t requests = 0;
  SIM_DESCRIBE(RequestRate, second, requests)

  /// Lambda allows ten requests a second for each unit of a quota, however short they are.
  bool allows(std::int64_t now, std::int64_t quota) const { return (now == second ? requests : 0) < quota * 10; }
  void count(std::int64_t now) { *this = {.second = now, .requests = now == second ? requests + 1 : 1}; }
};

/// A function on Lambda.
struct Pool {
  std::vector<std::uint64_t> idle{};   ///< the last was used last, and is used next
  std::vector<std::uint64_t> ahead{};  ///< idle provisioned instances
  std::uint32_t provisioned = 0;
  std::uint32_t busy = 0;  ///< requests on instances that are not provisioned
  sim::Time paid_until{};  ///< the scaling rate as a leaky bucket: when all starts so far have drained
  bool expires = false;    ///< the timer is set
  RequestRate reserved_rate{};
  RequestRate provisioned_rate{};
  SIM_DESCRIBE(Pool, idle, ahead, provisioned, busy, paid_until, expires, reserved_rate, provisioned_rate)
};

/// Whether the ingress sends to the activator, or straight to the pods. It learns of a change late.
struct Path {
  bool activator = true;
  bool before = true;
  sim::Time changed{};
  SIM_DESCRIBE(Path, activator, before, changed)

  bool seen(sim::Time now, sim::Duration delay) const { return now >= changed + delay ? activator : before; }
  void set(bool to, sim::Time now, sim::Duration delay) {
    if (to != activator) *this = {.activator = to, .before = seen(now, delay), .changed = now};
  }
};

/// The load since the last sample.
struct Meter {
  std::uint32_t open = 0;  ///< requests that wait or run
  sim::Time since{};
  sim::Duration open_time{};
  std::uint64_t requests = 0;
  sim::Ratio reported{};  ///< ahead of the sample, by the activator
  std::optional<sim::Ratio> least{};
  SIM_DESCRIBE(Meter, open, since, open_time, requests, reported, least)

  void advance(sim::Time now) { open_time = open_time + (now - std::exchange(since, now)) * open; }
};

/// A function on Knative.
struct Revision {
  std::vector<std::uint64_t> pods{};     ///< oldest first, without those that leave
  std::vector<std::uint64_t> waiting{};  ///< requests in the activator
  std::uint32_t ready = 0;
  std::uint32_t initial = 0;          ///< initial_scale, until it is reached
  std::optional<sim::Time> active{};  ///< since when; empty: the autoscaler wants no pod
  sim::Time inactive{};
  Path path{};
  Meter meter{};
  Autoscaler autoscaler{};
  SIM_DESCRIBE(Revision, pods, waiting, ready, initial, active, inactive, path, meter, autoscaler)

  bool asleep() const { return pods.empty() && meter.open == 0 && !active; }
};

struct Function {
  std::string name{};
  std::uint32_t kind = 0;
  Pool pool{};
  std::optional<Revision> revision{};
  SIM_DESCRIBE(Function, name, kind, pool, revision)
};

struct Link {
  std::optional<sim::tcp::Connection> connection{};
  bool usable = false;
  std::int64_t heard = 0;  ///< in seconds of the front end, which do not pass while it is paused
  std::uint32_t instances = 0;
  SIM_DESCRIBE(Link, connection, usable, heard, instances)
};

/// An asynchronous invocation, and a record of the log.
struct Event {
  std::uint64_t number = 0;
  std::string function{};
  std::optional<sim::Duration> takes{};
  sim::Time accepted{};
  sim::Time due{};
  std::uint32_t attempts = 0;  ///< that have failed in the function
  std::uint32_t refusals = 0;  ///< attempts that have not reached it
  bool running = false;
  bool over = false;
  std::uint64_t record = 0;  ///< its latest place in the log
  SIM_DESCRIBE(Event, number, function, takes, accepted, due, attempts, refusals, running, over, record)
};

/// The state of a trigger.
struct Poller {
  struct Partition {
    std::uint64_t position = 0;
    std::uint64_t request = 0;  ///< of the last fetch
    SIM_DESCRIBE(Partition, position, request)
  };
  // A queue.
  clients::Leader leader{};
  clients::Asked asked{};
  std::uint64_t sequence = 0;
  bool receives = false;
  std::map<std::uint64_t, std::vector<queue::Receipt>> batches{};
  // A broker.
  broker::Connection connection{};
  std::uint32_t coordinator = 0;
  std::map<std::uint32_t, Partition> partitions{};
  std::uint32_t added = 0;  ///< batches of a queue that may run beyond the trigger's `concurrency`
  SIM_DESCRIBE(Poller, leader, asked, sequence, receives, batches, connection, coordinator, partitions, added)
};

struct Front {
  sim::Shared<Plan> plan{};
  Mutant mutant = Mutant::none;
  std::uint64_t last_number = 0;  ///< of requests, instances and events; no life repeats one
  std::int64_t second = 0;
  sim::Time ticked{};
  std::map<sim::NodeId, Link> links{};
  std::vector<Function> functions{};
  std::map<std::string, std::uint32_t> by_name{};
  std::vector<std::pair<std::string, std::vector<std::uint32_t>>> routes{};  ///< to the functions of the plan
  std::map<std::uint64_t, Instance> instances{};
  std::map<std::uint64_t, Request> requests{};
  std::int64_t unreserved = 0;  ///< what is left of the account's concurrency for functions without a reservation
  std::map<std::uint64_t, Event> events{};
  std::set<std::uint64_t> records{};  ///< of the events
  std::vector<Poller> pollers{};
  RequestRate account_rate{};
  SIM_DESCRIBE(Front, plan, mutant, last_number, second, ticked, links, functions, by_name, routes, instances, requests, unreserved,
               events, records, pollers, account_rate)

  const Config& config() const { return plan->kinds.front(); }
  const Config& settings(std::uint32_t function) const { return plan->kinds[functions[function].kind]; }

  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, sim::NodeId from, const Invoke& invoke);
  void on(sim::Ctx& ctx, sim::NodeId from, const Inventory& inventory);
  void on(sim::Ctx& ctx, sim::NodeId from, const Alive&);
  void on(sim::Ctx& ctx, const Started& started);
  void on(sim::Ctx& ctx, const Done& done);
  void on(sim::Ctx& ctx, const sim::tcp::Disconnected& end);
  void on(sim::Ctx& ctx, sim::NodeId from, const queue::Answer& answer);
  void on(sim::Ctx& ctx, sim::NodeId from, const broker::Answer& answer);
  void on(sim::Ctx& ctx, const Tick&);
  void on(sim::Ctx& ctx, const Expire& timer);
  void on(sim::Ctx& ctx, const Attempt& timer);
  void on(sim::Ctx& ctx, const Poll& timer);
  void on(sim::Ctx& ctx, const broker::AskAgain& timer);

 private:
  // front.cpp
  std::uint32_t function_named(const std::string& name, std::uint32_t kind = 0);
  std::uint32_t function_for(sim::Ctx& ctx, const Invoke& invoke);
  void invoke(sim::Ctx& ctx, Request request, std::optional<sim::Duration> takes);
  void dispatch(sim::Ctx& ctx, std::uint64_t request, std::uint64_t instance);
  void finish(sim::Ctx& ctx, const Done& done);
  std::optional<std::uint64_t> launch(sim::Ctx& ctx, std::uint32_t function, bool provisioned);
  void add(sim::Ctx& ctx, std::uint64_t id, const Instance& instance);
  void retire(sim::Ctx& ctx, std::uint64_t id, Change why);
  void remove_if_idle(sim::Ctx& ctx, std::uint64_t id);
  void watch_workers(sim::Ctx& ctx, bool trusted);
  void lose(sim::Ctx& ctx, sim::NodeId worker);
  // lambda.cpp
  void place(sim::Ctx& ctx, std::uint64_t request);
  bool admits(sim::Ctx& ctx, const Request& request);
  void release(sim::Ctx& ctx, std::uint64_t instance, Status status);
  void offer(sim::Ctx& ctx, std::uint64_t id);
  void provision(sim::Ctx& ctx);
  // knative.cpp
  void route(sim::Ctx& ctx, std::uint64_t request);
  void drain_activator(sim::Ctx& ctx, std::uint32_t function);
  void sample(sim::Ctx& ctx, std::uint32_t function);
  void decide(sim::Ctx& ctx, std::uint32_t function, std::int64_t at);
  void scale(sim::Ctx& ctx, std::uint32_t function, std::uint32_t desired, bool spare);
  // events.cpp
  void recover_events(sim::Ctx& ctx);
  void accept(sim::Ctx& ctx, sim::NodeId from, const Invoke& invoke);
  void attempted(sim::Ctx& ctx, const Request& request, Status status);
  void store(sim::Ctx& ctx, Event& event);
  // triggers.cpp
  void start_triggers(sim::Ctx& ctx);
  void invoke_batch(sim::Ctx& ctx, Source source, std::uint64_t id, std::vector<EventId> batch);
  void add_pollers(sim::Ctx& ctx);
  void receive(sim::Ctx& ctx, std::uint32_t trigger);
  void queue_batch_ended(sim::Ctx& ctx, const Request& request, Status status);
  void answered(sim::Ctx& ctx, std::uint32_t trigger, const broker::Answer& answer);
  void fetched(sim::Ctx& ctx, std::uint32_t trigger, std::uint32_t partition, const broker::Consumed& result);
  void commit(sim::Ctx& ctx, const std::vector<EventId>& batch);
  void broker_batch_ended(sim::Ctx& ctx, const Request& request, Status status);
};

/// Lambda gives an init this long. A slower one is done again, as a part of the first invocation.
inline constexpr sim::Duration kInitLimit = 10_s;

}  // namespace protocols::serverless
