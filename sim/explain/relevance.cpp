#include "sim/explain/relevance.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "sim/check/log_line.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/scan.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "sim/explain/entry_words.hpp"
#include "sim/trace/packets.hpp"

namespace sim::story {

namespace {

/// The distance of what cannot have led to the violation.
constexpr int kUnrelated = 1'000;
/// What is said more often is routine, such as a heartbeat.
constexpr std::uint32_t kOften = 4;
/// Only so many messages and timers before the violation are read, since their JSON costs more than their simulation.
constexpr std::size_t kMaxReadEntries = 100'000;

/// With one # for each word that has a digit, so that lines which differ only in numbers and ids are the same.
std::string without_numbers(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    out += scan::take_while(text, [](char c) { return !scan::is_alnum(c); });
    const std::string_view word = scan::take_while(text, scan::is_alnum);
    const bool is_status = word.size() == 3 && out.size() < 2 && scan::is_digit(word.front());  // of HTTP
    out += scan::has_digit(word) && !is_status ? "#" : word;
  }
  return out;
}

bool is_indented(std::string_view line) { return scan::starts_with_any(line, {" ", "\t"}); }

bool is_frame_of_library(std::string_view line) {
  return scan::contains_any(line, {"/usr/lib/", "/usr/share/", "/usr/local/", "site-packages", "node_modules",
                                   "node:", "java.base/", "/go/pkg/", "<frozen", " in libc.", "^^^"});
}

/// What is known of an entry before its points are.
struct Facts {
  std::uint32_t text = 0;  ///< the same for entries that say the same
  std::uint32_t topic = 0;
  std::vector<std::uint32_t> clues{};
  int distance = kUnrelated;    ///< the number of lines between it and the violation, along causes
  bool is_bare = false;         ///< a message without fields
  bool is_last_packet = false;  ///< one of the last few of a node that the violation names
  bool is_on_way = false;       ///< it carries a conflicting operation, or its answer
};

class Numbering {
 public:
  std::uint32_t number_of(std::string text) {
    const auto [place, is_new] = numbers_.try_emplace(std::move(text), static_cast<std::uint32_t>(counts_.size()));
    if (is_new) counts_.push_back(0);
    ++counts_[place->second];
    return place->second;
  }
  std::uint32_t count_of(std::uint32_t number) const { return counts_[number]; }
  std::size_t size() const { return counts_.size(); }

 private:
  std::map<std::string, std::uint32_t> numbers_;
  std::vector<std::uint32_t> counts_;
};

class Weigher {
 public:
  Weigher(const Timeline& timeline, std::span<const Entry> entries, const Scene& scene, std::span<const std::uint32_t> decisive)
      : timeline_(timeline), entries_(entries), scene_(scene), decisive_(decisive.begin(), decisive.end()), facts_(entries.size()) {
    const auto first_fault = std::ranges::find(entries, EntryKind::fault, &Entry::kind);
    calm_entries_ = first_fault == entries.end() ? 0 : static_cast<std::size_t>(first_fault - entries.begin());
    if (scene.violation != nullptr && !scene.is_stall) decisive_.insert(scene.violation->event);
    turning_points_ = scene.moments;
    for (const std::uint32_t suspect : scene.suspects()) {
      turning_points_.push_back(timeline.faults[suspect].begin);
      turning_points_.push_back(timeline.faults[suspect].end);
    }
    std::ranges::sort(turning_points_);
  }

  std::vector<Passage> weigh(FieldWords& words) {
    for (std::size_t i = 0; i < entries_.size(); ++i) read(i, words);
    texts_of_calm_.resize(texts_.size());
    for (std::size_t i = 0; i < calm_entries_; ++i) texts_of_calm_[facts_[i].text] = true;
    texts_after_calm_.resize(texts_.size());
    for (std::size_t i = calm_entries_; i < entries_.size(); ++i) texts_after_calm_[facts_[i].text] = true;
    measure_distances();
    mark_news();
    mark_last_packets();
    mark_ways();
    weigh_logs();
    return passages();
  }

 private:
  // ---- facts ----

  void read(std::size_t i, FieldWords& words) {
    const Entry& entry = entries_[i];
    const Timeline::Message* message = message_of(timeline_, entry);
    std::string topic = std::to_string(static_cast<int>(entry.kind)) + " " + std::to_string(entry.node);
    if (message != nullptr) topic += " " + std::to_string(message->from) + " " + std::to_string(message->to);
    std::string text;
    std::set<std::string> clues;
    if (entry.kind == EntryKind::timer || (message != nullptr && timeline_.label_of(*message).empty())) {
      topic += " " + type_of(timeline_, entry);
      Result<Value> fields = parse_json(exports::valid(i + kMaxReadEntries < entries_.size() ? "" : fields_of(timeline_, entry)));
      if (fields) {
        words.see(type_of(timeline_, entry), *fields);
        clues = scene_.clues.in_field("", *fields);
        for (const char* id : {"msg_id", "in_reply_to"}) tree::erase(*fields, id);
        text = fields->to_json();
        facts_[i].is_bare = message != nullptr && tree::members(*fields).empty();
      }
    } else {
      text = message != nullptr ? timeline_.name_of(*message) : words_of(timeline_, entry, {}, words, kMaxTextBytes);
      clues = entry.kind == EntryKind::role ? role_clues(timeline_.roles[entry.item]) : scene_.clues.in_text(text);
      const bool has_many_forms = entry.node != Timeline::kNone && timeline_.nodes[entry.node].has_packets;
      if (has_many_forms || entry.kind == EntryKind::role) text = without_numbers(text);
      if (entry.kind == EntryKind::lost) text.clear();  // TCP sends it again, and all that follows it
    }
    if (message != nullptr && message->again) text += " again";
    facts_[i].text = texts_.number_of(topic + " " + text);
    facts_[i].topic = topics_.number_of(std::move(topic));
    for (const std::string& clue : clues) facts_[i].clues.push_back(clues_.number_of(clue));
  }

  std::set<std::string> role_clues(const Timeline::Role& role) const {
    const Value epoch(static_cast<std::int64_t>(role.epoch));
    return scene_.clues.in_field(timeline_.nodes[role.node].epoch, epoch);
  }

  bool is_routine(std::size_t i) const { return texts_.count_of(facts_[i].text) > kOften; }

  // Backwards from the violation: to the event that has sent a message or set a timer, and to the earlier events of a node. Only
  // a line that is no routine lengthens the way.
  void measure_distances() {
    // A claim about states sees all nodes, also those that its message does not name.
    constexpr int kOfUnnamedNode = 8;
    std::vector<int> costs(timeline_.events.size() + 1);
    for (std::size_t i = 0; i < entries_.size(); ++i) {
      const bool is_event = entries_[i].kind == EntryKind::message || entries_[i].kind == EntryKind::timer;
      if (is_event && !is_routine(i)) costs[entries_[i].event] = 1;
    }
    std::vector<int> of_event(costs.size(), kUnrelated);
    for (const std::uint32_t event : decisive_) of_event[event] = 0;
    for (const Timeline::Operation* operation : conflicts()) {
      of_event[operation->begin_event] = 0;
      of_event[operation->end_event] = 0;
    }
    std::vector<int> of_node(timeline_.nodes.size(), kUnrelated);
    for (std::size_t node = 0; node < of_node.size() && conflicts().empty(); ++node)
      of_node[node] = scene_.is_named[node] ? 0 : kOfUnnamedNode;
    std::size_t next = entries_.size();
    for (std::uint32_t number = scene_.last_event; number > 0; --number) {
      const Timeline::Event& event = timeline_.event(number);
      int& distance = of_event[number];
      if (event.node != Timeline::kNone) distance = std::min(distance, of_node[event.node]);
      for (; next > 0 && entries_[next - 1].event >= number; --next) {
        const Entry& entry = entries_[next - 1];
        if (entry.kind == EntryKind::lost) {
          facts_[next - 1].distance = std::min(of_node[timeline_.messages[entry.item].to], of_node[entry.node] + 1);
        } else {
          facts_[next - 1].distance = distance;
        }
      }
      if (event.node == Timeline::kNone || distance >= kUnrelated) continue;
      of_node[event.node] = distance + costs[number];
      of_event[event.cause] = std::min(of_event[event.cause], distance + costs[number]);
    }
    // What a stalled node asks for in vain has no effect on it, and is half of its story.
    for (std::size_t i = 0; i < entries_.size() && scene_.is_stall; ++i) {
      const Timeline::Message* message = message_of(timeline_, entries_[i]);
      if (message != nullptr && scene_.is_named[message->from])
        facts_[i].distance = std::min(facts_[i].distance, of_event[message->cause]);
    }
  }

  std::vector<const Timeline::Operation*> conflicts() const {
    std::vector<const Timeline::Operation*> operations;
    for (const std::uint32_t number : scene_.conflicts) {
      if (number != Timeline::kNone) operations.push_back(&timeline_.operations[number]);
    }
    return operations;
  }

  void mark_news() {
    for (std::size_t i = calm_entries_; i < entries_.size() && calm_entries_ > 0; ++i) {
      if (entries_[i].kind != EntryKind::message || texts_of_calm_[facts_[i].text]) continue;
      news_.insert(entries_[i].event);
      news_.insert(timeline_.event(entries_[i].event).cause);
    }
  }

  void mark_last_packets() {
    constexpr int kLastPackets = 3;
    int left = kLastPackets;
    for (std::size_t i = entries_.size(); i-- > 0 && left > 0;) {
      const Entry& entry = entries_[i];
      facts_[i].is_last_packet =
          entry.kind == EntryKind::message && timeline_.nodes[entry.node].has_packets && involves_named_node(entry);
      if (facts_[i].is_last_packet) --left;
    }
  }

  void mark_ways() {
    std::set<std::uint32_t> events;
    for (const Timeline::Operation* operation : conflicts()) {
      for (std::uint32_t event = operation->end_event; event > operation->begin_event; event = timeline_.event(event).cause)
        events.insert(event);
      for (const std::uint32_t effect : timeline_.effects_of(operation->begin_event)) {
        if (timeline_.event(effect).kind == RecordKind::deliver) events.insert(effect);
      }
    }
    for (std::size_t i = 0; i < entries_.size(); ++i)
      facts_[i].is_on_way = entries_[i].kind == EntryKind::message && events.contains(entries_[i].event);
  }

  // ---- points ----

  /// A value that is all over the run points at nothing.
  int points_for_clues(std::size_t i) const {
    constexpr std::uint32_t kRare = 12;
    constexpr std::uint32_t kCommon = 40;
    int points = 0;
    for (const std::uint32_t clue : facts_[i].clues) {
      const std::uint32_t count = clues_.count_of(clue);
      if (count <= kCommon) points += count <= kRare ? 16 : 10;
    }
    return std::min(points, 24);
  }

  int points_for_nearness(Time at) const {
    Duration nearest = Duration::longest();
    for (const Time point : turning_points_) nearest = std::min(nearest, at > point ? at - point : point - at);
    if (nearest <= 100_ms) return 18;
    if (nearest <= 1_s) return 14;
    return nearest <= 6_s ? 8 : 0;
  }

  bool involves_named_node(const Entry& entry) const {
    const Timeline::Message* message = message_of(timeline_, entry);
    if (message != nullptr) return scene_.is_named[message->from] || scene_.is_named[message->to];
    return entry.node != Timeline::kNone && scene_.is_named[entry.node];
  }

  bool is_log_of_program(const Entry& entry) const {
    return entry.kind == EntryKind::log && timeline_.nodes[entry.node].has_packets;
  }

  // The frames of a stack get their points from its error, but those of libraries get none. What a program has said just before it
  // failed counts most.
  void weigh_logs() {
    constexpr int kLastLines = 8;
    log_points_.resize(entries_.size());
    std::map<std::uint32_t, int> of_error;  // by node: the points of its last line that is not indented
    std::map<std::uint32_t, bool> is_in_library;
    for (std::size_t i = 0; i < entries_.size(); ++i) {
      const Entry& entry = entries_[i];
      if (!is_log_of_program(entry)) continue;
      const std::string& text = timeline_.asides[entry.item].text;
      if (is_indented(text)) {
        const bool is_frame = scan::has_digit(text) && scan::contains(text, "/");  // otherwise the source of the last frame
        if (is_frame || is_frame_of_library(text)) is_in_library[entry.node] = is_frame_of_library(text);
        log_points_[i] = is_in_library[entry.node] ? 0 : of_error[entry.node] - 10;
        continue;
      }
      const bool is_error =
          verdicts::report_begun_by(text) != verdicts::CrashReport::none || verdicts::tells_of_error(verdicts::read_log_line(text));
      const bool is_news = !texts_of_calm_[facts_[i].text] && (calm_entries_ > 0 || !is_routine(i));
      log_points_[i] = 18 + (is_news ? 20 : 0) + (is_error ? 22 : 0) + (involves_named_node(entry) ? 12 : 0) +
                       points_for_nearness(entry.at) + points_for_clues(i);
      of_error[entry.node] = log_points_[i];
      is_in_library[entry.node] = false;
    }
    int last_lines = scene_.is_stall || !conflicts().empty() ? 0 : kLastLines;
    for (std::size_t i = entries_.size(); i-- > 0 && last_lines > 0;) {
      if (!is_log_of_program(entries_[i]) || !involves_named_node(entries_[i]) || log_points_[i] == 0) continue;
      log_points_[i] += 4 * last_lines;
      --last_lines;
    }
  }

  int points_by_rank(std::uint32_t fault) const {
    const auto rank = static_cast<std::size_t>(std::ranges::find(scene_.faults, fault) - scene_.faults.begin());
    return rank < Scene::kMaxSuspects ? 108 - 10 * static_cast<int>(rank)
                                      : 66 - 3 * static_cast<int>(std::min<std::size_t>(rank, 20));
  }

  /// It counts as much as the last crash of its node.
  int points_of_disk_loss(const Entry& entry) const {
    for (std::size_t fault = timeline_.faults.size(); fault-- > 0;) {
      const Timeline::Fault& crash = timeline_.faults[fault];
      if (crash.type() == FaultKind::crash && crash.hits(entry.node) && crash.begin <= entry.at)
        return points_by_rank(static_cast<std::uint32_t>(fault)) - 4;
    }
    return 60 + points_for_nearness(entry.at);
  }

  int points_of_fault(const Entry& entry) const {
    const Timeline::FaultEvent& change = timeline_.fault_events[entry.item];
    const int points = points_by_rank(change.fault);
    // The line of its beginning says how long it lasts.
    return change.phase == FaultPhase::ends ? points - 26 : points;
  }

  int points_of_operation(std::size_t i) const {
    const Entry& entry = entries_[i];
    const Timeline::Operation& operation = timeline_.operations[entry.item];
    const auto conflict = std::ranges::find(scene_.conflicts, entry.item);
    const bool is_last_word = entry.kind == EntryKind::response || operation.end_event == 0;
    if (conflict != scene_.conflicts.end()) {
      const auto later_ones = static_cast<int>(scene_.conflicts.end() - conflict) - 1;
      return (is_last_word ? 112 : 84) - 2 * later_ones;
    }
    const bool is_stuck = scene_.is_stall && operation.outcome != "ok" && (operation.end_event != 0 || involves_named_node(entry));
    if (is_stuck) return is_last_word ? 70 + points_for_nearness(entry.at) : 0;
    const bool was_served = scene_.is_stall && is_last_word && is_routine(i);
    return was_served ? 40 + points_for_nearness(entry.at) : points_of_event(i) - (is_last_word ? 6 : 24);
  }

  bool is_answer_of_server(std::size_t i) const {
    const Timeline::Node& receiver = timeline_.nodes[entries_[i].node];
    return facts_[i].is_on_way && receiver.has_packets && receiver.system == "clients";
  }

  /// The lines of an operation say most of what its client sends and gets. The last operation shows the violation.
  int points_on_way(std::size_t i) const {
    const Entry& entry = entries_[i];
    const Timeline::Message& message = timeline_.messages[entry.item];
    if (timeline_.nodes[message.to].system == "clients") return 20;
    const bool is_request = timeline_.nodes[message.from].system == "clients";
    const bool is_of_last =
        std::ranges::all_of(conflicts(), [&](const auto* operation) { return operation->begin_event < entry.event; });
    return (is_request ? 64 : 76) + (is_of_last && !is_request ? 20 : 0) - std::min(facts_[i].distance, 8);
  }

  /// What it has said only before the first fault may be what it forgets afterwards, such as a subscription.
  int points_of_packet_in_stall(std::size_t i) const {
    const bool is_its_own = scene_.is_named[timeline_.messages[entries_[i].item].from];
    if (is_its_own && i < calm_entries_ && !texts_after_calm_[facts_[i].text]) return 78;
    if (facts_[i].is_last_packet) return 74;
    return (texts_of_calm_[facts_[i].text] ? 32 : 48) + points_for_nearness(entries_[i].at);
  }

  /// Whether it only opens or closes a connection.
  bool is_of_connection(const Entry& entry) const {
    const Timeline::Message* message = message_of(timeline_, entry);
    return message != nullptr && packets::is_about_connection(timeline_.label_of(*message));
  }

  /// An answer that no calm run has is news, and so is its request. If operations conflict, all else is background.
  int points_of_packet(std::size_t i) const {
    const Entry& entry = entries_[i];
    const int points = points_for_nearness(entry.at) - 2 * std::min(facts_[i].distance, 10) - (is_of_connection(entry) ? 16 : 0);
    if (!conflicts().empty()) return 22 + points;
    const bool is_news = entry.kind == EntryKind::message && news_.contains(entry.event);
    return 40 + points + (involves_named_node(entry) ? 8 : 0) + (is_news ? 20 : 0);
  }

  /// For a message, a timer or a note.
  int points_of_event(std::size_t i) const {
    const Entry& entry = entries_[i];
    const Facts& facts = facts_[i];
    const int clues = points_for_clues(i);
    const bool is_packet = timeline_.nodes[entry.node].has_packets;
    if (facts.is_on_way) return points_on_way(i) + clues;
    if (scene_.is_stall && involves_named_node(entry) && is_packet) return points_of_packet_in_stall(i) + clues;
    if (scene_.is_stall && involves_named_node(entry) && facts.distance < kUnrelated)
      return std::max(78 - 3 * facts.distance, Passage::kMinPoints) + clues - (entry.kind == EntryKind::timer ? 10 : 0);
    if (facts.distance >= kUnrelated) return clues == 0 ? 0 : 30 + clues;
    if (is_packet) return points_of_packet(i) + clues;
    const int points = std::max(76 - 2 * facts.distance, Passage::kMinPoints + 3) + clues;
    const Timeline::Message* message = message_of(timeline_, entry);
    const bool is_disturbed = message != nullptr && (message->again || message->late);
    return points + (is_disturbed ? 8 : 0) - (is_routine(i) ? 20 : 0) - (entry.kind == EntryKind::timer ? 8 : 0);
  }

  int points_of_loss(std::size_t i) const {
    const Entry& entry = entries_[i];
    // Both ends of a connection may close it at once.
    if (is_of_connection(entry) && timeline_.messages[entry.item].fate == MessageFate::down) return 0;
    if (timeline_.nodes[entry.node].has_packets)
      return (involves_named_node(entry) ? 40 : 26) + points_for_nearness(entry.at) + points_for_clues(i);
    if (facts_[i].distance >= kUnrelated) return 0;
    const MessageFate fate = timeline_.messages[entry.item].fate;
    // The line of a fault explains the others, and shrinking leaves out all that it can.
    int points = (fate == MessageFate::loss || fate == MessageFate::corrupt ? 80 : 62) - 2 * std::min(facts_[i].distance, 12);
    if (scene_.is_stall) points += involves_named_node(entry) ? 12 : -20;
    return points + points_for_clues(i);
  }

  int points_of(std::size_t i) const {
    const Entry& entry = entries_[i];
    const bool is_event = entry.kind <= EntryKind::fault;
    if (entry.kind == EntryKind::message && is_answer_of_server(i)) return points_on_way(i);
    if (is_event && decisive_.contains(entry.event)) return Passage::kEssential + 20;
    const bool is_heartbeat = scene_.is_stall && facts_[i].is_bare && (is_routine(i) || entry.kind == EntryKind::lost);
    if (is_heartbeat) return 0;
    switch (entry.kind) {
      case EntryKind::fault: return points_of_fault(entry);
      case EntryKind::disk_loss: return points_of_disk_loss(entry);
      case EntryKind::response:
      case EntryKind::invocation: return points_of_operation(i);
      case EntryKind::lost: return points_of_loss(i);
      case EntryKind::role:
        if (decisive_.contains(entry.event)) return Passage::kEssential + 10;
        if (!timeline_.nodes[entry.node].has_packets) return points_of_event(i) + (involves_named_node(entry) ? 6 : 0);
        return (i < calm_entries_ ? 50 : 70) + points_for_nearness(entry.at);
      case EntryKind::log:
        if (is_log_of_program(entry)) return log_points_[i];
        return decisive_.contains(entry.event) ? Passage::kEssential : points_of_event(i) + 8;
      case EntryKind::message:
      case EntryKind::timer:
      case EntryKind::start: break;
    }
    return points_of_event(i);
  }

  // ---- passages ----

  /// Whether its own place and values matter, even if others say the same.
  bool stands_alone(std::size_t i) const {
    const Entry& entry = entries_[i];
    const bool is_operation = entry.kind == EntryKind::response || entry.kind == EntryKind::invocation;
    if (is_operation && std::ranges::count(scene_.conflicts, entry.item) > 0) return true;
    const bool is_of_server = entry.node != Timeline::kNone && timeline_.nodes[entry.node].has_packets;
    const bool stands_out = is_of_server && (entry.kind == EntryKind::role || points_for_clues(i) > 0);
    return entry.kind == EntryKind::fault || entry.kind == EntryKind::disk_loss || facts_[i].is_on_way || stands_out ||
           (decisive_.contains(entry.event) && !is_log_of_program(entry));
  }

  std::vector<Passage> passages() const {
    // Twice may be the bug itself, so each of the two stands in its place.
    constexpr std::size_t kMinFolded = 3;
    std::map<std::pair<std::size_t, std::uint32_t>, std::vector<std::uint32_t>> alike;  // by period and text
    std::vector<Passage> all;
    const auto alone = [&](std::uint32_t i) {
      return Passage{.first = i,
                     .count = 1,
                     .until = entries_[i].at,
                     .topic = facts_[i].topic,
                     .text = facts_[i].text,
                     .points = points_of(i)};
    };
    for (std::uint32_t i = 0; i < entries_.size(); ++i) {
      const auto period =
          static_cast<std::size_t>(std::ranges::upper_bound(turning_points_, entries_[i].at) - turning_points_.begin());
      if (stands_alone(i)) {
        all.push_back(alone(i));
      } else {
        alike[{period, facts_[i].text}].push_back(i);
      }
    }
    for (const auto& [key, members] : alike) {
      if (members.size() < kMinFolded) {
        std::ranges::transform(members, std::back_inserter(all), alone);
        continue;
      }
      Passage& passage = all.emplace_back(alone(members.front()));
      passage.count = static_cast<std::uint32_t>(members.size());
      passage.until = entries_[members.back()].at;
      passage.points = std::max(passage.points, points_of(members.back()));
      // What arrives again and again in a stall has no effect, which may be the bug.
      const Entry& first = entries_[passage.first];
      if (scene_.is_stall && first.kind == EntryKind::message && involves_named_node(first) && !texts_of_calm_[key.second])
        passage.points += 16;
    }
    std::ranges::sort(all, {}, &Passage::first);
    return all;
  }

  static constexpr std::size_t kMaxTextBytes = 200;

  const Timeline& timeline_;
  std::span<const Entry> entries_;
  const Scene& scene_;
  std::set<std::uint32_t> decisive_;
  std::set<std::uint32_t> news_;        // the events of messages that nobody has sent before the first fault, and their causes
  std::vector<Facts> facts_;            // by entry
  std::vector<int> log_points_;         // the same
  std::size_t calm_entries_ = 0;        // before the first fault. 0: there is none
  std::vector<bool> texts_of_calm_;     // by Facts::text
  std::vector<bool> texts_after_calm_;  // the same
  std::vector<Time> turning_points_;    // ascending
  Numbering texts_;
  Numbering topics_;
  Numbering clues_;
};

}  // namespace

std::vector<Passage> passages_of(const Timeline& timeline, std::span<const Entry> entries, const Scene& scene,
                                 std::span<const std::uint32_t> decisive, FieldWords& words) {
  const auto end = std::ranges::find_if(entries, [&](const Entry& entry) { return entry.event > scene.last_event; });
  return Weigher(timeline, {entries.begin(), end}, scene, decisive).weigh(words);
}

}  // namespace sim::story
