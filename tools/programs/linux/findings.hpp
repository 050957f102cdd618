// Findings: what the user must learn about the programs of one guest. Sentences have no subject: "maps x for writing".
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/programs/linux/settings.hpp"

namespace sim::guest {

/// Ends of a guest, as in Step::end.
std::string end_by_status(int wait_status);
std::string end_by_lost_track(int error);
std::string end_by_flood(std::string_view stream);
std::string end_by_loop(std::uint32_t cpu_seconds);

}  // namespace sim::guest

namespace sim::kernel {

/// Why the programs no longer run.
struct Ending {
  enum class Fault : std::uint8_t { of_program, of_faultline };
  std::string why;
  Fault fault = Fault::of_program;
  std::optional<SpinHint> repeat_with{};      ///< with this hint, the same run gets further
  std::optional<std::int32_t> wait_status{};  ///< if the first process has ended
};

class Findings {
 public:
  /// The first one counts.
  void end(Ending ending);
  void fail(std::string why) { end({.why = std::move(why)}); }
  void give_up(std::string why) { end({.why = std::move(why), .fault = Ending::Fault::of_faultline}); }
  const std::optional<Ending>& ending() const { return ending_; }

  /// A caveat: something that the run does not simulate. Each is reported once.
  void remark(const std::string& sentence);
  /// One of a kind that names a file. After the first few, one remark says that there are more.
  void remark_on_file(std::string_view verb, std::string_view path, std::string_view rest);
  /// Something that Linux has, and that the program was told is not there: "the file /proc/kcore". Programs mostly do without, so
  /// it is reported only with a failure.
  void note_missing(const std::string& what);
  void log_call(CallDigest call) { calls_.push_back(std::move(call)); }

  std::vector<CallDigest> take_calls() { return std::exchange(calls_, {}); }
  std::vector<std::string> take_remarks() { return std::exchange(new_remarks_, {}); }
  std::vector<std::string> take_missing() { return std::exchange(new_missing_, {}); }

 private:
  std::optional<Ending> ending_;
  std::set<std::string> remarks_;
  std::map<std::string, std::size_t> files_by_kind_;
  std::set<std::string> missing_;
  std::vector<std::string> new_remarks_;
  std::vector<std::string> new_missing_;
  std::vector<CallDigest> calls_;
};

}  // namespace sim::kernel
