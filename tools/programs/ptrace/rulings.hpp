// What becomes of the system calls of a guest that has its own files (Command::own_files). Only for x86-64.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/programs/ptrace/own_files.hpp"

namespace sim::guest {

/// Without a result and without a path, the call is made as it is.
struct Ruling {
  std::optional<long> result{};  ///< the call is skipped
  std::string path{};            ///< replaces the argument `path_at`
  std::size_t path_at = 0;
  std::optional<int> open_flags{};  ///< replace the argument after it
  std::string remark{};

  static Ruling failure(int error, std::string remark = {}) { return {.result = -error, .remark = std::move(remark)}; }
};

/// No later call is known here, and some change files (fchmodat2, setxattrat). They fail as on Linux 6.5.
inline constexpr std::uint32_t kFirstUnknownCall = 452;

// rulings_paths.cpp: calls that name, change or list files. `now` is the guest's wall clock.
std::vector<long> path_calls();
std::optional<Ruling> rule_on_path(OwnFiles& files, const Thread& t, std::int64_t now);

// rulings_channels.cpp: the other ways by which two processes of one machine can talk.
std::vector<long> channel_calls();
Ruling rule_on_channel(OwnFiles& files, const Thread& t);

}  // namespace sim::guest
