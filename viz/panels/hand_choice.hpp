// Hand choice: the node, message, request and groups that are chosen in the panel By hand. All of it needs is_acting().
#pragma once

#include "viz/model/hand_rows.hpp"
#include "viz/panels/ui.hpp"

namespace viz {

const Pending& pending_now(const Ui& ui);

/// Nothing: no process exists.
std::optional<PendingProcess> chosen_process(const Ui& ui);
/// Requests go there too. A client cannot be chosen.
void choose_node(Ui& ui, std::uint32_t node);
/// The process so many rows further down. The last is followed by the first.
void choose_next_node(Ui& ui, int by);
/// A message or a further timer. Nothing: there is none.
std::optional<PendingRow> chosen_row(const Ui& ui);

/// nullptr if no workload has steps. What was typed stays while the scenario offers the same requests.
RequestForm* chosen_form(Ui& ui);

/// Partitions cut hosts, so a further process of a host has no group of its own.
bool has_own_host(const Ui& ui, const PendingProcess& process);
/// The groups of a split, from the numbers that HandForm::groups has.
std::vector<std::vector<std::uint32_t>> groups_by(const Ui& ui, const std::map<std::string, std::size_t>& numbers);
/// A node goes through the groups that others are in, then into one of its own, and then back to the first.
void move_to_next_group(std::map<std::string, std::size_t>& numbers, const std::string& name);

}  // namespace viz
