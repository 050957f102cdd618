// Log: a history of transactions in flat arrays. All code that judges transactions reads it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/consistency/linearizability_table.hpp"
#include "sim/core/result.hpp"

namespace sim::check::transactions {

/// The kind of objects in a history of transactions.
enum class Kind : std::uint8_t {
  list_append,  ///< lists: [append x 3], [r x [1 2 3]]; an element is appended to an object at most once
  rw_register,  ///< registers: [w x 3], [r x 3]; a value is written to an object at most once
};

/// "list-append" or "rw-register".
std::string_view to_text(Kind kind);

/// A value of a register or an element of a list. An integer below 2^31 stands for itself. Other values have a number in Log's
/// table.
using Atom = std::uint32_t;
inline constexpr Atom kNil = 0xFFFFFFFFU;         ///< nil: nothing was ever written
inline constexpr Atom kFirstOther = 0x80000000U;  ///< the first atom for a value in Log's table
inline constexpr std::uint32_t kNone = 0xFFFFFFFFU;

/// One read or write of an object, in 16 bytes.
struct Access {
  std::uint32_t key = 0;   ///< dense number of the object
  std::uint32_t txn = 0;   ///< its transaction
  std::uint32_t atom = 0;  ///< the value that was written or read; for a list, the place of its first element, or kShared
  std::uint32_t bits = 0;  ///< count of a list's elements << 3 | list << 2 | known << 1 | write

  static constexpr std::uint32_t kShared = 0xFFFFFFFEU;  ///< a prefix of Log::longest

  bool write() const { return (bits & 1U) != 0; }
  bool read() const { return (bits & 3U) == 2U; }  ///< a read that is known to have returned something
  bool known() const { return (bits & 2U) != 0; }  ///< what was written or read is known
  bool list() const { return (bits & 4U) != 0; }   ///< it read a list
  bool shared() const { return atom == kShared; }  ///< of a list: a prefix of the object's longest
  std::uint32_t count() const { return bits >> 3U; }
};

/// One transaction. Positions count invocations and completions from 0.
struct Txn {
  std::uint32_t invoked = 0;
  std::uint32_t returned = kNone;  ///< kNone if the outcome is unknown
  std::uint32_t first = 0;         ///< its accesses: [first, first + count)
  std::uint32_t count = 0;
  std::uint32_t process = 0;  ///< dense number
  Outcome outcome = Outcome::info;
};

/// The line and the time of an event.
struct Place {
  std::uint32_t line = 0;  ///< from 1; 0 if there is no file
  std::optional<Time> time{};
};

/// Transactions in the order of their invocations. It is a plain value. If a read returned a prefix of the object's longest list,
/// only its length is stored.
class Log {
 public:
  bool has_realtime = true;  ///< the order of events is the real-time order; false: only the order within each session is known
  bool has_initial = true;   ///< objects have an initial value; false: every value that is read was written before
  /// Every model keeps the order of sessions, as in the definitions of Biswas and Enea (OOPSLA 2019). False: only the models with
  /// this condition in their definition keep it, as in Adya's.
  bool sessions_in_models = false;

  bool appends = false;  ///< writes append to lists

  std::size_t size() const { return txns_.size(); }
  std::size_t processes() const { return processes_.size(); }
  std::size_t keys() const { return keys_.size(); }
  std::span<const Txn> txns() const { return txns_; }
  const Txn& txn(std::size_t i) const { return txns_[i]; }
  std::span<const Access> accesses() const { return accesses_; }
  std::span<const Access> accesses(std::size_t txn) const { return {accesses_.data() + txns_[txn].first, txns_[txn].count}; }
  const Access& access(std::size_t a) const { return accesses_[a]; }
  /// The longest list that was read from an object. Only lists that extend each other count, beginning with the first.
  std::span<const Atom> longest(std::uint32_t key) const { return longest_[key]; }
  /// The elements of a list that was read.
  std::span<const Atom> list(const Access& a) const {
    return {a.shared() ? longest_[a.key].data() : elements_.data() + a.atom, a.count()};
  }
  std::int64_t process(std::size_t txn) const { return processes_[txns_[txn].process]; }
  std::uint32_t line(std::size_t txn) const;  ///< line of its completion, or else of its invocation; 0 if there is none
  Atom initial() const { return initial_; }   ///< the initial value of registers, in addition to nil

  const Value& key(std::uint32_t number) const { return keys_[number]; }
  Value value(Atom atom) const;
  /// "x", "key 5": for people.
  std::string key_text(std::uint32_t number) const;
  std::string text(Atom atom) const;
  /// The operation as a history has it: f "txn", the accesses as values.
  Operation operation(std::size_t txn) const;
  std::size_t bytes() const;

  // Functions to build a log. Add the accesses of a transaction together, just before you close it. At the end, every transaction
  // must be closed.
  std::uint32_t open(std::int64_t process, const Place& place = {});
  void write(std::uint32_t txn, std::uint32_t key, Atom atom) { append({key, txn, atom, 3}); }
  void read(std::uint32_t txn, std::uint32_t key, Atom atom) { append({key, txn, atom, 2}); }
  void read_unknown(std::uint32_t txn, std::uint32_t key) { append({key, txn, kNil, 0}); }
  void read_list(std::uint32_t txn, std::uint32_t key, std::span<const Atom> elements);
  /// The last `count` accesses belong to the transaction. An `outcome` of info without a place means that it is still open at the
  /// end.
  void close(std::uint32_t txn, Outcome outcome, std::size_t count, const Place& place = {});
  std::uint32_t key_number(const Value& key);
  Atom atom(const Value& value);
  void set_initial(const Value& value) { initial_ = atom(value); }

  /// Only the transactions in `which` (ascending), with all accesses, lines, times and positions.
  Log part(std::span<const std::size_t> which) const;

 private:
  // Numbers for values. Small integers are found without hashing.
  struct Numbers {
    std::vector<std::uint32_t> dense;
    IndexTable table;
    std::uint32_t of(const Value& value, std::vector<Value>& values);
  };
  struct Lines {
    std::uint32_t call = 0;
    std::uint32_t ret = 0;
  };
  struct Times {
    std::optional<Time> call;
    std::optional<Time> ret;
  };
  void append(const Access& a) { accesses_.push_back(a); }
  std::uint32_t process_number(std::int64_t process);
  void note(std::uint32_t txn, const Place& place, bool call);
  Value access_value(const Access& a, bool with_reads) const;

  std::vector<Txn> txns_;
  std::vector<Access> accesses_;
  std::vector<std::vector<Atom>> longest_;  // by object
  std::vector<Atom> elements_;              // of lists that are not a prefix of the longest
  std::vector<Value> keys_;
  std::vector<Value> others_;  // by atom - kFirstOther
  std::vector<std::int64_t> processes_;
  std::vector<Lines> lines_;  // empty if there are none
  std::vector<Times> times_;  // empty if there are none
  Atom initial_ = kNil;
  std::uint32_t position_ = 0;
  Numbers key_numbers_;
  Numbers other_numbers_;
  WordMap process_numbers_;
  std::uint32_t minus_one_ = kNone;
};

/// Collects events in their real-time order into a Log, as HistoryBuilder does for a History. A transaction's value is a list of
/// accesses [function, object, value]. The functions are r (read), w (write) and append. Without such a value, `f` and `key` are
/// used: a read or write of a register is a transaction with one access.
class LogBuilder {
 public:
  /// Opens a transaction and returns its index. Error: the process already has an open one, or the value is not a list of
  /// accesses. `where` is "line 3" if a line is given.
  Result<std::size_t> invoke(Invocation event);
  /// Ends the open transaction of the process and returns its index. An ok completion contains the values that were read. For
  /// other outcomes, the invocation contains the writes. Error: the process has no open transaction, or the value is not a list
  /// of accesses.
  Result<std::size_t> complete(const Completion& event);
  /// The same with `value` in place of the event's own, which saves a copy.
  Result<std::size_t> complete_with(const Completion& event, const Value& value);
  /// The finished log. Open transactions count as `info`.
  Log finish() &&;
  /// An ok read of a register with the value nil tells nothing (Knossos' dialect). In a list of accesses, nil is a value.
  void nil_reads_match_any(bool set) { nil_any_ = set; }
  Log& log() { return log_; }

 private:
  struct Open {
    std::uint32_t txn = 0;
    std::string f;
    std::optional<std::string> key;
    Value input;
    std::uint32_t line = 0;
    bool plain = false;  // one access: f, key and value
  };
  // Adds the accesses of a value. Returns their number, or an error.
  Result<std::size_t> take(const Open& open, const Value& value, bool known, std::uint32_t line);
  Result<bool> access(std::uint32_t txn, const Value& value, bool known, std::uint32_t line);
  Result<bool> access(std::uint32_t txn, std::string_view f, std::uint32_t key, const Value& value, bool known, std::uint32_t line);

  Log log_;
  std::map<std::int64_t, Open> open_;
  bool nil_any_ = false;
};

/// Converts a history of transactions, or of reads and writes of registers, to a Log. Indices stay the same. Error: an operation
/// is not a read, a write or a list of accesses. `where` is a line or "operation 3".
Result<Log> log_of(const History& history);

/// The place of a transaction: "line 7" or "operation 3".
std::string place_of(const Log& log, std::size_t txn);

}  // namespace sim::check::transactions
