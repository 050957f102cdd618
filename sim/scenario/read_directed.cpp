#include "sim/scenario/read_directed.hpp"

#include <algorithm>
#include <set>

#include "sim/core/names.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace sim::reading {

namespace {

using Entries = std::span<const check::InboxEntry>;

constexpr std::uint32_t kMaxCounted = 10'000;  // a fault remembers each message that it counts

/// The names that one member can have.
struct Nouns {
  std::string_view noun;  ///< "message"
  Entries known;
};

bool has_entry(Entries entries, const std::string& name) { return std::ranges::count(entries, name, &check::InboxEntry::name) > 0; }

std::string unknown_name_text(const std::string& name, const Nouns& nouns, const Vocabulary& all) {
  const std::string noun(nouns.noun);
  if (has_entry(all.timers, name)) return '"' + name + "\" is a timer, not a " + noun + R"(: use {"fire": NODE, "timer": NAME})";
  if (has_entry(all.messages, name)) return '"' + name + "\" is a message, not a " + noun;
  if (nouns.known.empty()) return "the scenario's protocols have no " + noun + "s";
  std::set<std::string> names;
  for (const check::InboxEntry& entry : nouns.known) names.emplace(entry.name);
  return "unknown " + noun + " \"" + name + "\", " + expected_one_of(name, std::vector(names.begin(), names.end()));
}

/// {"ballot": {"round": 2}} becomes {"ballot.round": 2}.
void add_field_paths(const Value& value, const std::string& prefix, Value& out) {
  for (const auto& [key, member] : tree::members(value)) {
    const std::string path = prefix + key;
    if (tree::members(member).empty()) {
      tree::slot(out, path) = member;
    } else {
      add_field_paths(member, path + ".", out);
    }
  }
}

/// The fields of the types that the pattern can mean. Empty: only a run can tell.
std::optional<std::vector<std::string>> fields_of(const PayloadPattern& pattern, Entries known) {
  if (!std::ranges::all_of(pattern.names, [&](const std::string& name) { return has_entry(known, name); })) return std::nullopt;
  std::set<std::string> fields;
  for (const check::InboxEntry& entry : known) {
    if (!pattern.names.empty() && std::ranges::count(pattern.names, entry.name) == 0) continue;
    if (entry.names_itself) return std::nullopt;
    for (const std::string_view field : split_names(entry.fields)) fields.emplace(field);
  }
  return std::vector(fields.begin(), fields.end());
}

std::optional<Error> check_field(const std::string& path, const PayloadPattern& pattern, Entries known) {
  const std::optional<std::vector<std::string>> fields = fields_of(pattern, known);
  const std::string field = path.substr(0, path.find('.'));
  if (!fields || std::ranges::count(*fields, field) > 0) return std::nullopt;
  return Error{"", "unknown field \"" + field + "\", " + (fields->empty() ? "there are none" : expected_one_of(field, *fields))};
}

void read_field_values(const Object& object, Entries known, PayloadPattern& pattern) {
  const Value* given = object.find("fields");
  if (given == nullptr) return;
  if (tree::members(*given).empty())
    return object.wrong("fields", "found " + given->to_json() + R"(, expected fields and their values, such as {"term": 2})");
  Value paths;
  add_field_paths(*given, "", paths);
  pattern.values = paths.to_json();
  if (!parse_json(pattern.values)) return object.wrong("fields", "expected values that JSON can hold");
  for (const auto& [path, value] : tree::members(paths)) {
    if (const auto error = check_field(path, pattern, known)) object.wrong("fields", error->what);
  }
}

bool can_have_name(const Nouns& nouns, const std::string& name) {
  return has_entry(nouns.known, name) || std::ranges::any_of(nouns.known, &check::InboxEntry::names_itself);
}

/// Its names are the member `key`.
PayloadPattern read_pattern(const Object& object, std::string_view key, const Nouns& nouns, const Vocabulary& all) {
  PayloadPattern pattern;
  if (const Value* names = object.find(key)) {
    const Value list = names->text() == nullptr ? *names : Value(Value::List{*names});
    if (!check::detail::read(pattern.names, list).empty() || pattern.names.empty())
      object.wrong(key,
                   "found " + names->to_json() + ", expected the name of a " + std::string(nouns.noun) + ", or a list of names");
  }
  for (const std::string& name : pattern.names) {
    check_one_line(name, object.path(key), object.errors());
    if (!can_have_name(nouns, name)) object.wrong(key, unknown_name_text(name, nouns, all));
  }
  read_field_values(object, nouns.known, pattern);
  object.read("skip", pattern.skip);
  if (pattern.skip > kMaxCounted) object.wrong("skip", "expected at most " + std::to_string(kMaxCounted));
  return pattern;
}

/// The nodes that a cue watches. Nothing is drawn for it: "any" means each of them.
Target read_watched(const Object& object, std::string_view key, const Scenario& scenario) {
  const Value* value = object.find(key);
  if (value == nullptr) return {};
  Pick pick;
  read_pick(*value, object.path(key), scenario, pick, object.errors());
  if (value->find("random") != nullptr) object.wrong(key, R"(a cue draws no nodes, expected names, "any" or {"role": "..."})");
  if (pick.empty() && object.errors().empty()) object.wrong(key, "it has no nodes when the run begins");
  return {.nodes = pick.nodes, .system = pick.system, .role = pick.role};
}

void refuse_members(const Object& when, std::initializer_list<std::string_view> keys, CueKind kind) {
  for (const std::string_view key : keys) {
    if (when.find(key) != nullptr) when.wrong(key, "it does not apply to \"" + enum_name(kind) + '"');
  }
}

PayloadPattern read_cue_pattern(const Object& when, CueKind kind, const Vocabulary& all) {
  if (kind == CueKind::sends || kind == CueKind::gets) return read_pattern(when, enum_name(kind), {"message", all.messages}, all);
  if (kind == CueKind::starts) {
    if (*when.find("starts") != Value(true)) when.wrong("starts", "found " + when.find("starts")->to_json() + ", expected true");
    return read_pattern(when, "", {"role", all.roles}, all);
  }
  constexpr std::string_view kBusiest = "busiest";
  const bool is_declared = has_entry(all.roles, std::string(kBusiest));
  std::vector<check::InboxEntry> roles = all.roles;
  roles.push_back({.name = kBusiest, .fields = {}});
  PayloadPattern pattern = read_pattern(when, "becomes", {"role", roles}, all);
  if (!is_declared) std::ranges::replace(pattern.names, std::string(kBusiest), std::string(Target::kBusiest));
  return pattern;
}

void read_cue(const Object& when, const Scenario& scenario, const Vocabulary& all, PlannedFault& planned) {
  const std::vector<std::string> verbs = enum_names<CueKind>();
  const auto is_given = [&](const std::string& verb) { return when.find(verb) != nullptr; };
  const auto given = std::ranges::count_if(verbs, is_given);
  if (given > 1 || when.lacks_all(verbs))
    when.errors().push_back({when.path(), R"(expected one of "sends", "gets", "becomes" or "starts")"});
  if (given != 1) return;

  Cue& cue = planned.fault.cue.emplace();
  cue.kind = static_cast<CueKind>(std::ranges::find_if(verbs, is_given) - verbs.begin());
  if (cue.kind == CueKind::sends) refuse_members(when, {"from"}, cue.kind);
  if (cue.kind == CueKind::gets) refuse_members(when, {"to"}, cue.kind);
  if (cue.kind == CueKind::becomes || cue.kind == CueKind::starts) refuse_members(when, {"from", "to", "fields"}, cue.kind);
  cue.pattern = read_cue_pattern(when, cue.kind, all);
  cue.actors = read_watched(when, "node", scenario);
  cue.peers = read_watched(when, cue.kind == CueKind::sends ? "to" : "from", scenario);
  if (const Value* after = when.find("after"); after != nullptr && after->map() != nullptr) {
    when.read("after", planned.after_cue.emplace());
  } else {
    when.read("after", cue.after);
  }

  // "Crash any node when it becomes leader" means the one that does.
  Pick& target = planned.target;
  cue.hits_actor = cue.actors.empty() && planned.shape == Shape::together && (target.random == 1 || !target.role.empty());
  if (cue.hits_actor) target.random = 0;
}

void read_when(const Object& object, const Scenario& scenario, const Vocabulary& all, PlannedFault& planned) {
  const Value& when = *object.find("when");
  if (when.map() == nullptr) {
    return object.wrong("when", "found " + when.to_json() +
                                    R"(, expected {"sends": MESSAGE}, {"gets": MESSAGE} or {"becomes": ROLE}; a time is "at")");
  }
  read_cue(Object(when, object.path("when"), {format::kCue}, object.errors()), scenario, all, planned);
}

}  // namespace

void read_directed(const Object& object, const Scenario& scenario, PlannedFault& planned) {
  Fault& fault = planned.fault;
  const auto has = [&](std::string_view key) { return object.find(key) != nullptr; };
  const bool filters = hits_links(fault.kind) && (has("message") || has("fields") || has("skip") || has("count"));
  const Value* when = object.find("when");
  if (!filters && !takes_event(fault.kind) && when == nullptr) return;
  if (scenario.systems.empty()) return;  // reported already; every name would be unknown

  constexpr std::array<std::string_view, 6> kLinkEffects{"loss", "duplicate", "corrupt", "delay", "jitter", "bandwidth"};
  if (fault.kind == FaultKind::link && std::ranges::none_of(kLinkEffects, has))
    object.wrong("link", R"(it has no effect without "loss", "delay" or the like; "partition" loses messages)");

  const Vocabulary all = vocabulary_of(scenario);
  if (fault.kind == FaultKind::fire) {
    fault.only = read_pattern(object, "timer", {"timer", all.timers}, all);
  } else if (filters || takes_event(fault.kind)) {
    fault.only = read_pattern(object, "message", {"message", all.messages}, all);
    if (has("count")) fault.only->count = fault.count;
    if (fault.only->count > kMaxCounted) object.wrong("count", "expected from 1 to " + std::to_string(kMaxCounted) + " messages");
  }
  if (when != nullptr) read_when(object, scenario, all, planned);
}

std::optional<Cue> read_observed_cue(const Object& object, const Scenario& scenario) {
  PlannedFault planned;
  read_when(object, scenario, vocabulary_of(scenario), planned);
  if (planned.after_cue) object.errors().push_back({object.path("when") + "/after", R"(expected a fixed time, such as "5ms")"});
  return planned.fault.cue;
}

std::optional<Error> check_message_fields(const std::string& message, std::span<const std::string> paths,
                                          const Scenario& scenario) {
  const Vocabulary all = vocabulary_of(scenario);
  const Nouns messages{"message", all.messages};
  if (!can_have_name(messages, message)) return Error{"", unknown_name_text(message, messages, all)};
  for (const std::string& path : paths) {
    if (auto error = check_field(path, {.names = {message}}, all.messages)) return error;
  }
  return std::nullopt;
}

}  // namespace sim::reading
