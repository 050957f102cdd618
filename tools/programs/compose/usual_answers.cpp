#include "tools/programs/compose/usual_answers.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/programs/compose/outside_names.hpp"
#include "tools/programs/servers/discovery.hpp"
#include "tools/programs/servers/http_client.hpp"

namespace sim::servers::compose {

namespace {

std::string port_of(const PlannedRequest& planned) { return fmt::format("{}:{}", planned.system, planned.request.port); }

std::string why_unreliable(const PlannedRequest& planned, const UsualAnswer& usual) {
  if (usual.last.empty()) return "it was not ready without faults";
  std::string got = usual.error.empty() ? usual.last : usual.error;
  if (usual.error.empty() && !usual.statuses.empty()) got = fmt::format("status {}", *usual.statuses.rbegin());
  return fmt::format("without faults, GET {} gets {}", planned.request.path, got);
}

// A success is always welcome. But what was a page must not become a redirect, nor one error another.
void expect_statuses(http::Request& request, const UsualAnswer& usual) {
  request.statuses = {"2xx"};
  for (const int status : usual.statuses) {
    if (!request.accepts(status)) request.statuses.push_back(std::to_string(status));
  }
}

bool is_served(const PlannedRequest& planned, const UsualAnswer& usual) {
  const auto is_accepted = [&](int status) { return planned.request.accepts(status); };
  return !usual.statuses.empty() && usual.error.empty() && std::ranges::all_of(usual.statuses, is_accepted);
}

std::vector<PlannedRequest> with_discovered(std::vector<PlannedRequest> requests, const UsualAnswers& usual) {
  for (std::size_t i = 0; i < requests.size(); ++i) {
    if (!requests[i].discovers) continue;
    requests[i].discovers = false;
    for (PlannedRequest& found : usual.found_beside(requests[i])) {
      const auto is_same = [&](const PlannedRequest& known) { return name_of(known) == name_of(found); };
      const bool is_document = std::ranges::count(kOpenApiPaths, found.request.path) > 0;
      if (!is_document && std::ranges::none_of(requests, is_same)) requests.push_back(std::move(found));
    }
  }
  return requests;
}

check::Caveat never_served(const PlannedService& service, const std::string& why, const LiveRun& live) {
  const std::vector<OutsideName> names = outside_names_in(live.world());
  const std::string advice = "Name one that should succeed (--request), or give it `x-faultline: {probe: false}`";
  if (names.empty())
    return {.what = service.name, .why = fmt::format("no request has succeeded: {}. {}", why, advice), .asked_for = true};
  return {.what = names.front().name,
          .why = fmt::format("{}. No request to {} has succeeded: {}. Mock it with a service that has this name as an alias",
                             names.front().predicate(), service.name, why),
          .asked_for = true};
}

}  // namespace

UsualAnswers::UsualAnswers(const LiveRun& live, Time settled) {
  for (const auto& [request, answers] : live.answers()) {
    UsualAnswer& usual = answers_[request];
    for (const Answer& answer : answers) {
      usual.last = answer.text();
      usual.speaks_http = usual.speaks_http || answer.status != 0;
      usual.was_accepted = usual.was_accepted || answer.error != HttpClient::kRefused;
      usual.has_timed_out = usual.has_timed_out || answer.has_timed_out;
      if (answer.began < settled) continue;
      if (answer.status != 0) usual.statuses.insert(answer.status);
      if (answer.status == 0) usual.error = answer.error;
    }
  }
}

UsualAnswer UsualAnswers::of(const PlannedRequest& planned) const {
  const auto found = answers_.find(name_of(planned));
  return found == answers_.end() ? UsualAnswer() : found->second;
}

std::vector<PlannedRequest> UsualAnswers::found_beside(const PlannedRequest& planned) const {
  const std::string prefix = "GET " + port_of(planned);
  std::vector<PlannedRequest> found;
  for (const auto& [request, usual] : answers_) {
    if (request.starts_with(prefix + "/")) found.emplace_back(planned).request.path = request.substr(prefix.size());
  }
  return found;
}

bool drop_harmful_links(Traffic& traffic, const UsualAnswers& usual, const std::set<std::string>& failed) {
  bool has_dropped = false;
  for (PlannedRequest& planned : traffic.requests) {
    if (!planned.discovers || !failed.contains(planned.service) || usual.found_beside(planned).size() <= 1) continue;
    planned.discovers = false;
    has_dropped = true;
    traffic.leave_out("the other paths of " + port_of(planned), planned.service + " has failed in a run with them");
  }
  return has_dropped;
}

bool drop_harmful_probes(Traffic& traffic, const UsualAnswers& usual, const Observed& observed,
                         const std::set<std::string>& failed) {
  const auto is_foreign = [&](const PlannedRequest& planned) {
    return !planned.is_named && usual.of(planned).was_accepted && !usual.of(planned).speaks_http;
  };
  const auto is_in_trouble = [&](const PlannedRequest& planned) {
    return usual.of(planned).speaks_http ? !usual.of(planned).is_reliable() : usual.of(planned).has_timed_out;
  };
  const auto troubles_another = [&](const PlannedRequest& probe) {
    return std::ranges::any_of(traffic.requests, [&](const PlannedRequest& other) {
      return is_in_trouble(other) && observed.habits.at(other.service).contacted.contains(probe.system);
    });
  };
  const auto is_at_failed = [&](const PlannedRequest& probe) { return is_foreign(probe) && failed.contains(probe.service); };
  // Where such a server has failed, the others may only have missed it.
  const bool has_culprit = std::ranges::any_of(traffic.requests, is_at_failed);
  const auto is_suspect = [&](const PlannedRequest& probe) {
    return has_culprit ? is_at_failed(probe) : is_foreign(probe) && (!failed.empty() || troubles_another(probe));
  };
  std::vector<PlannedRequest> kept;
  for (const PlannedRequest& planned : traffic.requests) {
    if (is_suspect(planned)) {
      traffic.leave_out(port_of(planned), why_unreliable(planned, usual.of(planned)));
    } else {
      kept.push_back(planned);
    }
  }
  const bool has_dropped = kept.size() < traffic.requests.size();
  traffic.requests = std::move(kept);
  return has_dropped;
}

Traffic with_usual_answers(Traffic traffic, const UsualAnswers& usual, const Plan& plan, const LiveRun& live) {
  std::map<std::string, std::string> failing;  // by service: why one of its requests is left out
  for (PlannedRequest& planned : with_discovered(std::exchange(traffic.requests, {}), usual)) {
    const UsualAnswer answer = usual.of(planned);
    // The request at which a service has failed must be sent again, or the failure would not come back.
    const bool is_kept = planned.is_named || answer.is_reliable() || (live.has_failed() && answer.speaks_http);
    const bool has_open_statuses = planned.request.statuses == http::Request().statuses;
    if (has_open_statuses && (planned.is_named ? is_served(planned, answer) : answer.is_reliable()))
      expect_statuses(planned.request, answer);
    if (is_kept) {
      traffic.requests.push_back(std::move(planned));
    } else if (answer.speaks_http || planned.is_published) {
      traffic.leave_out(port_of(planned), why_unreliable(planned, answer));
      if (answer.speaks_http) failing.emplace(planned.service, why_unreliable(planned, answer));
    }
  }
  for (const PlannedService& service : plan.services) {
    const auto succeeds = [&](const PlannedRequest& planned) {
      return planned.service == service.name && (planned.is_named || usual.of(planned).statuses != std::set{404});
    };
    if (failing.contains(service.name) && std::ranges::none_of(traffic.requests, succeeds))
      traffic.undecided.add_not_checked(never_served(service, failing.at(service.name), live));
  }
  return traffic;
}

bool serves_all(const Traffic& traffic, const UsualAnswers& usual) {
  return std::ranges::all_of(traffic.requests,
                             [&](const PlannedRequest& planned) { return is_served(planned, usual.of(planned)); });
}

}  // namespace sim::servers::compose
