// Recorded: a history in the form that its checker reads fastest.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/consistency/models.hpp"
#include "sim/consistency/objects/log.hpp"
#include "sim/consistency/transactions/log.hpp"

namespace sim::check {

/// A history from a file.
struct Recorded {
  std::variant<History, objects::Log, transactions::Log> form;
  std::vector<FaultNote> faults;  ///< for a log; a History has its own
  ProcessNames names;             ///< for a log; a History has its own

  Recorded(History history) : form(std::move(history)) {}    // NOLINT(google-explicit-constructor)
  Recorded(objects::Log log) : form(std::move(log)) {}       // NOLINT(google-explicit-constructor)
  Recorded(transactions::Log log) : form(std::move(log)) {}  // NOLINT(google-explicit-constructor)
};

/// The number of operations.
std::size_t size(const Recorded& recorded);
/// The names of its processes, if it has them.
const ProcessNames& names_of(const Recorded& recorded);
/// The same as a History, for explanations and pictures. Indices stay the same.
History to_history(const Recorded& recorded);

}  // namespace sim::check
