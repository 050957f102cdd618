#include "sim/shrink/look.hpp"

#include <algorithm>
#include <cassert>
#include <set>
#include <string>
#include <utility>

#include "sim/core/numerals.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "sim/node/disk_condition.hpp"
#include "sim/trace/jsonl.hpp"

namespace sim {

namespace {

/// Parses JSON that our own code wrote. A damaged message in it need not be UTF-8.
Value parsed(std::string text, std::span<const std::string> names) {
  name_nodes(text, names);
  auto value = parse_json(exports::valid(text));
  assert(value.ok());
  return *std::move(value);
}

/// Lists whose elements begin with a `node` become maps with the node as key: progress/n3 is clearer than progress/2.
Value by_node(const Value& value) {
  if (const Value::Map* map = value.map()) {
    Value::Map out;
    for (const auto& [key, held] : *map) out.emplace_back(key, by_node(held));
    return out;
  }
  const Value::List* list = value.list();
  if (list == nullptr) return value;
  const auto node_of = [](const Value& element) -> const std::string* {
    const Value::Map* fields = element.map();
    return fields == nullptr || fields->empty() || fields->front().first != "node" ? nullptr : fields->front().second.text();
  };
  std::set<std::string_view> nodes;
  Value::List elements;
  for (const Value& element : *list) {
    if (const std::string* node = node_of(element)) nodes.insert(*node);
    elements.push_back(by_node(element));
  }
  if (list->empty() || nodes.size() != list->size()) return elements;
  Value::Map named;
  for (const Value& element : elements)
    named.emplace_back(*node_of(element), Value::Map(element.map()->begin() + 1, element.map()->end()));
  return named;
}

/// By path. The state of a real server has them as a list.
Value unsynced_tree(const Value& list) {
  Value files = Value::Map{};
  for (Value file : tree::items(list)) {
    const std::string path = tree::text(file, "path");
    tree::erase(file, "path");
    tree::slot(files, path) = std::move(file);
  }
  return files;
}

Value disk_tree(const Disk& disk, std::span<const std::string> names) {
  std::string text;
  disk.json(text);
  const Value content = parsed(std::move(text), names);
  Value::Map out{{"written", Value(static_cast<std::int64_t>(disk.written()))},
                 {"synced", Value(static_cast<std::int64_t>(disk.synced()))}};
  out.insert(out.end(), content.map()->begin(), content.map()->end());
  return Value(std::move(out));
}

/// Collects the lines of one event.
class Listener final : public Sink {
 public:
  Listener(EventId event, std::span<const std::string> names, Look& look)
      : event_(event), names_(names.begin(), names.end()), look_(&look) {}
  void write(const Record& record) override {
    if (record.spawn != nullptr) names_.emplace_back(record.spawn->name);
    if (record.event != event_ || record.kind == RecordKind::role) return;  // changes of the state already show the role
    std::string line;
    append_line(line, record, names_);
    if (record.kind <= RecordKind::fault) {
      look_->event = parsed(std::move(line), {});
    } else {
      look_->asides.push_back(parsed(std::move(line), {}));
    }
  }

 private:
  EventId event_;
  std::vector<std::string> names_;
  Look* look_;
};

}  // namespace

Value without_mutants(const Value& value) {
  if (const Value::List* list = value.list()) {
    Value::List out;
    for (const Value& element : *list) out.push_back(without_mutants(element));
    return out;
  }
  if (value.map() == nullptr) return value;
  Value::Map out;
  for (const auto& [key, member] : *value.map()) {
    if (key != "mutant") out.emplace_back(key, without_mutants(member));
  }
  return out;
}

bool has_real_files(const Value& state) { return tree::at(state, "disk").find("unsynced") != nullptr; }

std::string unsynced_text(const Value& file) {
  const std::int64_t size = tree::integer(file, "size");
  const std::int64_t appended = tree::integer(file, "appended");
  const std::int64_t overwritten = tree::integer(file, "overwritten");
  const auto bytes = [](std::int64_t count) { return plural(static_cast<std::uint64_t>(count), "byte"); };
  std::string text = appended == 0 ? "" : "the last " + bytes(appended) + " of " + grouped(static_cast<std::uint64_t>(size));
  if (overwritten > 0) text += (text.empty() ? "" : ", and ") + bytes(overwritten) + " in pages that were overwritten";
  return text.empty() ? "its truncation to " + bytes(size) : text;
}

std::vector<Difference> without_bookkeeping(std::vector<Difference> changes, const Value& state) {
  const auto is_bookkeeping = [](const Difference& change) {
    return change.path.starts_with("/disk/") && !change.path.starts_with("/disk/unsynced");
  };
  if (has_real_files(state)) std::erase_if(changes, is_bookkeeping);
  return changes;
}

Value payload_value(const World& world, const Payload& what) {
  std::string text;
  what.json(text);
  return parsed(std::move(text), world.directory().node_names);
}

Value node_state(const Run& run, NodeId node) {
  const World& world = run.world();
  if (index(node) >= world.size()) return Value(Value::Map{{"status", Value("absent")}});
  const char* status = world.gone(node) ? "ended" : !world.up(node) ? "down" : world.paused(node) ? "paused" : "up";
  const auto& names = world.directory().node_names;
  std::string text;
  world.node(node).json(text);
  Value state = parsed(std::move(text), names);
  if (run.scenario().hides_mutant()) state = without_mutants(state);
  Value disk = disk_tree(world.disk(node), names);
  if (world.disk(node).saved(kPayloadType<DiskCondition>) && tree::has(state, "unsynced")) {
    tree::put(disk, "unsynced", world.up(node) ? unsynced_tree(tree::at(state, "unsynced")) : Value());
    tree::erase(state, "unsynced");
  }
  return Value(Value::Map{{"status", Value(status)}, {"state", by_node(state)}, {"disk", std::move(disk)}});
}

std::string_view node_role(const Run& run, NodeId node) {
  if (index(node) >= run.world().size()) return {};
  const check::SystemInfo* protocol = run.protocol_of(node);
  return protocol == nullptr || protocol->role == nullptr ? std::string_view() : protocol->role(run.world().node(node));
}

Value node_timers(const Run& run, NodeId node) {
  std::vector<std::pair<Time, Value>> set;
  if (index(node) >= run.world().size()) return Value(Value::List{});
  run.world().for_each_timer(node, [&](const Payload& what, Time due) {
    set.emplace_back(
        due, Value(Value::Map{{"type", Value(what.name())}, {"value", payload_value(run.world(), what)}, {"due", Value(due.ns)}}));
  });
  std::stable_sort(set.begin(), set.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  Value::List out;
  for (auto& [due, timer] : set) out.push_back(std::move(timer));
  return Value(std::move(out));
}

Look look_at_next(Run& run, std::span<const NodeId> nodes) {
  World& world = run.world();
  std::vector<Value> before;
  for (const NodeId node : nodes) before.push_back(node_state(run, node));
  Look out;
  Listener listener(EventId{world.counters().events + 1}, world.directory().node_names, out);
  world.watch(&listener);
  const bool stepped = run.step();
  assert(stepped);
  static_cast<void>(stepped);
  world.watch(nullptr);
  for (std::size_t i = 0; i < nodes.size(); ++i) out.nodes.push_back({nodes[i], differences(before[i], node_state(run, nodes[i]))});
  return out;
}

}  // namespace sim
