// Workload: the operations of a store's clients, as a scenario describes them, and the clients' reports for the history.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/check/outcome.hpp"
#include "sim/core/describe.hpp"

namespace sim::check {

/// The function of an operation. read, write, cas, append and erase work on a keyed store. A register is a store with one key. A
/// call is any other request, for example an order to a service.
enum class Function : std::uint8_t { read, write, cas, append, erase, call };
SIM_DESCRIBE_ENUM(Function, read, write, cas, append, erase, call)

SIM_DESCRIBE_ENUM(Outcome, ok, fail, info)

/// The kind of store that clients expect. own: no store, but a workload of the protocol's own clients.
enum class WorkloadKind : std::uint8_t { kv, reg, cas_register, own };
SIM_DESCRIBE_ENUM(WorkloadKind, kv, reg, cas_register, own)

/// The behaviour of one group of clients.
struct Workload {
  std::string target = "store";  ///< the system that serves them
  WorkloadKind kind = WorkloadKind::kv;
  std::uint32_t keys = 5;            ///< how many keys at a time; 1 for the registers
  std::uint32_t key_offset = 0;      ///< number of the first key: groups with different offsets can avoid sharing keys
  Ratio skew{};                      ///< Zipf exponent of the choice of key; 0 is uniform
  std::uint32_t writes_per_key = 0;  ///< after this number of writes, a client moves to fresh keys; 0: never
  Ratio reads = Ratio::percent(50);  ///< share of reads; the rest is split evenly over the other functions
  bool puts = true;                  ///< whether there are writes
  bool cas = true;                   ///< kv, cas-register: whether there are cas operations
  bool appends = true;               ///< kv: whether there are appends
  bool deletes = true;               ///< kv: whether there are deletes
  bool unique_values = true;         ///< no two writes write the same value
  Duration think{};                  ///< closed loop: time from a reply to the next request
  Duration interval{};               ///< open loop if not 0: mean time between requests (Poisson), independent of replies
  std::uint32_t in_flight = 16;      ///< open loop: most requests at the same time; further requests are dropped
  Duration retry_after = 200_ms;     ///< after this time without a reply: same request to another server
  Duration give_up_after = 2000_ms;  ///< after this time without a reply: outcome unknown, continue as a new process
  std::uint64_t operations = 0;      ///< the client stops after this number of operations; 0: never
  Duration from{};                   ///< no request begins before this time
  Duration until{};                  ///< no request begins from this time on; 0: until the run ends
  std::map<Duration, Ratio> rate;    ///< factors for the request rate from these times on: 3 is three times the usual, 0 is none
  SIM_DESCRIBE(Workload, target, kind, keys, key_offset, skew, writes_per_key, reads, puts, cas, appends, deletes, unique_values,
               think, interval, in_flight, retry_after, give_up_after, operations, from, until, rate)

  /// How long a client waits before its next request. `usual` is the wait at its usual rate. Empty: no request follows.
  std::optional<Duration> wait(Time now, Duration usual) const { return steady() ? usual : wait_by_rate(now, usual); }
  /// Whether the request rate is the same from the beginning of the run to its end.
  bool steady() const { return from == Duration{} && until == Duration{} && rate.empty(); }

 private:
  std::optional<Duration> wait_by_rate(Time now, Duration usual) const;
};

/// As for every described type. Each kind of client holds a Workload, so these are compiled once.
void hash_into(Digest& d, const Workload& workload);
void json_into(std::string& out, const Workload& workload);

/// A client begins an operation. `process` is unique to one sequence of operations that do not overlap.
struct Invoked {
  std::uint64_t process = 0;
  Function function{};
  std::uint32_t key = 0;
  std::string value;     ///< write, append: the value; call: the request
  std::string expected;  ///< cas: the value to compare with
  SIM_DESCRIBE(Invoked, process, function, key, value, expected)
};

/// The latest operation of the process ends.
struct Returned {
  std::uint64_t process = 0;
  Outcome outcome{};
  bool found = false;  ///< read: the key has a value; cas: the comparison held
  std::string value;   ///< read: the value; call: the answer
  SIM_DESCRIBE(Returned, process, outcome, found, value)
};

/// A client begins an operation that a key-value store does not have: a transaction, a transfer, an enqueue.
/// docs/reference/history.md lists the functions and the shapes of their inputs.
struct Called {
  std::uint64_t process = 0;
  std::string function;  ///< "txn", "transfer", "enqueue", "add", "send", ...
  std::string input;     ///< JSON, for example `[["append",3,7],["r",3,null]]`; empty: nil
  SIM_DESCRIBE(Called, process, function, input)
};

/// The latest operation that the process began with Called ends.
struct Answered {
  std::uint64_t process = 0;
  Outcome outcome{};
  std::string output;  ///< if the outcome is ok: JSON; empty: nil
  SIM_DESCRIBE(Answered, process, outcome, output)
};

}  // namespace sim::check
