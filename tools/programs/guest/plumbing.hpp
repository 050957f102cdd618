// What both kinds of guests need: the plan of their start.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "tools/host/os/spawn.hpp"
#include "tools/programs/guest/guest.hpp"
#include "tools/programs/linux/findings.hpp"
#include "tools/programs/linux/lines.hpp"
#include "tools/programs/ptrace/time.hpp"

namespace sim::guest {

/// The arguments and the environment of a guest. The environment has only what runtimes need: with the variables of a terminal
/// session, a replay would have other addresses.
cli::Spawn plan_of(const Command& command);

/// The same as the two lists of execve.
class Words {
 public:
  explicit Words(const Command& command);
  Words(const Words&) = delete;
  Words& operator=(const Words&) = delete;
  char* const* arguments() const { return arguments_.data(); }
  char* const* environment() const { return environment_.data(); }

 private:
  cli::Spawn plan_;
  std::vector<char*> arguments_;
  std::vector<char*> environment_;
};

/// Ends of a guest, as in Step::end.
std::string end_by_errno(const Command& command, int error);
std::string end_by_failed_start(const Command& command, const cli::Spawned& start);

/// The beginning of a text, for a sentence.
std::string clipped(std::string_view text, std::size_t max_bytes = 200);

/// The two kinds of guests. The first is nullptr if it cannot be had here, and then `why_not` has the reason.
std::unique_ptr<Guest> start_traced(const Command& command, std::uint64_t seed, std::string& why_not);
std::unique_ptr<Guest> start_piped(const Command& command, std::string why);

}  // namespace sim::guest
