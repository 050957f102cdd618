// TestTemplate: one folder of test commands, as Antithesis defines them. The prefix of a command's name says when it may run.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/random.hpp"
#include "tools/programs/servers/messages.hpp"

namespace sim::servers {

class TestTemplate {
 public:
  enum class Prefix : std::uint8_t {
    first,
    parallel_driver,
    serial_driver,
    singleton_driver,
    anytime,
    eventually,
    finally,
    helper
  };
  struct Command {
    std::string path;
    Prefix prefix{};
    NodeId container{};  ///< that has it, if it runs there
  };
  /// Where the run is.
  enum class Period : std::uint8_t { faults, recovery, checks };

  static std::optional<Prefix> prefix_of(const std::string& path);
  /// Draws one of their folders, and which of its commands begin and end the test. There is at least one command.
  TestTemplate(std::vector<Command> commands, Rng& rng);

  /// The task of a command that starts now, if any. It counts as running.
  std::optional<Task> start_next(Period period, Rng& rng);
  /// Those that an `eventually_` command ends. They no longer count as running.
  std::vector<Task> take_doomed(Period period);
  /// Nothing: it was doomed.
  std::optional<Command> finish(Task task);

  const std::map<Task, Command>& running() const { return running_; }
  bool is_preparing() const { return first_ || runs(Prefix::first); }
  /// The `eventually_` or `finally_` command, until it starts.
  const std::optional<Command>& last() const { return last_; }

 private:
  std::optional<Command> draw(std::initializer_list<Prefix> prefixes, Rng& rng) const;
  bool runs(Prefix prefix) const;
  std::optional<Task> start(Task task, std::optional<Command>& command);
  std::optional<Task> start_driver(Rng& rng);

  std::vector<Command> commands_;
  std::optional<Command> first_;  // these three until they start
  std::optional<Command> driver_;
  std::optional<Command> last_;
  std::map<Task, Command> running_;
};

}  // namespace sim::servers
