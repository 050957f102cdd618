#include "sim/scenario/decisions.hpp"

#include <algorithm>
#include <charconv>
#include <map>

#include "sim/core/words.hpp"

namespace sim {

namespace {

Value numbers_of(const Decisions& decisions, Omission::Kind kind, const Scenario& scenario) {
  std::map<NodeId, Value::List> by_node;
  for (const Omission& o : decisions.omissions) {
    if (o.kind == kind) by_node[o.node].emplace_back(static_cast<std::int64_t>(o.number));
  }
  Value::Map out;
  for (auto& [node, numbers] : by_node) out.emplace_back(scenario.name_of(node), std::move(numbers));
  return out;
}

/// Reads integers in ascending order. False: the value is something else.
bool read_numbers(const Value& value, std::vector<std::uint64_t>& into) {
  if (value.list() == nullptr) return false;
  for (const Value& n : *value.list()) {
    if (n.integer() == nullptr || *n.integer() < 0) return false;
    into.push_back(static_cast<std::uint64_t>(*n.integer()));
  }
  std::sort(into.begin(), into.end());
  into.erase(std::unique(into.begin(), into.end()), into.end());
  return true;
}

constexpr std::string_view kNumbers = "expected a list of integers";

std::optional<Error> read_omissions(const Value& value, const std::string& path, Omission::Kind kind, const Scenario& scenario,
                                    Decisions& into) {
  if (value.map() == nullptr) return Error{path, "found " + value.to_json() + ", expected an object by the names of nodes"};
  for (const auto& [name, list] : *value.map()) {
    const auto node = scenario.find_node(name);
    if (!node) return Error{path_to(path, name), "unknown node \"" + name + "\""};
    std::vector<std::uint64_t> numbers;
    if (!read_numbers(list, numbers)) return Error{path_to(path, name), "found " + list.to_json() + ", " + std::string(kNumbers)};
    for (const std::uint64_t n : numbers) into.omissions.push_back({kind, *node, n});
  }
  return std::nullopt;
}

Value delays_of(const Decisions& decisions, const Scenario& scenario) {
  std::map<NodeId, Value::List> by_node;
  for (const Delay& d : decisions.delays)
    by_node[d.node].emplace_back(Value::List{Value(static_cast<std::int64_t>(d.number)), Value(to_text(d.by))});
  Value::Map out;
  for (auto& [node, delays] : by_node) out.emplace_back(scenario.name_of(node), std::move(delays));
  return out;
}

Value to_value(const Intervention& it, const Scenario& scenario) {
  Value::Map out{{"after", Value(static_cast<std::int64_t>(index(it.after)))}};
  if (it.kind == Intervention::Kind::reseed) {
    out.emplace_back("reseed", Value(static_cast<std::int64_t>(it.seed)));
    return out;
  }
  Value::List names;
  for (const NodeId node : it.nodes) names.emplace_back(scenario.name_of(node));
  out.emplace_back(enum_name(it.kind), std::move(names));
  if (it.lasts > Duration{}) out.emplace_back("for", Value(to_text(it.lasts)));
  return out;
}

std::optional<Error> read_delays(const Value& value, const std::string& path, const Scenario& scenario, Decisions& into) {
  if (value.map() == nullptr) return Error{path, "found " + value.to_json() + ", expected an object by the names of nodes"};
  for (const auto& [name, list] : *value.map()) {
    const auto node = scenario.find_node(name);
    const std::string at = path_to(path, name);
    if (!node) return Error{at, "unknown node \"" + name + "\""};
    const Error bad{at, "found " + list.to_json() + R"(, expected a list of pairs as [4, "31ms"])"};
    if (list.list() == nullptr) return bad;
    for (const Value& pair : *list.list()) {
      const bool shaped = pair.list() != nullptr && pair.list()->size() == 2 && (*pair.list())[0].integer() != nullptr &&
                          (*pair.list())[1].text() != nullptr;
      if (!shaped || *(*pair.list())[0].integer() < 0) return bad;
      const auto by = parse_duration(*(*pair.list())[1].text());
      if (!by) return Error{at, by.error().what};
      into.delays.push_back({*node, static_cast<std::uint64_t>(*(*pair.list())[0].integer()), *by});
    }
  }
  return std::nullopt;
}

/// The nodes of a list of names.
std::optional<Error> read_nodes(const Value& value, const std::string& path, const Scenario& scenario, std::vector<NodeId>& into) {
  if (value.list() == nullptr || value.list()->empty())
    return Error{path, "found " + value.to_json() + ", expected a list of the names of nodes"};
  for (const Value& name : *value.list()) {
    const auto node = name.text() == nullptr ? std::nullopt : scenario.find_node(*name.text());
    if (!node) return Error{path, "unknown node " + name.to_json()};
    into.push_back(*node);
  }
  return std::nullopt;
}

std::optional<Error> read_intervention(const Value& value, const std::string& path, const Scenario& scenario, Intervention& into) {
  if (value.map() == nullptr) return Error{path, "found " + value.to_json() + ", expected an object"};
  bool kind = false;
  for (const auto& [key, member] : *value.map()) {
    const std::string at = path_to(path, key);
    const bool whole = member.integer() != nullptr && *member.integer() >= 0;
    if (key == "after" && whole && *member.integer() > 0) {
      into.after = EventId{static_cast<std::uint64_t>(*member.integer())};
    } else if (key == "reseed" && whole) {
      into.seed = static_cast<std::uint64_t>(*member.integer());
      into.kind = Intervention::Kind::reseed;
      kind = true;
    } else if (key == "for" && member.text() != nullptr) {
      const auto lasts = parse_duration(*member.text());
      if (!lasts) return Error{at, lasts.error().what};
      into.lasts = *lasts;
    } else if (key == "crash" || key == "partition" || key == "pause") {
      into.kind = key == "crash"   ? Intervention::Kind::crash
                  : key == "pause" ? Intervention::Kind::pause
                                   : Intervention::Kind::partition;
      kind = true;
      if (auto wrong = read_nodes(member, at, scenario, into.nodes)) return wrong;
    } else {
      return Error{at, "found " + member.to_json() +
                           ", expected after (an event's number), for (a duration), and crash, partition, pause (nodes) or reseed"};
    }
  }
  if (index(into.after) == 0 || !kind)
    return Error{path, R"(found no "after", or nothing that is done: crash, partition, pause or reseed)"};
  return std::nullopt;
}

std::optional<Error> read_interventions(const Value& value, const std::string& path, const Scenario& scenario, Decisions& into) {
  if (value.list() == nullptr) return Error{path, "found " + value.to_json() + ", expected a list"};
  for (std::size_t i = 0; i < value.list()->size(); ++i) {
    Intervention it;
    if (auto wrong = read_intervention((*value.list())[i], path_to(path, std::to_string(i)), scenario, it)) return wrong;
    into.interventions.push_back(std::move(it));
  }
  return std::nullopt;
}

Value to_value(const search::Move& move, const Scenario& scenario) {
  using enum search::Move::Kind;
  Value::Map out{{enum_name(move.kind), Value(scenario.name_of(move.node))}};
  if (move.kind == deliver || move.kind == duplicate || move.kind == lose) out.emplace_back("from", scenario.name_of(move.from));
  if (move.what != 0) out.emplace_back("what", std::to_string(move.what));
  if (move.namesake != 0) out.emplace_back("namesake", std::int64_t{move.namesake});
  if (move.clock != Duration{}) out.emplace_back("clock", to_text(move.clock));
  Value::List choices;
  for (const std::uint64_t choice : move.choices) choices.emplace_back(static_cast<std::int64_t>(choice));
  if (!choices.empty()) out.emplace_back("choices", std::move(choices));
  if (move.unsynced) out.emplace_back("unsynced", true);
  return out;
}

/// False: the member has another name or form.
bool read_member(const std::string& key, const Value& member, const Scenario& scenario, search::Move& into) {
  const std::string text = member.text() == nullptr ? "" : *member.text();
  if (key == "what")
    return !text.empty() && std::from_chars(text.data(), text.data() + text.size(), into.what).ptr == text.data() + text.size();
  if (key == "namesake") return check::detail::read(into.namesake, member).empty();
  if (key == "clock") return check::detail::read(into.clock, member).empty();
  if (key == "unsynced") return check::detail::read(into.unsynced, member).empty();
  if (key == "choices") {
    const auto add = [&](const Value& choice) { return check::detail::read(into.choices.emplace_back(), choice).empty(); };
    return member.list() != nullptr && std::all_of(member.list()->begin(), member.list()->end(), add);
  }
  const auto node = scenario.find_node(text);
  if (node) (key == "from" ? into.from : into.node) = *node;
  return node && (key == "from" || check::detail::read(into.kind, Value(key)).empty());
}

std::optional<Error> read_moves(const Value& value, const std::string& path, const Scenario& scenario, Decisions& into) {
  if (value.list() == nullptr) return Error{path, "found " + value.to_json() + ", expected a list"};
  for (const Value& entry : *value.list()) {
    search::Move move;
    const auto read = [&](const auto& member) { return read_member(member.first, member.second, scenario, move); };
    if (entry.map() == nullptr || entry.map()->empty() || !std::all_of(entry.map()->begin(), entry.map()->end(), read)) {
      return Error{path_to(path, std::to_string(into.moves.size())),
                   "found " + entry.to_json() + ", expected a move as `simulate explore` writes it"};
    }
    into.moves.push_back(std::move(move));
  }
  return std::nullopt;
}

}  // namespace

Value to_value(const Decisions& decisions, const Scenario& scenario) {
  Value::List faults;
  for (const std::uint32_t n : decisions.faults) faults.emplace_back(std::int64_t{n});
  Value::Map out{{"faults", std::move(faults)},
                 {"messages", numbers_of(decisions, Omission::Kind::message, scenario)},
                 {"timers", numbers_of(decisions, Omission::Kind::timer, scenario)}};
  if (!decisions.delays.empty()) out.emplace_back("delays", delays_of(decisions, scenario));
  Value::List interventions;
  for (const Intervention& it : decisions.interventions) interventions.push_back(to_value(it, scenario));
  if (!interventions.empty()) out.emplace_back("interventions", std::move(interventions));
  Value::List moves;
  for (const search::Move& move : decisions.moves) moves.push_back(to_value(move, scenario));
  if (!moves.empty()) out.emplace_back("moves", std::move(moves));
  return out;
}

Result<Decisions> read_decisions(const Value& value, const Scenario& scenario, const std::string& path) {
  Decisions out;
  if (value.map() == nullptr) return Error{path, "found " + value.to_json() + ", expected an object"};
  for (const auto& [key, member] : *value.map()) {
    const std::string at = path_to(path, key);
    std::optional<Error> wrong;
    if (key == "faults") {
      std::vector<std::uint64_t> numbers;
      if (!read_numbers(member, numbers) || (!numbers.empty() && numbers.back() > UINT32_MAX))
        return Error{at, "found " + member.to_json() + ", " + std::string(kNumbers)};
      for (const std::uint64_t n : numbers) out.faults.push_back(static_cast<std::uint32_t>(n));
    } else if (key == "messages") {
      wrong = read_omissions(member, at, Omission::Kind::message, scenario, out);
    } else if (key == "timers") {
      wrong = read_omissions(member, at, Omission::Kind::timer, scenario, out);
    } else if (key == "delays") {
      wrong = read_delays(member, at, scenario, out);
    } else if (key == "interventions") {
      wrong = read_interventions(member, at, scenario, out);
    } else if (key == "moves") {
      wrong = read_moves(member, at, scenario, out);
    } else {
      return Error{at, "unknown member, expected faults, messages, timers, delays, interventions or moves"};
    }
    if (wrong) return *wrong;
  }
  std::sort(out.omissions.begin(), out.omissions.end());
  std::sort(out.delays.begin(), out.delays.end());
  std::stable_sort(out.interventions.begin(), out.interventions.end(),
                   [](const Intervention& a, const Intervention& b) { return a.after < b.after; });
  return out;
}

}  // namespace sim
