// Subject: what `simulate check` takes the operations of a history for. It is a model, or a workload of Maelstrom.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/consistency/models.hpp"

namespace sim::check {

/// The checkers that only recorded histories need.
enum class OwnRule : std::uint8_t {
  none,         ///< the model's checker judges
  echo,         ///< every answer repeats its request
  final_reads,  ///< a counter that is judged only by its last reads
};

/// A value of `--model`.
struct Subject {
  std::string_view name;             ///< as a verdict shows it
  ModelName model = ModelName::reg;  ///< the nearest model, if it has a rule of its own
  OwnRule rule = OwnRule::none;

  friend bool operator==(const Subject&, const Subject&) = default;
};

/// The subject that is just this model.
Subject subject_of(ModelName model);
/// The subject of that name, or nullopt. Maelstrom's other names for models give these models: lin-kv is cas-register.
std::optional<Subject> subject_named(std::string_view name);
/// All names that subject_named() knows: the models first.
std::vector<std::string> subject_names();

/// Whether the subject judges operations with this function. Collections also have the functions of each other, such as push for a
/// queue. These count only with `synonyms`.
bool has_function(const Subject& subject, std::string_view f, bool synonyms);

}  // namespace sim::check
