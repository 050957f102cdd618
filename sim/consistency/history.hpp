// History: the operations of a system's clients, in real-time order. It is the input of every checker.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/outcome.hpp"
#include "sim/consistency/processes.hpp"
#include "sim/core/result.hpp"
#include "sim/core/time.hpp"
#include "sim/core/value.hpp"

namespace sim::check {

/// "ok", "fail" or "info".
std::string_view to_text(Outcome outcome);

/// One operation of one client. It is an interval in the total order of events, with its input and output.
struct Operation {
  /// The position of an operation that never returned.
  static constexpr std::uint64_t kNever = std::numeric_limits<std::uint64_t>::max();

  std::int64_t process = 0;         ///< the process that called; it has at most one open operation at a time
  std::string f;                    ///< "read", "write", "cas", "get", "put", "append", "delete", "acquire", ...
  std::optional<std::string> key;   ///< the object, if the history has several
  Value input;                      ///< value of the invocation
  Value output;                     ///< value of the completion; nil if there is none
  Outcome outcome = Outcome::info;  ///< how it ended
  std::uint64_t invoked = 0;        ///< position of the invocation; positions are unique over a history
  std::uint64_t returned = kNever;  ///< position of the completion; kNever if there is none
  std::optional<Time> call_time;    ///< time of the invocation, if known (it never decides the order)
  std::optional<Time> return_time;  ///< time of the completion, if known
  std::uint32_t call_line = 0;      ///< line of the invocation in the file, from 1; 0 if there is no file
  std::uint32_t return_line = 0;    ///< line of the completion in the file, from 1; 0 if there is none

  /// Whether it calls this function. Much faster than f == "read", for which compilers call into the library.
  bool is(std::string_view function) const { return f == function; }

  friend bool operator==(const Operation&, const Operation&) = default;
};

/// A fault in the system, or the end of one. Checkers ignore it; people see it in explanations.
struct FaultNote {
  std::string f;               ///< kind: "partition", "start-kill", ...
  Value value{};               ///< details, as in the history
  std::uint64_t position = 0;  ///< it happened before the event with that position
  std::optional<Time> time{};  ///< time, if known
  std::uint32_t line = 0;      ///< line of the file, from 1; 0 if there is no file

  friend bool operator==(const FaultNote&, const FaultNote&) = default;
};

/// The operations and faults of a recorded or simulated run.
struct History {
  std::vector<Operation> operations;  ///< in the order of their invocations
  Value initial;                      ///< value of every register or key at the start; default: nil (absent)
  std::vector<FaultNote> faults;      ///< in their order
  ProcessNames names;                 ///< names of the processes, if the history has them
  bool nil_reads_match_any = false;   ///< an ok read of nil tells nothing about the state (Knossos' dialect)

  friend bool operator==(const History&, const History&) = default;
};

/// The start of an operation, as a client or a parser reports it.
struct Invocation {
  std::int64_t process = 0;
  std::optional<Time> time{};
  std::string f;
  std::optional<std::string> key{};
  Value value{};
  std::uint32_t line = 0;  ///< line of the file, from 1; 0 if there is none
};

/// The end of an operation, as a client or a parser reports it.
struct Completion {
  std::int64_t process = 0;
  std::optional<Time> time{};
  Outcome outcome = Outcome::ok;
  Value value{};
  std::string_view f{};    ///< if not empty, it must be equal to the invocation's
  std::uint32_t line = 0;  ///< line of the file, from 1; 0 if there is none
};

/// Collects events in their real-time order into a History. It is a plain value, and is copied together with its world.
class HistoryBuilder {
 public:
  /// Opens an operation and returns its index in the history. Error: the process already has an open operation, or `f` is empty.
  /// `where` is "line 3" if a line is given.
  Result<std::size_t> invoke(Invocation event);

  /// Ends the open operation of the process and returns its index. After `info`, the process may call again. Error: the process
  /// has no open operation, or one with another function. `where` is "line 3" if a line is given.
  Result<std::size_t> complete(Completion event);

  /// Adds a fault after the events so far, and sets its position.
  void fault(FaultNote note);

  /// The operation that a process has open, or nullptr.
  const Operation* open(std::int64_t process) const;

  /// The history so far. Open operations count as `info`.
  const History& history() const { return history_; }
  History& history() { return history_; }
  History finish() && { return std::move(history_); }

 private:
  History history_;
  std::map<std::int64_t, std::size_t> open_;  // process -> index of its open operation
  std::uint64_t position_ = 0;
};

}  // namespace sim::check
