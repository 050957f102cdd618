// What a student has changed in the scenario of an experiment.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "tools/lab/lab.hpp"

namespace sim::cli::lab {

/// A scenario in the form in which two are compared.
Result<Value> document_of(const Result<std::string>& text);

/// The paths that a student may change in that stage.
const std::vector<std::string>& changeable_paths(const Lab& lab, const Stage& stage);

/// A sentence about a change outside of `may_change`, or about more than `most` changes (0: no limit). Empty: all are allowed.
std::string forbidden_change(const Value& before, const Value& after, const std::vector<std::string>& may_change,
                             std::uint64_t most);

}  // namespace sim::cli::lab
