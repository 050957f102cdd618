// Request form: the requests that a user can send by hand, from the step grammars of a scenario's workloads.
#pragma once

#include <string>
#include <vector>

#include "sim/check/steps.hpp"
#include "sim/scenario/scenario.hpp"

namespace viz {

/// One function of one workload.
struct RequestForm {
  std::string label;  ///< "put"; with several systems "store: put"
  sim::Value group;   ///< the entry of "clients" that can send it, without its steps
  sim::check::StepFunction function;
  std::vector<std::string> servers;  ///< what "to" can name
  std::vector<std::string> texts{};  ///< by argument: what is typed; at first its example
};

/// Those of the workloads that the scenario's clients have. A system without clients offers its first workload with steps.
std::vector<RequestForm> request_forms(const sim::Scenario& scenario);

/// What RequestForm::group is for a group of the scenario's clients.
sim::Value client_entry(const sim::Scenario& scenario, const sim::ClientPlan& group);

/// The step without its time. `to` may be empty. A text of the wrong type is left for the loader to refuse.
sim::Value step_of(const RequestForm& form, const std::string& to);

}  // namespace viz
