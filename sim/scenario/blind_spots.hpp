// Blind spots: the ways in which a scenario or a run tests less than it seems to.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"

namespace sim {

/// Why a liveness claim cannot fail in that much quiet time. Empty: it can. Its bound does not matter, because a copy of the
/// run goes on after the end.
std::optional<std::string> cannot_fail(Duration bound, Duration quiet);
/// The same for clients.progress, if the quiet time lasts from `begin` to `end`.
std::optional<std::string> progress_cannot_fail(const Scenario& scenario, Time begin, Time end);

/// A sentence for each claim that cannot fail in any seed. Two kinds of scenario do not ask for liveness, except for the claims
/// that they name: those without quiet time, and those that plant a mutant for an expected violation. Clients that leave before the
/// quiet time do not ask for progress.
std::vector<std::string> claims_that_cannot_fail(const Scenario& scenario);

inline constexpr std::string_view kNotInChecks = R"(not in the scenario's "checks")";

/// The caveat of a run with Report::spared.
check::Caveat spared_messages();

/// What holds for every run of a scenario: its remarks, and the claims that "checks" leaves out.
check::Caveats caveats_of(const Scenario& scenario);
/// The same with those of one run: the claims that it could not judge, and the faults that were left out.
check::Caveats caveats_of(const Scenario& scenario, const Report& report);
/// For so many faults that a seed has planned, and that its run leaves out.
check::Caveat faults_left_out(std::size_t count);

/// The faults that have hit nobody. One may name a node that the run adds, and whether that is there in time can depend on the
/// seed.
void add_faults_without_target(const World& world, check::Caveats& caveats);

/// Whether this claim is the progress of clients, and the scenario leaves time to judge it. A run that is starved() and does not
/// judge it has shown nothing, and is undecided.
bool asks_for_progress(const Scenario& scenario, const std::string& claim);

/// Whether clients sent requests, none succeeded, and faults do not explain it: the clients had time without any.
bool starved(const Scenario& scenario, const Report& report);

}  // namespace sim
