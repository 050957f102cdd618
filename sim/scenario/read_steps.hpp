// Reads the member "steps" of a group of clients.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "sim/scenario/format.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim::format {

/// A step also has the arguments of its function.
inline constexpr std::array kStep{
    Field{"f", "text", "The function (see: simulate describe PROTOCOL).", true},
    Field{"at", "duration", "The earliest time at which it begins. Default: when the step before it has ended."},
    Field{"to", "text", "The server that the client asks until it is sent elsewhere. Default: the client's usual choice."},
    Field{"expect", "any", "The result that it must have."},
    Field{"expect_outcome", "ok|fail|unknown", "How it must end; unknown: the client gives up without an answer."},
};

}  // namespace sim::format

namespace sim {

/// Reads "steps" into the workload of a group whose other members are read. `clients`: its object. If it has none, checks that the
/// workload needs none.
void read_steps(const Value& clients, const std::string& group_path, const Scenario& scenario, ClientPlan& group,
                std::vector<Error>& errors);

/// Reports values in steps that a checker could not tell apart. All groups must have been read without an error.
void check_unique_writes(const Scenario& scenario, std::vector<Error>& errors);

}  // namespace sim
