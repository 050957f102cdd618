// The messages between the API server and its clients, the entries of its log, and what nodes tell observers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocols/platform/kubernetes/config.hpp"
#include "sim/node/connection.hpp"

namespace protocols::kubernetes {

using sim::tcp::Connection;

// ---- writes ---------------------------------------------------------------------------------------------------------

enum class Verb : std::uint8_t {
  create,
  update,  ///< a conflict unless the object has the stored version
  remove,
  evict,   ///< remove, if the pod's budget allows
  report,  ///< the status of a pod
  renew,   ///< a Lease
  join,    ///< a kubelet creates its Node, or completes one that is there
};
SIM_DESCRIBE_ENUM(Verb, create, update, remove, evict, report, renew, join)

struct Write {
  Verb verb{};
  Key key{};
  Ref object{};
  std::uint64_t uid = 0;  ///< remove, evict, report: only the object with this uid
  bool at_once = false;   ///< remove: without grace
  Cascade cascade{};
  Frozen<PodStatus> status{};
  SIM_DESCRIBE(Write, verb, key, object, uid, at_once, cascade, status)
};

/// Whom an API server acknowledges a batch when it has applied it.
struct Origin {
  NodeId server{};
  Connection connection;
  std::uint64_t sequence = 0;
  SIM_DESCRIBE(Origin, server, connection, sequence)
};

/// An entry of the log, and a message to its leader. Each write succeeds or fails alone.
struct Batch {
  std::vector<Write> writes{};
  Time now{};                      ///< by the leader's clock
  std::optional<Origin> origin{};  ///< of a client's writes
  std::uint64_t epoch = 0;         ///< of the controllers' writes: they count only while no other leader has taken over
  std::optional<NodeId> takes_over{};
  std::uint64_t seen = 0;  ///< the revision on which the controllers decided
  bool action = false;     ///< it carries out the next action of the scenario
  SIM_DESCRIBE(Batch, writes, now, origin, epoch, takes_over, seen, action)
};

// ---- list and watch -------------------------------------------------------------------------------------------------

struct Watch {
  std::string node;         ///< the pods of this node; empty: Services and their endpoints
  std::uint64_t after = 0;  ///< every change after this revision; 0: a list first
  SIM_DESCRIBE(Watch, node, after)
};

/// From a client. The first on a connection has a watch.
struct Submit {
  Connection connection;
  std::uint64_t sequence = 0;
  std::optional<Watch> watch;
  std::vector<Write> writes;
  SIM_DESCRIBE(Submit, connection, sequence, watch, writes)
};

struct Event {
  Ref object;
  bool deleted = false;
  SIM_DESCRIBE(Event, object, deleted)
};

/// The settings of the control plane that machines need. They come with each list.
struct Facts {
  std::vector<ImageRule> images;
  Duration endpoint_lag{};
  bool mesh = false;
  bool pods_call = false;  ///< so kubelets watch Services too
  SIM_DESCRIBE(Facts, images, endpoint_lag, mesh, pods_call)
};

/// To a client. Without events it is a bookmark.
struct Events {
  std::uint64_t revision = 0;
  std::uint64_t acknowledged = 0;  ///< a sequence; 0: none
  Frozen<Facts> listed{};          ///< if set, the events are all that there is
  std::vector<Event> events{};
  SIM_DESCRIBE(Events, revision, acknowledged, listed, events)
};

/// 410 Gone: the server no longer has the changes that a watch asks for.
struct TooOld {
  SIM_DESCRIBE(TooOld)
};

// ---- metrics --------------------------------------------------------------------------------------------------------

/// To a kubelet, which answers with Samples.
struct Scrape {
  std::vector<std::uint64_t> pods;
  SIM_DESCRIBE(Scrape, pods)
};

struct Sample {
  std::int64_t cpu = 0;  ///< thousandths of a core, over the window
  std::int64_t memory = 0;
  Time at{};
  Duration window{};
  SIM_DESCRIBE(Sample, cpu, memory, at, window)
};

struct Samples {
  std::map<std::uint64_t, Sample> by_pod;
  SIM_DESCRIBE(Samples, by_pod)
};

// ---- for observers --------------------------------------------------------------------------------------------------

/// One revision of the store. Each API server tells it when it applies it.
struct Change {
  std::uint64_t revision = 0;
  Ref before{};  ///< empty: it is new
  Ref after{};   ///< empty: it is gone
  Verb verb{};
  Time at{};
  std::uint64_t seen = 0;  ///< as in Batch
  SIM_DESCRIBE(Change, revision, before, after, verb, at, seen)

  const Ref& object() const { return after ? after : before; }
};

/// 429: a budget has kept a pod.
struct EvictionRefused {
  std::string workload;
  std::string budget;
  SIM_DESCRIBE(EvictionRefused, workload, budget)
};

enum class RestartCause : std::uint8_t { exit, liveness, startup, oom };
SIM_DESCRIBE_ENUM(RestartCause, exit, liveness, startup, oom)

struct Restarted {
  std::string workload;
  RestartCause cause{};
  SIM_DESCRIBE(Restarted, workload, cause)
};

/// How a request to a Service ended.
enum class Fate : std::uint8_t {
  ok,
  no_service,
  no_endpoints,
  refused,
  starting,
  reset,
  timeout,
  overload,
  dependency,
  error,
  injected
};
SIM_DESCRIBE_ENUM(Fate, ok, no_service, no_endpoints, refused, starting, reset, timeout, overload, dependency, error, injected)

struct Requested {
  std::string host;
  Fate fate{};
  std::optional<NodeId> server{};  ///< of its last attempt
  SIM_DESCRIBE(Requested, host, fate, server)
};

}  // namespace protocols::kubernetes
