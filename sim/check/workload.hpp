// Workload: the operations of a store's clients, as a scenario describes them, and the clients' reports for the history.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/check/outcome.hpp"
#include "sim/core/describe.hpp"
#include "sim/core/rc.hpp"

namespace sim::check {

/// The function of an operation. read, write, cas, append and erase work on a keyed store. A register is a store with one key. A
/// call is any other request, for example an order to a service.
enum class Function : std::uint8_t { read, write, cas, append, erase, call };
SIM_DESCRIBE_ENUM(Function, read, write, cas, append, erase, call)

SIM_DESCRIBE_ENUM(Outcome, ok, fail, info)

/// The kind of store that clients expect. own: no store, but a workload of the protocol's own clients.
enum class WorkloadKind : std::uint8_t { kv, reg, cas_register, own };
SIM_DESCRIBE_ENUM(WorkloadKind, kv, reg, cas_register, own)

/// One recorded request.
struct Arrival {
  Time at{};                        ///< by the client's steady clock
  std::optional<Duration> takes{};  ///< how long serving it took, if that was recorded
  std::uint32_t function = 0;       ///< index in Recording::functions, if that has any
};

struct ClientSteps;  // steps.hpp
struct StepGrammar;  // steps.hpp

/// The recorded requests of a group of clients. A constant of a scenario.
struct Recording {
  static constexpr bool kSharedByThreads = true;

  std::vector<Arrival> arrivals;               ///< in the order of their times
  std::vector<std::string> functions;          ///< empty: the requests name none
  std::string source;                          ///< the file that they came from, for reports
  std::uint64_t digest = 0;                    ///< of arrivals, functions and steps
  std::shared_ptr<const ClientSteps> steps{};  ///< if the scenario has chosen the operations: one for each arrival
};

/// A client's place in a recording. The clients of a group take the arrivals in turns.
struct Replay {
  Rc<Recording> recording;  ///< empty: the client replays nothing
  std::size_t place = 0;    ///< index of its next arrival
  std::size_t stride = 1;   ///< number of clients in the group

  explicit operator bool() const { return static_cast<bool>(recording); }
  /// The client's next arrival. Null: there is none.
  const Arrival* next() const { return recording && place < recording->arrivals.size() ? &recording->arrivals[place] : nullptr; }
  /// Returns next() and moves on. Call it when a request is due.
  const Arrival* take() {
    const Arrival* due = next();
    if (due != nullptr) place += stride;
    return due;
  }
  /// Passes over the arrivals before `now`. Call it at a start: a client that was down does not make up for that time.
  void skip_to(Time now) {
    while (next() != nullptr && next()->at < now) place += stride;
  }

  friend bool operator==(const Replay& a, const Replay& b) {
    if (!a || !b) return !a && !b;
    return a.place == b.place && a.stride == b.stride && a.recording->digest == b.recording->digest;
  }
};

/// A client that replays `Workload::arrivals` says so, or the program of its script does: `static constexpr bool kReplays = true`.
/// Scenarios refuse "arrivals" for all others.
template <class Client>
concept Replaying = Client::kReplays || std::remove_cvref_t<decltype(std::declval<const Client&>().program())>::kReplays;

/// A client that ignores `Workload::retry_after` says so: `static constexpr bool kSendsOnce = true`.
template <class Client>
concept SendsOnce = Client::kSendsOnce;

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
  Replay arrivals{};                 ///< recorded requests, in place of `think`, `interval` and `rate`

  // As SIM_DESCRIBE, but without `arrivals`: they are no setting, and only clients that have some get them into hash and JSON.
  static constexpr std::string_view type_name() { return "Workload"; }
  static constexpr std::string_view field_list() {
    return "target, kind, keys, key_offset, skew, writes_per_key, reads, puts, cas, appends, deletes, unique_values, think, "
           "interval, in_flight, retry_after, give_up_after, operations, from, until, rate";
  }
  template <class Visitor>
  constexpr void fields(Visitor&& visitor) const {
    visit(*this, visitor);
  }
  template <class Visitor>
  constexpr void fields(Visitor&& visitor) {
    visit(*this, visitor);
  }
  friend bool operator==(const Workload&, const Workload&) = default;

  /// How long a client waits before its next request. `usual` is the wait at its usual rate. Empty: no request follows.
  std::optional<Duration> wait(Time now, Duration usual) const {
    if (!arrivals) return steady() ? usual : wait_by_rate(now, usual);
    if (arrivals.next() == nullptr) return std::nullopt;
    return std::max(arrivals.next()->at, now) - now;
  }
  /// Whether the request rate is the same from the beginning of the run to its end.
  bool steady() const { return from == Duration{} && until == Duration{} && rate.empty() && !arrivals; }
  /// Whether the scenario has chosen each operation. They come one after the other.
  bool has_steps() const { return arrivals && arrivals.recording->steps != nullptr; }
  /// Whether requests arrive independently of replies.
  bool open_loop() const { return interval > Duration{} || (arrivals && !has_steps()); }

 private:
  template <class Self, class Visitor>
  static constexpr void visit(Self& w, Visitor& visitor) {
    visitor(w.target, w.kind, w.keys, w.key_offset, w.skew, w.writes_per_key, w.reads, w.puts, w.cas, w.appends, w.deletes,
            w.unique_values, w.think, w.interval, w.in_flight, w.retry_after, w.give_up_after, w.operations, w.from, w.until,
            w.rate);
  }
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
