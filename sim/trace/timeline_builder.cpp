#include <algorithm>
#include <cassert>
#include <numeric>
#include <tuple>

#include "sim/trace/packets.hpp"
#include "sim/trace/timeline.hpp"

namespace sim {

namespace {

constexpr std::uint32_t kNone = Timeline::kNone;

std::vector<std::uint32_t> indices(std::span<const NodeId> nodes) {
  std::vector<std::uint32_t> out;
  for (const NodeId node : nodes) out.push_back(index(node));
  return out;
}

std::uint32_t narrow(EventId event) { return static_cast<std::uint32_t>(index(event)); }

MessageFate fate_of(const Record& record) {
  if (record.text == "loss") return MessageFate::loss;
  if (record.text == "cut") return MessageFate::cut;
  if (record.text == "down") return MessageFate::down;
  if (record.text == "corrupt") return MessageFate::corrupt;
  return MessageFate::omitted;
}

/// How a fault can explain the fate of a message.
enum class Harm : std::uint8_t { none, halts_node, pauses_node, slows_node, ails_disk, cuts_link, degrades_link };

Harm harm_of(const Timeline::Fault& fault) {
  const std::optional<FaultKind> type = fault.type();
  if (!type) return Harm::none;
  switch (*type) {
    case FaultKind::crash:
    case FaultKind::kill:
    case FaultKind::stop:
    case FaultKind::upgrade: return Harm::halts_node;
    case FaultKind::pause: return Harm::pauses_node;
    case FaultKind::slow: return Harm::slows_node;
    case FaultKind::disk: return Harm::ails_disk;
    case FaultKind::partition: return Harm::cuts_link;
    case FaultKind::clog:
    case FaultKind::link: return Harm::degrades_link;
    case FaultKind::clock:
    case FaultKind::spawn:
    case FaultKind::restart:
    case FaultKind::resume:
    case FaultKind::heal:
    case FaultKind::core:
    case FaultKind::retire:
    case FaultKind::replace:
    case FaultKind::transfer:
    case FaultKind::preempt:
    case FaultKind::reset:
    case FaultKind::segment:
    case FaultKind::fire:
    case FaultKind::deliver:
    case FaultKind::twin:
    case FaultKind::drop: break;
  }
  return Harm::none;
}

}  // namespace

TimelineBuilder::TimelineBuilder(std::vector<Timeline::Node> nodes, Options options) : options_(options) {
  out_.nodes = std::move(nodes);
  for (const Timeline::Node& node : out_.nodes) names_.push_back(node.name);
  plays_.resize(out_.nodes.size());
  intern("");
}

std::uint16_t TimelineBuilder::intern(std::string_view text) {
  const auto known = interned_.find(text);
  if (known != interned_.end()) return known->second;
  const auto fresh = static_cast<std::uint16_t>(std::min<std::size_t>(out_.texts.size(), UINT16_MAX));
  if (fresh == out_.texts.size()) out_.texts.emplace_back(text);
  interned_.emplace(text, fresh);
  return fresh;
}

std::uint16_t TimelineBuilder::type_of(const Payload* what) {
  if (what == nullptr || !*what) return 0;
  if (what->type().shown_as != nullptr) return intern(what->name());
  const auto [place, fresh] = types_.emplace(&what->type(), std::uint16_t{0});
  if (fresh) place->second = intern(what->name());
  return place->second;
}

bool TimelineBuilder::wanted(const Record& record) const {
  if (record.at <= options_.until || outlines(record.kind)) return true;
  if (record.kind != RecordKind::deliver && record.kind != RecordKind::drop) return false;
  const bool has_travelled = record.kind == RecordKind::deliver || record.sent != Time{};
  return (has_travelled && record.sent <= options_.until) ||
         (record.node != record.peer && held_.contains({index(record.peer), static_cast<std::uint32_t>(record.number)}));
}

// The number here of the last event that was kept, up to that event of the run.
std::uint32_t TimelineBuilder::kept_until(EventId event) const {
  if (out_.numbers.empty()) return static_cast<std::uint32_t>(std::min<std::uint64_t>(index(event), out_.events.size()));
  return static_cast<std::uint32_t>(std::upper_bound(out_.numbers.begin(), out_.numbers.end(), index(event)) -
                                    out_.numbers.begin());
}

// The number here of an event of the run. 0: it was left out.
std::uint32_t TimelineBuilder::kept_as(EventId event) const {
  const std::uint32_t number = kept_until(event);
  return out_.number_in_run(number) == index(event) ? number : 0;
}

// A timeline counts its events without gaps, also if some of the run's were left out.
Record TimelineBuilder::renumbered(Record record) {
  const bool is_event = record.kind <= RecordKind::fault;
  const bool unbroken = out_.numbers.empty() && index(record.event) <= out_.events.size() + 1;
  if (unbroken && (is_event || record.at <= options_.until)) return record;
  record.cause = EventId{kept_as(record.cause)};
  if (!is_event) {
    record.event = EventId{kept_until(record.event)};
    return record;
  }
  while (out_.numbers.size() < out_.events.size()) out_.numbers.push_back(static_cast<std::uint32_t>(out_.numbers.size() + 1));
  out_.numbers.push_back(narrow(record.event));
  record.event = EventId{out_.numbers.size()};
  return record;
}

void TimelineBuilder::add_claim(Timeline::Claim claim) {
  // A violation without an event is one that only the whole run shows.
  const bool has_no_event = claim.event == 0 && claim.status == "violated" && claim.at <= options_.until;
  claim.event = has_no_event ? static_cast<std::uint32_t>(out_.events.size()) : kept_as(EventId{claim.event});
  for (Timeline::Conflict& conflict : claim.conflicts) conflict.event = kept_as(EventId{conflict.event});
  std::erase_if(claim.conflicts, [](const Timeline::Conflict& conflict) { return conflict.event == 0; });
  out_.claims.push_back(std::move(claim));
}

void TimelineBuilder::write(const Record& record) {
  if (!wanted(record)) return;
  add(renumbered(record), type_of(record.what));
  if (record.kind > RecordKind::drop) return;
  const bool keeps_value = options_.values && record.at >= options_.values_from;
  const bool may_be_packet = travels(record.kind) && out_.nodes[index(record.node)].has_packets;
  if (!options_.values && !may_be_packet) return;
  if (record.what == nullptr || !*record.what || (!keeps_value && !may_be_packet)) return add_contents(record, {}, {});
  std::string value;
  record.what->json(value);
  name_nodes(value, names_);
  add_contents(record, record.what->name(), value);
}

void TimelineBuilder::write(const Line& line) {
  if (!wanted(line.record)) return;
  add(renumbered(line.record), intern(line.type));
  if (line.record.kind <= RecordKind::drop) add_contents(line.record, line.type, line.value);
}

// For the event or the lost message that was added last.
void TimelineBuilder::add_contents(const Record& record, std::string_view type, std::string_view value) {
  const bool may_be_packet = travels(record.kind) && out_.nodes[index(record.node)].has_packets;
  std::string label = may_be_packet ? packets::label_of(type, value) : "";
  const std::string_view kept = options_.values && record.at >= options_.values_from ? value : "";
  if (record.kind == RecordKind::drop) {
    const Timeline::Message& lost = out_.messages.back();
    if (!label.empty() || !kept.empty())
      out_.lost_messages[{lost.from, lost.number}] = {.label = std::move(label), .value = std::string(kept)};
    return;
  }
  if (!label.empty()) out_.labels.emplace(static_cast<std::uint32_t>(out_.events.size()), std::move(label));
  if (!options_.values) return;
  out_.values += kept;
  out_.values_end.push_back(out_.values.size());
}

void TimelineBuilder::add_role_detail(const Record& role, std::string text, std::vector<NodeId> waits_for) {
  if (!wanted(role) || (text.empty() && waits_for.empty())) return;
  out_.role_details.push_back(
      {.event = out_.roles.back().event, .node = index(role.node), .text = std::move(text), .waits_for = std::move(waits_for)});
}

void TimelineBuilder::add(const Record& record, std::uint16_t type) {
  switch (record.kind) {
    case RecordKind::start:
    case RecordKind::timer:
    case RecordKind::sync: add_event(record, type); return;
    case RecordKind::deliver:
      add_event(record, type);
      add_message(record, type);
      return;
    case RecordKind::fault:
      add_event(record, 0);
      add_fault(record);
      return;
    case RecordKind::drop: add_message(record, type); return;
    case RecordKind::duplicate:
      doubled_.emplace(Sent{index(record.peer), static_cast<std::uint32_t>(record.number)}, false);
      return;
    case RecordKind::hold: held_.emplace(Sent{index(record.peer), static_cast<std::uint32_t>(record.number)}, record.at); return;
    case RecordKind::note: add_note(record); return;
    case RecordKind::mark:
      out_.asides.push_back({narrow(record.event), index(record.node), record.kind, std::string(record.text)});
      return;
    case RecordKind::role:
      out_.roles.push_back({record.at, record.number, narrow(record.event), index(record.node), intern(record.text)});
      plays_[index(record.node)] = true;
      return;
    case RecordKind::spawn: add_node(record); return;
    case RecordKind::exit: end_node(record); return;
    case RecordKind::observe: return;
  }
}

void TimelineBuilder::add_node(const Record& record) {
  if (index(record.node) != out_.nodes.size()) return;  // known already
  const auto host = std::find(names_.begin(), names_.end(), record.spawn->host);
  const std::uint32_t beside = host == names_.end() ? kNone : static_cast<std::uint32_t>(host - names_.begin());
  names_.emplace_back(record.spawn->name);
  out_.nodes.push_back({.name = std::string(record.spawn->name),
                        .system = std::string(record.spawn->system),
                        .zone = {},
                        .epoch = {},
                        .begin = record.at,
                        .host = beside});
  plays_.push_back(false);
}

void TimelineBuilder::end_node(const Record& record) {
  const std::uint32_t node = index(record.node);
  out_.nodes[node].end = record.at;
  const bool has_its_event =
      index(record.event) > out_.events.size() || (!out_.events.empty() && out_.events.back().at == record.at);
  if (has_its_event) out_.asides.push_back({narrow(record.event), node, RecordKind::exit, std::string(record.text)});
  if (plays_[node]) out_.roles.push_back({record.at, 0, narrow(record.event), node, 0});
}

void TimelineBuilder::add_event(const Record& record, std::uint16_t type) {
  if (record.kind == RecordKind::start) out_.nodes[index(record.node)].end = Timeline::kOpen;  // it exists again
  assert(index(record.event) == out_.events.size() + 1 && index(record.event) < UINT32_MAX);
  out_.events.push_back({.at = record.at,
                         .cause = narrow(record.cause),
                         .node = record.kind == RecordKind::fault ? kNone : index(record.node),
                         .type = type,
                         .kind = record.kind});
}

void TimelineBuilder::add_message(const Record& record, std::uint16_t type) {
  const bool delivered = record.kind == RecordKind::deliver;
  const bool own = record.node == record.peer;
  Timeline::Message message{.sent = delivered || record.sent != Time{} ? record.sent : record.at,
                            .ended = record.at,
                            .cause = narrow(record.cause),
                            .event = delivered ? narrow(record.event) : 0,
                            .from = index(record.peer),
                            .to = index(record.node),
                            .number = own ? kNone : static_cast<std::uint32_t>(record.number),
                            .type = type,
                            .fate = delivered ? MessageFate::delivered : fate_of(record)};
  const Sent key{message.from, message.number};
  if (!own && !doubled_.empty()) {
    if (const auto twin = doubled_.find(key); twin != doubled_.end()) message.again = std::exchange(twin->second, true);
  }
  if (!own && !held_.empty()) {
    if (const auto held = held_.find(key); held != held_.end()) {
      message.sent = held->second;
      message.late = true;
    }
  }
  if (delivered) out_.events.back().message = static_cast<std::uint32_t>(out_.messages.size());
  out_.messages.push_back(message);
}

void TimelineBuilder::add_note(const Record& record) {
  const std::uint32_t event = narrow(record.event);
  out_.asides.push_back({event, index(record.node), RecordKind::note, std::string(record.text)});
  for (const DiskLoss cause : {DiskLoss::power_loss, DiskLoss::failed_sync}) {
    const std::string_view prefix = note_prefix(cause);
    if (!record.text.starts_with(prefix)) continue;
    out_.losses.push_back(
        {.event = event, .node = index(record.node), .cause = cause, .what = std::string(record.text.substr(prefix.size()))});
  }
}

void TimelineBuilder::add_fault(const Record& record) {
  const FaultRecord& fault = *record.fault;
  const std::uint32_t event = narrow(record.event);
  out_.events.back().message = static_cast<std::uint32_t>(out_.fault_events.size());
  // A fault that waits for a program's call has no text until it strikes, and gets no row before that.
  if (record.text.empty() && fault.changes.empty() && !fault_rows_.contains(fault.number)) {
    const char* const state = fault.phase == FaultPhase::ends ? " ends without effect" : " waits for a call";
    out_.fault_events.push_back({event, Timeline::kNone, fault.phase, "a " + std::string(fault.kind) + state});
    return;
  }
  const auto fresh = static_cast<std::uint32_t>(out_.faults.size());
  const auto [place, added] = fault_rows_.emplace(fault.number, fresh);
  if (added) {
    out_.faults.push_back({.kind = std::string(fault.kind),
                           .text = std::string(record.text),
                           .begin = record.at,
                           .end = record.at,
                           .begin_event = event,
                           .end_event = 0,
                           .nodes = indices(fault.nodes),
                           .others = indices(fault.others),
                           .both_ways = fault.both_ways,
                           .action = std::string(fault.action)});
  }
  Timeline::Fault& row = out_.faults[place->second];
  if (fault.phase == FaultPhase::ends) row.end_event = event;
  if (!added) row.end = record.at;
  out_.fault_events.push_back({event, place->second, fault.phase, std::string(record.text)});
  for (const FaultRecord::Ailing& change : fault.changes) add_ailing(change, record);
}

void TimelineBuilder::add_ailing(const FaultRecord::Ailing& change, const Record& record) {
  const auto known = fault_rows_.find(change.fault);
  if (known == fault_rows_.end()) return;  // it began before the recording
  Timeline::Fault& row = out_.faults[known->second];
  row.end = change.nodes.empty() ? record.at : Timeline::kOpen;
  if (change.nodes.empty() && row.end_event == 0) row.end_event = narrow(record.event);
  for (std::uint32_t node = 0; node < out_.nodes.size(); ++node) {
    const bool ails = std::find(change.nodes.begin(), change.nodes.end(), NodeId{node}) != change.nodes.end();
    const auto open = ailing_.find({change.fault, node});
    if (ails && open == ailing_.end()) {
      ailing_.emplace(Sent{change.fault, node}, out_.ailments.size());
      out_.ailments.push_back({record.at, Timeline::kOpen, node, known->second});
      if (row.type() == FaultKind::crash && plays_[node]) out_.roles.push_back({record.at, 0, narrow(record.event), node, 0});
    } else if (!ails && open != ailing_.end()) {
      out_.ailments[open->second].end = record.at;
      ailing_.erase(open);
    }
  }
}

void TimelineBuilder::begin_operation(std::uint64_t process, NodeId node, EventId event, Time at, std::string function,
                                      std::string input) {
  if (at > options_.until) {
    open_operations_.erase(process);
    return;
  }
  open_operations_[process] = static_cast<std::uint32_t>(out_.operations.size());
  out_.operations.push_back({.begin = at,
                             .end = Timeline::kOpen,
                             .begin_event = kept_until(event),
                             .node = index(node),
                             .process = process,
                             .function = std::move(function),
                             .input = std::move(input),
                             .output = {},
                             .outcome = "info"});
}

void TimelineBuilder::note_found(std::uint64_t process) {
  const auto open = open_operations_.find(process);
  if (open != open_operations_.end()) out_.operations[open->second].found = true;
}

void TimelineBuilder::end_operation(std::uint64_t process, EventId event, Time at, std::string outcome, std::string output) {
  const auto open = open_operations_.find(process);
  if (open == open_operations_.end()) return;
  Timeline::Operation& op = out_.operations[open->second];
  op.end = at;
  op.end_event = kept_until(event);
  op.outcome = std::move(outcome);
  op.output = std::move(output);
  open_operations_.erase(open);
}

Timeline TimelineBuilder::finish(Time end) && {
  out_.end = out_.events.empty() ? end : std::max(end, out_.events.back().at);
  for (Timeline::Fault& fault : out_.faults) {
    if (fault.end == Timeline::kOpen) fault.end = out_.end;
  }
  for (Timeline::Ailment& ailment : out_.ailments) {
    if (ailment.end == Timeline::kOpen) ailment.end = out_.end;
  }
  // The end of a node is reported before the fault that ends it, and a trace may stop between the two.
  std::erase_if(out_.asides, [&](const Timeline::Aside& aside) { return aside.event > out_.events.size(); });
  std::erase_if(out_.losses, [&](const Timeline::Loss& loss) { return loss.event > out_.events.size(); });
  out_.events.shrink_to_fit();
  blame();
  order();
  link();
  return std::move(out_);
}

// Finds the fault that lost, held or delayed each message. A message is late if two conditions hold: it took three times the
// median latency, and a fault explains it. A link's own long tail is not a fault.
void TimelineBuilder::blame() {
  if (out_.messages.empty()) return;
  std::vector<std::int64_t> took;
  for (const Timeline::Message& m : out_.messages) {
    if (m.fate == MessageFate::delivered && m.from != m.to) took.push_back((m.ended - m.sent).ns);
  }
  std::int64_t usual = 0;
  if (!took.empty()) {
    const auto middle = took.begin() + static_cast<std::ptrdiff_t>(took.size() / 2);
    std::nth_element(took.begin(), middle, took.end());
    usual = *middle;
  }
  out_.usual_flight = {usual};
  constexpr std::int64_t kTimes = 3;
  const auto blamed = [&](const Timeline::Message& m, auto&& fits) {
    for (std::uint32_t i = 0; i < out_.faults.size(); ++i) {
      const Timeline::Fault& f = out_.faults[i];
      if (f.begin <= m.ended && f.end >= m.sent && fits(f)) return i;
    }
    return kNone;
  };
  for (Timeline::Message& m : out_.messages) {
    const auto link_fault = [&](const Timeline::Fault& f) { return harm_of(f) == Harm::degrades_link && f.between(m.from, m.to); };
    const auto harms = [](const Timeline::Fault& f, Harm harm, std::uint32_t node) { return harm_of(f) == harm && f.hits(node); };
    switch (m.fate) {
      case MessageFate::cut:
        m.fault = blamed(m, [&](const Timeline::Fault& f) { return harm_of(f) == Harm::cuts_link && f.between(m.from, m.to); });
        break;
      case MessageFate::down:
        m.fault = blamed(m, [&](const Timeline::Fault& f) { return harms(f, Harm::halts_node, m.to); });
        // A full disk stops a node too.
        if (m.fault == kNone) m.fault = blamed(m, [&](const Timeline::Fault& f) { return harms(f, Harm::ails_disk, m.to); });
        break;
      case MessageFate::loss:
      case MessageFate::corrupt: m.fault = blamed(m, link_fault); break;
      case MessageFate::omitted: break;
      case MessageFate::delivered:
        if (m.again) m.fault = blamed(m, link_fault);
        if (!m.late && (m.from == m.to || (m.ended - m.sent).ns <= kTimes * usual)) break;
        m.fault = blamed(m, [&](const Timeline::Fault& f) {
          const bool receiver_is_late = harms(f, Harm::pauses_node, m.to) || harms(f, Harm::slows_node, m.to);
          const bool sender_is_late = harms(f, Harm::ails_disk, m.from) || harms(f, Harm::pauses_node, m.from);
          return link_fault(f) || receiver_is_late || sender_is_late;
        });
        m.late = m.late || m.fault != kNone;
        break;
    }
  }
}

// Messages are reported when they end. Viewers need them ordered by their beginning.
void TimelineBuilder::order() {
  std::vector<std::uint32_t> place(out_.messages.size());
  std::iota(place.begin(), place.end(), 0U);
  const auto key = [&](std::uint32_t i) {
    const Timeline::Message& m = out_.messages[i];
    return std::tuple(m.sent, m.cause, m.from, m.number, m.ended);
  };
  std::stable_sort(place.begin(), place.end(), [&](std::uint32_t a, std::uint32_t b) { return key(a) < key(b); });
  std::vector<Timeline::Message> sorted;
  sorted.reserve(place.size());
  for (const std::uint32_t i : place) {
    const Timeline::Message& m = out_.messages[i];
    if (m.event != 0) out_.events[m.event - 1].message = static_cast<std::uint32_t>(sorted.size());
    sorted.push_back(m);
  }
  out_.messages = std::move(sorted);
  const auto by_node = [](const auto& a, const auto& b) { return std::tuple(a.node, a.begin) < std::tuple(b.node, b.begin); };
  std::stable_sort(out_.ailments.begin(), out_.ailments.end(), by_node);
  std::stable_sort(out_.roles.begin(), out_.roles.end(), by_node);
}

void TimelineBuilder::link() {
  const std::size_t count = out_.events.size();
  std::vector<std::size_t> at_node(out_.nodes.size());
  for (const Timeline::Event& event : out_.events) {
    if (event.node != kNone) ++at_node[event.node];
  }
  out_.by_node.resize(out_.nodes.size());
  for (std::size_t i = 0; i < at_node.size(); ++i) out_.by_node[i].reserve(at_node[i]);
  std::vector<std::uint32_t>& begin = out_.effects_begin;
  begin.assign(count + 1, 0);
  for (std::uint32_t i = 0; i < count; ++i) {
    const Timeline::Event& event = out_.events[i];
    if (event.node != kNone) out_.by_node[event.node].push_back(i);
    if (event.cause != 0) ++begin[event.cause];
  }
  std::partial_sum(begin.begin(), begin.end(), begin.begin());
  out_.effects.resize(begin.back());
  std::vector<std::uint32_t> next(begin.begin(), begin.end());
  for (std::uint32_t i = 0; i < count; ++i) {
    if (const std::uint32_t cause = out_.events[i].cause; cause != 0) out_.effects[next[cause - 1]++] = i + 1;
  }
}

}  // namespace sim
