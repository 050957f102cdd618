// simulate replay --until, --show and --follow.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "sim/core/numerals.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"
#include "sim/scenario/run.hpp"
#include "sim/shrink/look.hpp"
#include "tools/explain/look_text.hpp"
#include "tools/explain/survey.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/table.hpp"
#include "tools/host/report/words.hpp"
#include "tools/replay/command.hpp"
#include "tools/replay/inspection.hpp"
#include "tools/replay/look.hpp"
#include "tools/replay/run_until.hpp"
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

/// What a run that has stopped early has not shown about its bundle.
std::string unconfirmed_text(const StoredEvents& stored) {
  if (stored.matches() == 0) return "digest not compared, and the bundle stores no events up to here\n";
  return fmt::format("digest not compared; events that match the stored run: {}\n", grouped(stored.matches()));
}

/// The requested nodes, or all nodes so far. Empty if a name is unknown (reported on stderr).
std::optional<std::vector<NodeId>> nodes_to_show(const StoppedRun& run, const std::vector<std::string>& names) {
  const std::span<const std::string> all = run.node_names();
  std::vector<NodeId> out;
  for (const std::string& name : names) {
    const auto at = std::find(all.begin(), all.end(), name);
    if (at == all.end()) {
      complain(fmt::format("--show: unknown node \"{}\", {}", name, expected_one_of(name, all)));
      if (!run.end()) complain("--show: a node that begins after this moment is not there yet");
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

std::vector<Seen> look_at_nodes(StoppedRun& stopped, const std::vector<NodeId>& nodes, bool with_last_events) {
  std::vector<Seen> out;
  std::map<EventId, std::vector<std::size_t>> stops;  // indices into `out`, by last event
  for (const NodeId node : nodes) {
    const EventId last = stopped.last_event(node);
    if (with_last_events && index(last) != 0) stops[last].push_back(out.size());
    out.push_back({.node = node, .last = last, .event = {}, .changes = {}, .role = {}, .state = {}, .timers = {}});
  }
  for (const auto& [event, places] : stops) {
    std::vector<NodeId> there;
    for (const std::size_t place : places) there.push_back(out[place].node);
    Look look = stopped.look_at_last_event(there);
    for (std::size_t i = 0; i < places.size(); ++i) {
      out[places[i]].event = look.event;
      out[places[i]].changes = std::move(look.nodes[i].changes);
    }
  }
  const Run& run = stopped.run();
  for (Seen& seen : out) {
    seen.role = node_role(run, seen.node);
    seen.state = node_state(run, seen.node);
    seen.timers = node_timers(run, seen.node);
  }
  return out;
}

std::string system_of(const Run& run, NodeId node) {
  const Directory& directory = run.world().directory();
  return directory.systems[directory.system_of[index(node)]].name;
}

const std::string& name_of(const Run& run, NodeId node) { return run.world().directory().node_names[index(node)]; }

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

std::string node_text(const Run& run, const Seen& seen, Time now) {
  const std::string status = *seen.state.find("status")->text();
  std::string out = fmt::format("\n{}  {}{} of {}\n", bold(name_of(run, seen.node)), status,
                                seen.role.empty() ? "" : ", " + seen.role, system_of(run, seen.node));
  if (index(seen.last) == 0) {
    out += "last event none yet\n";
  } else {
    const std::vector<Difference> changes = without_bookkeeping(seen.changes, seen.state);
    out += "last event\n" + event_text(seen.event) + "changed by it" + (changes.empty() ? ": nothing\n" : "\n");
    out += differences_text(changes, 2, "->", kMostChanges);
  }
  out += status == "down" ? "state, lost in the crash\n" : "state\n";
  return out + tree_text(*seen.state.find("state"), 2) + timers_text(seen.timers, now) + disk_text(*seen.state.find("disk"));
}

std::uint64_t unsynced_bytes(const Value& disk) {
  std::int64_t sum = 0;
  for (const auto& [path, file] : tree::members(disk, "unsynced"))
    sum += tree::integer(file, "appended") + tree::integer(file, "overwritten");
  return static_cast<std::uint64_t>(sum);
}

std::string table_text(const Run& run, const std::vector<Seen>& all) {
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
    const bool is_real = has_real_files(seen.state);
    const std::string written = is_real ? "-" : grouped(bytes("written"));
    std::string unsynced = is_real ? "-" : grouped(bytes("written") - bytes("synced"));
    if (is_real && !tree::at(disk, "unsynced").is_nil()) unsynced = plural(unsynced_bytes(disk), "byte");
    table.rows.push_back({{std::string(name_of(run, seen.node)), std::string(system_of(run, seen.node)),
                           status == "up" ? status : yellow(status), role, written, unsynced,
                           std::to_string(seen.timers.list()->size()), index(seen.last) == 0 ? "-" : grouped(index(seen.last))}});
  }
  return "\n" + table.text();
}

Value seen_value(const Run& run, const Seen& seen) {
  Value::Map out{{"name", Value(name_of(run, seen.node))}, {"system", Value(system_of(run, seen.node))}};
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
        Value::Map{{"node", Value(name_of(survey.run, node.node))}, {"differences", to_value(node.changes, "before", "after")}});
  }
  out.emplace_back("changes", Value(std::move(nodes)));
  if (!look.asides.empty()) out.emplace_back("asides", Value(Value::List(look.asides)));
  return Value(std::move(out));
}

bool offers_text(const Scenario& scenario, const std::string& name) {
  return std::ranges::any_of(scenario.systems, [&](const SystemPlan& system) {
    return std::ranges::count(system.protocol->shows, name, &check::MeasureInfo::name) > 0;
  });
}

/// The texts of that name which the systems offer (Spec::show).
std::string offered_text(const Run& run, const std::string& name) {
  std::string out;
  for (const SystemPlan& system : run.scenario().systems) {
    for (const check::MeasureInfo& show : system.protocol->shows) {
      if (show.name != name) continue;
      const Value text = show.observer->value(run.world(), run.world().directory().members(system.name));
      out += text.text() == nullptr ? text.to_json() + "\n" : *text.text();
    }
  }
  return out;
}

/// Leaves the files and logs of real servers in a new folder, and returns its name. Empty: the scenario has none.
Result<std::string> save_node_files(const Run& run, const ReplayOptions& options, EventId moment) {
  if (options.until.empty() || !run.scenario().has(&check::SystemTraits::has_real_files)) {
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
  context_or_default(run.scenario().program_context)->folder_for_nodes = std::filesystem::absolute(folder, error).string();
  const std::string failures = offered_text(run, kNodeFiles);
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
    const std::string& name = name_of(survey.run, node.node);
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
  const std::optional<NamedMoment> until = options.until.empty() ? std::nullopt : read_moment("--until", options.until);
  if (!until && !options.until.empty()) return Exit::usage;
  StoredEvents stored(opened.bundle);
  const auto [stopped, failure, has_run_whole] = run_until(opened, until, options.stop_early, stored);
  if (!stopped) return failure;

  std::vector<std::string> names;
  Value::Map texts;
  for (const std::string& name : options.show) {
    const bool is_text =
        std::ranges::count(stopped->node_names(), name) == 0 && name != kNodeFiles && offers_text(opened.scenario, name);
    if (is_text) texts.emplace_back(name, Value());
    if (!is_text) names.push_back(name);
  }
  const auto nodes = names.empty() && !texts.empty() ? std::vector<NodeId>() : nodes_to_show(*stopped, names);
  if (!nodes) return Exit::usage;

  const std::vector<Seen> all = look_at_nodes(*stopped, *nodes, options.json || !options.show.empty());
  const Moment moment = moment_reached(*stopped, until);
  const Run& run = stopped->run();
  const bool is_end = stopped->end().has_value();
  const bool has_digest = !opened.bundle.digest.empty();
  for (auto& [name, text] : texts) text = offered_text(run, name);
  const auto folder = save_node_files(run, options, moment.event);
  if (!folder) {
    complain(folder.error().what);
    return Exit::usage;
  }
  if (options.json) {
    Value::List seen;
    for (const Seen& one : all) seen.push_back(seen_value(run, one));
    Value::Map members{{"scenario", Value(opened.scenario.name)},
                       {"seed", count(opened.bundle.seed)},
                       {"t", Value(moment.at.ns)},
                       {"event", count(index(moment.event))},
                       {"end", Value(is_end)},
                       {"beyond_end", Value(moment.beyond)},
                       {"nodes", Value(std::move(seen))},
                       {"shown", Value(std::move(texts))}};
    members.emplace_back("digest_confirmed", has_digest && has_run_whole);
    members.emplace_back("matching_events", count(stored.matches()));
    if (!folder->empty()) members.emplace_back("files", *folder);
    if (options.core || !options.exec.empty()) members.emplace_back("inspected", inspected_in(*folder));
    print(json_report(std::move(members)));
    return Exit::ok;
  }
  std::string text = head_of(opened) + moment_text(moment) + "\n";
  if (is_end) text += end_text(opened) + "\n";
  if (moment.beyond) text += fmt::format("{} would be after it\n", options.until);
  if ((has_digest || opened.bundle.run) && !has_run_whole) text += unconfirmed_text(stored);
  if (options.show.empty()) {
    text += table_text(run, all);
  } else {
    for (const auto& [name, shown] : texts) text += "\n" + *shown.text();
    for (const Seen& seen : all) text += node_text(run, seen, moment.at);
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
