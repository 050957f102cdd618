#include "sim/explain/relevance.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "sim/check/log_line.hpp"
#include "sim/core/scan.hpp"
#include "sim/explain/facts.hpp"
#include "sim/trace/loop_note.hpp"
#include "sim/trace/packets.hpp"

namespace sim::story {

namespace {

bool is_indented(std::string_view line) { return scan::starts_with_any(line, {" ", "\t"}); }

/// As test runners put them between the parts of a report.
bool is_heading(std::string_view line) { return scan::starts_with_any(line, {"=====", "-----", "_____"}); }

bool is_frame_of_library(std::string_view line) {
  return scan::contains_any(line, {"/usr/lib/", "/usr/share/", "/usr/local/", "site-packages", "node_modules",
                                   "node:", "java.base/", "/go/pkg/", "<frozen", " in libc.", "^^^"});
}

class Weigher {
 public:
  Weigher(const Timeline& timeline, std::span<const Entry> entries, const Scene& scene, std::span<const std::uint32_t> decisive)
      : timeline_(timeline),
        entries_(entries),
        scene_(scene),
        conflicts_(operations_in_conflict(timeline, scene)),
        decisive_(decisive.begin(), decisive.end()) {
    if (scene.violation != nullptr && !scene.is_stall) decisive_.insert(scene.violation->event);
    if (const auto loop = std::ranges::find(timeline.asides, kLoopNote, &Timeline::Aside::text); loop != timeline.asides.end()) {
      for (std::uint32_t event = loop->event; event <= timeline.events.size(); ++event) decisive_.insert(event);
    }
    turning_points_ = scene.moments;
    for (const std::uint32_t suspect : scene.suspects()) {
      turning_points_.push_back(timeline.faults[suspect].begin);
      turning_points_.push_back(timeline.faults[suspect].end);
    }
    std::ranges::sort(turning_points_);
    for (const Entry& entry : entries) {
      const Timeline::Message* message = message_of(timeline, entry);
      if (message == nullptr) continue;
      std::uint32_t& last = last_on_link_[{message->from, message->to}];
      last = std::max(last, entry.item);
    }
  }

  std::vector<Passage> weigh(FieldWords& words) {
    facts_ = facts_of(timeline_, entries_, scene_, decisive_, words);
    weigh_logs();
    return passages();
  }

 private:
  // ---- points ----

  /// A value that is all over the run points at nothing.
  int points_for_clues(std::size_t i) const {
    constexpr std::uint32_t kRare = 12;
    constexpr std::uint32_t kCommon = 40;
    int points = 0;
    for (const std::uint32_t count : facts_[i].clue_counts) {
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

  bool involves_named_node(const Entry& entry) const { return story::involves_named_node(timeline_, scene_, entry); }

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
      if (is_heading(text)) continue;
      if (is_indented(text)) {
        const bool is_frame = scan::has_digit(text) && scan::contains(text, "/");  // otherwise the source of the last frame
        if (is_frame || is_frame_of_library(text)) is_in_library[entry.node] = is_frame_of_library(text);
        log_points_[i] = is_in_library[entry.node] ? 0 : of_error[entry.node] - 10;
        continue;
      }
      const bool is_error =
          verdicts::report_begun_by(text) != verdicts::CrashReport::none || verdicts::tells_of_error(verdicts::read_log_line(text));
      const bool is_news = !facts_[i].is_said_in_calm && (facts_.front().is_in_calm || !facts_[i].is_routine);
      log_points_[i] = 18 + (is_news ? 20 : 0) + (is_error ? 22 : 0) + (involves_named_node(entry) ? 12 : 0) +
                       points_for_nearness(entry.at) + points_for_clues(i);
      of_error[entry.node] = log_points_[i];
      is_in_library[entry.node] = false;
    }
    int last_lines = scene_.is_stall || !conflicts_.empty() ? 0 : kLastLines;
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
    const bool was_served = scene_.is_stall && is_last_word && facts_[i].is_routine;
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
        std::ranges::all_of(conflicts_, [&](const auto* operation) { return operation->begin_event < entry.event; });
    return (is_request ? 64 : 76) + (is_of_last && !is_request ? 20 : 0) - std::min(facts_[i].distance, 8);
  }

  /// What it has said only before the first fault may be what it forgets afterwards, such as a subscription.
  int points_of_packet_in_stall(std::size_t i) const {
    const bool is_its_own = scene_.is_named[timeline_.messages[entries_[i].item].from];
    if (is_its_own && facts_[i].is_in_calm && !facts_[i].is_said_after_calm) return 78;
    if (facts_[i].is_last_packet) return 74;
    return (facts_[i].is_said_in_calm ? 32 : 48) + points_for_nearness(entries_[i].at);
  }

  /// Whether it only opens or closes a connection.
  bool is_of_connection(const Entry& entry) const {
    const Timeline::Message* message = message_of(timeline_, entry);
    return message != nullptr && packets::is_about_connection(timeline_.label_of(*message));
  }

  /// If operations conflict, all else is background.
  int points_of_packet(std::size_t i) const {
    const Entry& entry = entries_[i];
    const int points = points_for_nearness(entry.at) - 2 * std::min(facts_[i].distance, 10) - (is_of_connection(entry) ? 16 : 0);
    if (!conflicts_.empty()) return 22 + points;
    return 40 + points + (involves_named_node(entry) ? 8 : 0) + (facts_[i].is_news ? 20 : 0);
  }

  /// For a message, a timer or a note.
  int points_of_event(std::size_t i) const {
    const Entry& entry = entries_[i];
    const Facts& facts = facts_[i];
    const int clues = points_for_clues(i);
    const bool is_packet = timeline_.nodes[entry.node].has_packets;
    if (facts.is_on_way) return points_on_way(i) + clues;
    if (scene_.is_stall && involves_named_node(entry) && is_packet) return points_of_packet_in_stall(i) + clues;
    if (scene_.is_stall && involves_named_node(entry) && facts.distance < Facts::kUnrelated)
      return std::max(78 - 3 * facts.distance, Passage::kMinPoints) + clues - (entry.kind == EntryKind::timer ? 10 : 0);
    if (facts.distance >= Facts::kUnrelated) return clues == 0 ? 0 : 30 + clues;
    if (is_packet) return points_of_packet(i) + clues;
    const int points = std::max(76 - 2 * facts.distance, Passage::kMinPoints + 3) + clues;
    const Timeline::Message* message = message_of(timeline_, entry);
    const bool is_disturbed = message != nullptr && (message->again || message->late);
    return points + (is_disturbed ? 8 : 0) - (facts_[i].is_routine ? 20 : 0) - (entry.kind == EntryKind::timer ? 8 : 0);
  }

  int points_of_loss(std::size_t i) const {
    const Entry& entry = entries_[i];
    // Both ends of a connection may close it at once.
    if (is_of_connection(entry) && timeline_.messages[entry.item].fate == MessageFate::down) return 0;
    if (timeline_.nodes[entry.node].has_packets)
      return (involves_named_node(entry) ? 40 : 26) + points_for_nearness(entry.at) + points_for_clues(i);
    if (facts_[i].distance >= Facts::kUnrelated) return 0;
    const MessageFate fate = timeline_.messages[entry.item].fate;
    // The line of a fault explains the others, and shrinking leaves out all that it can.
    int points = (fate == MessageFate::loss || fate == MessageFate::corrupt ? 80 : 62) - 2 * std::min(facts_[i].distance, 12);
    if (scene_.is_stall) points += involves_named_node(entry) ? 12 : -20;
    return points + points_for_clues(i);
  }

  /// A message without fields says nothing about a stall, unless it is lost and nothing follows it on its link.
  bool is_heartbeat(std::size_t i) const {
    if (!scene_.is_stall || !facts_[i].is_bare) return false;
    if (entries_[i].kind != EntryKind::lost) return facts_[i].is_routine;
    const Timeline::Message& message = timeline_.messages[entries_[i].item];
    return last_on_link_.at({message.from, message.to}) != entries_[i].item;
  }

  int points_of(std::size_t i) const {
    const Entry& entry = entries_[i];
    const bool is_event = entry.kind <= EntryKind::fault;
    if (entry.kind == EntryKind::message && is_answer_of_server(i)) return points_on_way(i);
    if (is_event && decisive_.contains(entry.event)) return Passage::kEssential + 20;
    if (is_heartbeat(i)) return 0;
    switch (entry.kind) {
      case EntryKind::fault: return points_of_fault(entry);
      case EntryKind::disk_loss: return points_of_disk_loss(entry);
      case EntryKind::response:
      case EntryKind::invocation: return points_of_operation(i);
      case EntryKind::lost: return points_of_loss(i);
      case EntryKind::role:
        if (decisive_.contains(entry.event)) return Passage::kEssential + 10;
        if (!timeline_.nodes[entry.node].has_packets) return points_of_event(i) + (involves_named_node(entry) ? 6 : 0);
        return (facts_[i].is_in_calm ? 50 : 70) + points_for_nearness(entry.at);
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
    if (entry.is_operation() && std::ranges::count(scene_.conflicts, entry.item) > 0) return true;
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
      if (scene_.is_stall && first.kind == EntryKind::message && involves_named_node(first) &&
          !facts_[passage.first].is_said_in_calm)
        passage.points += 16;
    }
    std::ranges::sort(all, {}, &Passage::first);
    return all;
  }

  const Timeline& timeline_;
  std::span<const Entry> entries_;
  const Scene& scene_;
  std::vector<const Timeline::Operation*> conflicts_;
  std::set<std::uint32_t> decisive_;
  std::vector<Facts> facts_;                                                       // by entry
  std::vector<int> log_points_;                                                    // the same
  std::vector<Time> turning_points_;                                               // ascending
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> last_on_link_;  // by sender and receiver: a message
};

}  // namespace

std::vector<Passage> passages_of(const Timeline& timeline, std::span<const Entry> entries, const Scene& scene,
                                 std::span<const std::uint32_t> decisive, FieldWords& words) {
  const auto end = std::ranges::find_if(entries, [&](const Entry& entry) { return entry.event > scene.last_event; });
  return Weigher(timeline, {entries.begin(), end}, scene, decisive).weigh(words);
}

}  // namespace sim::story
