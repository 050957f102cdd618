#include "tools/programs/servers/fault_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>

#include "sim/core/words.hpp"
#include "sim/engine/requested.hpp"

namespace sim::servers {

namespace {

using WordSpan = std::span<const std::string>;

template <class T>
Result<T> look_up_word(const std::map<std::string, T>& known, const std::string& word, std::string_view noun) {
  if (known.contains(word)) return known.at(word);
  std::vector<std::string> words;
  words.reserve(known.size());
  for (const auto& entry : known) words.push_back(entry.first);
  return Error{"", fmt::format("there is no {} \"{}\", {}", noun, word, expected_one_of(word, words))};
}

Result<std::set<NodeId>> nodes_named(WordSpan words, const NodesByName& names) {
  if (words.empty()) return Error{"", "expected the name of a service or node"};
  std::set<NodeId> nodes;
  for (const std::string& word : words) {
    const auto found = look_up_word(names, word, "service or node");
    if (!found) return found.error();
    nodes.insert(found->begin(), found->end());
  }
  return nodes;
}

std::set<NodeId> all_nodes(const NodesByName& names) {
  std::set<NodeId> nodes;
  for (const auto& [name, members] : names) nodes.insert(members.begin(), members.end());
  return nodes;
}

Result<FaultLine> with_targets(FaultLine line, WordSpan words, const NodesByName& names, NodeId writer) {
  const bool is_partition = line.fault.kind == FaultKind::partition;
  const auto from = is_partition ? std::ranges::find(words, "from") : words.end();
  const auto targets = nodes_named({words.begin(), from}, names);
  if (!targets) return targets.error();
  line.fault.target.nodes.assign(targets->begin(), targets->end());
  if (!is_partition && targets->contains(writer)) return Error{"", "only a partition can hit the node that asks for it"};
  if (!is_partition) return line;
  const Result<std::set<NodeId>> others = from == words.end() ? all_nodes(names) : nodes_named({from + 1, words.end()}, names);
  if (!others) return others.error();
  std::ranges::set_difference(*others, *targets, std::back_inserter(line.fault.others.nodes));
  if (line.fault.others.empty()) return Error{"", "no node is left for the other side"};
  return line;
}

}  // namespace

Result<FaultLine> read_fault_line(const std::string& line, const NodesByName& names, NodeId writer) {
  static const std::map<std::string, FaultKind> kinds{
      {"kill", FaultKind::kill},           {"crash", FaultKind::crash}, {"stop", FaultKind::stop},
      {"start", FaultKind::restart},       {"pause", FaultKind::pause}, {"resume", FaultKind::resume},
      {"partition", FaultKind::partition}, {"heal", FaultKind::heal},   {"move", FaultKind::stop}};
  std::istringstream stream(line);
  std::string verb;
  stream >> verb;
  std::vector<std::string> words(std::istream_iterator<std::string>(stream), {});
  const auto kind = look_up_word(kinds, verb, "fault");
  if (!kind) return kind.error();

  FaultLine out;
  out.fault.kind = *kind;
  out.fault.entry = requested::kEntry;
  if (*kind == FaultKind::stop) out.fault.delay = kStopGrace;
  if (verb == "move") {
    out.fault.new_address = true;
    out.lasts = Duration{};
  }
  if (*kind == FaultKind::heal && !words.empty()) return Error{"", "heal ends all partitions, and takes no further word"};
  if (*kind == FaultKind::heal) return out;
  if (const auto last = std::ranges::find(words, "for"); last != words.end()) {
    if (*kind == FaultKind::restart || *kind == FaultKind::resume) return Error{"", verb + " takes no duration"};
    if (words.end() - last != 2) return Error{"", "expected one duration after \"for\", such as 2s"};
    const auto lasts = parse_duration(words.back());
    if (!lasts) return lasts.error();
    if (*lasts < Duration{}) return Error{"", "a duration cannot be negative"};
    out.lasts = *lasts;
    words.erase(last, words.end());
  }
  return with_targets(std::move(out), words, names, writer);
}

}  // namespace sim::servers
