// Hand actions: what a user can do at an event, in the words of a scenario. by_hand.hpp gives them their times.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "viz/model/request_form.hpp"
#include "viz/model/session.hpp"

namespace viz {

/// Either faults or one step.
struct HandAction {
  std::string text;  ///< "crash n2"
  sim::Value::List faults{};
  sim::Value step{};
  sim::Value group{};  ///< with a step: RequestForm::group
};

HandAction request_action(const RequestForm& form, const std::string& to);
HandAction fire_action(const Branch& branch, const PendingEvent& timer);
HandAction deliver_action(const Branch& branch, const PendingEvent& message);
HandAction drop_action(const Branch& branch, const PendingEvent& message);
HandAction crash_action(const Branch& branch, std::uint32_t node);
HandAction restart_action(const Branch& branch, std::uint32_t node);
HandAction heal_action();
/// No message passes between two of the groups, of which there are at least two. This replaces all faults of links.
HandAction split_action(const Branch& branch, const Pending& pending, const std::vector<std::vector<std::uint32_t>>& groups);

}  // namespace viz
