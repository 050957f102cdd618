#include "sim/explain/facts.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "sim/core/parse_json.hpp"
#include "sim/core/scan.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "sim/explain/entry_words.hpp"

namespace sim::story {

namespace {

/// What is said more often is routine, such as a heartbeat.
constexpr std::uint32_t kOften = 4;
/// Only so many messages and timers before the violation are read, since their JSON costs more than their simulation.
constexpr std::size_t kMaxReadEntries = 100'000;
constexpr std::size_t kMaxTextBytes = 200;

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

class FactFinder {
 public:
  FactFinder(const Timeline& timeline, std::span<const Entry> entries, const Scene& scene, const std::set<std::uint32_t>& decisive)
      : timeline_(timeline),
        entries_(entries),
        scene_(scene),
        decisive_(decisive),
        conflicts_(operations_in_conflict(timeline, scene)),
        facts_(entries.size()),
        clues_of_entry_(entries.size()) {}

  std::vector<Facts> find(FieldWords& words) && {
    for (std::size_t i = 0; i < entries_.size(); ++i) read(i, words);
    count_repetitions();
    measure_distances();
    mark_news();
    mark_last_packets();
    mark_ways();
    return std::move(facts_);
  }

 private:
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
    for (const std::string& clue : clues) clues_of_entry_[i].push_back(clues_.number_of(clue));
  }

  std::set<std::string> role_clues(const Timeline::Role& role) const {
    const Value epoch(static_cast<std::int64_t>(role.epoch));
    return scene_.clues.in_field(timeline_.nodes[role.node].epoch, epoch);
  }

  void count_repetitions() {
    std::vector<bool> is_said_in_calm(texts_.size());
    std::vector<bool> is_said_after_calm(texts_.size());
    const auto first_fault = std::ranges::find(entries_, EntryKind::fault, &Entry::kind);
    const auto calm_entries = first_fault == entries_.end() ? 0 : static_cast<std::size_t>(first_fault - entries_.begin());
    for (std::size_t i = 0; i < facts_.size(); ++i)
      (i < calm_entries ? is_said_in_calm : is_said_after_calm)[facts_[i].text] = true;
    for (std::size_t i = 0; i < facts_.size(); ++i) {
      Facts& facts = facts_[i];
      facts.is_routine = texts_.count_of(facts.text) > kOften;
      facts.is_in_calm = i < calm_entries;
      facts.is_said_in_calm = is_said_in_calm[facts.text];
      facts.is_said_after_calm = is_said_after_calm[facts.text];
      for (const std::uint32_t clue : clues_of_entry_[i]) facts.clue_counts.push_back(clues_.count_of(clue));
    }
  }

  // Backwards from the violation: to the event that has sent a message or set a timer, and to the earlier events of a node. Only
  // a line that is no routine lengthens the way.
  void measure_distances() {
    // A claim about states sees all nodes, also those that its message does not name.
    constexpr int kOfUnnamedNode = 8;
    std::vector<int> costs(timeline_.events.size() + 1);
    for (std::size_t i = 0; i < entries_.size(); ++i) {
      const bool is_event = entries_[i].kind == EntryKind::message || entries_[i].kind == EntryKind::timer;
      if (is_event && !facts_[i].is_routine) costs[entries_[i].event] = 1;
    }
    std::vector<int> of_event(costs.size(), Facts::kUnrelated);
    for (const std::uint32_t event : decisive_) of_event[event] = 0;
    for (const Timeline::Operation* operation : conflicts_) {
      of_event[operation->begin_event] = 0;
      of_event[operation->end_event] = 0;
    }
    std::vector<int> of_node(timeline_.nodes.size(), Facts::kUnrelated);
    for (std::size_t node = 0; node < of_node.size() && conflicts_.empty(); ++node)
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
      if (event.node == Timeline::kNone || distance >= Facts::kUnrelated) continue;
      of_node[event.node] = distance + costs[number];
      of_event[event.cause] = std::min(of_event[event.cause], distance + costs[number]);
    }
    // The unanswered requests of a stalled node do not affect it, but explain its stall.
    for (std::size_t i = 0; i < entries_.size() && scene_.is_stall; ++i) {
      const Timeline::Message* message = message_of(timeline_, entries_[i]);
      if (message != nullptr && scene_.is_named[message->from])
        facts_[i].distance = std::min(facts_[i].distance, of_event[message->cause]);
    }
  }

  void mark_news() {
    if (facts_.empty() || !facts_.front().is_in_calm) return;
    std::set<std::uint32_t> events;
    for (std::size_t i = 0; i < entries_.size(); ++i) {
      if (entries_[i].kind != EntryKind::message || facts_[i].is_said_in_calm) continue;
      events.insert(entries_[i].event);
      events.insert(timeline_.event(entries_[i].event).cause);
    }
    for (std::size_t i = 0; i < entries_.size(); ++i)
      facts_[i].is_news = entries_[i].kind == EntryKind::message && events.contains(entries_[i].event);
  }

  void mark_last_packets() {
    constexpr int kLastPackets = 3;
    int left = kLastPackets;
    for (std::size_t i = entries_.size(); i-- > 0 && left > 0;) {
      const Entry& entry = entries_[i];
      facts_[i].is_last_packet = entry.kind == EntryKind::message && timeline_.nodes[entry.node].has_packets &&
                                 involves_named_node(timeline_, scene_, entry);
      if (facts_[i].is_last_packet) --left;
    }
  }

  void mark_ways() {
    std::set<std::uint32_t> events;
    for (const Timeline::Operation* operation : conflicts_) {
      for (std::uint32_t event = operation->end_event; event > operation->begin_event; event = timeline_.event(event).cause)
        events.insert(event);
      for (const std::uint32_t effect : timeline_.effects_of(operation->begin_event)) {
        if (timeline_.event(effect).kind == RecordKind::deliver) events.insert(effect);
      }
    }
    for (std::size_t i = 0; i < entries_.size(); ++i)
      facts_[i].is_on_way = entries_[i].kind == EntryKind::message && events.contains(entries_[i].event);
  }

  const Timeline& timeline_;
  std::span<const Entry> entries_;
  const Scene& scene_;
  const std::set<std::uint32_t>& decisive_;
  std::vector<const Timeline::Operation*> conflicts_;
  std::vector<Facts> facts_;
  std::vector<std::vector<std::uint32_t>> clues_of_entry_;
  Numbering texts_;
  Numbering topics_;
  Numbering clues_;
};

}  // namespace

std::vector<Facts> facts_of(const Timeline& timeline, std::span<const Entry> entries, const Scene& scene,
                            const std::set<std::uint32_t>& decisive, FieldWords& words) {
  return FactFinder(timeline, entries, scene, decisive).find(words);
}

}  // namespace sim::story
