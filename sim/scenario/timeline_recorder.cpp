#include "sim/scenario/timeline_recorder.hpp"

#include <algorithm>
#include <utility>

#include "sim/check/failure.hpp"
#include "sim/check/workload.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "sim/core/words.hpp"
#include "sim/scenario/arrivals.hpp"
#include "sim/scenario/evidence.hpp"
#include "sim/scenario/migration.hpp"
#include "sim/scenario/trace_line.hpp"
#include "sim/trace/format.hpp"

namespace sim {

namespace {

std::string input_text(const check::Invoked& op) {
  std::string key = "key " + std::to_string(op.key);
  switch (op.function) {
    case check::Function::read:
    case check::Function::erase: return key;
    case check::Function::write: return key + " = " + op.value;
    case check::Function::cas: return key + ": " + op.expected + " -> " + op.value;
    case check::Function::append: return key + " += " + op.value;
    case check::Function::call: return op.value;
  }
  return {};
}

void observe_into(TimelineBuilder& builder, const check::Invoked& op, const Record& at) {
  builder.begin_operation(op.process, at.node, at.event, at.at, enum_name(op.function), input_text(op));
}

void observe_into(TimelineBuilder& builder, const check::Called& op, const Record& at) {
  builder.begin_operation(op.process, at.node, at.event, at.at, op.function, op.input);
}

void observe_into(TimelineBuilder& builder, const check::Returned& op, const Record& at) {
  if (op.found) builder.note_found(op.process);
  builder.end_operation(op.process, at.event, at.at, enum_name(op.outcome), op.value);
}

void observe_into(TimelineBuilder& builder, const check::Answered& op, const Record& at) {
  builder.end_operation(op.process, at.event, at.at, enum_name(op.outcome), op.output);
}

// ---- a trace's lines ------------------------------------------------------------------------------------------------

std::uint64_t number_of(const Value& line, std::string_view key) {
  const Value* found = line.find(key);
  return found == nullptr || found->integer() == nullptr || *found->integer() < 0 ? 0
                                                                                  : static_cast<std::uint64_t>(*found->integer());
}

std::string text_of(const Value& line, std::string_view key) {
  const Value* found = line.find(key);
  return found == nullptr || found->text() == nullptr ? std::string() : *found->text();
}

template <class E>
E enum_of(const std::string& name) {
  const std::vector<std::string> names = enum_names<E>();
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (names[i] == name) return static_cast<E>(i);
  }
  return E{};
}

Timeline::Claim claim_of(const ClaimReport& report, const Run* run) {
  Timeline::Claim claim{.name = report.name,
                        .kind = report.kind,
                        .status = enum_name(report.status),
                        .message = report.message,
                        .at = report.at,
                        .event = static_cast<std::uint32_t>(index(report.event)),
                        .node = report.node};
  if (report.status != ClaimStatus::violated || report.failure == nullptr) return claim;
  claim.nodes = report.failure->nodes;
  if (std::string summary = summary_of(report); summary != report.message) claim.summary = std::move(summary);
  if (run != nullptr) claim.conflicts = conflicts_of(*run, report);
  return claim;
}

std::string claim_line_of(const Timeline::Claim& claim) {
  Value line = Value::Map{{"event", Value(std::int64_t{claim.event})},
                          {"t", Value(claim.at.ns)},
                          {"kind", "claim"},
                          {"claim", Value(claim.name)},
                          {"of", Value(claim.kind)},
                          {"status", Value(claim.status)}};
  if (!claim.message.empty()) tree::put(line, "text", claim.message);
  if (!claim.node.empty()) tree::put(line, "node", claim.node);
  if (!claim.summary.empty()) tree::put(line, "summary", claim.summary);
  for (const std::string& node : claim.nodes) tree::append(line, "nodes", node);
  for (const Timeline::Conflict& conflict : claim.conflicts) {
    tree::append(line, "conflicts",
                 Value::Map{{"event", std::int64_t{conflict.event}}, {"operation", static_cast<std::int64_t>(conflict.number)}});
  }
  return line.to_json() + "\n";
}

std::string ending_of(const Report& report, const Run* run) {
  std::string out;
  for (const ClaimReport& claim : report.claims) out += claim_line_of(claim_of(claim, run));
  const auto last = static_cast<std::int64_t>(report.counters.events);
  const Value::Map end{{"event", Value(last)}, {"t", Value(report.virtual_time.ns)}, {"kind", "end"}};
  return out + Value(report.caveats.empty() ? end : report.caveats.added_to(end)).to_json() + "\n";
}

void add_caveats(Timeline& timeline, const check::Caveats& caveats) {
  for (const check::Caveat& it : caveats.not_checked) timeline.not_checked.push_back(it.text());
  for (const check::Caveat& it : caveats.assumed) timeline.assumed.push_back(it.text());
  timeline.undecided = caveats.undecided() != nullptr;
}

/// TraceLine::number() gives 0 for what is no number, which would be another run.
std::optional<Error> wrong_number(const TraceLine& line) {
  for (const std::string_view key : {"event", "cause", "t", "sent", "number", "epoch", "fault"}) {
    const std::string_view raw = line.raw(key);
    const std::uint64_t number = line.number(key);
    if (number == 0 && !raw.empty() && raw != "0")
      return Error{"/" + std::string(key), "found " + std::string(raw) + ", expected an integer from 0, in digits"};
    if ((key == "t" || key == "sent") && number > static_cast<std::uint64_t>(Duration::longest().ns))
      return Error{"/" + std::string(key), "found " + std::to_string(number) + ", expected nanoseconds of less than 73 years"};
  }
  return std::nullopt;
}

/// Of the nodes with the name of `latest`, the last that had begun at that time. `latest` if none had.
NodeId namesake_at(const std::vector<Timeline::Node>& nodes, NodeId latest, Time at) {
  const Timeline::Node& named = nodes[index(latest)];
  if (named.begin <= at) return latest;
  for (std::uint32_t earlier = index(latest); earlier > 0; --earlier) {
    const Timeline::Node& node = nodes[earlier - 1];
    if (node.name == named.name && node.begin <= at) return NodeId{earlier - 1};
  }
  return latest;
}

constexpr std::string_view kExpected = R"(expected a line of a trace, a JSON object with "event", "t" and "kind")";

}  // namespace

std::vector<Timeline::Node> timeline_nodes(const Scenario& scenario) {
  std::vector<Timeline::Node> out;
  out.reserve(scenario.node_names.size());
  for (const std::string& name : scenario.node_names) out.push_back({.name = name, .system = "clients", .zone = {}, .epoch = {}});
  for (const SystemPlan& system : scenario.systems) {
    for (const NodeId id : system.members) {
      out[index(id)].system = system.name;
      out[index(id)].epoch = system.protocol->epoch_name;
      out[index(id)].has_packets = system.protocol->traits.has_real_files;
    }
    for (const ClientPlan& group : scenario.clients) {
      if (group.workload.target != system.name) continue;
      for (const NodeId id : group.members) out[index(id)].has_packets = system.protocol->traits.has_real_files;
    }
  }
  for (const Zone& zone : scenario.zones) {
    for (const NodeId id : zone.nodes) {
      if (!AddedNode::of(id)) out[index(id)].zone = zone.name;
    }
  }
  for (const ClientPlan& group : scenario.clients) {
    for (const NodeId id : group.members) {
      if (!group.near.empty()) out[index(id)].zone = group.near;
    }
  }
  return out;
}

std::string trace_header(const Scenario& scenario, std::uint64_t seed, std::string_view version, const TracePart* part) {
  Value::List nodes;
  for (const Timeline::Node& node : timeline_nodes(scenario)) {
    Value::Map one{{"name", Value(node.name)}, {"system", Value(node.system)}};
    if (!node.zone.empty()) one.emplace_back("zone", Value(node.zone));
    if (!node.epoch.empty()) one.emplace_back("epoch", Value(node.epoch));
    if (node.has_packets) one.emplace_back("packets", true);
    nodes.emplace_back(std::move(one));
  }
  const auto number = [](std::uint64_t n) { return Value(static_cast<std::int64_t>(n)); };
  Value::Map out{{"faultline", Value(version)},
                 {"kind", "trace"},
                 {"seed", number(seed)},
                 {"scenario", with_needed_arrivals(scenario)},
                 {"nodes", Value(std::move(nodes))},
                 {"format", Value(kRunFormat)}};
  if (part != nullptr)
    out.emplace_back("part", Value::Map{{"first", number(part->first)}, {"last", number(part->last)}, {"of", number(part->of)}});
  return Value(std::move(out)).to_json();
}

std::string trace_ending(const Report& report) { return ending_of(report, nullptr); }

std::string trace_ending(const Run& run, const Report& report) { return ending_of(report, &run); }

// ---- of a run -------------------------------------------------------------------------------------------------------

TimelineRecorder::TimelineRecorder(const Scenario& scenario, TimelineBuilder::Options options)
    : builder_(timeline_nodes(scenario), options) {}

void TimelineRecorder::write(const Record& record) {
  builder_.write(record);
  if (record.kind != RecordKind::observe) return;
  if (const auto* begun = record.what->as<check::Invoked>()) observe_into(builder_, *begun, record);
  if (const auto* ended = record.what->as<check::Returned>()) observe_into(builder_, *ended, record);
  if (const auto* called = record.what->as<check::Called>()) observe_into(builder_, *called, record);
  if (const auto* answered = record.what->as<check::Answered>()) observe_into(builder_, *answered, record);
}

Timeline TimelineRecorder::finish(const Run& run, const Report& report) && {
  for (const ClaimReport& claim : report.claims) builder_.add_claim(claim_of(claim, &run));
  Timeline out = std::move(builder_).finish(run.world().now());
  out.scenario = run.scenario().name;
  out.seed = report.seed;
  add_caveats(out, report.caveats);
  return out;
}

// ---- of a trace -----------------------------------------------------------------------------------------------------

Result<TraceReader> TraceReader::begin(std::string_view header, TimelineBuilder::Options options) {
  auto parsed = parse_json(exports::valid(header));
  if (!parsed || text_of(*parsed, "kind") != "trace")
    return Error{"", "expected the first line of a trace, as `simulate run --trace` writes it"};
  if (auto error = unknown_format(*parsed, "trace")) return *std::move(error);
  migration::upgrade_trace_header(*parsed);
  const Value* nodes = parsed->find("nodes");
  const Value* scenario = parsed->find("scenario");
  if (nodes == nullptr || nodes->list() == nullptr || scenario == nullptr)
    return Error{"", "found no \"nodes\" or no \"scenario\" in the header: it may be of an older version"};
  std::vector<Timeline::Node> all;
  std::map<std::string, NodeId, std::less<>> names;
  for (const Value& node : *nodes->list()) {
    all.push_back({.name = text_of(node, "name"),
                   .system = text_of(node, "system"),
                   .zone = text_of(node, "zone"),
                   .epoch = text_of(node, "epoch"),
                   .has_packets = tree::flag(node, "packets")});
    names.emplace(all.back().name, NodeId{static_cast<std::uint32_t>(all.size() - 1)});
  }
  TraceReader out{TimelineBuilder(std::move(all), options)};
  out.names_ = std::move(names);
  out.scenario_ = *scenario;
  out.name_ = text_of(*scenario, "name");
  out.seed_ = number_of(*parsed, "seed");
  if (const Value* part = parsed->find("part"))
    out.part_ = TracePart{number_of(*part, "first"), number_of(*part, "last"), number_of(*part, "of")};
  return out;
}

// Events follow each other without gaps, except in the outline of a partial trace.
std::optional<Error> TraceReader::count_event(const Record& record) {
  const std::uint64_t event = index(record.event);
  const bool is_event = record.kind <= RecordKind::fault;
  // Nodes that a fault starts or ends are reported before the fault, because the fault names them.
  const bool early = record.kind == RecordKind::spawn || record.kind == RecordKind::exit;
  const bool may_jump = part_ && event <= part_->first && event < UINT32_MAX;
  const std::uint64_t next = last_event_ + 1;
  const bool in_order = is_event ? event == next || (may_jump && event > next)
                                 : event < next || (event == next && early) || (may_jump && outlines(record.kind));
  if (!in_order) return Error{"/event", "found event " + std::to_string(event) + " after event " + std::to_string(last_event_)};
  if (is_event) last_event_ = event;
  if (is_event && part_ && event == part_->first && event > 1) complete_from_ = record.at;
  return std::nullopt;
}

bool TraceReader::find_node(const TraceLine& line, std::string_view key, NodeId& into) const {
  const auto found = names_.find(line.text(key));
  if (found != names_.end()) into = found->second;
  return found != names_.end();
}

bool TraceReader::find_nodes(const Value& list, std::vector<NodeId>& into) const {
  if (list.is_nil()) return true;
  if (list.list() == nullptr) return false;
  for (const Value& name : *list.list()) {
    const auto found = name.text() == nullptr ? names_.end() : names_.find(*name.text());
    if (found == names_.end()) return false;
    into.push_back(found->second);
  }
  return true;
}

std::optional<Error> TraceReader::line(std::string_view text) {
  const auto cut = TraceLine::cut(text);
  if (!cut) return cut.error();
  const TraceLine& line = *cut;
  const std::string kind = line.text("kind");
  if (!line.has("t") || !line.has("event") || kind.empty()) return Error{"", std::string(kExpected)};
  if (auto error = wrong_number(line)) return error;
  if (kind == "claim") return claim_line(line);
  Record record;
  record.event = EventId{line.number("event")};
  record.at = Time{static_cast<std::int64_t>(line.number("t"))};
  if (record.at < end_)
    return Error{"/t", "found " + to_text(record.at) + " after " + to_text(end_) + ": time never runs backwards"};
  end_ = record.at;
  if (kind == "end") {
    ended_ = true;
    if (const auto end = parse_json(exports::valid(text))) caveats_ = check::Caveats::from(*end);
    return std::nullopt;
  }
  const std::vector<std::string>& kinds = kinds_;
  const auto known = std::find(kinds.begin(), kinds.end(), kind);
  if (known == kinds.end()) return Error{"/kind", "found \"" + kind + "\", " + expected_one_of(kind, kinds)};
  record.kind = static_cast<RecordKind>(known - kinds.begin());
  const bool is_event = record.kind <= RecordKind::fault;
  if (auto error = count_event(record)) return error;
  record.cause = EventId{line.number("cause")};
  if (index(record.cause) >= index(record.event) + (is_event ? 0 : 1))
    return Error{"/cause", "an event is caused by one before it"};
  if (record.kind == RecordKind::fault) return fault_line(line, record);
  if (record.kind == RecordKind::spawn) return spawn_line(line, record);
  if (!find_node(line, "node", record.node)) return Error{"/node", "unknown node \"" + line.text("node") + "\""};
  if (travels(record.kind) && !find_node(line, "from", record.peer))
    return Error{"/from", "unknown node \"" + line.text("from") + "\""};
  record.sent = Time{static_cast<std::int64_t>(line.number("sent"))};
  if (travels(record.kind) && line.has("sent")) {
    // While a message travels, another process may take the name of its sender or its receiver.
    record.node = namesake_at(builder_.nodes(), record.node, record.sent);
    record.peer = namesake_at(builder_.nodes(), record.peer, record.sent);
  }
  record.number = line.number(record.kind == RecordKind::role ? "epoch" : "number");
  const std::string words = line.text("text");
  record.text = words;
  const std::string type = line.text("type");
  const std::string value = exports::valid(line.raw("value"));
  builder_.write({record, type, value});
  if (record.kind == RecordKind::observe) observe(line, record);
  if (record.kind != RecordKind::role) return std::nullopt;
  std::vector<NodeId> waits_for;
  if (!find_nodes(line.value("waits_for"), waits_for)) return Error{"/waits_for", "expected a list of the names of nodes"};
  builder_.add_role_detail(record, line.text("detail"), std::move(waits_for));
  return std::nullopt;
}

std::optional<Error> TraceReader::spawn_line(const TraceLine& line, Record& record) {
  const std::string name = line.text("node");
  const std::string system = line.text("system");
  const std::string host = line.text("host");
  if (name.empty()) return Error{"/node", "found \"\", expected the name of a new node"};
  record.node = NodeId{static_cast<std::uint32_t>(builder_.nodes().size())};
  // A process may take the name of an earlier one, as the pod of a StatefulSet does. It is another node all the same.
  names_.insert_or_assign(name, record.node);
  if (!find_node(line, "by", record.peer)) return Error{"/by", "unknown node \"" + line.text("by") + "\""};
  const SpawnRecord spawn{name, system, host};
  record.spawn = &spawn;
  builder_.write({record, {}, {}});
  return std::nullopt;
}

std::optional<Error> TraceReader::fault_line(const TraceLine& line, Record& record) {
  FaultRecord fault;
  std::vector<NodeId> nodes;
  std::vector<NodeId> others;
  std::vector<FaultRecord::Ailing> changes;
  const std::string kind = line.text("what");
  const std::string words = line.text("text");
  const std::string action = line.has("action") ? line.text("action") : migration::action_of_fault(words);
  if (!find_nodes(line.value("nodes"), nodes)) return Error{"/nodes", "expected a list of the names of nodes"};
  if (!find_nodes(line.value("others"), others)) return Error{"/others", "expected a list of the names of nodes"};
  if (const Value ailing = line.value("ailing"); ailing.list() != nullptr) {
    for (const Value& change : *ailing.list()) {
      Error bad{"/ailing", R"(expected pairs as [3, ["n1"]])"};
      if (change.list() == nullptr || change.list()->size() != 2 || (*change.list())[0].integer() == nullptr) return bad;
      FaultRecord::Ailing one{static_cast<std::uint32_t>(*(*change.list())[0].integer()), {}};
      if (!find_nodes((*change.list())[1], one.nodes)) return bad;
      changes.push_back(std::move(one));
    }
  }
  fault.number = static_cast<std::uint32_t>(line.number("fault"));
  fault.phase = enum_of<FaultPhase>(line.text("phase"));
  fault.kind = kind;
  fault.nodes = nodes;
  fault.others = others;
  fault.both_ways = !line.has("one_way");
  fault.changes = changes;
  fault.action = action;
  record.text = words;
  record.fault = &fault;
  builder_.write({record, {}, {}});
  return std::nullopt;
}

std::optional<Error> TraceReader::claim_line(const TraceLine& line) {
  const std::uint64_t event = line.number("event");
  if (event > (part_ ? part_->of : last_event_))
    return Error{"/event", "found event " + std::to_string(event) + ", beyond the last"};
  Timeline::Claim claim{.name = line.text("claim"),
                        .kind = line.text("of"),
                        .status = line.text("status"),
                        .message = line.text("text"),
                        .at = Time{static_cast<std::int64_t>(line.number("t"))},
                        .event = static_cast<std::uint32_t>(event),
                        .node = line.text("node"),
                        .summary = line.text("summary")};
  const Value nodes = line.value("nodes");
  for (const Value& node : tree::items(nodes)) claim.nodes.push_back(tree::text(node, ""));
  const Value conflicts = line.value("conflicts");
  for (const Value& conflict : tree::items(conflicts))
    claim.conflicts.push_back(
        {.event = static_cast<std::uint32_t>(number_of(conflict, "event")), .number = number_of(conflict, "operation")});
  builder_.add_claim(std::move(claim));
  return std::nullopt;
}

void TraceReader::observe(const TraceLine& line, const Record& record) {
  const Value value = line.value("value");
  const std::string type = line.text("type");
  const std::uint64_t process = number_of(value, "process");
  const auto outcome = [&] { return enum_of<check::Outcome>(text_of(value, "outcome")); };
  if (type == "Invoked") {
    observe_into(
        builder_,
        check::Invoked{process, enum_of<check::Function>(text_of(value, "function")),
                       static_cast<std::uint32_t>(number_of(value, "key")), text_of(value, "value"), text_of(value, "expected")},
        record);
  } else if (type == "Called") {
    observe_into(builder_, check::Called{process, text_of(value, "function"), text_of(value, "input")}, record);
  } else if (type == "Returned") {
    observe_into(builder_, check::Returned{process, outcome(), tree::flag(value, "found"), text_of(value, "value")}, record);
  } else if (type == "Answered") {
    observe_into(builder_, check::Answered{process, outcome(), text_of(value, "output")}, record);
  }
}

Timeline TraceReader::finish() && {
  Timeline out = std::move(builder_).finish(end_);
  out.scenario = std::move(name_);
  out.seed = seed_;
  out.complete_from = complete_from_;
  add_caveats(out, caveats_);
  if (part_) {
    out.notice = "Only the events " + std::to_string(part_->first) + " to " + std::to_string(part_->last) + " of " +
                 std::to_string(part_->of) + " are stored in full.";
  }
  return out;
}

}  // namespace sim
