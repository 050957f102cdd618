#include "tools/programs/servers/config.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

#include "tools/programs/servers/wire/event.hpp"

namespace sim::servers {

namespace {

bool is_assignment(const std::string& text) {
  const std::size_t equals = text.find('=');
  return equals != std::string::npos && equals > 0;
}

/// Whether the first start of `from` waits for `wanted`.
bool waits_for(const check::Surroundings& around, const std::string& from, const std::string& wanted, std::set<std::string>& seen) {
  const check::Neighbour* system = around.find(from);
  if (system == nullptr || system->protocol != "servers" || !seen.insert(from).second) return false;
  const std::vector<std::string> needs = system->settings<Config>().front().depends_on;
  return std::ranges::any_of(needs, [&](const std::string& it) { return it == wanted || waits_for(around, it, wanted, seen); });
}

}  // namespace

Copy copy_in(const std::string& entry) {
  const std::size_t colon = entry.rfind(':');
  const std::string source = entry.substr(0, colon);
  const std::string own_name = std::filesystem::path(source.substr(0, source.find_last_not_of('/') + 1)).filename();
  const std::filesystem::path target =
      std::filesystem::path(kHome) / (colon == std::string::npos ? own_name : entry.substr(colon + 1));
  return {source, target.lexically_normal().string()};
}

std::string Config::wrong() const {
  if (command.empty()) return "\"command\" is missing: the shell line that runs the server in the foreground";
  if (!std::ranges::all_of(env, is_assignment)) return "each entry of \"env\" is NAME=value";
  if (!std::ranges::all_of(role_lines, is_assignment)) return "each entry of \"role_lines\" is ROLE=text of a line in the log";
  if (std::ranges::any_of(files, [](const std::string& entry) { return copy_in(entry).source.empty(); }))
    return "each entry of \"files\" is a path, or PATH:TARGET";
  if (probe_every < 10_ms) return "\"probe_every\" is at least 10ms";
  if (cpu_seconds == 0) return "\"cpu_seconds\" is at least 1";
  for (const std::string& folder : visible) {
    if (!folder.starts_with('/') || std::filesystem::path(folder).lexically_normal() == "/")
      return "each entry of \"visible\" is the absolute path of a folder below /";
  }
  return {};
}

std::string Config::wrong_references(const check::Surroundings& around) const {
  for (const std::string& name : depends_on) {
    const check::Neighbour* other = around.find(name);
    if (other == nullptr || other->protocol != "servers") return "\"depends_on\": there is no system \"" + name + "\" of servers";
  }
  std::set<std::string> seen;
  if (waits_for(around, around.self().name, around.self().name, seen)) return "\"depends_on\": this system would wait for itself";
  return {};
}

}  // namespace sim::servers
