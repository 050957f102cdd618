// What the requests get without faults, and so which of them are sent from then on, and what they must get.
#pragma once

#include <map>
#include <set>
#include <string>

#include "tools/programs/compose/live_run.hpp"

namespace sim::servers::compose {

struct UsualAnswer {
  std::set<int> statuses{};  ///< these two are of the time in which the application has settled
  std::string error{};
  std::string last{};  ///< as Answer::text(). This and the rest are of any time
  bool has_timed_out = false;
  bool speaks_http = false;
  bool was_accepted = false;  ///< one of its connections

  bool is_reliable() const { return !statuses.empty() && error.empty() && *statuses.rbegin() < 500; }
};

class UsualAnswers {
 public:
  UsualAnswers(const LiveRun& live, Time settled);

  /// Nothing is known of one that was never sent.
  UsualAnswer of(const PlannedRequest& planned) const;
  /// The GETs that have gone to the same port.
  std::vector<PlannedRequest> found_beside(const PlannedRequest& planned) const;

 private:
  std::map<std::string, UsualAnswer> answers_;  // by name_of() the request
};

// A link may do anything, and a probe may harm a server of another protocol. So if something is wrong, these two remove such
// requests, and the application gets another start. False: it has removed nothing.
bool drop_harmful_links(Traffic& traffic, const UsualAnswers& usual, const std::set<std::string>& failed);
bool drop_harmful_probes(Traffic& traffic, const UsualAnswers& usual, const Observed& observed,
                         const std::set<std::string>& failed);

/// With the requests that the services have named, and without the probes that are not answered reliably.
Traffic with_usual_answers(Traffic traffic, const UsualAnswers& usual, const Plan& plan, const LiveRun& live);
/// Whether each request gets what it must.
bool serves_all(const Traffic& traffic, const UsualAnswers& usual);

}  // namespace sim::servers::compose
