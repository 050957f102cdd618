#include "sim/history/subject.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/consistency/objects/log.hpp"

namespace sim::check {

namespace {

constexpr std::array<Subject, 4> kOwnSubjects{{{"echo", ModelName::unique_ids, OwnRule::echo},
                                               {"broadcast", ModelName::set_full, OwnRule::none},
                                               {"g-counter", ModelName::counter, OwnRule::final_reads},
                                               {"pn-counter", ModelName::counter, OwnRule::final_reads}}};
constexpr std::array<std::pair<std::string_view, ModelName>, 4> kOtherNames{{{"g-set", ModelName::set_full},
                                                                             {"lin-kv", ModelName::cas_register},
                                                                             {"txn-list-append", ModelName::list_append},
                                                                             {"txn-rw-register", ModelName::rw_register}}};

bool is_one_of(std::string_view f, std::initializer_list<std::string_view> names) {
  return std::find(names.begin(), names.end(), f) != names.end();
}

}  // namespace

Subject subject_of(ModelName model) { return {.name = to_text(model), .model = model}; }

std::optional<Subject> subject_named(std::string_view name) {
  if (const auto model = model_named(name)) return subject_of(*model);
  for (const Subject& subject : kOwnSubjects) {
    if (subject.name == name) return subject;
  }
  for (const auto& [other, model] : kOtherNames) {
    if (other == name) return subject_of(model);
  }
  return std::nullopt;
}

std::vector<std::string> subject_names() {
  std::vector<std::string> out;
  for (const ModelInfo& model : all_models()) out.emplace_back(model.text);
  for (const Subject& subject : kOwnSubjects) out.emplace_back(subject.name);
  for (const auto& other : kOtherNames) out.emplace_back(other.first);
  return out;
}

bool has_function(const Subject& subject, std::string_view f, bool synonyms) {
  if (subject.rule == OwnRule::echo) return f == "echo";
  const auto synonym = [&](objects::Kind kind) { return synonyms && objects::method_named(kind, f).has_value(); };
  switch (subject.model) {
    case ModelName::reg:
    case ModelName::comments: return is_one_of(f, {"read", "write"});
    case ModelName::cas_register: return is_one_of(f, {"read", "write", "cas"});
    case ModelName::kv:
      return is_one_of(f, {"get", "put", "append", "delete", "cas"}) || (synonyms && is_one_of(f, {"read", "write"}));
    case ModelName::mutex: return is_one_of(f, {"acquire", "release"});
    case ModelName::multi_register: return f == "txn";
    case ModelName::set: return is_one_of(f, {"insert", "add", "remove", "contains"});
    case ModelName::queue: return is_one_of(f, {"enqueue", "dequeue", "enq", "deq"}) || synonym(objects::Kind::queue);
    case ModelName::stack: return is_one_of(f, {"push", "pop", "peek"}) || synonym(objects::Kind::stack);
    case ModelName::priority_queue: return is_one_of(f, {"insert", "poll", "peek"}) || synonym(objects::Kind::priority_queue);
    case ModelName::list_append: return f == "txn" || (synonyms && is_one_of(f, {"read", "append"}));
    case ModelName::rw_register: return f == "txn" || (synonyms && is_one_of(f, {"read", "write"}));
    case ModelName::long_fork: return is_one_of(f, {"read", "write"}) || (synonyms && f == "txn");
    case ModelName::bank: return is_one_of(f, {"read", "final-read", "transfer"});
    case ModelName::counter: return is_one_of(f, {"read", "final-read", "add"});
    case ModelName::set_full: return is_one_of(f, {"read", "final-read", "add", "broadcast"});
    case ModelName::total_queue: return is_one_of(f, {"enqueue", "dequeue", "drain"});
    case ModelName::unique_ids: return f == "generate";
    case ModelName::kafka: break;
  }
  // A crash ends a client's session. Jepsen's debug-topic-partitions only asks the brokers for their state, for the log.
  return is_one_of(f, {"send", "poll", "txn", "assign", "subscribe", "commit_offsets", "list_committed_offsets", "crash",
                       "debug-topic-partitions"});
}

}  // namespace sim::check
