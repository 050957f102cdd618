// The names of a history's processes.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace sim::check {

/// An operation without a process gets its own one, because the operations before it are unknown. These processes are numbered
/// upwards from here, far from the numbers in histories.
inline constexpr std::int64_t kFirstUnnamed = -1'000'000'000'000;

/// Whether a number belongs to such an operation and not to a process of the history.
inline bool unnamed(std::int64_t process) { return process >= kFirstUnnamed && process < kFirstUnnamed / 2; }

/// " by process 3", or empty if the history does not name the process.
inline std::string by_process(std::int64_t process) { return unnamed(process) ? "" : " by process " + std::to_string(process); }

/// The names of the clients behind the processes of a history. If a client gives up an operation, it continues as a new process. So
/// several processes may have the same name. Many recorded histories have no names.
class ProcessNames {
 public:
  /// Sets the name of a process, unless it already has one.
  void add(std::int64_t process, std::string_view name);
  const std::map<std::int64_t, std::string>& all() const { return names_; }

  /// "c1", or "process 3" if it has no name. Empty if the history does not name the process.
  std::string operator()(std::int64_t process) const;
  /// The sentence with names: "process 5000" becomes "c1".
  std::string in(std::string_view sentence) const;

  friend bool operator==(const ProcessNames&, const ProcessNames&) = default;

 private:
  std::map<std::int64_t, std::string> names_;
};

}  // namespace sim::check
