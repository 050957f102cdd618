#include "viz/model/logs.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "sim/trace/palette.hpp"
#include "viz/model/sketches.hpp"

namespace viz {

namespace {

using sim::Timeline;

bool is_digit(char c) { return c >= '0' && c <= '9'; }

/// "store-4" for "store-4.17".
std::string without_generation(const std::string& system) {
  const std::size_t dot = system.rfind('.');
  if (dot == std::string::npos || dot == 0 || dot + 1 == system.size() || !is_digit(system[dot - 1])) return system;
  const bool number = std::all_of(system.begin() + static_cast<std::ptrdiff_t>(dot) + 1, system.end(), is_digit);
  return number ? system.substr(0, dot) : system;
}

/// The name of a log beside a system: "shard 4" for "store-4" beside "store", and "directory" for "store-directory".
std::string name_of(const std::string& log, const std::string& beside) {
  if (!log.starts_with(beside + "-")) return log;
  const std::string rest = log.substr(beside.size() + 1);
  return std::all_of(rest.begin(), rest.end(), is_digit) ? "shard " + rest : rest;
}

/// Orders names with numbers by their values: shorter numbers come first.
bool earlier(const Log& a, const Log& b) {
  const auto key = [](const Log& log) {
    const bool shard = log.name.starts_with("shard ");
    return std::tuple(shard, shard ? log.name.size() : 0, std::string_view(log.name));
  };
  return key(a) < key(b);
}

/// A node changes its role.
struct Turn {
  const Timeline::Role* role = nullptr;
  std::size_t who = 0;  ///< the index of its node or lane
};

void sort(std::vector<Turn>& turns) {
  std::stable_sort(turns.begin(), turns.end(), [](const Turn& a, const Turn& b) {
    return std::tie(a.role->begin, a.role->event) < std::tie(b.role->begin, b.role->event);
  });
}

std::vector<Turn> turns_of(const Timeline& timeline, const std::vector<std::uint32_t>& nodes) {
  std::vector<Turn> out;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    for (const Timeline::Role& role : timeline.roles_of(nodes[i])) out.push_back({&role, i});
  }
  sort(out);
  return out;
}

/// Adds a period, if it differs from the one before it. Of several that begin at one event, the last one counts.
void add_lead(std::vector<Lead>& out, Lead lead) {
  if (!out.empty() && out.back().event == lead.event && out.back().begin == lead.begin) out.pop_back();
  if (!out.empty() && out.back().count == lead.count && out.back().words == lead.words) return;
  out.push_back(std::move(lead));
}

/// The role of several generations together: that of the newest one that leads, or else that of the newest one.
std::vector<Timeline::Role> roles_together(const Timeline& timeline, const std::vector<std::uint32_t>& nodes) {
  std::vector<Timeline::Role> out;
  std::vector<const Timeline::Role*> now(nodes.size(), nullptr);
  for (const Turn& turn : turns_of(timeline, nodes)) {
    now[turn.who] = turn.role;
    const Timeline::Role* best = nullptr;
    for (const Timeline::Role* one : now) {
      if (one == nullptr || one->role == 0) continue;
      if (best == nullptr || leads(timeline.text(one->role)) || !leads(timeline.text(best->role))) best = one;
    }
    Timeline::Role next = *turn.role;
    next.role = best == nullptr ? 0 : best->role;
    next.epoch = best == nullptr ? 0 : best->epoch;
    next.node = nodes.front();
    if (!out.empty() && out.back().event == next.event) out.pop_back();
    if (out.empty() || out.back().role != next.role) out.push_back(next);
  }
  return out;
}

}  // namespace

bool leads(std::string_view role) { return sim::role_leads(role_name(role)); }

std::vector<Log> logs_of(const Timeline& timeline) {
  std::vector<Log> out;
  std::map<std::string, std::size_t> places;
  for (std::uint32_t n = 0; n < timeline.nodes.size(); ++n) {
    const Timeline::Node& node = timeline.nodes[n];
    if (node.host == Timeline::kNone) continue;
    std::string system = without_generation(node.system);
    const auto [place, fresh] = places.emplace(system, out.size());
    if (fresh) {
      std::string name = name_of(system, timeline.nodes[node.host].system);
      out.push_back({std::move(system), std::move(name), {}});
    }
    out[place->second].nodes.push_back(n);
  }
  std::stable_sort(out.begin(), out.end(), earlier);
  return out;
}

std::vector<Lane> lanes_of(const Timeline& timeline, const Log& log) {
  std::map<std::uint32_t, std::vector<std::uint32_t>> by_host;
  for (const std::uint32_t node : log.nodes) by_host[timeline.nodes[node].host].push_back(node);
  std::vector<Lane> out;
  for (auto& [host, nodes] : by_host) {
    Lane lane{.node = nodes.front(), .host = host, .name = log.name, .log = log.system};
    if (nodes.size() > 1) {
      lane.roles = roles_together(timeline, nodes);
      lane.generations = std::move(nodes);
    }
    out.push_back(std::move(lane));
  }
  return out;
}

std::vector<Lead> led_by(const Timeline& timeline, const std::vector<Lane>& lanes) {
  std::vector<Turn> turns;
  for (std::size_t i = 0; i < lanes.size(); ++i) {
    if (!lanes[i].roles.empty()) {
      for (const Timeline::Role& role : lanes[i].roles) turns.push_back({&role, i});
    } else {
      for (const Timeline::Role& role : timeline.roles_of(lanes[i].node)) turns.push_back({&role, i});
    }
  }
  sort(turns);
  std::vector<Lead> out;
  std::vector<char> led(lanes.size(), 0);
  std::uint32_t count = 0;
  for (const Turn& turn : turns) {
    const char leading = leads(timeline.text(turn.role->role)) ? 1 : 0;
    if (led[turn.who] == leading && !out.empty()) continue;
    count = leading == led[turn.who] ? count : leading != 0 ? count + 1 : count - 1;
    led[turn.who] = leading;
    Lead lead{turn.role->begin, turn.role->event, count, {}};
    if (count > kMostNamed) lead.words = std::to_string(count) + " logs";
    for (std::size_t i = 0; i < lanes.size() && count <= kMostNamed; ++i) {
      if (led[i] == 0) continue;
      const std::string& name = lanes[i].name;
      lead.words += (lead.words.empty() ? "" : ", ") + (name.starts_with("shard ") ? name.substr(6) : name);
    }
    add_lead(out, std::move(lead));
  }
  return out;
}

std::vector<Lead> leaders_of(const Timeline& timeline, const Log& log) {
  std::vector<Lead> out;
  std::vector<const Timeline::Role*> now(log.nodes.size(), nullptr);
  for (const Turn& turn : turns_of(timeline, log.nodes)) {
    now[turn.who] = turn.role;
    const Timeline::Role* best = nullptr;
    // The numbers of nodes grow with the generations.
    const auto rank = [&](const Timeline::Role& role) {
      return std::tuple(std::string_view(timeline.nodes[role.node].system).size(),
                        std::string_view(timeline.nodes[role.node].system), role.epoch, role.begin);
    };
    for (const Timeline::Role* one : now) {
      if (one == nullptr || !leads(timeline.text(one->role))) continue;
      if (best == nullptr || rank(*best) < rank(*one)) best = one;
    }
    Lead lead{turn.role->begin, turn.role->event, best != nullptr ? 1U : 0U, {}};
    if (best != nullptr) lead.words = timeline.nodes[timeline.nodes[best->node].host].name;
    add_lead(out, std::move(lead));
  }
  return out;
}

}  // namespace viz
