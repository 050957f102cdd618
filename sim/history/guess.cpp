#include "sim/history/guess.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "sim/consistency/question.hpp"
#include "sim/consistency/transactions/judge.hpp"
#include "sim/history/values.hpp"

namespace sim::check {

namespace {

// How many lists are around a value's last element.
std::size_t depth_of(const Value& value) {
  const Value::List* list = value.list();
  return list == nullptr ? 0 : list->empty() ? 1 : 1 + depth_of(list->back());
}

// The functions of some operations, and the shapes of their values.
struct Signs {
  std::set<std::string_view> functions;
  std::set<std::string_view> effective;  // those of operations that did not fail
  std::set<std::string_view> steps;      // the first words of the steps of transactions
  bool lists_read = false;               // by a transaction
  bool plain = false;                    // a read or a write has no steps
  std::size_t reads = 0;                 // that succeeded
  std::size_t lists = 0;                 // of these, those that returned a list
  std::size_t maps = 0;
  std::size_t scalars = 0;
  std::set<std::size_t> read_depths;  // without nil and empty lists
  std::set<std::size_t> write_depths;
  bool adds_lists = false;
  bool adds_others = false;  // than whole numbers
  bool subtracts = false;
  bool final_read = false;
  std::uint64_t last_add = 0;  // the latest position at which an add is known to be open
  std::uint64_t first_read = Operation::kNever;

  void add(const Operation& op, bool closing = false) {
    functions.insert(op.f);
    if (op.outcome != Outcome::fail) effective.insert(op.f);
    const bool read = op.is("read") || op.is("final-read");
    if (op.is("txn") || (!op.key && accesses_in(op.input) != nullptr)) return add_steps(op);
    plain = plain || read || op.is("write");
    final_read = final_read || (read && closing);
    if (op.is("write")) write_depths.insert(depth_of(op.input));
    if (read && op.outcome == Outcome::ok) add_read(op);
    if (!op.is("add")) return;
    const std::int64_t* number = op.input.integer();
    adds_lists = adds_lists || op.input.list() != nullptr;
    adds_others = adds_others || number == nullptr;
    subtracts = subtracts || (number != nullptr && *number < 0);
    last_add = std::max(last_add, op.outcome == Outcome::ok ? op.returned : op.invoked);
  }

  void add_steps(const Operation& op) {
    if (op.input.list() == nullptr) return;
    for (const Value& step : *op.input.list()) steps.insert(head_of(step));
    if (lists_read || op.output.list() == nullptr) return;
    lists_read = std::any_of(op.output.list()->begin(), op.output.list()->end(),
                             [](const Value& step) { return head_of(step) == "r" && step.list()->back().list() != nullptr; });
  }

  void add_read(const Operation& op) {
    ++reads;
    first_read = std::min(first_read, op.invoked);
    if (op.output.is_nil()) return;
    const Value::List* list = op.output.list();
    ++(list != nullptr ? lists : op.output.map() != nullptr ? maps : scalars);
    if (list == nullptr || !list->empty()) read_depths.insert(depth_of(op.output));
  }

  bool has(std::string_view f) const { return functions.contains(f); }
  bool any(std::initializer_list<std::string_view> names) const {
    return std::any_of(names.begin(), names.end(), [&](std::string_view f) { return has(f); });
  }
};

Guess surely(ModelName model) { return {.subject = subject_of(model)}; }

Guess one_of(const std::vector<ModelName>& models) {
  Guess out = surely(models.front());
  if (models.size() == 1) return out;
  for (const ModelName model : models) out.candidates.push_back(subject_of(model));
  return out;
}

Guess by_steps(const Signs& signs) {
  const auto has = [&](std::string_view step) { return signs.steps.contains(step); };
  std::vector<ModelName> models;
  if (has("append") || (signs.lists_read && !has("w"))) models.push_back(ModelName::list_append);
  if (has("send") || has("poll")) models.push_back(ModelName::kafka);
  if (has("w") || (has("r") && models.empty())) models.push_back(signs.has("txn") ? ModelName::rw_register : ModelName::long_fork);
  if (has("write") || models.empty()) models.push_back(ModelName::multi_register);
  if (signs.plain && models.front() == ModelName::long_fork) models.push_back(ModelName::reg);
  return one_of(models);
}

// A counter is read as a number, and a set as a list.
Guess by_adds(const Signs& signs) {
  if (signs.lists > 0 && signs.scalars > 0) return one_of({ModelName::counter, ModelName::set_full});
  if (signs.lists == 0 && signs.scalars == 0 && signs.reads > 0 && !signs.adds_others) {
    return one_of({ModelName::counter, ModelName::set_full});
  }
  if (signs.scalars > 0 || (signs.lists == 0 && !signs.adds_others)) {
    return signs.final_read ? Guess{.subject = *subject_named(signs.subtracts ? "pn-counter" : "g-counter")}
                            : surely(ModelName::counter);
  }
  // Jepsen's plain test of a set reads it once, at the end.
  const bool once = signs.reads <= 1 && signs.first_read > signs.last_add && !signs.adds_lists;
  return surely(once ? ModelName::set : ModelName::set_full);
}

// A register returns what was written. A read of comments returns a list of that.
Guess by_reads(const Signs& signs) {
  if (!signs.has("write")) {
    if (signs.maps > 0) return surely(ModelName::bank);
    if (signs.final_read && signs.scalars > 0) return by_adds(signs);
    return signs.lists > 0 ? one_of({ModelName::reg, ModelName::set_full}) : surely(ModelName::reg);
  }
  const std::size_t written = *signs.write_depths.begin();
  const bool deeper = signs.read_depths.empty() ? written == 0 : signs.read_depths == std::set{written + 1};
  return surely(signs.lists > 0 && signs.write_depths.size() == 1 && deeper ? ModelName::comments : ModelName::reg);
}

Guess by_functions(const Signs& signs) {
  if (signs.has("txn") || !signs.steps.empty()) return by_steps(signs);
  if (signs.has("echo")) return {.subject = *subject_named("echo")};
  if (signs.has("broadcast")) return {.subject = *subject_named("broadcast")};
  if (signs.has("transfer")) return surely(ModelName::bank);
  if (signs.has("generate")) return surely(ModelName::unique_ids);
  if (signs.has("poll") && signs.any({"add", "push"})) return one_of({ModelName::queue, ModelName::priority_queue});
  if (signs.has("drain")) return surely(ModelName::total_queue);
  if (signs.any({"enqueue", "dequeue", "enq", "deq", "recv"})) return surely(ModelName::queue);
  if (signs.any({"insert", "poll"}) && (signs.has("peek") || (signs.has("insert") && signs.has("poll")))) {
    return surely(ModelName::priority_queue);
  }
  if (signs.any({"send", "poll", "assign", "subscribe", "commit_offsets", "list_committed_offsets"}))
    return surely(ModelName::kafka);
  if (signs.any({"push", "pop", "peek"})) return surely(ModelName::stack);
  if (signs.any({"insert", "remove", "contains"})) return surely(ModelName::set);
  if (signs.has("add")) return by_adds(signs);
  if (signs.any({"acquire", "release"})) return surely(ModelName::mutex);
  if (signs.any({"get", "put", "append", "delete"})) return surely(ModelName::kv);
  return signs.has("cas") ? surely(ModelName::cas_register) : by_reads(signs);
}

std::vector<std::string> lacking(Subject subject, const Signs& signs, bool synonyms) {
  // The model set has two checkers: one for reads of the whole set, and one for the other functions.
  const bool whole = subject.model == ModelName::set && signs.any({"read", "final-read"});
  if (whole) subject = subject_of(ModelName::set_full);
  std::vector<std::string> out;
  for (const std::string_view f : signs.effective) {
    if (!has_function(subject, f, synonyms) || (whole && f == "broadcast")) out.emplace_back(f);
  }
  return out;
}

Guess guess_by(const Signs& signs, bool synonyms) {
  Guess out = by_functions(signs);
  // The function of a transaction is only a label: its checker reads the steps, and refuses an operation without any.
  const bool labels = synonyms && usual_consistency(out.subject.model) == Consistency::strict_serializable;
  if (!labels && out.candidates.empty()) out.foreign = lacking(out.subject, signs, synonyms);
  return out;
}

Signs signs_of(const History& history, const std::vector<bool>& closing) {
  Signs out;
  for (std::size_t i = 0; i < history.operations.size(); ++i) out.add(history.operations[i], i < closing.size() && closing[i]);
  return out;
}

Signs with_operations(Signs signs, const History& history, const std::vector<std::size_t>& operations) {
  for (const std::size_t i : operations) signs.add(history.operations[i]);
  return signs;
}

// Clients that are taken to have one workload.
struct Clients {
  Signs signs;
  Part part;

  // Takes in a client if the two are about the same. Not `alike`: also if it did only some of what these did.
  bool join(const History& history, const Clients& client, bool alike) {
    const auto& mine = signs.functions;
    const bool within = std::includes(mine.begin(), mine.end(), client.signs.functions.begin(), client.signs.functions.end());
    if (alike ? client.part.guess.subject != part.guess.subject || client.part.guess.certain() != part.guess.certain() : !within) {
      return false;
    }
    Signs both = with_operations(signs, history, client.part.operations);
    Guess guess = guess_by(both, false);
    if (guess.certain() != part.guess.certain() || (guess.subject != part.guess.subject && !alike)) return false;
    signs = std::move(both);
    part.guess = std::move(guess);
    part.operations.insert(part.operations.end(), client.part.operations.begin(), client.part.operations.end());
    return true;
  }
};

// Each client by itself. Those that show more of their workload come first.
std::vector<Clients> each_client(const History& history) {
  std::map<std::string, Clients> by_name;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    Clients& client = by_name[history.names(history.operations[i].process)];
    client.signs.add(history.operations[i]);
    client.part.operations.push_back(i);
  }
  std::vector<Clients> out;
  for (auto& [name, client] : by_name) {
    client.part.guess = guess_by(client.signs, false);
    out.push_back(std::move(client));
  }
  const auto shown = [](const Clients& c) { return std::pair(c.signs.functions.size() + c.signs.steps.size(), c.signs.reads); };
  std::stable_sort(out.begin(), out.end(), [&](const Clients& a, const Clients& b) { return shown(a) > shown(b); });
  return out;
}

}  // namespace

Guess guess_subject(const Recorded& recorded, const std::vector<bool>& closing) {
  if (const auto* history = std::get_if<History>(&recorded.form)) {
    const Signs signs = signs_of(*history, closing);
    const Guess strict = guess_by(signs, false);
    // A run's workloads have no synonyms. There, push beside enqueue is a stack beside a queue.
    return strict.certain() || !parts_of_run(*history).empty() ? strict : guess_by(signs, true);
  }
  if (const auto* log = std::get_if<transactions::Log>(&recorded.form)) {
    return surely(transactions::kind_of(*log) == transactions::Kind::list_append ? ModelName::list_append : ModelName::rw_register);
  }
  switch (std::get<objects::Log>(recorded.form).kind()) {
    case objects::Kind::set: return surely(ModelName::set);
    case objects::Kind::queue: return surely(ModelName::queue);
    case objects::Kind::stack: return surely(ModelName::stack);
    case objects::Kind::priority_queue: break;
  }
  return surely(ModelName::priority_queue);
}

ModelName guess_model(const Recorded& recorded) { return guess_subject(recorded, {}).subject.model; }

std::vector<std::string> functions_passed_over(const Subject& subject, const History& history) {
  const Signs signs = signs_of(history, {});
  const bool whole_set = subject.model == ModelName::set && signs.any({"read", "final-read"});
  return whole_set || !usual_consistency(subject.model) ? lacking(subject, signs, true) : std::vector<std::string>();
}

std::vector<Part> parts_of_run(const History& history) {
  // A run names every process, and numbers them from 1000 times the client's node.
  const auto& names = history.names.all();
  const auto of_run = [&](const Operation& op) { return op.process >= 1000 && names.contains(op.process); };
  if (!std::all_of(history.operations.begin(), history.operations.end(), of_run)) return {};
  std::vector<Clients> groups;
  for (Clients& client : each_client(history)) {
    const auto joins = [&](bool alike) {
      return std::any_of(groups.begin(), groups.end(), [&](Clients& group) { return group.join(history, client, alike); });
    };
    if (!joins(true) && !joins(false)) groups.push_back(std::move(client));
  }
  std::vector<Part> out;
  for (Clients& group : groups) {
    // Clients that only read look at the objects of others.
    if (groups.size() > 1 && group.signs.functions == std::set<std::string_view>{"read"}) return {};
    std::sort(group.part.operations.begin(), group.part.operations.end());
    out.push_back(std::move(group.part));
  }
  std::sort(out.begin(), out.end(), [](const Part& a, const Part& b) { return a.operations.front() < b.operations.front(); });
  return out;
}

}  // namespace sim::check
