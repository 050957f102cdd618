// What a proxy understands of the messages that pass it, its timers, and what it tells observers.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/services/balancer/config.hpp"
#include "protocols/services/service/messages.hpp"
#include "sim/node/ctx.hpp"
#include "sim/node/tunnel.hpp"

namespace protocols::balancer {

/// The requests that a proxy can read: those of `service`, which stand for HTTP, and those of the key-value stores.
enum class Dialect : std::uint8_t { opaque, http, kv };
SIM_DESCRIBE_ENUM(Dialect, opaque, http, kv)

/// What a request and its answer have in common. Opaque messages of one caller for one address share a tag: they are a connection.
struct Tag {
  NodeId caller{};
  Dialect dialect{};
  std::uint64_t series = 0;
  std::uint64_t number = 0;
  SIM_DESCRIBE(Tag, caller, dialect, series, number)
  friend constexpr auto operator<=>(const Tag&, const Tag&) = default;
};

Tag connection_tag(const sim::Intercepted& message);
/// Empty: it is no request that a proxy can read.
std::optional<Tag> request_tag(const sim::Intercepted& message);
/// The hash of a request's idempotency key, or of its key in a store. Empty: it has none.
std::optional<std::uint64_t> key_hash(const sim::Payload& request);

/// A request's key stands for its headers, each as " name=value ".
bool has_header(const sim::Payload& request, std::string_view name, std::string_view value);

struct Verdict {
  Tag tag;
  Result result{};
};
/// Empty: it is no answer that a proxy can read.
std::optional<Verdict> read_answer(NodeId caller, const sim::Payload& what);
/// An answer that a proxy makes itself. Empty: the dialect has no errors, so the caller must time out.
sim::Payload local_answer(sim::Ctx& ctx, const Tag& tag, services::Status status, std::string_view body = {});

/// A request that its caller hands to a proxy on the same host, for a name in place of a node. A Returned answers it.
struct Named {
  std::string authority;
  sim::Payload request;
  Time deadline{};  ///< by the monotonic clock: when the caller hangs up
  SIM_DESCRIBE(Named, authority, request, deadline)
};

/// Why a proxy has answered a request itself, as Envoy's response flags say it.
enum class Flag : std::uint8_t { none, no_route, no_host, overflow, refused, unreachable, reset, timeout, injected };
SIM_DESCRIBE_ENUM(Flag, none, no_route, no_host, overflow, refused, unreachable, reset, timeout, injected)

struct Returned {
  sim::Payload answer;
  Flag flag{};
  std::optional<NodeId> host{};  ///< of the last attempt
  SIM_DESCRIBE(Returned, answer, flag, host)
};

// Timers. A sidecar has several routers, so they name theirs.

/// An exchange has waited long enough for what it waits for.
struct Due {
  std::uint32_t router = 0;
  std::uint64_t exchange = 0;
  SIM_DESCRIBE(Due, router, exchange)
};
/// A connection should be open by now.
struct Opening {
  std::uint32_t router = 0;
  sim::tcp::Connection connection;
  SIM_DESCRIBE(Opening, router, connection)
};
/// Ejected hosts may return, and outliers go.
struct Sweep {
  std::uint32_t router = 0;
  SIM_DESCRIBE(Sweep, router)
};

enum class Did : std::uint8_t {
  began,     ///< took a request or a connection
  sent,      ///< made an attempt at `host`
  accepted,  ///< a host has accepted a connection, so its attempts are over
  retried,   ///< granted a retry after an attempt at `host`
  no_host,   ///< found no host for a first attempt
  ended,     ///< answered the caller, or gave up
  marked,    ///< `host` has joined, or its standing has changed
  skipped,   ///< `host` has had its turn in the rotation, but a retry avoids it
};
SIM_DESCRIBE_ENUM(Did, began, sent, accepted, retried, no_host, ended, marked, skipped)

/// If several apply, the last counts.
enum class Standing : std::uint8_t { available, failing, ejected, draining };
SIM_DESCRIBE_ENUM(Standing, available, failing, ejected, draining)

/// What a router tells observers.
struct Deed {
  Did did{};
  std::uint32_t router = 0;
  Tag tag{};
  std::uint32_t host = 0;
  Standing standing{};     ///< marked
  bool plain = false;      ///< sent: a first attempt, and no host was full or below its weight; ended: the caller got an answer
  std::uint64_t hash = 0;  ///< sent
  SIM_DESCRIBE(Deed, did, router, tag, host, standing, plain, hash)
};

}  // namespace protocols::balancer
