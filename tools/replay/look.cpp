// simulate replay --until, --show and --follow.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "sim/core/words.hpp"
#include "sim/scenario/run.hpp"
#include "sim/shrink/look.hpp"
#include "sim/shrink/price.hpp"
#include "tools/explain/look_text.hpp"
#include "tools/explain/survey.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/replay/command.hpp"
#include "tools/replay/inspection.hpp"
#include "tools/replay/look.hpp"
#include "tools/sweep/reasons.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kMostChanges = 12;

std::string head_of(const OpenedBundle& opened) {
  return fmt::format("{}  seed {}\n", bold(opened.scenario.name), opened.bundle.seed);
}

std::string end_text(const OpenedBundle& opened) {
  return opened.bundle.claim.empty() ? "the end of the run" : "the end of the run: violation of " + opened.bundle.claim;
}

/// Runs the bundle again without claims, up to just before that event.
Run run_before(const OpenedBundle& opened, EventId event) {
  Run run = opened.run({.claims = false, .history = false});
  advance(run, index(event) - 1);
  return run;
}

/// The requested nodes, or all nodes of the run. Empty if a name is unknown (reported on stderr).
std::optional<std::vector<NodeId>> nodes_to_show(const Survey& survey, const std::vector<std::string>& names) {
  const std::vector<std::string>& all = survey.run.world().directory().node_names;
  std::vector<NodeId> out;
  for (const std::string& name : names) {
    const auto at = std::find(all.begin(), all.end(), name);
    if (at == all.end()) {
      complain(fmt::format("--show: unknown node \"{}\", {}", name, expected_one_of(name, all)));
      return std::nullopt;
    }
    const NodeId id{static_cast<std::uint32_t>(at - all.begin())};
    if (std::find(out.begin(), out.end(), id) == out.end()) out.push_back(id);
  }
  for (std::uint32_t i = 0; names.empty() && i < all.size(); ++i) out.push_back(NodeId{i});
  return out;
}

/// A node at the requested moment.
struct Seen {
  NodeId node{};
  EventId last{};                   // the last event that touched it; 0: none
  Value event;                      // that event
  std::vector<Difference> changes;  // its changes to the node
  std::string role;
  Value state;
  Value timers;
};

/// Runs up to the moment, and inspects the last event of each node on the way.
std::vector<Seen> look_at_nodes(const OpenedBundle& opened, const Survey& survey, const Moment& moment,
                                const std::vector<NodeId>& nodes) {
  std::vector<Seen> out;
  std::map<EventId, std::vector<std::size_t>> stops;  // indices into `out`, by last event
  for (const NodeId node : nodes) {
    const EventId last = survey.causality.last_at(node, moment.event);
    if (index(last) != 0) stops[last].push_back(out.size());
    out.push_back({.node = node, .last = last, .event = {}, .changes = {}, .role = {}, .state = {}, .timers = {}});
  }
  Run run = run_before(opened, EventId{1});
  for (const auto& [event, places] : stops) {
    advance(run, index(event) - 1);
    std::vector<NodeId> there;
    for (const std::size_t place : places) there.push_back(out[place].node);
    Look look = look_at_next(run, there);
    for (std::size_t i = 0; i < places.size(); ++i) {
      out[places[i]].event = look.event;
      out[places[i]].changes = std::move(look.nodes[i].changes);
    }
  }
  advance(run, index(moment.event));
  for (Seen& seen : out) {
    seen.role = node_role(run, seen.node);
    seen.state = node_state(run, seen.node);
    seen.timers = node_timers(run, seen.node);
  }
  return out;
}

std::string system_of(const Survey& survey, NodeId node) {
  const Directory& directory = survey.run.world().directory();
  return directory.systems[directory.system_of[index(node)]].name;
}

const std::string& name_of(const Survey& survey, NodeId node) { return survey.run.world().directory().node_names[index(node)]; }

std::string timers_text(const Value& timers, Time now) {
  if (timers.list()->empty()) return "timers     none\n";
  std::string out = "timers\n";
  for (const Value& timer : *timers.list()) {
    const Time due{*timer.find("due")->integer()};
    const Value& value = *timer.find("value");
    const std::string name = *timer.find("type")->text() + (value.map()->empty() ? "" : " " + short_text(value, 36));
    out += due >= now ? fmt::format("  {}  due at {}, in {}\n", name, clock_text(due), brief(due - now))
                      : fmt::format("  {}  due at {}, waits for the node\n", name, clock_text(due));
  }
  return out;
}

std::string node_text(const Survey& survey, const Seen& seen, Time now) {
  const std::string status = *seen.state.find("status")->text();
  std::string out = fmt::format("\n{}  {}{} of {}\n", bold(name_of(survey, seen.node)), status,
                                seen.role.empty() ? "" : ", " + seen.role, system_of(survey, seen.node));
  if (index(seen.last) == 0) {
    out += "last event none yet\n";
  } else {
    out += "last event\n" + event_text(seen.event) + "changed by it" + (seen.changes.empty() ? ": nothing\n" : "\n");
    out += differences_text(seen.changes, 2, "->", kMostChanges);
  }
  out += status == "down" ? "state, lost in the crash\n" : "state\n";
  return out + tree_text(*seen.state.find("state"), 2) + timers_text(seen.timers, now) + disk_text(*seen.state.find("disk"));
}

std::string table_text(const Survey& survey, const std::vector<Seen>& all) {
  using enum TableColumn::Kind;
  Table table{.columns = {{"node"},
                          {"system"},
                          {"status"},
                          {"role"},
                          {"written", number},
                          {"unsynced", number},
                          {"timers", number},
                          {"last event", number}}};
  for (const Seen& seen : all) {
    const Value& disk = *seen.state.find("disk");
    const auto bytes = [&](std::string_view key) { return static_cast<std::uint64_t>(*disk.find(key)->integer()); };
    const std::string status = *seen.state.find("status")->text();
    std::string role = status == "down" ? "(" + seen.role + ")" : seen.role;
    if (seen.role.empty()) role = "-";
    table.rows.push_back(
        {{std::string(name_of(survey, seen.node)), std::string(system_of(survey, seen.node)),
          status == "up" ? status : yellow(status), role, grouped(bytes("written")), grouped(bytes("written") - bytes("synced")),
          std::to_string(seen.timers.list()->size()), index(seen.last) == 0 ? "-" : grouped(index(seen.last))}});
  }
  return "\n" + table.text();
}

Value seen_value(const Survey& survey, const Seen& seen) {
  Value::Map out{{"name", Value(name_of(survey, seen.node))}, {"system", Value(system_of(survey, seen.node))}};
  if (!seen.role.empty()) out.emplace_back("role", Value(seen.role));
  for (const auto& [key, value] : *seen.state.map()) out.emplace_back(key, value);
  out.emplace_back("timers", seen.timers);
  out.emplace_back("last_event", seen.event);
  out.emplace_back("changes", to_value(seen.changes, "before", "after"));
  return Value(std::move(out));
}

Value step_value(const Survey& survey, const Look& look) {
  Value::Map out = *look.event.map();
  Value::List nodes;
  for (const NodeChange& node : look.nodes) {
    nodes.emplace_back(
        Value::Map{{"node", Value(name_of(survey, node.node))}, {"differences", to_value(node.changes, "before", "after")}});
  }
  out.emplace_back("changes", Value(std::move(nodes)));
  if (!look.asides.empty()) out.emplace_back("asides", Value(Value::List(look.asides)));
  return Value(std::move(out));
}

/// The texts of that name which the systems offer (Spec::show), at a moment. Nothing: no system has one.
std::optional<std::string> offered_text(const OpenedBundle& opened, const std::string& name, EventId moment) {
  std::optional<Run> run;
  std::optional<std::string> out;
  for (const SystemPlan& system : opened.scenario.systems) {
    for (const check::MeasureInfo& show : system.protocol->shows) {
      if (show.name != name) continue;
      if (!run) run = run_before(opened, EventId{index(moment) + 1});
      const Value text = show.observer->value(run->world(), run->world().directory().members(system.name));
      out = out.value_or("") + (text.text() == nullptr ? text.to_json() + "\n" : *text.text());
    }
  }
  return out;
}

/// Leaves the files and logs of real servers in a new folder, and returns its name. Empty: the scenario has none.
Result<std::string> save_node_files(const OpenedBundle& opened, const ReplayOptions& options, EventId moment) {
  if (options.until.empty() || !explore::is_opaque(opened.scenario)) {
    if (!options.files.empty()) return Error{"", "--files: only real servers have files, and this run has none"};
    return std::string();
  }
  std::error_code error;
  const std::string usual = fmt::format("at-{}", index(moment));
  std::string folder = options.files.empty() ? usual : options.files;
  for (int n = 2; options.files.empty() && std::filesystem::exists(folder, error); ++n) folder = fmt::format("{}-{}", usual, n);
  std::filesystem::create_directories(folder, error);
  if (error) return Error{"", fmt::format("{}: cannot make this folder: {}", folder, error.message())};
  if (!std::filesystem::is_empty(folder, error)) return Error{"", fmt::format("--files {}: this folder is not empty", folder)};
  set_folder_for_nodes(std::filesystem::absolute(folder, error));
  const std::string failures = offered_text(opened, kNodeFiles, moment).value_or("");
  if (!failures.empty()) complain("no files of " + failures.substr(0, failures.size() - 1));
  return folder;
}

}  // namespace

std::string step_text(const Survey& survey, const Look& look) {
  constexpr std::size_t most = 5;
  std::string out = event_text(look.event);
  for (const NodeChange& node : look.nodes) {
    std::vector<Difference> changes = node.changes;
    std::erase_if(changes, [](const Difference& d) { return d.path == "/disk/written" || d.path == "/disk/synced"; });
    if (changes.empty()) continue;
    const Value* at = look.event.find("node");
    const std::string& name = name_of(survey, node.node);
    const std::string who = at == nullptr || *at != Value(name) ? name + ": " : "";  // a fault changes other nodes than its own
    out += yellow(under_event(who + changes_text(changes, most)));
  }
  for (const Value& aside : look.asides) {
    const std::string& kind = *aside.find("kind")->text();
    if (kind == "note" || kind == "mark") out += under_event(kind + ": " + *aside.find("text")->text());
  }
  return out;
}

Exit show_nodes(const OpenedBundle& opened, const ReplayOptions& options) {
  if (!ask_for_inspection(opened.scenario, options)) return Exit::usage;
  const auto whole = survey(opened);
  if (!whole) return Exit::nondeterministic;
  std::optional<Moment> moment = Moment{whole->last(), whole->run.world().now()};
  if (!options.until.empty()) moment = moment_of("--until", options.until, *whole);
  if (!moment) return Exit::usage;

  const std::vector<std::string>& node_names = whole->run.world().directory().node_names;
  std::vector<std::string> names;
  Value::Map texts;
  for (const std::string& name : options.show) {
    const bool is_node = std::find(node_names.begin(), node_names.end(), name) != node_names.end();
    const auto text = is_node || name == kNodeFiles ? std::nullopt : offered_text(opened, name, moment->event);
    if (text) texts.emplace_back(name, *text);
    if (!text) names.push_back(name);
  }
  const auto nodes = names.empty() && !texts.empty() ? std::vector<NodeId>() : nodes_to_show(*whole, names);
  if (!nodes) return Exit::usage;

  std::vector<Seen> all = look_at_nodes(opened, *whole, *moment, *nodes);
  const auto absent = [](const Seen& seen) { return *seen.state.find("status") == Value("absent"); };
  if (const auto early = std::find_if(all.begin(), all.end(), absent); early != all.end() && !options.show.empty()) {
    complain(fmt::format("--show: {} is not there yet at {}", name_of(*whole, early->node), clock_text(moment->at)));
    return Exit::usage;
  }
  std::erase_if(all, absent);
  const auto folder = save_node_files(opened, options, moment->event);
  if (!folder) {
    complain(folder.error().what);
    return Exit::usage;
  }
  if (options.json) {
    Value::List seen;
    for (const Seen& one : all) seen.push_back(seen_value(*whole, one));
    Value::Map members{{"scenario", Value(opened.scenario.name)},
                       {"seed", count(opened.bundle.seed)},
                       {"t", Value(moment->at.ns)},
                       {"event", count(index(moment->event))},
                       {"end", Value(moment->event == whole->last())},
                       {"beyond_end", Value(moment->beyond)},
                       {"nodes", Value(std::move(seen))},
                       {"shown", Value(std::move(texts))}};
    if (!folder->empty()) members.emplace_back("files", *folder);
    if (options.core || !options.exec.empty()) members.emplace_back("inspected", inspected_in(*folder));
    print(json_report(std::move(members)));
    return Exit::ok;
  }
  std::string text = head_of(opened) + moment_text(*moment) + "\n";
  if (moment->event == whole->last()) text += end_text(opened) + "\n";
  if (moment->beyond) text += fmt::format("{} would be after it\n", options.until);
  if (options.show.empty()) {
    text += table_text(*whole, all);
  } else {
    for (const auto& [name, shown] : texts) text += "\n" + *shown.text();
    for (const Seen& seen : all) text += node_text(*whole, seen, moment->at);
  }
  if (!folder->empty())
    text += fmt::format("\nfiles      {0}/NODE/log and {0}/NODE/files\n", *folder) + inspected_text(inspected_in(*folder), options);
  print(text);
  return Exit::ok;
}

namespace {

/// The decisive events of a violation, and the event whose causes are printed. That event is the violation if a decisive event is
/// among its causes. Otherwise it is the most decisive event. A claim fails when the bug becomes visible,
/// and the causes from there may only lead to a client's retry.
struct Story {
  Decisive decisive;
  EventId event{};
};
Story story_of(const OpenedBundle& opened, const Survey& survey, EventId violation) {
  const ShrinkCase failing{opened.scenario, opened.bundle.seed, opened.decisions};
  const auto reasons = reasons_of(failing);
  if (!reasons) return {{}, violation};
  Decisive all = decisive_events(failing, *reasons);
  const std::vector<EventId> past = survey.causality.past(violation, index(violation)).events;
  const auto number = [](const Value& event) { return EventId{static_cast<std::uint64_t>(*event.integer())}; };
  const bool among = std::any_of(all.events.begin(), all.events.end(),
                                 [&](const Value& event) { return std::binary_search(past.begin(), past.end(), number(event)); });
  const EventId told = among || all.strongest == EventId{} ? violation : all.strongest;
  return {std::move(all), told};
}

}  // namespace

Exit follow_event(const OpenedBundle& opened, const ReplayOptions& options) {
  const auto whole = survey(opened);
  if (!whole) return Exit::nondeterministic;
  auto moment = moment_of("--follow", options.follow, *whole);
  if (!moment) return Exit::usage;
  if (moment->beyond) {
    complain(fmt::format("--follow: found \"{}\", but the run ends at {}, with event {}", options.follow, clock_text(moment->at),
                         grouped(index(moment->event))));
    return Exit::usage;
  }
  std::string text = head_of(opened);
  Story story{{}, moment->event};
  if (options.follow == "violation") story = story_of(opened, *whole, moment->event);
  text += story.decisive.text();
  moment->event = story.event;
  const Causality::Past past = whole->causality.past(moment->event, options.hops);
  text += fmt::format("what led to event {}\n", grouped(index(moment->event)));
  if (past.earlier > 0) text += faint(fmt::format("{:>8} {} earlier (--hops N shows more)\n", "...", grouped(past.earlier)));
  Value::List chain;
  Run run = run_before(opened, past.events.front());
  for (const EventId event : past.events) {
    advance(run, index(event) - 1);
    const Look look = look_at_next(run, whole->causality.touched(event));
    if (options.json) {
      chain.push_back(step_value(*whole, look));
    } else {
      text += step_text(*whole, look);
    }
  }
  if (options.json) {
    text = json_report({{"scenario", Value(opened.scenario.name)},
                        {"seed", count(opened.bundle.seed)},
                        {"event", count(index(moment->event))},
                        {"decisive", Value(std::move(story.decisive.events))},
                        {"earlier", count(past.earlier)},
                        {"chain", Value(std::move(chain))}});
  }
  print(text);
  return Exit::ok;
}

}  // namespace sim::cli
