#include "tools/host/files/parting.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <sstream>
#include <vector>

#include "sim/core/parse_json.hpp"
#include "sim/core/utf8.hpp"
#include "sim/trace/jsonl.hpp"
#include "sim/trace/packets.hpp"

namespace sim::cli {

namespace {

/// The lines of a trace that show what a node has done: its messages and its timers.
bool shows_a_deed(const std::string& line) {
  const std::string_view start = std::string_view(line).substr(0, 100);
  const auto is = [&](std::string_view kind) { return start.find(kind) != std::string_view::npos; };
  return line.starts_with("{\"event\":") && (is(R"("kind":"deliver")") || is(R"("kind":"timer")") || is(R"("kind":"drop")"));
}

std::int64_t number_in(const std::string& line, std::string_view name) {
  const auto parsed = parse_json(line);
  const Value* member = parsed ? parsed->find(name) : nullptr;
  return member == nullptr || member->integer() == nullptr ? 0 : *member->integer();
}

class Comparer final : public Sink {
 public:
  Comparer(const std::string& trace, const World& world) : world_(&world) {
    std::istringstream lines(trace);
    for (std::string line; std::getline(lines, line);) {
      if (shows_a_deed(line)) stored_.push_back(line + "\n");
    }
    first_ = stored_.empty() ? 0 : number_in(stored_.front(), "event");  // a long run is stored from the middle on
  }

  void write(const Record& record) override {
    if (parted_) return;
    std::string line;
    append_line(line, record, world_->directory().node_names);
    if (!shows_a_deed(line) || static_cast<std::int64_t>(index(record.event)) < first_) return;
    line = exports::valid(line);  // as the stored lines are
    if (next_ < stored_.size() && packets::is_same_line(stored_[next_], line)) {
      ++next_;
      return;
    }
    parted_ = true;
    if (next_ == stored_.size() || record.at.ns < number_in(stored_[next_], "t")) today_ = line;
  }

  bool parted() const { return parted_; }
  /// The earliest line that only one of the runs has. Empty: there is none.
  std::string line() const { return !today_.empty() ? today_ : next_ < stored_.size() ? stored_[next_] : ""; }

 private:
  const World* world_;
  std::vector<std::string> stored_;
  std::int64_t first_ = 0;
  std::size_t next_ = 0;
  bool parted_ = false;
  std::string today_;
};

}  // namespace

std::string first_difference(const OpenedBundle& opened) {
  const auto trace = opened.bundle.run ? opened.bundle.run->trace() : Result<std::string>(Error{});
  if (!trace) return {};
  Run run = opened.run({.history = false});
  Comparer comparer(*trace, run.world());
  run.world().watch(&comparer);
  std::vector<std::optional<NodeId>> nodes;  // by event
  while (!comparer.parted() && run.step()) {
    const Step& step = run.world().last();
    nodes.push_back(step.kind == EventKind::fault ? std::nullopt : std::optional(step.node));
  }
  const std::string line = comparer.line();
  const auto cause = static_cast<std::size_t>(number_in(line, "cause"));
  if (cause == 0 || cause > nodes.size() || !nodes[cause - 1]) return {};
  const NodeId node = *nodes[cause - 1];
  const auto step = std::count(nodes.begin(), nodes.begin() + static_cast<std::ptrdiff_t>(cause), node);
  const bool timer = line.find(R"("kind":"timer")") != std::string::npos;
  return fmt::format("the first difference is at {}, in its step {} (event {}): {}",
                     run.world().directory().node_names[index(node)], step, cause,
                     timer ? "it waits for another time" : "it sends other messages");
}

}  // namespace sim::cli
