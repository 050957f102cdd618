#include "tools/programs/servers/test_template.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>

namespace sim::servers {

std::optional<TestTemplate::Prefix> TestTemplate::prefix_of(const std::string& path) {
  constexpr std::array kPrefixes{"first_",   "parallel_driver_", "serial_driver_", "singleton_driver_",
                                 "anytime_", "eventually_",      "finally_",       "helper_"};
  const std::string name = std::filesystem::path(path).filename();
  for (std::size_t i = 0; i < kPrefixes.size(); ++i) {
    if (name.starts_with(kPrefixes[i])) return static_cast<Prefix>(i);
  }
  return std::nullopt;
}

TestTemplate::TestTemplate(std::vector<Command> commands, Rng& rng) : commands_(std::move(commands)) {
  assert(!commands_.empty());
  const auto folder_of = [](const Command& command) { return command.path.substr(0, command.path.rfind('/')); };
  std::set<std::string> folders;
  for (const Command& command : commands_) folders.insert(folder_of(command));
  const std::string& folder = *std::next(folders.begin(), static_cast<std::ptrdiff_t>(rng.below(folders.size())));
  std::erase_if(commands_, [&](const Command& command) { return folder_of(command) != folder; });
  first_ = draw({Prefix::first}, rng);
  driver_ = draw({Prefix::parallel_driver, Prefix::serial_driver, Prefix::singleton_driver}, rng);
  last_ = draw({Prefix::eventually, Prefix::finally}, rng);
}

std::optional<TestTemplate::Command> TestTemplate::draw(std::initializer_list<Prefix> prefixes, Rng& rng) const {
  std::vector<Command> fitting = commands_;
  std::erase_if(fitting, [&](const Command& command) { return std::ranges::count(prefixes, command.prefix) == 0; });
  if (fitting.empty()) return std::nullopt;
  return fitting[rng.below(fitting.size())];
}

bool TestTemplate::runs(Prefix prefix) const {
  return std::ranges::any_of(running_, [&](const auto& entry) { return entry.second.prefix == prefix; });
}

// It takes the command, if there is one and the task is free.
std::optional<Task> TestTemplate::start(Task task, std::optional<Command>& command) {
  if (!command || !running_.emplace(task, *command).second) return std::nullopt;
  command.reset();
  return task;
}

// A serial driver waits until the parallel ones have ended, and no other starts meanwhile. A singleton is the only one of its run.
std::optional<Task> TestTemplate::start_driver(Rng& rng) {
  if (!driver_ || runs(Prefix::serial_driver)) return std::nullopt;
  const Prefix prefix = driver_->prefix;
  if (prefix == Prefix::serial_driver && runs(Prefix::parallel_driver)) return std::nullopt;
  for (const Task task : {Task::driver_1, Task::driver_2, Task::driver_3}) {
    if (!start(task, driver_)) continue;
    if (prefix != Prefix::singleton_driver) driver_ = draw({Prefix::parallel_driver, Prefix::serial_driver}, rng);
    return task;
  }
  return std::nullopt;
}

std::optional<Task> TestTemplate::start_next(Period period, Rng& rng) {
  constexpr std::uint64_t kOneCheckIn = 4;
  if (is_preparing()) return start(Task::test, first_);
  if (period != Period::faults) return period == Period::checks && running_.empty() ? start(Task::test, last_) : std::nullopt;
  std::optional<Command> check = rng.below(kOneCheckIn) == 0 ? draw({Prefix::anytime}, rng) : std::nullopt;
  return start(Task::anytime, check) ? Task::anytime : start_driver(rng);
}

std::vector<Task> TestTemplate::take_doomed(Period period) {
  std::vector<Task> doomed;
  if (period == Period::faults || is_preparing() || !last_ || last_->prefix != Prefix::eventually) return doomed;
  for (const auto& [task, command] : running_) doomed.push_back(task);
  running_.clear();
  return doomed;
}

std::optional<TestTemplate::Command> TestTemplate::finish(Task task) {
  auto entry = running_.extract(task);
  return entry ? std::optional(std::move(entry.mapped())) : std::nullopt;
}

}  // namespace sim::servers
