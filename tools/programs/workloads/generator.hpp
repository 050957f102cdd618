// Generator: what a client of a real program asks next. Each kind of client puts the operation into its own wire format.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/check/workload.hpp"
#include "sim/core/value.hpp"
#include "sim/node/ctx.hpp"

namespace sim::workloads {

using check::Function;

/// The function `call` adds its value to a set or a counter.
struct Operation {
  Function function = Function::read;
  std::uint64_t key = 0;
  Value value{};     ///< nil in a read and an erase
  Value expected{};  ///< of a cas
};

using Transaction = std::vector<Operation>;

/// The keys and values of one client.
class Supply {
 public:
  Supply() = default;
  Supply(const Supply&) = delete;
  Supply& operator=(const Supply&) = delete;
  virtual ~Supply() = default;

  virtual std::uint64_t draw_key(Ctx& ctx) = 0;
  /// The functions that may change that key. One that stands twice is drawn twice as often.
  virtual std::vector<Function> changes_of(std::uint64_t key) const = 0;
  /// Gives a change of the last key its values. False: the client has none, and reads instead.
  virtual bool draw_values(Ctx& ctx, Operation& change) = 0;
};

/// The names of the random streams.
struct Streams {
  Purpose is_read;
  Purpose change;
};

class Generator {
 public:
  Generator(Ctx& ctx, Supply& supply, Ratio reads, Streams streams)
      : ctx_(ctx), supply_(supply), reads_(reads), streams_(streams) {}

  bool draw_is_read() { return ctx_.stream(streams_.is_read).chance(reads_); }
  Operation draw_read();
  Operation draw_operation();
  Transaction draw_transaction(std::uint64_t max_length);

 private:
  Ctx& ctx_;
  Supply& supply_;
  Ratio reads_;
  Streams streams_;
};

/// [["r", KEY, null], [WRITE, KEY, VALUE]], as Jepsen writes a transaction.
Value micro_operations(const Transaction& transaction);

}  // namespace sim::workloads
