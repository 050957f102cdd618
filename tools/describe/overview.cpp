#include "tools/describe/overview.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <tuple>
#include <vector>

#include "sim/core/tree.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"

namespace sim::cli {

namespace {

/// The plainest stock scenario that is about this protocol, and that holds. Empty: there is none.
std::string simplest_scenario(const std::string& protocol) {
  using Rank = std::tuple<bool, bool, std::size_t, std::string>;
  std::optional<Rank> best;
  for (const std::string& name : stock_scenarios()) {
    const Result<std::string> text = read_file(stock_folder() + "/" + name + ".json");
    if (!text || text->find('"' + protocol + '"') == std::string::npos) continue;
    const Result<Value> scenario = parse_lenient_json(*text);
    if (!scenario || tree::has(*scenario, "expect") || tree::has(*scenario, "explore")) continue;
    const Value::List& systems = tree::items(*scenario, "systems");
    if (systems.empty() || tree::text(systems.front(), "protocol") != protocol) continue;
    Rank rank{!name.ends_with("/first"), tree::has(systems.front(), "config"), text->size(), name};
    if (!best || rank < *best) best = std::move(rank);
  }
  return best ? std::get<std::string>(*best) : "";
}

/// As many of the names as fit in a few lines, and the number of the others.
std::string names_lines(std::string_view label, const std::vector<std::string>& names) {
  constexpr std::size_t kMaxBytes = 160;
  std::string text;
  std::size_t shown = 0;
  for (; shown < names.size() && (shown == 0 || text.size() + names[shown].size() <= kMaxBytes); ++shown)
    text += (shown == 0 ? "" : ", ") + names[shown];
  if (shown < names.size()) text += fmt::format(", and {} more", names.size() - shown);
  if (text.empty()) return {};
  return labelled_lines(label, text);
}

template <class Item>
std::vector<std::string> names_of(const std::vector<Item>& items) {
  std::vector<std::string> names;
  names.reserve(items.size());
  for (const Item& item : items) names.push_back(item.name);
  return names;
}

/// What clients see comes first.
std::vector<std::string> promises_of(const check::SystemInfo& system) {
  std::vector<std::string> names;
  for (const check::HistoryInfo& history : system.histories) {
    if (std::ranges::count(names, history.model) == 0) names.push_back(history.model);
  }
  for (const check::ClaimInfo& claim : system.claims) {
    if (claim.kind != check::ClaimKind::sometimes && !claim.conformance) names.push_back(claim.name);
  }
  return names;
}

}  // namespace

std::string overview_text(const check::SystemInfo& system) {
  std::string out = fmt::format("{}\n  {}\n\n", bold(system.name), wrapped(system.summary, kScreenColumns - 2, 2));
  if (const std::string scenario = simplest_scenario(system.name); !scenario.empty())
    out += fmt::format("run it     simulate run {0}\nsee it     simulate view {0}\n", scenario);
  out += names_lines("checks", promises_of(system));
  out += names_lines("settings", names_of(system.config));
  out += names_lines("roles", system.roles);
  out += names_lines("workloads", names_of(system.workloads));
  out += names_lines("mutants", names_of(system.mutants));
  if (!system.mutants.empty()) out += fmt::format("{:<{}}{}\n", "", kLabelColumns, faint("(bugs that a scenario can switch on)"));
  return out + fmt::format("\n`simulate describe {} --verbose` explains each of them, and lists the rest.\n", system.name);
}

}  // namespace sim::cli
