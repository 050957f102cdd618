// CallLog: the system calls of real programs, to tell in which program two runs of one seed begin to differ.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace sim::cli {

struct LoggedCall {
  std::string node{};
  std::string program{};     ///< its path in the node. Empty: this is the result of the node's whole step
  std::uint64_t digest = 0;  ///< of the thread, the call, its time and place in the code, and what it writes
  friend bool operator==(const LoggedCall&, const LoggedCall&) = default;
};

/// While it exists, the guests that this thread starts add their calls to it. That changes no run, but slows it down.
class CallLog {
 public:
  CallLog();
  CallLog(const CallLog&) = delete;
  CallLog& operator=(const CallLog&) = delete;
  ~CallLog();

  /// Null if there is none.
  static CallLog* of_this_thread();

  void add(LoggedCall call) { calls_.push_back(std::move(call)); }
  std::vector<LoggedCall> take() { return std::exchange(calls_, {}); }

 private:
  std::vector<LoggedCall> calls_;
};

}  // namespace sim::cli
