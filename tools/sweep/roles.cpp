#include "tools/sweep/roles.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "tools/host/os/terminal.hpp"
#include "tools/host/os/version.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/dispatcher.hpp"
#include "tools/sweep/worker.hpp"

namespace sim::cli {

namespace {

/// Without the name of the program and --jobs, which may differ between machines.
std::string shared_arguments() {
  const std::vector<std::string>& words = launched_call().words;
  std::string out;
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string name = words[i].substr(0, words[i].find_last_not_of("=0123456789") + 1);
    if (name != "--jobs" && name != "-j") {
      out += words[i] + '\0';
    } else if (name == words[i]) {
      ++i;  // its value
    }
  }
  return out;
}

/// All ranks call it, and all learn the number of one whose text is not that of rank 0. Empty: there is none.
std::string rank_that_differs(Ranks& ranks, const std::string& text) {
  if (ranks.rank() > 0) {
    ranks.send(0, text);
    return ranks.share({});
  }
  int lowest = ranks.size();
  for (int heard = 1; heard < ranks.size(); ++heard) {
    const Ranks::Letter letter = ranks.wait();
    if (letter.text != text) lowest = std::min(lowest, letter.from);
  }
  return ranks.share(lowest == ranks.size() ? "" : std::to_string(lowest));
}

/// Whether the rank is not this process, but a script that has started it.
bool called_within_rank() {
  if (mpi_processes() < 2) return false;
  std::ifstream of_parent(fmt::format("/proc/{}/environ", getppid()));
  for (std::string entry; std::getline(of_parent, entry, '\0');) {
    if (entry.starts_with("OMPI_COMM_WORLD_SIZE=") || entry.starts_with("PMI_SIZE=")) return true;
  }
  return false;
}

Exit lead_alone(const Roles& roles, std::string_view why) {
  warn_of_unshared_work(why);
  Ranks alone{Ranks::Alone{}};
  return roles.lead(alone);
}

void tell_shares(const Ranks& ranks) {
  std::string shares;
  for (const auto& [rank, runs] : ranks.runs()) shares += fmt::format(", {} by rank {}", grouped(runs), rank);
  if (!shares.empty()) complain(fmt::format("runs of the other ranks: {}", shares.substr(2)));
}

}  // namespace

Exit play_role(const Roles& roles) {
  if (!roles.sweeps) return lead_alone(roles, "a single seed is not shared between ranks");
  if (roles.alone_in_scripts && called_within_rank()) return lead_alone(roles, "a script shares this command only with `exec`");
  Ranks ranks;
  const std::string build = fmt::format("{} {} {}", kVersion, built_commit(), built_stamp());
  if (const std::string other = rank_that_differs(ranks, build); !other.empty()) {
    if (ranks.rank() == 0) complain(fmt::format("rank {} has another version of simulate than rank 0. Nothing was swept", other));
    return Exit::usage;
  }
  // A script may use mpirun to give each rank a command of its own.
  if (const std::string other = rank_that_differs(ranks, shared_arguments()); !other.empty()) {
    warn_of_unshared_work(fmt::format("rank {} has other arguments than rank 0", other));
    ranks.leave();
  }
  if (ranks.rank() > 0) {
    while (work_on_next_job(ranks, roles.threads == 0 ? default_jobs() : roles.threads, roles.make_task)) {
    }
    return Exit::ok;
  }
  const Exit exit = roles.lead(ranks);
  tell_shares(ranks);
  dismiss_workers(ranks);
  return exit;
}

}  // namespace sim::cli
