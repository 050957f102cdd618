#include "tools/explain/story.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <compare>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/check/failure.hpp"
#include "sim/check/workload.hpp"
#include "sim/core/utf8.hpp"
#include "sim/scenario/json.hpp"
#include "sim/shrink/causality.hpp"
#include "sim/shrink/look.hpp"
#include "tools/explain/dependence.hpp"
#include "tools/explain/look_text.hpp"
#include "tools/explain/payload_words.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kStoryNode = 17;  // column in which the name of the node begins

std::string operation_text(const check::Invoked& op) {
  switch (op.function) {
    case check::Function::read: return fmt::format("begins: get key {}", op.key);  // the words of the violations
    case check::Function::write: return fmt::format("begins: put {} to key {}", op.value, op.key);
    case check::Function::cas: return fmt::format("begins: cas key {} from {} to {}", op.key, op.expected, op.value);
    case check::Function::append: return fmt::format("begins: append {} to key {}", op.value, op.key);
    case check::Function::erase: return fmt::format("begins: delete key {}", op.key);
    case check::Function::call: return fmt::format("begins: call {}", op.value);
  }
  return {};
}

std::string answer_text(const check::Answered& answer) {
  if (answer.outcome == check::Outcome::fail) return "is told: it failed";
  if (answer.outcome == check::Outcome::info) return "gives up: nobody knows what came of it";
  return answer.output.empty() ? "is answered: ok" : "is answered: " + answer.output;
}

std::string answer_text(const check::Returned& answer, bool get) {
  if (answer.outcome == check::Outcome::fail) return "is told: it failed";
  if (answer.outcome == check::Outcome::info) return "gives up: nobody knows what came of it";
  if (get && !answer.found) return "is answered: no value";
  if (get && answer.value.empty()) return "is answered: \"\"";
  return answer.value.empty() ? "is answered: ok" : "is answered: " + answer.value;
}

/// A line of a story.
struct StoryLine {
  std::string text;
  std::string what;  ///< its nodes and its kind, which are the same for events that repeat
  bool fault = false;
  bool routine = false;  ///< a message or a timer
  bool timer = false;
  bool start_up = false;
  EventId event{};
  Time at{};
  std::string content{};  ///< of a message or a timer: the same for all that say the same between the same nodes
  bool mute = false;      ///< it tells only that a program's own time has come, or that a fault found no target
  NodeId node{};          ///< of a message or a timer: where it arrives or fires
};

/// The fields of a message without the numbers that Maelstrom's protocol gives to each one.
std::string without_message_ids(const Value& fields) {
  if (fields.map() == nullptr) return fields.to_json();
  Value::Map others;
  for (const auto& [key, member] : *fields.map()) {
    if (key != "msg_id" && key != "in_reply_to") others.emplace_back(key, member);
  }
  return Value(std::move(others)).to_json();
}

/// The lines of an operation.
struct Spoken {
  std::size_t begin = 0;
  std::optional<std::size_t> end;
  bool get = false;  // it reads a key
};

/// Writes a line for each record that belongs to the story.
class Teller final : public Sink {
 public:
  Teller(const Run& run, std::size_t columns) : run_(&run), columns_(columns), roles_(run.world().size()) {}

  void write(const Record& record) override {
    const std::string text = words(record);
    if (text.empty()) return;
    add(record.event, record.at, record.kind == RecordKind::fault ? "" : name(record.node), text);
    StoryLine& line = lines_.back();
    line.fault = record.kind == RecordKind::fault;
    line.mute = record.fault != nullptr && record.fault->missed;
    line.start_up = is_start_up(record);
    line.what = text;
    line.node = record.node;
    if (record.kind == RecordKind::deliver)
      line.what = fmt::format("{} to {}: {}", name(record.peer), name(record.node), record.what->name());
    line.timer = record.kind == RecordKind::timer;
    line.routine = line.timer || record.kind == RecordKind::deliver;
    if (line.routine) keep_payload(record, text);
    if (record.kind == RecordKind::observe) line.what = name(record.node) + " " + text.substr(0, text.find(':'));
    if (record.kind == RecordKind::observe) see_operation(*record.what);
  }
  /// Called after each event: reports nodes whose role has changed.
  void see_roles() {
    const World& world = run_->world();
    roles_.resize(world.size());
    for (std::uint32_t i = 0; i < roles_.size(); ++i) {
      const NodeId node{i};
      const std::string role(world.up(node) ? node_role(*run_, node) : "");
      const bool first = roles_[i].empty();
      if (role == roles_[i] || role.empty()) continue;
      roles_[i] = role;
      if (first) continue;
      add(world.last().event, world.now(), name(node), bold("is " + role + " now"));
      lines_.back().start_up = !talking_ && world.now() == Time{};
    }
  }
  /// Adds the messages and timers to their lines. What matters in them is known only at the end of the run.
  void tell_payloads(std::string_view violation, const std::vector<EventId>& decisive) {
    constexpr std::size_t least = 20;  // for a message, however long the names are
    for (const Untold& untold : untold_) {
      StoryLine& line = lines_[untold.line];
      const std::size_t width = std::max(columns_, untold.column + least) - untold.column;
      const bool decides = std::find(decisive.begin(), decisive.end(), line.event) != decisive.end();
      const auto fields = parse_json(untold.json);
      const PayloadWords::Text text =
          payloads_.text(untold.type, fields ? *fields : Value(), {.width = width, .violation = violation, .decisive = decides});
      line.text.insert(line.text.size() - 1, text.line);
      if (text.more.empty()) continue;
      line.text += std::string(untold.column, ' ') +
                   wrapped("with " + text.more, untold.column + width, untold.column, untold.column) + "\n";
    }
  }
  std::vector<StoryLine>& lines() { return lines_; }
  const std::vector<Spoken>& operations() const { return operations_; }

 private:
  /// A message or a timer that its line does not show yet.
  struct Untold {
    std::size_t line = 0;
    std::size_t column = 0;  ///< in which it will begin
    std::string type;
    std::string json;
  };

  /// `lead` is the text of the newest line.
  void keep_payload(const Record& record, const std::string& lead) {
    const std::size_t column = kStoryNode + std::max<std::size_t>(3, name(record.node).size()) + 2 + lead.size();
    Untold untold{.line = lines_.size() - 1, .column = column, .type = std::string(record.what->name()), .json = {}};
    record.what->json(untold.json);
    untold.json = exports::valid(untold.json);
    name_nodes(untold.json, run_->world().directory().node_names);
    const auto fields = parse_json(untold.json);
    if (fields) payloads_.see(untold.type, *fields);
    StoryLine& line = lines_.back();
    if (line.timer) line.what = fmt::format("{} {} {}", name(record.node), untold.type, untold.json);
    line.content = line.what + (fields ? without_message_ids(*fields) : untold.json);
    line.mute = line.timer && untold.type == "Wake" && untold.json == "{}";
    untold_.push_back(std::move(untold));
  }

  /// Nodes come into being before the first message between two of them, and prepare themselves in the first instant.
  bool is_start_up(const Record& record) {
    talking_ = talking_ || (record.kind == RecordKind::deliver && record.peer != record.node);
    faulted_ = faulted_ || record.kind == RecordKind::fault;
    if (talking_ || record.kind == RecordKind::fault || record.kind == RecordKind::observe) return false;
    if (record.kind == RecordKind::start) return !faulted_;
    return record.at == Time{} || record.kind == RecordKind::spawn;
  }
  /// Whether the newest operation of the process is a get.
  bool gets(std::uint64_t process) const {
    const auto found = open_.find(process);
    return found != open_.end() && operations_[found->second].get;
  }
  /// The newest line is the begin or the end of an operation.
  void see_operation(const Payload& what) {
    const auto begins = [&](std::uint64_t process, bool get) {
      open_[process] = operations_.size();
      operations_.push_back({lines_.size() - 1, std::nullopt, get});
    };
    const auto ends = [&](std::uint64_t process) {
      if (const auto found = open_.find(process); found != open_.end()) operations_[found->second].end = lines_.size() - 1;
    };
    if (const auto* op = what.as<check::Invoked>()) begins(op->process, op->function == check::Function::read);
    if (const auto* op = what.as<check::Called>()) begins(op->process, false);
    if (const auto* op = what.as<check::Returned>()) ends(op->process);
    if (const auto* op = what.as<check::Answered>()) ends(op->process);
  }

  const std::string& name(NodeId node) const { return run_->world().directory().node_names[index(node)]; }

  void add(EventId event, Time at, const std::string& node, const std::string& text) {
    StoryLine& line = lines_.emplace_back();
    line.text = story_line(event, at, node, text);
    line.event = event;
    line.at = at;
  }

  std::string words(const Record& record) const {
    switch (record.kind) {
      case RecordKind::deliver: return "from " + (record.peer == record.node ? "itself" : name(record.peer)) + ": ";
      case RecordKind::timer: return "timer ";
      case RecordKind::fault: return std::string(record.text);
      case RecordKind::start: return index(record.event) > run_->scenario().node_names.size() ? "starts" : "";
      case RecordKind::spawn: return record.peer == record.node ? "is there" : "is spawned by " + name(record.peer);
      case RecordKind::exit: return "ends: " + std::string(record.text);
      case RecordKind::observe:
        if (const auto* begun = record.what->as<check::Invoked>()) return operation_text(*begun);
        if (const auto* ended = record.what->as<check::Returned>()) return answer_text(*ended, gets(ended->process));
        if (const auto* called = record.what->as<check::Called>())
          return "begins: " + called->function + (called->input.empty() ? "" : " ") + called->input;
        if (const auto* answered = record.what->as<check::Answered>()) return answer_text(*answered);
        return "";
      default: return "";
    }
  }

  const Run* run_;
  std::size_t columns_;
  bool talking_ = false;  // a node has got a message of another one
  bool faulted_ = false;
  std::vector<std::string> roles_;
  std::vector<StoryLine> lines_;
  std::vector<Untold> untold_;
  PayloadWords payloads_;
  std::vector<Spoken> operations_;             // in the order of their begin, as in histories
  std::map<std::uint64_t, std::size_t> open_;  // the newest operation of each process
};

/// The lines to show: all faults, and as many of the first and the last lines as fit, but at least most / 2 of them. If there are
/// more than `most` faults, they are lines like all others.
std::vector<bool> chosen(const std::vector<StoryLine>& lines, std::size_t most) {
  const auto faults = std::count_if(lines.begin(), lines.end(), [](const StoryLine& line) { return line.fault; });
  const bool few = static_cast<std::size_t>(faults) <= most;
  std::vector<bool> out;
  for (std::size_t ends = std::min(most, lines.size());; --ends) {
    out.clear();
    for (std::size_t i = 0; i < lines.size(); ++i)
      out.push_back((few && lines[i].fault) || i < ends / 2 || i >= lines.size() - (ends - ends / 2));
    if (ends <= most / 2 || static_cast<std::size_t>(std::count(out.begin(), out.end(), true)) <= most) return out;
  }
}

/// Ranks the lines of a run by how well they explain its violation.
class Ranking {
 public:
  Ranking(std::vector<StoryLine>& lines, const Causality& causality, const ClaimReport& violation, std::vector<EventId> kept)
      : lines_(lines), ranks_(lines.size(), kOther), causality_(causality), violation_(violation), roots_(std::move(kept)) {
    if (!lines.empty()) roots_.push_back(violation.event);
  }

  /// Marks the operations that conflict. If they are more than two, the violation's message may list them by their numbers.
  void find_named(const std::vector<Spoken>& operations) {
    const std::vector<verdicts::Operation>& conflicting = violation_.failure->operations;
    for (const verdicts::Operation& operation : conflicting) {
      if (operation.number >= operations.size()) continue;
      std::string& text = lines_[operations[operation.number].begin].text;
      if (conflicting.size() > 2) text.insert(text.size() - 1, fmt::format(" (operation {})", operation.number));
      name(operations[operation.number]);
    }
  }

  /// Ranks all other lines. `names` are those of the nodes.
  void weigh(const Dependence& dependence, const std::vector<std::string>& names) {
    std::vector<NodeId> named;
    std::vector<NodeId> seen;  // a claim about states sees every node, also those that its message does not name
    for (std::uint32_t i = 0; i < names.size(); ++i) {
      if (violation_.kind != "history") seen.push_back(NodeId{i});
      if (names[i] != violation_.node && std::ranges::count(violation_.failure->nodes, names[i]) == 0) continue;
      about_.push_back(names[i]);
      named.push_back(NodeId{i});
    }
    const EventId last = violation_.failure->needs_whole_run ? EventId{causality_.size()} : violation_.event;
    const std::vector<Bearing> bearings = dependence.bearings(causality_, roots_, named, last);
    const std::vector<Bearing> wider = dependence.bearings(causality_, roots_, seen, last);
    std::set<std::string_view> kinds;
    for (std::size_t i = lines_.size(); i-- > 0;) {
      const StoryLine& line = lines_[i];
      const Bearing bearing = bearings[index(line.event)];
      std::size_t rank = kOther;
      const Bearing on_all = wider[index(line.event)];
      if (std::max(bearing, on_all) != Bearing::none && kinds.insert(line.what).second) rank = kIdle;
      if (on_all == Bearing::needed) rank = kSeen;
      if (bearing == Bearing::needed) rank = line.what.empty() ? kFault : kNeeded;
      if (line.fault && line.event <= last) rank = kFault;
      if (line.start_up) rank = kStartUp;
      if (std::find(roots_.begin(), roots_.end(), line.event) != roots_.end()) rank = kNamed;
      if (ranks_[i] == kOther || rank < ranks_[i]) ranks_[i] = rank;
    }
  }

  /// Whether the violation depends on this line.
  bool leads_to_it(std::size_t line) const { return ranks_[line] <= kNeeded; }

  /// The best lines, as many as the violation needs and `most` allows.
  std::vector<bool> best(std::size_t most) const {
    const std::vector<Rank> all = ranked();
    std::vector<bool> out(lines_.size(), false);
    const std::size_t shown = std::min(room(most), all.size());
    for (std::size_t i = 0; i < shown; ++i) out[lines_.size() - all[i].from_end] = true;
    return out;
  }

  /// The numbers of the lines, in the order in which they deserve a place where there are only a few. There, faults must not crowd
  /// out all that happened, and what is said again and again is worth least, even if the violation depends on it.
  std::vector<std::size_t> by_worth() const {
    constexpr std::size_t most_faults = 3;
    std::map<std::string_view, std::size_t> times;
    for (const StoryLine& line : lines_) ++times[line.content];
    std::vector<Rank> all = ranked();
    const StoryLine* const in_progress = message_in_progress();
    std::size_t faults = 0;
    for (Rank& it : all) {
      const StoryLine& line = lines_[lines_.size() - it.from_end];
      if (it.rank == kFault && !line.mute) ++faults;
      if (it.rank == kFault && faults > most_faults) it.rank = kSeen;
      const bool heartbeat = line.routine && times[line.content] > kOften && line.event != violation_.event;
      if (heartbeat) it.rank = kHeartbeat;
      if (&line == in_progress) it = {.rank = kNamed, .dull = false, .newer = 0, .strange = 0, .from_end = it.from_end};
    }
    std::sort(all.begin(), all.end());
    std::vector<std::size_t> out;
    for (const Rank& it : all) {
      const std::size_t line = lines_.size() - it.from_end;
      if (!lines_[line].mute) out.push_back(line);
    }
    return out;
  }

 private:
  struct Rank {
    std::size_t rank;
    bool dull;
    std::size_t newer;    // number of newer lines of the same kind
    std::size_t strange;  // number of named nodes that have nothing to do with it
    std::size_t from_end;
    auto operator<=>(const Rank&) const = default;
  };

  /// A program's threads can take several events for one message. If the violation is in a later one, this is that message.
  const StoryLine* message_in_progress() const {
    constexpr Duration max_handling = 10_ms;
    const auto is_violating_wake = [&](const StoryLine& line) { return line.event == violation_.event && line.timer && line.mute; };
    const auto wake = std::find_if(lines_.rbegin(), lines_.rend(), is_violating_wake);
    for (auto line = wake; line != lines_.rend() && wake->at - line->at <= max_handling; ++line) {
      if (line->routine && !line->timer && line->node == wake->node) return &*line;
    }
    return nullptr;
  }

  /// All lines but the start-up, the best first. Of lines with equal ranks, the newest of each kind comes first, then the second
  /// newest of each kind, and so on. Timers that fire again and again come last.
  std::vector<Rank> ranked() const {
    std::map<std::string_view, std::size_t> times;
    for (const StoryLine& line : lines_) ++times[line.what];
    std::map<std::string_view, std::size_t> seen;
    std::vector<Rank> all;
    for (std::size_t i = lines_.size(); i-- > 0;) {
      if (ranks_[i] == kStartUp) continue;
      const StoryLine& line = lines_[i];
      const auto concerned = [&](const std::string& name) { return has_words(line.what, name); };
      const auto known = static_cast<std::size_t>(std::count_if(about_.begin(), about_.end(), concerned));
      const std::size_t newer = seen[line.what]++;
      const bool by_kind = ranks_[i] >= kNeeded;
      const bool dull = by_kind && line.timer && times[line.what] > kOften;
      all.push_back({ranks_[i], dull, by_kind ? newer : 0, by_kind ? about_.size() - known : 0, lines_.size() - i});
    }
    std::sort(all.begin(), all.end());
    return all;
  }

  static constexpr std::size_t kOften = 3;

  static constexpr std::size_t kNamed = 0;  // the violation, a kept event, or the begin or the end of an operation that it names
  static constexpr std::size_t kFault = 1;  // or the new role of a node
  static constexpr std::size_t kWay = 2;    // between the begin and the end of such an operation
  static constexpr std::size_t kNeeded = 3;
  static constexpr std::size_t kSeen = 4;  // needed for the state of a node that the violation does not name
  static constexpr std::size_t kIdle = 5;  // see Bearing. Only the newest of each kind
  static constexpr std::size_t kOther = 6;
  static constexpr std::size_t kStartUp = 7;
  static constexpr std::size_t kHeartbeat = 8;  // only in by_worth()

  std::size_t room(std::size_t most) const {
    const auto wanted =
        static_cast<std::size_t>(std::count_if(ranks_.begin(), ranks_.end(), [](std::size_t it) { return it <= kIdle; }));
    // If something never happens, the run repeats itself to its end, and more of that tells nothing.
    return wanted > 3 * most && violation_.kind == "eventually" ? most : std::clamp(wanted, most, 3 * most);
  }

  void name(const Spoken& op) {
    roots_.push_back(lines_[op.begin].event);
    if (!op.end) return;
    roots_.push_back(lines_[*op.end].event);
    const std::vector<EventId> way = causality_.past(lines_[*op.end].event, lines_.size()).events;
    for (std::size_t i = op.begin + 1; i < *op.end; ++i) {
      if (lines_[i].routine && std::binary_search(way.begin(), way.end(), lines_[i].event)) ranks_[i] = kWay;
    }
  }

  std::vector<StoryLine>& lines_;
  std::vector<std::size_t> ranks_;  // by line
  const Causality& causality_;
  const ClaimReport& violation_;
  std::vector<EventId> roots_;      // of the rank kNamed
  std::vector<std::string> about_;  // the nodes that the violation names
};

/// The lines that are shown, with the number of the others between them. `ranking` is nullptr if there is no violation.
std::string shown_lines(const std::vector<StoryLine>& lines, const std::vector<bool>& shown, const Ranking* ranking) {
  std::string out;
  for (std::size_t i = 0; i < lines.size();) {
    const bool alone = i + 1 == lines.size() || shown[i + 1];  // to fold it would save nothing
    if (shown[i] || (alone && !lines[i].start_up)) {
      out += lines[i++].text;
      continue;
    }
    const std::size_t first = i;
    std::size_t causes = 0;
    bool start_up = true;
    for (; i < lines.size() && !shown[i]; ++i) {
      causes += ranking != nullptr && ranking->leads_to_it(i) ? 1 : 0;
      start_up = start_up && lines[i].start_up;
    }
    out += folded_line(i - first, start_up     ? "start-up"
                                  : causes > 0 ? fmt::format("the violation depends on {}", grouped(causes))
                                               : "");
  }
  return out;
}

/// Passes each record on to two others.
class Both final : public Sink {
 public:
  Both(Sink& a, Sink& b) : a_(&a), b_(&b) {}
  void write(const Record& record) override {
    a_->write(record);
    b_->write(record);
  }

 private:
  Sink* a_;
  Sink* b_;
};

/// Runs to the end, and returns what `use` makes of the lines and their ranking. That is nullptr if there is no violation.
template <class Use>
auto with_story(Run& run, std::size_t columns, const std::vector<EventId>& kept, const Use& use) {
  Teller teller(run, columns);
  Causality causality(run.world());
  Dependence dependence;
  Both both(causality, teller);
  run.world().watch(&both);
  while (run.step()) {
    teller.see_roles();
    dependence.see(run.world());
  }
  run.world().watch(nullptr);
  const Report report = run.report();
  std::vector<EventId> decisive = kept;
  if (report.violation() != nullptr) decisive.push_back(report.violation()->event);
  teller.tell_payloads(report.violation() == nullptr ? "" : report.violation()->failure->what, decisive);
  std::vector<StoryLine>& lines = teller.lines();
  if (report.violation() == nullptr) return use(lines, nullptr);
  Ranking ranking(lines, causality, *report.violation(), kept);
  ranking.find_named(teller.operations());
  ranking.weigh(dependence, run.world().directory().node_names);
  return use(lines, &ranking);
}

/// The same text, with no row of more than `columns`.
std::string rows_cut_to(std::string_view text, std::size_t columns) {
  std::string out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    out += cut_to(std::string(text.substr(0, end)), columns) + "\n";
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

}  // namespace

std::string story_text(Run& run, std::size_t most, std::size_t columns, const std::vector<EventId>& kept) {
  return with_story(run, columns, kept, [&](const std::vector<StoryLine>& lines, const Ranking* ranking) {
    if (ranking == nullptr) return shown_lines(lines, chosen(lines, most), nullptr);
    return shown_lines(lines, lines.size() <= most ? std::vector<bool>(lines.size(), true) : ranking->best(most), ranking);
  });
}

StoryExcerpts story_excerpts(Run& run, std::size_t most, std::size_t columns) {
  return with_story(run, columns, {}, [&](const std::vector<StoryLine>& lines, const Ranking* ranking) {
    StoryExcerpts out{.texts = {}, .lines = lines.size()};
    if (ranking == nullptr) return out;
    std::set<std::size_t> shown;
    for (const std::size_t next : ranking->by_worth()) {
      if (shown.size() == most) break;
      shown.insert(next);
      std::string& text = out.texts.emplace_back();
      for (const std::size_t line : shown) text += rows_cut_to(lines[line].text, columns);
    }
    return out;
  });
}

std::string story_line(EventId event, Time at, const std::string& node, const std::string& words) {
  return fmt::format("{:>5} {:>8.4f}s  {}  {}\n", index(event), static_cast<double>(at.ns) / 1e9, bold(fmt::format("{:<3}", node)),
                     words);
}

std::string folded_line(std::size_t hidden, const std::string& about) {
  return faint(fmt::format("{:>15}  {} more{}{}\n", "...", grouped(hidden), about.empty() ? "" : ": ", about));
}

std::string violation_text(const ClaimReport& violation) {
  return fmt::format("violation of {}{}\n           {}\n", red(violation.name),
                     violation.node.empty() ? "" : " at " + violation.node, wrapped_message(violation.message, 69, 11));
}

}  // namespace sim::cli
