// Chrome's trace event format. Each system is a process, each node a thread, each event a slice, and each message a flow.
#include <algorithm>

#include "sim/export/parts.hpp"

namespace sim::exports {

namespace {

/// An event of the run has no duration, but a slice needs one. It has this length, or ends at the node's next event.
constexpr std::int64_t kSlice = 50'000;
/// Perfetto sorts a file by time, and gives an end of an arrow to the innermost slice at its time. So no two events of a node share
/// an instant, and an event comes after its cause. They are so many nanoseconds apart, which also outlasts the rounding of
/// microseconds.
constexpr std::int64_t kApart = 4;
/// Length of a fault or role without duration.
constexpr std::int64_t kMoment = 1'000;

/// Microseconds with three decimals, so exact nanoseconds.
std::string micros(std::int64_t ns) {
  const std::string rest = number(ns % 1'000);
  return number(ns / 1'000) + "." + std::string(3 - rest.size(), '0') + rest;
}

/// The members of an event's "args".
class Args {
 public:
  Args& text(std::string_view key, std::string_view value) { return raw(key, json(value)); }
  Args& count(std::string_view key, std::uint64_t value) { return raw(key, number(value)); }
  Args& raw(std::string_view key, std::string_view value) {
    out_ += out_.empty() ? "\"" : ",\"";
    out_ += key;
    out_ += "\":";
    out_ += value;
    return *this;
  }
  const std::string& members() const { return out_; }

 private:
  std::string out_;
};

class PerfettoExport {
 public:
  PerfettoExport(const Selection& s, Writer& out) : s_(s), timeline_(*s.timeline), out_(out) {}

  void write() {
    out_ += R"({"displayTimeUnit":"ns","otherData":{"scenario":)" + json(timeline_.scenario) + ",\"seed\":\"" +
            number(timeline_.seed) + "\",\"notice\":" + json(joined(timeline_.notice, s_.notice)) + "},\"traceEvents\":[\n";
    begin_process("run");
    write_faults();
    write_claims();
    link_messages();
    place_events();
    for (const auto& [system, nodes] : systems_of(s_)) {
      begin_process(system);
      for (const std::uint32_t node : nodes) write_node(node);
    }
    out_ += "\n]}\n";
  }

 private:
  struct Flow {
    std::uint32_t event;    // the event that sent it
    std::uint32_t message;  // its index
    friend auto operator<=>(const Flow&, const Flow&) = default;
  };

  void put(std::string_view members) {
    out_ += first_ ? "{" : ",\n{";
    first_ = false;
    out_ += members;
    out_ += "}";
  }
  std::string place() const { return ",\"pid\":" + number(process_) + ",\"tid\":" + number(thread_); }
  void metadata(std::string_view name, const std::string& where, const std::string& args) {
    put("\"ph\":\"M\",\"name\":\"" + std::string(name) + "\"" + where + ",\"args\":{" + args + "}");
  }
  void begin_process(const std::string& name) {
    ++process_;
    const std::string where = ",\"pid\":" + number(process_);
    metadata("process_name", where, "\"name\":" + json(name));
    metadata("process_sort_index", where, "\"sort_index\":" + number(process_));
  }
  void begin_thread(const std::string& name) {
    ++thread_;  // must differ from numbers of processes too: a thread with its process's number is the main thread
    metadata("thread_name", place(), "\"name\":" + json(name));
    metadata("thread_sort_index", place(), "\"sort_index\":" + number(thread_));
  }
  void slice(const std::string& name, std::string_view category, Time at, std::int64_t ns, const Args& args) {
    put("\"ph\":\"X\",\"name\":" + json(name) + ",\"cat\":\"" + std::string(category) + "\"" + place() +
        ",\"ts\":" + micros(at.ns) + ",\"dur\":" + micros(ns) + ",\"args\":{" + args.members() + "}");
  }
  void instant(const std::string& name, std::string_view category, Time at, const Args& args) {
    put("\"ph\":\"i\",\"s\":\"t\",\"name\":" + json(name) + ",\"cat\":\"" + std::string(category) + "\"" + place() +
        ",\"ts\":" + micros(at.ns) + ",\"args\":{" + args.members() + "}");
  }
  void flow(std::string_view phase, std::uint32_t message, Time at) {
    put("\"ph\":\"" + std::string(phase) + "\",\"name\":" + json(type_of(timeline_.messages[message].type)) +
        ",\"cat\":\"message\"" + place() + ",\"ts\":" + micros(at.ns) + ",\"id\":" + number(message + 1) +
        (phase == "f" ? ",\"bp\":\"e\"" : ""));
  }
  std::string type_of(std::uint16_t type) const { return timeline_.text(type).empty() ? "message" : timeline_.text(type); }

  // ---- what happened to the run ----

  /// Writes the part of a span that lies in the range.
  void span(const std::string& name, std::string_view category, Time begin, Time end, const Args& args) {
    const Time at = s_.clipped(begin);
    slice(name, category, at, std::max((s_.clipped(end) - at).ns, kMoment), args);
  }
  /// The end of a span within the range. Each span is at least as long as a slice.
  Time span_end(Time begin, Time end) const { return std::max(s_.clipped(end), s_.clipped(begin) + Duration{kMoment}); }

  void write_faults() {
    Rows rows;
    std::vector<std::vector<std::uint32_t>> tracks;
    std::vector<std::uint32_t> faults = s_.faults;
    const auto begins_before = [&](std::uint32_t a, std::uint32_t b) {
      return timeline_.faults[a].begin < timeline_.faults[b].begin;
    };
    std::stable_sort(faults.begin(), faults.end(), begins_before);
    for (const std::uint32_t i : faults) {
      const std::size_t row =
          rows.place(s_.clipped(timeline_.faults[i].begin), span_end(timeline_.faults[i].begin, timeline_.faults[i].end));
      tracks.resize(rows.count());
      tracks[row].push_back(i);
    }
    for (std::size_t row = 0; row < tracks.size(); ++row) {
      begin_thread(row == 0 ? "faults" : "faults " + number(std::uint64_t{row} + 1));
      for (const std::uint32_t i : tracks[row]) {
        const Timeline::Fault& fault = timeline_.faults[i];
        Args args;
        args.text("fault", fault.text).text("begins", clock(fault.begin));
        if (fault.end_event != 0) args.text("ends", clock(fault.end));
        if (fault.begin_event != 0) args.count("event", timeline_.number_in_run(fault.begin_event));
        span(fault.kind, "fault", fault.begin, fault.end, args);
      }
    }
  }

  void write_claims() {
    bool any = false;
    for (const Timeline::Claim& claim : timeline_.claims) {
      if (!has_moment(s_, claim)) continue;
      if (!any) begin_thread("claims");
      any = true;
      Args args;
      args.text("kind", claim.kind)
          .text("message", claim.message)
          .text("node", claim.node)
          .count("event", timeline_.number_in_run(claim.event));
      instant(claim.status + ": " + claim.name, "claim", moment_of(timeline_, claim), args);
    }
    for (const Timeline::Decisive& decisive : timeline_.decisive) {
      const Time at = timeline_.event(decisive.event).at;
      if (!s_.covers(at)) continue;
      if (!any) begin_thread("claims");
      any = true;
      Args args;
      args.count("event", timeline_.number_in_run(decisive.event)).text("what", timeline_.describe(decisive.event));
      instant("decisive: " + decisive.text(), "decisive", at, args);
    }
  }

  // ---- nodes ----

  /// Links messages whose two ends both have a slice, by the event that sent them. Others are listed by the node whose thread
  /// shows them.
  void link_messages() {
    const std::size_t nodes = timeline_.nodes.size();
    events_.resize(nodes);
    lost_.resize(nodes);
    asides_.resize(nodes);
    operations_.resize(nodes);
    for (const std::uint32_t n : s_.events) {
      if (timeline_.event(n).node != Timeline::kNone) events_[timeline_.event(n).node].push_back(n);
    }
    for (const std::uint32_t i : s_.messages) {
      const Timeline::Message& m = timeline_.messages[i];
      if (m.fate != MessageFate::delivered) {
        if (s_.covers(m.ended)) lost_[s_.shown[m.to] ? m.to : m.from].push_back(i);
      } else if (m.cause != 0 && s_.has(m.cause) && s_.has(m.event)) {
        flows_.push_back({m.cause, i});
      }
    }
    std::sort(flows_.begin(), flows_.end());
    for (const std::uint32_t i : s_.asides) asides_[timeline_.asides[i].node].push_back(i);
    for (const OperationBar& bar : place_operations(s_)) operations_[timeline_.operations[bar.index].node].push_back(bar);
  }

  void place_events() {
    std::vector<Time> free_from(timeline_.nodes.size());
    places_.reserve(s_.events.size());
    for (const std::uint32_t n : s_.events) {
      const Timeline::Event& event = timeline_.event(n);
      Time at = event.at;
      if (event.node != Timeline::kNone) {
        if (event.kind == RecordKind::deliver && s_.has(event.cause)) at = std::max(at, place_of(event.cause) + Duration{kApart});
        at = std::max(at, free_from[event.node]);
        free_from[event.node] = at + Duration{kApart};
      }
      places_.push_back(at);
    }
  }
  /// Where the slice of an event begins.
  Time place_of(std::uint32_t n) const {
    const auto found = std::lower_bound(s_.events.begin(), s_.events.end(), n);
    return found == s_.events.end() || *found != n ? timeline_.event(n).at
                                                   : places_[static_cast<std::size_t>(found - s_.events.begin())];
  }

  void write_node(std::uint32_t node) {
    begin_thread(name_of(timeline_, node));
    write_events(events_[node]);
    // Instants come after the slices and flows. Otherwise one at the same time could come between a slice and its flow.
    for (const std::uint32_t i : lost_[node]) write_lost(i);
    for (const std::uint32_t i : asides_[node]) {
      const Timeline::Aside& aside = timeline_.asides[i];
      Args args;
      args.count("event", timeline_.number_in_run(aside.event));
      instant(enum_name(aside.kind) + ": " + aside.text, enum_name(aside.kind), place_of(aside.event), args);
    }
    write_roles(node);
    write_operations(node);
  }

  void write_events(const std::vector<std::uint32_t>& events) {
    for (std::size_t i = 0; i < events.size(); ++i) {
      const Time at = place_of(events[i]);
      // A slice ends before the next one begins. At a common edge, some viewers attach an arrow to the wrong slice.
      const std::int64_t room = i + 1 < events.size() ? (place_of(events[i + 1]) - at).ns - kApart / 2 : kSlice;
      write_event(events[i], at, std::min(room, kSlice));
    }
  }

  void write_event(std::uint32_t n, Time at, std::int64_t ns) {
    const Timeline::Event& event = timeline_.event(n);
    std::string name = enum_name(event.kind);
    Args args;
    args.count("event", timeline_.number_in_run(n));
    if (at != event.at) args.raw("time_ns", number(event.at.ns));
    if (event.cause != 0) args.count("cause", timeline_.number_in_run(event.cause));
    if (event.kind == RecordKind::deliver) {
      const Timeline::Message& m = timeline_.messages[event.message];
      args.text("from", name_of(timeline_, m.from)).text("sent", clock(m.sent));
      if (m.again) args.raw("duplicate", "true");
      if (const std::string why = timeline_.explain(m); !why.empty()) args.text("why", why);
    }
    if (const std::string_view value = timeline_.value_of(n); !value.empty()) args.raw("value", valid(value));
    if (event.kind == RecordKind::deliver) name = type_of(event.type);
    if (const auto label = timeline_.labels.find(n); label != timeline_.labels.end()) name = label->second;
    if (event.kind == RecordKind::timer) name += " " + timeline_.text(event.type);
    slice(name, enum_name(event.kind), at, ns, args);
    if (event.kind == RecordKind::deliver) {
      const Flow mine{timeline_.messages[event.message].cause, event.message};
      if (std::binary_search(flows_.begin(), flows_.end(), mine)) flow("f", event.message, at);
    }
    for (auto sent = std::lower_bound(flows_.begin(), flows_.end(), Flow{n, 0}); sent != flows_.end() && sent->event == n; ++sent)
      flow("s", sent->message, at);
  }

  void write_lost(std::uint32_t i) {
    const Timeline::Message& m = timeline_.messages[i];
    Args args;
    args.text("from", name_of(timeline_, m.from)).text("to", name_of(timeline_, m.to)).text("sent", clock(m.sent));
    if (m.cause != 0) args.count("cause", timeline_.number_in_run(m.cause));
    args.text("reason", enum_name(m.fate));
    if (m.again) args.raw("duplicate", "true");
    if (const std::string why = timeline_.explain(m); !why.empty()) args.text("why", why);
    instant("lost (" + enum_name(m.fate) + "): " + type_of(m.type), "lost", m.ended, args);
  }

  void write_roles(std::uint32_t node) {
    const auto roles = timeline_.roles_of(node);
    bool any = false;
    for (std::size_t i = 0; i < roles.size(); ++i) {
      const Time end = i + 1 < roles.size() ? roles[i + 1].begin : timeline_.end;
      if (roles[i].role == 0 || roles[i].begin >= end || s_.clipped(roles[i].begin) >= s_.clipped(end)) continue;
      if (!any) begin_thread(name_of(timeline_, node) + " role");
      any = true;
      Args args;
      args.count("epoch", roles[i].epoch).count("event", timeline_.number_in_run(roles[i].event));
      const Time begin = s_.clipped(roles[i].begin);
      slice(timeline_.role_text(roles[i]), "role", begin, (s_.clipped(end) - begin).ns, args);
    }
  }

  void write_operations(std::uint32_t node) {
    const std::vector<OperationBar>& bars = operations_[node];
    std::size_t rows = 0;
    for (const OperationBar& bar : bars) rows = std::max(rows, bar.row + 1);
    for (std::size_t row = 0; row < rows; ++row) {
      begin_thread(name_of(timeline_, node) + " operations" + (row == 0 ? "" : " " + number(std::uint64_t{row} + 1)));
      for (const OperationBar& bar : bars) {
        if (bar.row == row) write_operation(bar);
      }
    }
  }

  void write_operation(const OperationBar& bar) {
    const Timeline::Operation& o = timeline_.operations[bar.index];
    const Time begin = s_.clipped(o.begin);
    const std::int64_t ns = (s_.clipped(bar.until) - begin).ns;
    if (ns == 0 && o.begin < s_.from) return;  // it ended when the range began, so another may begin there
    Args args;
    args.count("process", o.process).text("input", o.input).text("output", o.output);
    args.text("outcome", o.end_event == 0 ? "never answered" : o.outcome);
    slice(operation_label(o), "operation", begin, std::max(ns, std::int64_t{1}), args);
  }

  const Selection& s_;
  const Timeline& timeline_;
  Writer& out_;
  bool first_ = true;
  std::uint32_t process_ = 0;
  std::uint32_t thread_ = 1000;
  std::vector<Flow> flows_;
  std::vector<Time> places_;  // of the selection's events
  // By node:
  std::vector<std::vector<std::uint32_t>> events_;
  std::vector<std::vector<std::uint32_t>> lost_;
  std::vector<std::vector<std::uint32_t>> asides_;
  std::vector<std::vector<OperationBar>> operations_;
};

}  // namespace

std::string write_perfetto(const Selection& selection, Writer& out) {
  PerfettoExport(selection, out).write();
  return selection.notice;
}

}  // namespace sim::exports
