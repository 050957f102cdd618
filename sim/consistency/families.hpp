// The families of models, and the entry to the checkers that most runs do not need.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/consistency/question.hpp"

namespace sim::check {

enum class Family : std::uint8_t { object, transactions, workload };

inline Family family(ModelName model) {
  if (model <= ModelName::priority_queue) return Family::object;
  return model <= ModelName::rw_register ? Family::transactions : Family::workload;
}

inline std::optional<objects::Kind> collection(ModelName model) {
  switch (model) {
    case ModelName::set: return objects::Kind::set;
    case ModelName::queue: return objects::Kind::queue;
    case ModelName::stack: return objects::Kind::stack;
    case ModelName::priority_queue: return objects::Kind::priority_queue;
    default: return std::nullopt;
  }
}

inline Error cannot_judge(const Question& question, std::string_view what) {
  return {"", "the model " + std::string(to_text(question.model)) + " judges " + std::string(what)};
}

/// Judges everything but the linearizability of registers and key-value stores. The question has a consistency that may be asked.
/// `simulate` has these checkers in a module, and finds this function there by its name.
extern "C" void faultline_judge_other(const Question& question, const Recorded& recorded, const Limits& limits,
                                      Result<Judgement>& out);

}  // namespace sim::check
