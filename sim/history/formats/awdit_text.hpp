// Two text formats for transactions on registers, read line by line: the format of AWDIT's tests, and the format of PolySI and
// Plume.
//
// Both formats have no real time. The transactions of one session are in order, and nothing is known between sessions. Every
// model keeps the order of sessions, because these tools define all models like this.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/consistency/transactions/log.hpp"
#include "sim/core/result.hpp"

namespace sim::check::transactions {

/// The format of AWDIT's tests (Møldrup and Pavlogiannis, PLDI 2025). "w 1 2" is a write and "r 1 2" a read (object, value). A
/// line of dashes ends a transaction, and a line of equals signs ends a session. Objects have no initial value.
class AwditText {
 public:
  AwditText();
  /// Reads a line without its end; `number` counts from 1. Error: "line N, column M".
  Result<bool> line(std::string_view text, std::uint32_t number);
  /// The transactions of all lines. An open transaction ends here. It never returns an Error; other readers may.
  Result<Log> finish();

 private:
  struct Row {
    bool write = false;
    Value key;
    Value value;
  };
  void end_transaction();

  Log log_;
  std::vector<Row> rows_;  // of the open transaction
  std::int64_t session_ = 0;
  std::uint32_t first_line_ = 0;
};

/// The format of PolySI and Plume: "r(1,2,3,4)" and "w(1,2,3,4)" (object, value, session, transaction). The value 0 is an
/// object's initial one. Within its session, the lines of a transaction must follow each other. Sessions may alternate.
class PolysiText {
 public:
  PolysiText();
  /// Reads a line without its end; `number` counts from 1. Error: "line N, column M". One mistake is a transaction that continues
  /// after its session's next one.
  Result<bool> line(std::string_view text, std::uint32_t number);
  Result<Log> finish();

 private:
  struct Row {
    std::uint32_t group = 0;  // number of its transaction
    bool write = false;
    std::int64_t key = 0;
    std::int64_t value = 0;
  };
  struct Group {
    std::int64_t session = 0;
    std::int64_t txn = 0;
    std::uint32_t line = 0;
    std::uint32_t rows = 0;
  };

  std::vector<Row> rows_;
  std::vector<Group> groups_;
  std::map<std::int64_t, std::uint32_t> open_;                              // session -> its last transaction's group
  std::map<std::pair<std::int64_t, std::int64_t>, std::uint32_t> numbers_;  // session and transaction -> group
};

}  // namespace sim::check::transactions
