// ProgramContext: what the real programs of one scenario may do, and what their nodes must hide.
//
// A scenario gets it when it is loaded, and its nodes through Ctx::program_context(). Its runs share it, so set the switches only
// while no other thread runs the scenario.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/remark.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/secrets.hpp"

namespace sim {

namespace cli {

/// Keeps strings, so that views of them outlive the nodes that have made them. Any thread may use it.
class InternedStrings {
 public:
  std::string_view intern(const std::string& text) {
    const std::lock_guard lock(mutex_);
    return *all_.insert(text).first;
  }

 private:
  std::mutex mutex_;
  std::set<std::string> all_;
};

}  // namespace cli

/// A copy has switches of its own, but is for the same scenario: it shares the secrets.
struct ProgramContext {
  std::vector<std::string> allowed{};  ///< the paths of the programs that may run
  bool allows_all = false;             ///< for a command that runs nothing
  /// A program is not asked again for a step that it has made after the same inputs. So a run does not show that its seed repeats.
  bool remembers_steps = false;
  bool halts_programs = false;  ///< a step of a program does nothing. For an event that is taken back afterwards
  bool keeps_logs = false;      ///< the whole log of each server is kept, so that it can be saved
  bool lists_unsynced = false;  ///< the disk of each server shows its UnsyncedFiles, which costs some calls in each step
  /// For cli::kNodeFiles. Without them, the command line's count.
  std::optional<std::string> folder_for_nodes{};
  std::optional<cli::NodeInspection> inspection{};
  /// It is called with each remark as it is made, also in a copy of a run whose report nobody reads, and on any thread.
  std::function<void(const verdicts::Remark&)> listener{};
  std::shared_ptr<cli::Secrets> secrets = std::make_shared<cli::Secrets>();
  std::shared_ptr<cli::InternedStrings> roles = std::make_shared<cli::InternedStrings>();

  /// Whether it may run: by an allowed path, or by another path of the same file.
  bool allows(const std::string& program) const;
  /// Empty: none is allowed.
  std::string first_allowed() const { return allowed.empty() ? "" : allowed.front(); }
  void announce(const verdicts::Remark& remark) const;
};

namespace cli {

/// A context for a new scenario, with what the command line has allowed and switched on so far (programs.hpp).
std::shared_ptr<ProgramContext> context_from_command_line();
/// A SystemInfo::admit for programs that need only their permission.
std::string admit_programs(const Value& config, std::shared_ptr<ProgramContext>& context);
/// `given`, or else the command line's own. A scenario has none if its protocols do not say that they run programs.
std::shared_ptr<ProgramContext> context_or_default(const std::shared_ptr<ProgramContext>& given);

std::string folder_for_nodes(const ProgramContext& context);
NodeInspection inspection_of_nodes(const ProgramContext& context);

}  // namespace cli

}  // namespace sim
